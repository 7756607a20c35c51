/** Problems of the clients of containers, which say nothing about the servers. */

import type { Recording } from "../../../check/checkers/recording.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { explain } from "../../common/client-errors.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { Exit, ProcessHost } from "../../machine/process.ts";

/** Ends the run without a verdict if the client has died of an uncaught error. */
export function onClientExit({ thrown }: Exit, _isTerminating: boolean, host: ProcessHost): void {
  if (thrown === undefined) return;
  const advice = "it is from the app's file or a library that this imports, and not from a server";
  host.escaped(new CannotHostError(`the client ${host.id} died of an uncaught error: ${explain(thrown)}; ${advice}`));
}

/** A pass shows little if operations fail even without faults. */
export function warnOfFailures({ history, firstEffectsUs }: Recording): void {
  const unknown = history.filter(({ outcome, reason }) => outcome === "info" && reason !== undefined);
  if ((firstEffectsUs?.size ?? 0) > 0 || unknown.length <= history.length / 4) return;
  const advice = "check `ready`, `operate` and `timeoutMs`";
  recordObservation(
    "failing-operations",
    `over a quarter of the operations failed without any fault, the last with: ${unknown.at(-1)!.reason}; ${advice}`,
  );
}
