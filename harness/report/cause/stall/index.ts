/** Explains a stall or a divergence. Such a violation is an event that did not happen, so its story starts from the node that is behind or silent. */

import type { RecordedOperation, TracedRun } from "../../../run/run.ts";
import { isOfApp } from "../../../run/run.ts";
import { sinceHeal } from "../../servers/cause/since-heal.ts";
import { ms } from "../../words/text.ts";
import { lastingFaults } from "../lasting-faults.ts";
import { type Activity, activityOf } from "./activity.ts";
import { describeMessages } from "./messages.ts";
import { findMissingResponses } from "./missing-responses.ts";
import { describeRepeat, findRepeats, type Repeat } from "./repeats.ts";
import { describeNode } from "./standstill.ts";
import { findSuspect } from "./suspect.ts";
import { stuckSentence } from "./waits.ts";

/** A part of a story that describes a lasting condition, and so has no single time. */
export interface Section {
  readonly title: string;
  readonly lines: readonly string[];
}

export interface Stall {
  /** Follows the headline: which node stopped, or which exchange never ends. */
  readonly sentence: string | undefined;
  /** The node that is behind or silent. */
  readonly suspect: string | undefined;
  readonly sections: readonly Section[];
}

const max = { nodes: 4, repeats: 5 } as const;

/** `operations`: those that the violation names. Undefined for a violation of another kind. */
export function stallOf(run: TracedRun, operations: readonly RecordedOperation[]): Stall | undefined {
  const isOverdue = run.trace.some((record) => record.kind === "violation" && record.overdue === true);
  if (!isOverdue && !["liveness", "converges", "replicas-agree"].includes(run.violation?.check ?? "")) return undefined;
  const activity = activityOf(run, (run.story ?? "protocol") === "protocol");
  const withoutResponse = findMissingResponses(activity);
  const suspect = findSuspect(activity, withoutResponse, operations);
  const isApp = isOfApp(run) && run.violation?.check === "liveness";
  const progress = isApp ? sinceHeal(activity, suspect?.node) : undefined;
  // The requests of clients matter only if they are refused again and again. In a run that diverged, they are only the final reads.
  const repeats = findRepeats(activity, suspect?.node).filter(({ sends: [first], responses }) =>
    activity.clients.has(first!.node)
      ? run.violation!.check === "liveness" && responses.length > 0
      : run.violation!.check === "liveness" || !activity.clients.has(first!.to),
  );
  const involved = repeats.flatMap(({ sends: [first] }) => [first!.to, first!.node]);
  const nodes = [...new Set([suspect?.node ?? "", ...peersOf(activity, suspect?.node), ...involved, ...activity.servers])]
    .filter((node) => activity.servers.includes(node) && !activity.down.has(node))
    .slice(0, max.nodes);
  const sections = nodes.map(
    (node): Section => ({
      title: `${node} at the end`,
      lines: describeNode(activity, node, withoutResponse.get(node) ?? [], node === suspect?.node),
    }),
  );
  const loop = repeats.find(({ isLoop }) => isLoop);
  const left = lastingFaults(run);
  const afterHeal = left === undefined ? "After the faults had ended" : `After the heal (with ${left})`;
  const stuck = stuckSentence(activity);
  const sentences = [
    ...(suspect === undefined ? [] : [`${suspect.node} ${suspect.finding}.`]),
    ...(stuck === undefined ? [] : [stuck]),
    ...(progress?.sentence === undefined ? [] : [progress.sentence]),
    ...(loop === undefined ? [] : [`${afterHeal}, ${describeRepeat(loop)}.`]),
  ];
  const exchanges = {
    title: `Repeated from ${ms(activity.calmUs)} ms, ${left === undefined ? "when no fault was left" : `with ${left}`}, to the end`,
    lines: repeatLines(repeats),
  };
  // A Linux server shows no state, and its segments say nothing to a reader.
  const details = run.story !== "servers" ? [...sections, exchanges] : [];
  if (progress !== undefined) details.unshift({ title: progress.title, lines: progress.lines });
  return {
    sentence: sentences.length === 0 ? undefined : sentences.join(" "),
    suspect: suspect?.node,
    sections: details.filter(({ lines }) => lines.length > 0),
  };
}

/** The nodes that have sent something to `node`, the most recent first. */
function peersOf({ records }: Activity, node: string | undefined): string[] {
  return records.flatMap((record) => (record.kind === "send" && record.to === node ? [record.node] : [])).reverse();
}

/** One line stands for the exchanges that differ only in their receiver. */
function repeatLines(repeats: readonly Repeat[]): string[] {
  const keyOf = ({ sends, responses }: Repeat): string =>
    [sends[0]!.node, sends.length, describeMessages(sends), responses.length > 0 && describeMessages(responses)].join(" ");
  return [...Map.groupBy(repeats, keyOf).values()]
    .slice(0, max.repeats)
    .map(([first, ...others]) => describeRepeat(first!, others));
}
