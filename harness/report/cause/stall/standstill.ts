/** Describes a node as the stall left it: its state, what it does not respond to, and what it no longer sends or receives. */

import { isTimeoutNote } from "../../words/events.ts";
import { formatData, ms, visible } from "../../words/text.ts";
import type { Activity, Send } from "./activity.ts";
import { finalState, shortValue } from "./fields.ts";
import { describeMessages, logText, shapeOf, times } from "./messages.ts";
import { describeMissingResponses, type MessagesWithoutResponse } from "./missing-responses.ts";
import { lastsUntil } from "./repeats.ts";
import { waitLines } from "./waits.ts";

const max = { withoutResponse: 3, ongoing: 4, logLines: 2, links: 2, stateLength: 420 } as const;

const minRoutineRepeats = 3;

/** Whether a field or a log line goes on changing or repeating until the end, as a term or a retry counter does. */
function isOngoing({ calmUs, endUs }: Activity, series: readonly { readonly atUs: number }[]): boolean {
  const calm = series.filter(({ atUs }) => atUs >= calmUs);
  return calm.length >= minRoutineRepeats && lastsUntil(calm, endUs);
}

export function describeNode(
  activity: Activity,
  node: string,
  withoutResponse: readonly MessagesWithoutResponse[],
  isSuspect: boolean,
): string[] {
  const isRecent = ({ deliveries, precedent }: MessagesWithoutResponse): boolean => {
    const last = deliveries.at(-1)!;
    return last.atUs >= activity.calmUs || (isSuspect && precedent !== undefined);
  };
  return [
    ...waitLines(activity, node),
    ...withoutResponse
      .filter(isRecent)
      .slice(0, max.withoutResponse)
      .map((one) => describeMissingResponses(activity, one)),
    ...(isSuspect ? quietLinks(activity, node) : []),
    ...stoppedTimers(activity, node),
    ...repeatedLines(activity, node),
    ...ongoingChanges(activity, node),
    ...stateLine(activity, node),
  ];
}

/** The peers that have stopped sending to a node, or to which it has stopped sending. The links that were used last come first. */
function quietLinks({ records, clients, down, calmUs, endUs }: Activity, node: string): string[] {
  const sends = records.filter(
    (record): record is Send =>
      record.kind === "send" &&
      (record.node === node || record.to === node) &&
      [record.node, record.to].every((end) => !clients.has(end) && !down.has(end)),
  );
  const lastSends = [...Map.groupBy(sends, (send) => `${send.node} ${send.to}`).values()].map((all) => all.at(-1)!);
  const isQuiet = ({ atUs }: Send): boolean => atUs < (calmUs + endUs) / 2;
  // While one peer still talks to the node, it is normal that the others do not.
  return [lastSends.filter(({ to }) => to === node), lastSends.filter(({ to }) => to !== node)]
    .filter((direction) => direction.every(isQuiet))
    .flatMap((direction) => direction.sort((a, b) => b.n - a.n).slice(0, max.links))
    .map((last) => {
      const link = last.to === node ? `${last.node} has sent it nothing` : `has sent ${last.to} nothing`;
      return `${link} since ${describeMessages([last])} at ${ms(last.atUs)} ms`;
    });
}

/** A node whose timers have all stopped cannot retry anything. The timers of a program have no names, and are not reported. */
function stoppedTimers({ records, calmUs, endUs, changes }: Activity, node: string): string[] {
  const last = records.findLast((record) => record.kind === "timer" && record.node === node);
  if (changes.length === 0 || last?.kind !== "timer" || last.atUs >= (calmUs + endUs) / 2) return [];
  const isPrompted = records.some(
    (record) => record.kind === "deliver" && record.node === node && record.n > last.n && record.atUs > calmUs,
  );
  if (isPrompted || (last.settles && (last.name === "timeout" || last.name === "flushed"))) return [];
  return [`no timer has fired since its ${visible(last.name)} timer at ${ms(last.atUs)} ms`];
}

function repeatedLines(activity: Activity, node: string): string[] {
  const logs = activity.records
    .filter((record) => record.kind === "log")
    .filter((record) => record.node === node && !isTimeoutNote(record));
  return [...Map.groupBy(logs, ({ message }) => shapeOf(String(message))).values()]
    .filter((all) => isOngoing(activity, all))
    .slice(-max.logLines)
    .map((all) => `keeps logging "${logText(all.at(-1)!)}", ${times(all.length)} since ${ms(all[0]!.atUs)} ms`);
}

function ongoingChanges(activity: Activity, node: string): string[] {
  const calm = activity.changes.filter((change) => change.node === node && change.atUs >= activity.calmUs);
  const ongoing = [...Map.groupBy(calm, ({ field }) => field)]
    .filter(([, all]) => isOngoing(activity, all))
    .slice(0, max.ongoing)
    .map(([field, all]) => {
      const values = [...new Set(all.map(({ after }) => shortValue(after, 30)))];
      const range =
        values.length <= 3 ? values.join(" / ") : typeof all[0]!.after === "number" ? `${values[0]}..${values.at(-1)}` : "";
      return `${visible(field)} (${range === "" ? "" : `${range}, `}${times(all.length)})`;
    });
  return ongoing.length === 0 ? [] : [`keeps changing ${ongoing.join(", ")}`];
}

/** If not all fields fit, those are kept that differ from the other servers, and then the shortest. */
function stateLine({ run, changes, servers }: Activity, node: string): string[] {
  if (changes.length === 0) return [];
  const others = servers.filter((other) => other !== node).map((other) => finalState(run, other));
  const fields = [...finalState(run, node)].map(([field, value]) => ({
    text: `${visible(field)}: ${shortValue(value, 160)}`,
    isUsual: others.length > 0 && others.every((state) => formatData(state.get(field)) === formatData(value)),
  }));
  let room = max.stateLength;
  const kept = new Set(
    fields
      .toSorted((a, b) => a.text.length * (a.isUsual ? 4 : 1) - b.text.length * (b.isUsual ? 4 : 1))
      .filter(({ text }) => {
        room -= text.length;
        return room >= 0;
      }),
  );
  const shown = fields.filter((field) => kept.has(field)).map(({ text }) => text);
  return shown.length === 0 ? [] : [`state: ${[...shown, ...(shown.length < fields.length ? ["..."] : [])].join(", ")}`];
}
