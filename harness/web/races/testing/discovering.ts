/** Checks the property that whatever `init` reports as working also works in `run`. */

import type { Prepared } from "../../../run/prepared.ts";
import { rerunsOf } from "../../../run/reruns.ts";
import { record } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { aboutTheServer, type Discovery, discoverRequests } from "../requests/discovery.ts";
import { ScriptedRunner } from "../runner/scripted-runner.ts";

/** Runs only the discovery of a scenario, without the search. */
export function discover(prepared: Prepared): Promise<Discovery> {
  const reruns = rerunsOf(prepared, record);
  const runner = new ScriptedRunner(reruns);
  return inMacrotask(() => runner.run(discoverRequests(runner, reruns)));
}

/** The operations among `working` that discovery could not send, each with the reason. Health checks are left out on purpose. */
export function lostOperations({ known, unreached }: Discovery, working: readonly string[]): string[] {
  return working
    .filter((f) => !aboutTheServer.test(f) && !known.some(({ template }) => template.f === f))
    .map((f) => `${f}: ${unreached.get(f) ?? "it is not in the document"}`);
}
