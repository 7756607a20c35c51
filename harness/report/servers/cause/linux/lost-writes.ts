/** Says how many acknowledged writes a run has lost, and which of the servers' advice fits the way in which it lost them. */

import { isFinalRequest } from "../../../../check/final-requests.ts";
import { failoversIn } from "../../../../check/servers/failovers.ts";
import type { TracedRun } from "../../../../run/run.ts";
import { describeDamage, describeLoss, withoutAnomaly, withTrueAnomaly } from "../../../../run/servers/damage.ts";
import type { LossCause, RoleLog } from "../../../../sim/servers/roles.ts";
import { count, visible } from "../../../words/text.ts";
import { type Period, periodOfDisruption } from "./period.ts";

function missedSentence(missed: number, acknowledged: number): string {
  const share = `${missed} of ${count(acknowledged, "acknowledged write")}`;
  return `Some reads lack ${share} that other reads have, so a copy of the data is behind or has diverged.`;
}

/** Begins the sentence of a finding with the disruption and its damage, if the run has one to blame. */
export function withDamage(run: TracedRun, sentence: string): string {
  const { disruption, violation } = run;
  if (disruption === undefined) return withTrueAnomaly(run, sentence);
  const damage = visible(describeDamage(disruption)).replace(/^./, (first) => first.toUpperCase());
  if (disruption.damage !== "loss") return `${damage}. ${sentence}`;
  const opening = disruption.isShrunk === true ? "In the shrunk run" : "For example";
  return `${damage}. ${opening}, ${withoutAnomaly(violation!, sentence)}`;
}

/** Undefined if no write is known to be lost or missed, beyond those that `withDamage` counts. */
export function lostWritesSentence({ writes, writesAsFound: found, disruption, history }: TracedRun): string | undefined {
  const missed = writes?.missed === undefined ? [] : [missedSentence(writes.missed, writes.acknowledged)];
  // The size of a run counts only its planned operations.
  const hasFinalWrites = history.some((one) => isFinalRequest(one) && one.input.f === "submit" && one.outcome === "ok");
  const scope = hasFinalWrites ? " and its final requests" : "";
  if (disruption?.damage === "loss") {
    const all = found ?? writes;
    const hasMore = all !== undefined && all.lost > disruption.row.writes!.lost;
    const total = hasMore ? [`In all disruptions of this seed${scope}, ${describeLoss(all)}.`] : [];
    return [...total, ...missed].join(" ") || undefined;
  }
  const isOther = found !== undefined && (found.lost !== writes?.lost || found.acknowledged !== writes.acknowledged);
  const sentences = [
    ...(writes !== undefined && writes.lost > 0 ? [`In this run${scope}, ${describeLoss(writes)}.`] : []),
    ...missed,
    ...(isOther && found.lost > 0 ? [`Before shrinking, ${describeLoss(found)}.`] : []),
  ];
  return sentences.join(" ") || undefined;
}

/** Says that a replicated primary has lost writes in a restart that no failover has followed. */
export function returnedPrimarySentence({ disruption, roles, trace }: TracedRun): string | undefined {
  if (disruption?.damage !== "loss" || roles === undefined) return undefined;
  const isDuring = ({ atUs }: { atUs: number }): boolean => atUs >= disruption.fromUs && atUs <= disruption.toUs;
  const [crash, ...others] = trace.filter((record) => record.kind === "crash" && isDuring(record));
  if (crash === undefined || others.some(({ node }) => node !== crash.node)) return undefined;
  const { node } = crash;
  const hasReplica = Object.keys(roles.initial).some((other) => roleAt(roles, other, crash.atUs) === "replica");
  const last = roles.changes.findLast((one) => one.node === node && one.atUs <= disruption.toUs);
  const hasReturned = roleAt(roles, node, crash.atUs) === "primary" && last?.role === "primary";
  if (!hasReplica || !hasReturned || failoversIn(roles).some(isDuring)) return undefined;
  return `${visible(node)} came back as the primary before any replica took over.`;
}

/** The last role that a server has reported until then. */
export function roleAt({ changes }: RoleLog, node: string, atUs: number): string | undefined {
  return changes.findLast((change) => change.node === node && change.atUs <= atUs && change.role !== undefined)?.role;
}

/**
 * Whether one server has replaced another, and either has changed its role in the period. A second primary that stays beside the first has
 * replaced nobody: it comes from a wrong configuration, and not from replication that lags.
 */
function hasFailover(roles: RoleLog, { fromUs, toUs }: Period): boolean {
  const { changes, initial } = roles;
  const last = new Map(changes.map(({ node, role }) => [node, role]));
  const usual = Object.values(initial).filter(({ role }) => role === "primary").length;
  const failovers = failoversIn(roles);
  if (failovers.length === 0 || [...last.values()].filter((role) => role === "primary").length > usual) return false;
  // A deposed primary may acknowledge writes long after the failover, and loses them when it steps down.
  const demotions = changes.filter(
    ({ node, role, atUs }) => role !== undefined && role !== "primary" && roleAt(roles, node, atUs - 1) === "primary",
  );
  return [...failovers, ...demotions].some(({ atUs }) => atUs >= fromUs && atUs <= toUs);
}

/** What can have lost a write in this period. */
function lossCauses({ trace }: TracedRun, roles: RoleLog, period: Period): LossCause[] {
  const { fromUs, toUs } = period;
  const holders = Object.keys(roles.initial).filter((node) => !["proxy", "none"].includes(roles.initial[node]!.role));
  const crashes = trace
    .filter((record) => record.kind === "crash")
    .filter(({ node, atUs }) => holders.includes(node) && fromUs <= atUs && atUs <= toUs);
  // If every copy has been through a crash, it does not matter which server leads afterwards.
  const hasSurvivor = holders.some((holder) => crashes.every(({ node }) => node !== holder));
  const harmful = crashes.filter(({ node, atUs }) => {
    if (!["primary", "peer"].includes(roleAt(roles, node, atUs) ?? "")) return false;
    const next = roles.changes.find((change) => change.atUs > atUs && change.atUs <= toUs && change.role === "primary");
    return !hasSurvivor || next === undefined || next.node === node;
  });
  const causes = harmful.map(({ how }): LossCause => (how === "power-cut" ? "power-cut" : "restart"));
  return (hasSurvivor || harmful.length === 0) && hasFailover(roles, period) ? ["failover", ...causes] : causes;
}

/** The primary's advice on the settings that would have kept the lost writes. `fromUs`: when the first operation of the finding began. */
export function settingAdvice(run: TracedRun, fromUs: number): string | undefined {
  const { roles, writes, violation } = run;
  // A run that has failed for another reason may be allowed to lose writes.
  const isAboutData = violation!.family === "linearizable" || violation!.family === "checker";
  // A replica that has what its primary has lost is running, but cannot follow it.
  const isDetached = violation!.code === "cannot-start" && violation!.data?.["responds"] === true;
  if (roles === undefined || !(isAboutData || isDetached) || (writes?.lost ?? 0) === 0) return undefined;
  const period = periodOfDisruption(run) ?? { fromUs: isAboutData ? fromUs : 0, toUs: violation!.atUs };
  const { advice } = Object.values(roles.initial).find(({ role }) => role === "primary" || role === "peer") ?? {};
  const sentences = new Set(lossCauses(run, roles, period).flatMap((cause) => advice?.[cause] ?? []));
  return [...sentences].map((sentence) => visible(sentence.replace(/\.?$/, "."))).join(" ") || undefined;
}
