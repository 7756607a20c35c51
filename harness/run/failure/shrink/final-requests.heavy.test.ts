import { beforeAll, expect, it } from "vitest";
import { isFinalRequest } from "../../../check/final-requests.ts";
import { sizes as sizeText } from "../../../report/words/sizes.ts";
import { loadScenario, writeExplicit } from "../../../scenario/index.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { prepare } from "../../prepare.ts";
import { runTraced } from "../../simulate.ts";
import { racingClients, registerCatalogue } from "../../testing/majority-register.ts";
import { type FoundFailure, failure } from "../failure.ts";
import { firstFailure } from "./testing/shrunk.ts";

const catalogue = registerCatalogue(true);

function failureOf(text: string, budget: number): Promise<FoundFailure> {
  const scenario = loadScenario(text, "register.yaml", catalogue);
  const prepared = prepare(scenario, catalogue);
  return inMacrotask(() => failure(prepared, catalogue, { kind: "failure", scenario, run: firstFailure(prepared), budget }, {}));
}

let small: FoundFailure;
beforeAll(async () => {
  small = await failureOf(racingClients, 1_500);
}, 120_000);

function replay(hasRace: boolean) {
  const own = registerCatalogue(hasRace);
  const saved = loadScenario(writeExplicit(small.scenario, own), "counterexample.yaml", own);
  return inMacrotask(() => runTraced(prepare(saved, own), saved.explicit!.seed));
}

it("shrinks a failure that final requests make to a few requests of a few clients", async () => {
  const { before, after, necessity } = small;
  expect(before.finalRequests).toBeGreaterThan(10);
  expect(after.operations + (after.finalRequests ?? 0)).toBeLessThanOrEqual(5);
  expect(after.clients).toBeLessThanOrEqual(3);
  expect(necessity!.filter(({ kind, needed }) => kind === "operation" && !needed)).toEqual([]);
  expect((await replay(true)).digest).toBe(small.run.digest);
});

it("leaves a counterexample in which every client still sends its final requests, with new values", async () => {
  const { verdict, history, plan } = await replay(false);
  expect(verdict).toBe("valid");
  const writes = history.filter((one) => isFinalRequest(one) && one.input.f === "write");
  expect(writes.map(({ client }) => client).sort()).toEqual([...small.scenario.clients].sort());
  // The values of the first round are those that were moved into the plan.
  expect(plan.finalRound).toBeGreaterThan(0);
  expect(writes.filter(({ input }) => Number(input["value"]) < 2_000_000)).toEqual([]);
});

it("plans no kind of request that the workload has not planned, and says how many final requests are left", async () => {
  const found = await failureOf(racingClients.replace("read: 1, write: 1", "read: 0, write: 1"), 300);
  expect(found.scenario.explicit!.plan.operations.filter(({ op }) => op.f !== "write")).toEqual([]);
  expect(sizeText({ ...found, otherSeeds: [] })).toContain(`0 faults -> 0, plus ${found.after.finalRequests} final requests, in`);
});
