/** Explains a stall or a divergence. Such a violation is an event that did not happen, so its story starts from the node that is behind or silent. */

import type { RecordedOperation, TracedRun } from "../../../run/run.ts";
import type { OperationWords } from "../../words/events.ts";
import { ms } from "../../words/text.ts";
import type { CauseStep } from "../step.ts";
import { type Activity, activityOf, groupBy } from "./activity.ts";
import { describeMessages } from "./messages.ts";
import { findMissingResponses } from "./missing-responses.ts";
import { describeRepeat, findRepeats, type Repeat } from "./repeats.ts";
import { describeNode } from "./standstill.ts";
import { disturbedSteps, eventSteps, lastEventsOf } from "./steps.ts";
import { findSuspect } from "./suspect.ts";

/** A part of a story that describes a lasting condition, and so has no single time. */
export interface Section {
  readonly title: string;
  readonly lines: readonly string[];
}

export interface Stall {
  /** Follows the headline: which node stopped, or which exchange never ends. */
  readonly sentence: string | undefined;
  /** The records of the suspect's last changes, whose causes the story follows backwards. */
  readonly origins: readonly number[];
  readonly steps: readonly CauseStep[];
  readonly sections: readonly Section[];
}

const max = { nodes: 4, repeats: 5 } as const;

/** `operations`: those that the violation names. Undefined for a violation of another kind. */
export function stallOf(run: TracedRun, words: OperationWords, operations: readonly RecordedOperation[]): Stall | undefined {
  const isOverdue = run.trace.some((record) => record.kind === "violation" && record.overdue === true);
  if (!isOverdue && run.violation?.check !== "liveness" && run.violation?.check !== "converges") return undefined;
  const activity = activityOf(run, (run.world ?? "protocol") === "protocol");
  const withoutResponse = findMissingResponses(activity);
  const suspect = findSuspect(activity, withoutResponse, operations);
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
  // The story of an app has its own steps, and its own account of each process's connections and output.
  const isApp = run.world === "app";
  const events = nodes.map((node) => (isApp ? [] : lastEventsOf(activity, node, suspect?.node, withoutResponse.get(node) ?? [])));
  const sections = nodes.map((node, i): Section => {
    const isSuspect = node === suspect?.node;
    const lines = describeNode(activity, node, withoutResponse.get(node) ?? [], { isSuspect, since: Math.min(...events[i]!) });
    return { title: `${node} at the end`, lines };
  });
  const loop = repeats.find(({ isLoop }) => isLoop);
  const sentences = [
    ...(suspect === undefined ? [] : [`${suspect.node} ${suspect.finding}.`]),
    ...(loop === undefined ? [] : [`After the faults had ended, ${describeRepeat(loop)}.`]),
  ];
  const exchanges = {
    title: `Repeated from ${ms(activity.calmUs)} ms, when no fault was left, to the end`,
    lines: repeatLines(repeats),
  };
  return {
    sentence: sentences.length === 0 ? undefined : sentences.join(" "),
    origins: events[0] ?? [],
    steps: isApp ? [] : [...eventSteps(activity, events.flat(), words), ...disturbedSteps(activity, suspect?.node)],
    sections: [...sections, exchanges].filter(({ lines }) => lines.length > 0),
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
  return [...groupBy(repeats, keyOf).values()].slice(0, max.repeats).map(([first, ...others]) => describeRepeat(first!, others));
}
