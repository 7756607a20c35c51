import { expect, it } from "vitest";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { markBrokenSetUp } from "./broken-set-up.ts";

const prepared = { scenario: { expect: { kind: "valid" } }, brokenSetUp: () => ["not ready"] } as unknown as Prepared;
const stalled = (ok: number) => ({ verdict: "invalid", violation: { check: "liveness" }, operations: { ok } }) as Run;

it("blames the set-up only if the dry run and the seed have both served nothing", () => {
  expect(markBrokenSetUp(prepared, stalled(0)).brokenSetUp).toEqual(["not ready"]);
  expect(markBrokenSetUp(prepared, stalled(1)).brokenSetUp).toBeUndefined();
  expect(markBrokenSetUp({ ...prepared, brokenSetUp: () => undefined }, stalled(0)).brokenSetUp).toBeUndefined();
});
