/** Decides whether a server is also tested on two nodes. That finds locks which live in the memory of one process. */

import { startedNodeOf } from "../../../hosts/common/api-client/http.ts";
import type { TracedRun } from "../../../run/run.ts";
import { startsOf } from "../../../web/races/hazards/start-up.ts";
import type { Plan, Scenario } from "../../../worlds/scenario.ts";
import type { Codebase } from "../survey/codebase.ts";
import { deployedServices } from "../survey/deployments.ts";
import { type Program, programsOf } from "../survey/programs.ts";
import { type Loaded, withWorkerUntil } from "../trial.ts";

/** For each role, the Compose, Kubernetes, PM2 or hosting file that runs several instances of it, if there is one. */
export function replicatedRoles(base: Codebase, worker: Program | undefined): { api?: string; worker?: string } {
  const roles: ReturnType<typeof replicatedRoles> = {};
  for (const { file, name, command } of deployedServices(base).filter(({ isReplicated }) => isReplicated)) {
    const programs = programsOf(base, command);
    const isWorker = programs.length > 0 ? programs.some((one) => one.file === worker?.file) : /worker|consumer/i.test(name);
    roles[isWorker && worker !== undefined ? "worker" : "api"] ??= file;
  }
  return roles;
}

const seeds = [1, 2, 3];

/**
 * Sends the requests of a few runs one at a time, to one node and alternately to
 * two. "differs" if a response does, "fails" if two nodes do not even run, and "unknown" if no request succeeded. "start-up" if they
 * differ or fail only when they start together. Undefined at the deadline, a value of `performance.now()`.
 */
export async function compareNodes(
  { own, scenario: one, shared }: Loaded,
  deadlineMs: number,
): Promise<"same" | "differs" | "fails" | "unknown" | "start-up" | undefined> {
  // Jobs run freely, and the app starts without the time that is needed to find them.
  const workload = { ...one.workload, settings: { ...Object(one.workload.settings), also: [] } };
  const [server, ...others] = one.servers;
  const two = { ...one, servers: [...[1, 2].map((nth) => ({ ...server!, id: `${server!.role}${nth}` })), ...others] };
  return withWorkerUntil(deadlineMs, own, async (executor) => {
    let hasSucceeded = false;
    let hasStartUpRace = false;
    for (const seed of seeds) {
      const plan = alternating(await executor.submit({ kind: "plan", scenario: one, seed, shared }));
      const run = (scenario: Scenario, first: Plan["operations"] = []) =>
        executor.submit({
          kind: "history",
          scenario: {
            ...scenario,
            workload,
            check: [],
            explicit: { seed, plan: { ...plan, operations: [...first, ...plan.operations] } },
          },
          seed,
        });
      const [onOne, onTwo] = [await run(one), await run(two)];
      if (responsesOf(onOne) !== responsesOf(onTwo)) {
        const inTurn = await run(
          two,
          startsOf(
            server!.role,
            two.servers.slice(0, 2).map(({ id }) => id),
            one.clients.slice(0, 1),
          ),
        );
        if (responsesOf(onOne) !== responsesOf(inTurn)) return onTwo.length === 0 ? "fails" : "differs";
        hasStartUpRace = true;
      }
      hasSucceeded ||= onOne.some(({ input, output }) => !input.f.startsWith("GET ") && Object(output).status < 300);
    }
    return hasStartUpRace ? "start-up" : hasSucceeded ? "same" : "unknown";
  });
}

function alternating(plan: Plan): Plan {
  const operations = plan.operations.map((one, i) => {
    const { group: _, ...call } = one.op as { readonly f: string; readonly group?: unknown };
    return { ...one, op: { ...call, server: i % 2 } };
  });
  return { ...plan, operations, faults: [] };
}

/** Without strings and times, because each node generates its own ids and tokens. */
function responsesOf(history: TracedRun["history"]): string {
  const responses = history
    .filter(({ input }) => startedNodeOf(input) === undefined)
    .map(({ input, output }) => [input.f.length, Object(output).status, Object(output).body]);
  return JSON.stringify(responses, (_key, value: unknown) => (typeof value === "string" || Number(value) > 1e9 ? "" : value));
}
