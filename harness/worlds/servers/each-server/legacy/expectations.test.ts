import { expect, it } from "vitest";
import { type Attempt, judgeFailure } from "./expectations.ts";

const phases = ["calm", "disturbed", "final"] as const;
const results: Readonly<Record<string, Attempt["result"]>> = { "+": "ok", "-": "error", "?": "timeout" };

/** Bars separate the phases. Each attempt is a server, its result, and optionally "w" for a write or the digit of a key. */
function parse(text: string): Attempt[] {
  return text.split("|").flatMap((part, i) =>
    [...part.matchAll(/([a-c])([-+?])(w?)(\d?)/g)].map(([, server, result, f, key]) => ({
      server: server!,
      op: { f: f!, key },
      result: results[result!]!,
      phase: phases[i]!,
    })),
  );
}

it.each([
  ["one of three hangs", "| a+ | b+ c+ a?", "wrong"],
  ["one of two hangs, after both served", "a+ b+ | | b+ a?", "wrong"],
  ["a follower that used to refuse hangs", "a- b+ | | b+ a?", "wrong"],
  ["only writes hang", "a+ | | b+w c+w a+ a?w", "wrong"],
  ["one of equal servers only fails", "a+ b+ c+ | | b+ c+ a-", "wrong"],
  ["a former leader waits like every standby", "a+ b? | b+ | b+ c? a?", "suspect"],
  ["a witness never responds", "b+ c+ | a- | b+ c+ a?", "suspect"],
  ["a former leader refuses", "a+ | b+ | b+ a-", "suspect"],
  ["a leader that was replaced without a fault refuses", "a+ a- b+ | | b+ a-", "suspect"],
  ["a shard refuses a key of the others", "a+1 b+2 c+2 | | b+2 c+2 a-2", "suspect"],
  ["a follower refuses as it always did", "b+ a- | | b+ c- a-", "normal"],
  ["a former primary serves only reads", "a+ b+ a+w | b+w | b+ b+w a+ a-w", "normal"],
])("%s", (_name, text, verdict) => {
  const attempts = parse(text);
  expect(judgeFailure(attempts.at(-1)!, attempts, [...new Set(attempts.map(({ server }) => server))])).toBe(verdict);
});
