import { expect, it } from "vitest";
import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import { markBrokenSetUp, unrepeatedStart } from "./broken-set-up.ts";

const prepared = { scenario: { expect: { kind: "valid" } }, brokenSetUp: () => ["not ready"] } as unknown as Prepared;
const stalled = (ok: number) => ({ verdict: "invalid", violation: { check: "liveness" }, operations: { ok } }) as Run;

it("blames the set-up only if the dry run and the seed have both served nothing", () => {
  expect(markBrokenSetUp(prepared, stalled(0)).brokenSetUp).toEqual(["not ready"]);
  expect(markBrokenSetUp(prepared, stalled(1)).brokenSetUp).toBeUndefined();
  expect(markBrokenSetUp({ ...prepared, brokenSetUp: () => undefined }, stalled(0)).brokenSetUp).toBeUndefined();
});

it("does not repeat a failed start as seed 1, nor as any seed once the time is over", () => {
  const failed = { seed: -1, verdict: "unknown", unknownCode: "cannot-host", operations: { ok: 0 } } as Run;
  const broken = { ...prepared, failedStart: () => failed };
  expect(unrepeatedStart(broken, 1, false)).toMatchObject({ seed: 1, brokenSetUp: ["not ready"] });
  expect(unrepeatedStart(broken, 2, false)).toBeUndefined();
  expect(unrepeatedStart(broken, 2, true)).toMatchObject({ seed: 2, brokenSetUp: ["not ready"] });
  expect(unrepeatedStart(prepared, 1, true)).toBeUndefined();
  const crashed = { ...failed, verdict: "invalid", unknownCode: undefined, violation: { check: "contract" } } as unknown as Run;
  expect(unrepeatedStart({ ...prepared, failedStart: () => crashed }, 1, true)).toBeUndefined();
});
