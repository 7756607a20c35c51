/**
 * The signature of a shrunk failure: equal for failures that are the same bug. Baselines and GitLab reports store it, so its words are data and are
 * never reworded.
 */

import { alertsCheck } from "../../alerts/monitoring/settings.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { isAssertionCode } from "../../sim/servers/assertions.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { TracedRun, Violation } from "../run.ts";
import { violationShape } from "./identity.ts";

/** How many events that led to the violation count. A wrong response of a judged history counts in addition, as it says little by itself. */
const maxCauses = 2;
/**
 * Made of what was violated and how, whether a node crashed, and which kinds of events led to the violation, nearest first. Names of nodes,
 * times, counts and faults are left out: a message that is late by a hold is as late by a pause.
 */
export function signature(
  { servers, clients }: Pick<Scenario, "servers" | "clients">,
  run: Pick<TracedRun, "violation" | "trace">,
): string {
  const violation = run.violation!;
  // The error is in the rule, whichever fault shows it.
  if (violation.check === alertsCheck && violation.family === "checker") return violationShape(violation);
  // An assertion has one entry, whatever has led to its failure.
  if (isAssertionCode(violation.code)) return violationShape(violation);
  const roles = new Map([...servers.map(({ id, role }) => [id, role] as const), ...clients.map((id) => [id, "client"] as const)]);
  const crash = run.trace.some(({ kind }) => kind === "crash") ? "after a crash" : "without a crash";
  const causes = causesOf(run.trace, violation).map((record) => labelOf(record, roles));
  return [violationShape(violation), crash, ...(causes.length === 0 ? [] : [`led to by ${causes.join(" < ")}`])].join("; ");
}

/** The `violationShape` with which a signature begins. */
export function shapeIn(signature: string): string {
  return signature.replace(/; (?:after|without) a crash(?:; led to by .*)?$/s, "");
}

/** The part of a signature that is meant for people. Its last events only tell failures apart, and explain nothing. */
export function withoutEvents(signature: string): string {
  return signature.replace(/(; (?:after|without) a crash); led to by .*$/s, "$1");
}

/** What led to the violation, nearest first. A history is judged after its run: there it is what led to the wrong response. */
function causesOf(trace: readonly TraceRecord[], { atUs }: Violation): TraceRecord[] {
  const violation = trace.find(({ kind }) => kind === "violation");
  const from = violation ?? trace.findLast((record) => record.kind === "return" && record.atUs === atUs);
  const found: TraceRecord[] = violation === undefined && from !== undefined ? [from] : [];
  const max = maxCauses + found.length;
  let last = from?.cause ?? 0;
  // Baselines were made from traces without these records.
  while (last > 0 && "isRefusal" in trace[last - 1]!) last--;
  for (let n = last; n > 0 && found.length < max; n = trace[n - 1]!.cause) {
    const record = trace[n - 1]!;
    // The delivery already stands for its sending.
    if (record.kind !== "send") found.push(record);
  }
  return found;
}

function labelOf(record: TraceRecord, roles: ReadonlyMap<string, string>): string {
  const role = roles.get(record.node) ?? "world";
  switch (record.kind) {
    case "deliver": {
      const { type, kind } = Object(record.message) as { readonly type?: unknown; readonly kind?: unknown };
      const name = record.channel === "message" ? type : kind;
      return `${role} ${record.channel}${typeof name === "string" ? ` ${name}` : ""}`;
    }
    case "timer":
    case "fact":
      return `${role} ${record.kind} ${record.name}`;
    default:
      return `${role} ${record.kind}`;
  }
}
