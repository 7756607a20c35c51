/** What one run of an app adds to the figures of its search: its profile, its outages, its failovers and its disruptions. */

import type { RecordedOperation, Recording } from "../../check/checkers/recording.ts";
import { madeUpBy, namesInOrder } from "../../check/servers/disruptions.ts";
import { failoversIn } from "../../check/servers/failovers.ts";
import type { NodeId } from "../../protocol.ts";
import { longestOutageOf } from "../../worlds/outages.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { startOf } from "../../worlds/servers/first-start.ts";
import type { PlayedRecording } from "../../worlds/world.ts";
import type { Prepared } from "../prepared.ts";
import type { Run, Violation } from "../run.ts";
import { rootSeed } from "../seeds.ts";
import { clientFactsOf } from "./client-facts.ts";
import { completeDisruptions, withSparedVolumes } from "./disruptions.ts";
import type { SearchFigures } from "./metrics/search.ts";
import { withRequestErrors } from "./request-errors.ts";
import { lossFinderOf } from "./round-trip.ts";
import { withStrip } from "./strips.ts";

/** `missed`: see `missedWrites`. */
export function searchOf(
  prepared: Prepared,
  seed: number,
  plan: Plan,
  recording: PlayedRecording,
  missed: readonly string[],
): Pick<Run, "search"> {
  const { world, scenario } = prepared;
  if (!world.policy.hasConnections && plan.profile === undefined) return {};
  const hasReplicas = new Set(scenario.servers.map(({ role }) => role)).size < scenario.servers.length;
  const isSearched = world.policy.kind === "servers" || (hasReplicas && scenario.faults.some(({ isOptional }) => isOptional));
  const { steps = { ran: [], crashed: [] }, firstEffectsUs = new Map(), healAtUs, roles, findings } = recording;
  if (!isSearched && roles === undefined) return {};
  const losses = lossesOf(prepared, plan, recording);
  const hasLostLeader = findings?.hasLostLeader === true || lostLeaderOf(losses, recording) !== undefined;
  const search: SearchFigures = {
    ...(plan.bootSeed !== undefined && { sharedBoots: { [plan.bootSeed]: 1 } }),
    failovers: roles === undefined ? (recording.failovers ?? 0) : failoversIn(roles).length,
    firstStarts: Number((plan.start ?? startOf(prepared, rootSeed(scenario, seed))) === "first"),
    losses: Number(losses.length > 0),
    lostLeaders: Number(hasLostLeader),
    ...(roles && { statuses: { seed, byServer: roles.initial } }),
    ...disruptionsOf(prepared, recording, missed),
    ...(findings?.disruptions !== undefined &&
      madeUpBy(seed, namesInOrder(findings.disruptions)) !== undefined && { makeUpRuns: 1 }),
    profiles: plan.profile === undefined ? {} : { [plan.profile]: 1 },
    longestOutageUs: longestOutageOf(prepared, { ...plan, healAtUs }, firstEffectsUs),
    steps,
  };
  return { search };
}

/** Only the run that was directed has them. Its plan may be changed and run again. */
function disruptionsOf(prepared: Prepared, recording: PlayedRecording, missed: readonly string[]): Partial<SearchFigures> {
  const { findings, history, observations = [], playedPlan } = recording;
  if (findings?.disruptions === undefined) return {};
  const { isRead } = clientFactsOf(prepared);
  const isWrite = ({ input }: RecordedOperation): boolean => !isRead(input);
  const source = { ...recording, writes: history.filter(isWrite), faults: playedPlan?.faults ?? [] };
  const restartsUs = (recording.restarts ?? [])
    .filter(({ node }) => !prepared.scenario.clients.includes(node))
    .map(({ atUs }) => atUs);
  const findLostWrites = lossFinderOf(prepared.workload, recording);
  const evidence = {
    history,
    findLostWrites,
    isWrite,
    missed,
    restartsUs,
    isRoundTrip: prepared.workload.roundTrip !== undefined,
  };
  const rows = completeDisruptions(findings, evidence).map(({ row, lost }) => {
    const period = findings.periods?.[row.name];
    return withStrip(withRequestErrors(row, period, source.writes, prepared.scenario.limits), period, lost, source);
  });
  const disruptions = withSparedVolumes(rows, observations);
  const { indispensable = {}, sparedServices } = findings;
  return {
    disruptions,
    ...(sparedServices && { sparedServices }),
    ...(Object.keys(indispensable).length > 0 && { indispensable }),
  };
}

/** A fault that has removed servers for good. `nodes` is empty if a selector has chosen them. */
interface Loss {
  readonly nodes: readonly NodeId[];
  readonly atUs: number;
}

function lossesOf({ faults }: Prepared, plan: Plan, { firstEffectsUs }: Recording): Loss[] {
  return plan.faults.flatMap(({ id, fault, params }) => {
    const atUs = firstEffectsUs?.get(id);
    if (atUs === undefined || faults.get(fault)?.traits?.removesNodes !== true) return [];
    return { nodes: (params["nodes"] ?? []) as readonly NodeId[], atUs };
  });
}

/** A server that stayed down, and whose last word was that it is a primary, or one of several peers. */
function lostLeaderOf(
  losses: readonly Loss[],
  { roles }: Recording,
): { node: NodeId; atUs: number; isPeer: boolean } | undefined {
  for (const { nodes, atUs } of losses) {
    for (const node of nodes) {
      const role = roles?.changes.findLast(
        (change) => change.node === node && change.role !== undefined && change.atUs <= atUs,
      )?.role;
      if (role === "primary" || role === "peer") return { node, atUs, isPeer: role === "peer" };
    }
  }
  return undefined;
}

/** Says why clients get no response, if the roles show that. */
export function withFailedTakeover(violation: Violation, prepared: Prepared, plan: Plan, recording: Recording): Violation {
  const { roles } = recording;
  if (violation.family !== "liveness" || roles === undefined) return violation;
  const lost = lostLeaderOf(lossesOf(prepared, plan, recording), recording);
  if (lost === undefined || lost.isPeer) return violation;
  // Another may have taken over while the primary was only cut off.
  const stillLeads = (server: NodeId): boolean => roles.changes.findLast(({ node }) => node === server)!.role === "primary";
  if (failoversIn(roles).some(({ node, atUs }) => node !== lost.node && (atUs >= lost.atUs || stillLeads(node))))
    return violation;
  return { ...violation, lostPrimary: lost.node, sentence: `${describeFailedTakeover(lost.node)}: ${violation.sentence}` };
}

/** A clause for a violation's `lostPrimary`. */
export function describeFailedTakeover(primary: NodeId): string {
  return `no server took over from the primary ${primary}, which stayed down`;
}
