/**
 * Observes the requests that have failed although a server was ready for them.
 *
 * Only a run of the standard disruptions has the rows of the table, and its counterexample has just the plan. Both must fail, so the failure
 * itself is found in the faults and the history, and the row only confirms it. Other runs are not judged, because their stops are random,
 * and may be too abrupt or too close together.
 */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import { isFinalRequest } from "../../check/final-requests.ts";
import { type Disruption, isRollout, type RequestCounts } from "../../check/servers/disruptions.ts";
import { wasCut } from "../../check/servers/requests.ts";
import type { Observation } from "../../observations/observation.ts";
import { isRolled } from "../../planner/servers/reactive/disruptions/services.ts";
import type { NodeId } from "../../protocol.ts";
import { countOf } from "../../text/count.ts";
import { cut, visible } from "../../text/data.ts";
import { limitsDrops } from "../../worlds/servers/judged-by-limits.ts";
import type { Recorded } from "../kind.ts";
import { allowsNoFailure } from "../metrics/figures.ts";
import type { Prepared } from "../prepared.ts";
import { clientFactsOf } from "./client-facts.ts";
import { errorsOf, withCutsAsFailures } from "./request-errors.ts";

const maxErrorLength = 120;

/** After another fault, so many requests in a row must have succeeded before a stop, as between the rows of the table. */
const minStreak = 16;

/** A fault that had an effect. Times are in µs. */
interface Strike {
  readonly fromUs: number;
  readonly toUs: number;
  /** The service that it stops in an orderly way, while another replica should serve. */
  readonly rolled: string | undefined;
}

function strikesOf({ prepared, plan, recording }: Recorded<Prepared>): Strike[] {
  const { scenario, world, faults } = prepared;
  const withoutSurge = (recording.observations ?? []).flatMap(({ code, place }) => (code === "omitted-surge" ? [place] : []));
  const strikes = (recording.playedPlan ?? plan).faults.flatMap(({ id, fault, forUs, params }) => {
    const fromUs = recording.firstEffectsUs?.get(id);
    const { ordinary, lasts } = faults.get(fault)!;
    if (fromUs === undefined || ordinary === true) return [];
    const nodes: readonly NodeId[] = Array.isArray(params["nodes"]) ? params["nodes"] : [];
    const isOrderly = fault === "rolling-restart" || ((fault === "terminate" || fault === "recreate") && nodes.length === 1);
    const service = scenario.services!.find((one) => nodes.length > 0 && nodes.every((node) => one.nodes.includes(node)));
    // Only a rollout starts a new pod beside the old one, and only where the simulation can.
    const surges = fault === "rolling-restart" && !withoutSurge.includes(service?.name);
    const hasOther = service && (service.nodes.length > 1 || surges) && isRolled(service.nodes, world.containers?.get(nodes[0]!));
    const rolled = isOrderly && hasOther ? service.name : undefined;
    return { fromUs, toUs: fromUs + (lasts === "moment" ? 0 : (forUs ?? Number.POSITIVE_INFINITY)), rolled };
  });
  return strikes.sort((a, b) => a.fromUs - b.fromUs);
}

/** The requests that have failed, or were cut while they were waiting, between an orderly stop of a healthy service and the next fault. */
function findDropped(recorded: Recorded<Prepared>, service: string): RecordedOperation[] {
  const { isRead } = clientFactsOf(recorded.prepared);
  const requests = recorded.recording.history.filter((one) => !isFinalRequest(one) && !isRead(one.input));
  const endOf = ({ infoAtUs, returnedAtUs }: RecordedOperation): number => infoAtUs ?? returnedAtUs;
  const strikes = strikesOf(recorded);
  return strikes.flatMap(({ fromUs, rolled }, i) => {
    if (rolled !== service || strikes.slice(0, i).some(({ toUs }) => toUs > fromUs)) return [];
    const before = requests.filter((one) => endOf(one) < fromUs).slice(-minStreak);
    if (before.some(({ outcome }) => outcome !== "ok") || (i > 0 && before.length < minStreak)) return [];
    const nextUs = strikes[i + 1]?.fromUs ?? Number.POSITIVE_INFINITY;
    return withCutsAsFailures(requests).filter((one) => one.outcome !== "ok" && endOf(one) >= fromUs && endOf(one) < nextUs);
  });
}

function describeErrors([commonest]: RequestCounts["errors"] = []): string {
  return commonest === undefined ? "" : `; ${commonest.count} x ${cut(visible(commonest.reason), maxErrorLength)}`;
}

/** `row` is undefined in a counterexample. Only what the manifests lack is named, since the requests do not show which pod has failed them. */
function observeDrops(recorded: Recorded<Prepared>, service: string, row: Disruption | undefined): Observation[] {
  const { scenario, world } = recorded.prepared;
  const { nodes } = scenario.services!.find(({ name }) => name === service)!;
  const lacks = world.containers?.get(nodes[0]!)?.lacksForRollout ?? [];
  const hint = lacks.length === 0 ? "" : `, perhaps because its pods have no ${lacks.join(" and no ")}`;
  const text = `the rolling restart of ${service} dropped requests${hint}`;
  const isLimited = limitsDrops(scenario.limits, service);
  const dropped = isLimited ? [] : findDropped(recorded, service);
  const [first] = dropped;
  if (first !== undefined) {
    const example = `${dropped.length} failed${describeErrors(errorsOf(dropped))}`;
    const atUs = first.infoAtUs ?? first.returnedAtUs;
    return [{ code: "dropped-request", text, place: service, example, atUs, data: { operation: first.id } }];
  }
  if (!row?.requests?.failed) return [];
  const { failed, sent, errors } = row.requests;
  const example = `${failed} of ${sent}${describeErrors(errors)}`;
  return [{ code: isLimited ? "limited-figure" : "disturbed-request", text, place: service, example }];
}

function observeRow(recorded: Recorded<Prepared>, row: Disruption): Observation[] {
  const { name, service, requests, resumption } = row;
  // A lasting outage is a violation, and has other causes.
  if (service === undefined || requests === undefined || resumption.kind === "never") return [];
  const isLimited = allowsNoFailure(row, recorded.prepared.scenario.limits);
  const limit = `\`limits: { no-failures-in: [${name}] }\``;
  const disturbed = (text: string, example: string): Observation[] => [
    { code: "disturbed-request", text, place: service, example },
  ];
  if (name === `${service}:idle-kill` && resumption.kind === "resumed" && requests.failed > 0) {
    const advice = `a pool may hand out closed connections${isLimited ? "" : `, which ${limit} forbids`}`;
    const example = `${countOf(requests.failed, "request")}${describeErrors(requests.errors)}`;
    return disturbed(`requests failed after ${service} had restarted and was ready again; ${advice}`, example);
  }
  if (name !== `${service}:restart` || !isRollout(row)) return [];
  if (requests.resent === undefined) return requests.failed > 0 ? observeDrops(recorded, service, row) : [];
  const drops = observeDrops(recorded, service, row);
  if (drops.length > 0) return drops;
  const hasCut = recorded.recording.history.some(wasCut) && !isLimited;
  const text = hasCut
    ? `the rolling restart of ${service} may have cut waiting requests, which succeeded only when sent again, as a POST would not be; to forbid that, write ${limit}`
    : `the rolling restart of ${service} closed kept connections just as requests were sent, which succeeded when sent again; no server can rule that out, but a POST would fail`;
  return disturbed(text, countOf(requests.resent, "request"));
}

/** `rows` are those of this run, if it has any. The scenario must test an HTTP service. */
export function droppedRequests(recorded: Recorded<Prepared>, rows: readonly Disruption[] = []): Observation[] {
  const { explicit, services } = recorded.prepared.scenario;
  if (explicit !== undefined) return services!.flatMap(({ name }) => observeDrops(recorded, name, undefined));
  return rows.flatMap((row) => observeRow(recorded, row));
}
