/** Finds the passing run that is most similar to a failing run of an app. What differs between the two is often the cause. */

import { isFinalRequest } from "../../../check/final-requests.ts";
import { type Candidate, preparedFor, sameKind } from "../../failure/shrink/search.ts";
import type { Prepared } from "../../prepared.ts";
import type { NearestRun, TracedRun } from "../../run.ts";
import { runOnce, runTraced, tracedOf } from "../../simulate.ts";

/** Of each kind of change, so that a run that was not shrunk costs no more than a few others. */
const maxTried = 3;

/** `run` is the failing run of this prepared explicit scenario. Smaller changes are tried first. */
export function withNearest(prepared: Prepared, run: TracedRun): TracedRun {
  const { scenario, world } = prepared;
  if (run.violation === undefined || !world.policy.hasConnections || !world.repeats || scenario.explicit === undefined)
    return run;
  const { plan, seed } = scenario.explicit;
  const whole: Candidate = { scenario, plan, networkSeed: seed };
  const withPlan = (part: Partial<typeof plan>): Candidate => ({ ...whole, plan: { ...plan, ...part } });
  const faults = plan.faults.filter(({ fault }) => fault !== "bias");
  // A single client performs one operation after the other.
  const client = scenario.clients[0]!;
  const alone = {
    ...withPlan({ operations: plan.operations.map((operation) => ({ ...operation, client })) }),
    scenario: { ...scenario, clients: [client] },
  };
  const changes: readonly (readonly [NearestRun["change"], Candidate])[] = [
    ...faults
      .slice(-maxTried)
      .reverse()
      .map(
        ({ id }) => [{ kind: "without-fault", id }, withPlan({ faults: plan.faults.filter((one) => one.id !== id) })] as const,
      ),
    ...(faults.length === 0 && scenario.clients.length > 1 ? [[{ kind: "apart" }, alone] as const] : []),
    ...Array.from({ length: maxTried }, (_, i) => [{ kind: "delays" }, { ...whole, networkSeed: seed + i + 1 }] as const),
  ];
  for (const [i, [change, candidate]] of changes.entries()) {
    const other = preparedFor(prepared, candidate);
    // A shrunk plan nearly always passes after the first change, so that run is traced at once.
    const tried = (i === 0 ? runTraced : runOnce)(other, candidate.networkSeed);
    if (tried.verdict !== "valid" || (change.kind === "apart" && failsWithAllFinalRequests(prepared, run, alone))) continue;
    return { ...run, nearest: { change, run: tracedOf(other, tried) } };
  }
  return run;
}

/** Each client sends final requests, so a single client sends fewer requests. If those of the others bring the failure back, it is no race. */
function failsWithAllFinalRequests(prepared: Prepared, { history, violation }: TracedRun, alone: Candidate): boolean {
  const client = alone.scenario.clients[0]!;
  const finalRequests = history.filter(
    (one) => isFinalRequest(one) && one.client !== client && one.invokedAtUs <= violation!.atUs,
  );
  if (finalRequests.length === 0) return false;
  const { operations } = alone.plan;
  const atUs = operations.at(-1)?.atUs ?? 0;
  const added = finalRequests.map(({ id, input }) => ({ id: `copy-of-${id}`, client, atUs, op: input }));
  const candidate = { ...alone, plan: { ...alone.plan, operations: [...operations, ...added] } };
  return sameKind(runOnce(preparedFor(prepared, candidate), candidate.networkSeed).violation, violation);
}
