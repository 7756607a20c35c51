import { expect, it } from "vitest";
import type { TracedRun } from "../../../../run/run.ts";
import type { Act } from "./acts.ts";
import { chooseJobEvents } from "./job-events.ts";

it("shows the statements whose text or result names the job, and not one that only moves its key", () => {
  const acts = [
    { text: "EVALSHA add", result: "charge-1002", writes: ["bull:orders:wait"] },
    { text: "EVALSHA take", result: '[{"order":1003}]', writes: ["bull:orders:ship-1002"] },
    { text: "HSET order:1002 done 1", result: "1", writes: ["order:1002"] },
    { text: "EVALSHA other", result: "charge-10021", writes: ["bull:orders:wait"] },
  ].map((fields) => ({ kind: "statement", key: fields.text, writes: true, record: { kind: "statement", ...fields } }) as Act);
  const { acts: shown } = chooseJobEvents({ trace: [] } as unknown as TracedRun, acts, [], "1002");
  expect(shown.map(({ key }) => key)).toEqual(["EVALSHA add", "HSET order:1002 done 1"]);
});

it("shows the last read of a lost job", () => {
  const acts = ["SET order:1002", "GET order:1002", "EXISTS order:1002", "GET order:1003"].map(
    (text) => ({ kind: "statement", key: text, writes: text.startsWith("SET"), record: { kind: "statement", text } }) as Act,
  );
  const shown = (code: string): string[] =>
    chooseJobEvents({ trace: [], violation: { code } } as unknown as TracedRun, acts, [], "1002").acts.map(({ key }) => key);
  expect([shown("lost"), shown("repeated")]).toEqual([["SET order:1002", "EXISTS order:1002"], ["SET order:1002"]]);
});
