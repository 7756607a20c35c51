import { expect, it } from "vitest";
import type { Statement } from "../../../../sim/model/trace.ts";
import type { RecordOf } from "../../../words/events.ts";
import { libraryWords } from "./jobs.ts";

function wordsOf(...commands: readonly (readonly [text: string, fields: Partial<Statement>])[]): (string | undefined)[] {
  const trace = commands.map(
    ([text, fields]) =>
      ({ kind: "statement", language: "command", verb: text.split(" ")[0], text, ...fields }) as RecordOf<"statement">,
  );
  return trace.map(libraryWords(trace));
}

it("describes the scripts of a lock library by what they do to the lock", () => {
  const [own, other] = ["a", "b"].map((letter) => letter.repeat(32));
  expect(
    wordsOf(
      [`EVALSHA 96da70f 1 seat:1 ${own} 5000`, { writes: ["seat:1"] }],
      [`EVALSHA 96da70f 1 seat:1 ${other} 5000`, { reads: ["seat:1"] }],
      [`EVALSHA e461221 1 seat:1 ${own}`, { writes: ["seat:1"] }],
      [`EVALSHA 1234567 1 votes ${other} 1`, { writes: ["votes"] }],
    ),
  ).toEqual(["takes the lock seat:1", "finds the lock seat:1 taken", "releases the lock seat:1", undefined]);
});

it("shows a request's write to a queue, and hides the library's own", () => {
  const writes = ["bull:mail:wait"];
  expect(wordsOf(["EVALSHA a", { writes, operation: "o1" }], ["EVALSHA b", { writes, queues: ["bull:mail:"] }])).toEqual([
    "writes to the queue bull:mail",
    "",
  ]);
});
