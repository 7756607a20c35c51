/** The events at which a stall began: the last changes of each node, and the messages that faults hit. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { causesIn } from "../../failure/story-lines.ts";
import { dropText, eventWords, fateText, type OperationWords, type RecordOf } from "../../words/events.ts";
import { messageName } from "../../words/messages.ts";
import { ms } from "../../words/text.ts";
import { withoutFaultIds } from "../apps/unnamed.ts";
import { isSignificant } from "../state-changes.ts";
import type { CauseStep } from "../step.ts";
import { type Activity, groupBy } from "./activity.ts";
import { describeFieldChange, type FieldChange } from "./fields.ts";
import { describeMessages, logText, shapeOf } from "./messages.ts";
import type { MessagesWithoutResponse } from "./missing-responses.ts";
import { lastsUntil } from "./repeats.ts";

const max = { eventsOfSuspect: 3, eventsOfOthers: 2, changes: 4, effects: 3, disturbed: 5 } as const;
const minRoutineRepeats = 3;
/** A message that was in flight this long is shown with its send time. */
const longInFlightUs = 100_000;

/** Whether a field or a log line goes on changing or repeating until the end, as a term or a retry counter does. */
export function isOngoing({ calmUs, endUs }: Activity, series: readonly { readonly atUs: number }[]): boolean {
  const calm = series.filter(({ atUs }) => atUs >= calmUs);
  return calm.length >= minRoutineRepeats && lastsUntil(calm, endUs);
}

/**
 * The events that left a node as it is at the end. For a node that shows its state, they are the last changes of the fields that have not
 * changed since. Log lines and facts that do not repeat count as changes too, as a program shows nothing else.
 */
export function lastEventsOf(
  activity: Activity,
  node: string,
  suspect: string | undefined,
  withoutResponse: readonly MessagesWithoutResponse[],
): number[] {
  const { changes, records, run, clients } = activity;
  // Requests that pile up change the state too, but they are a result of the stall.
  const piled = new Set(
    withoutResponse.flatMap(({ deliveries }) => (clients.has(deliveries[0]!.from) ? deliveries.slice(1) : [])).map(({ n }) => n),
  );
  const byField = groupBy(
    changes.filter((change) => change.node === node && !piled.has(change.n)),
    // The entries of a collection, such as the pending requests, count as one field if they keep coming.
    ({ field, before }) => (before === undefined ? field.replace(/\.[^.]*$/, ".") : field),
  );
  const settled = [...byField.values()].filter((all) => !isOngoing(activity, all)).map((all) => all.at(-1)!);
  const output = records.filter(
    (record): record is RecordOf<"log" | "fact"> => (record.kind === "log" || record.kind === "fact") && record.node === node,
  );
  const lines = [...groupBy(output, (record) => shapeOf(record.kind === "log" ? String(record.message) : record.name)).values()]
    .filter((all) => !isOngoing(activity, all) && (changes.length === 0 || all[0]!.kind === "log"))
    .map((all) => all.at(-1)!.cause);
  const newest = (events: readonly number[]): number[] => events.toSorted((a, b) => b - a);
  const of = (is: (change: FieldChange) => boolean): number[] => newest(settled.filter(is).map(({ n }) => n));
  const rankings = [
    // What the others know about the suspect decides what they send to it.
    node === suspect ? [] : of(({ field }) => field.split(".").includes(suspect ?? "")),
    of(isSignificant),
    newest(lines),
    of(() => true),
    node === suspect ? eventsBefore(activity, node, withoutResponse[0]) : [],
  ];
  const rounds = [0, 1, 2].flatMap((nth) => rankings.flatMap((events) => events.slice(nth, nth + 1)));
  const isShown = (n: number): boolean => {
    const record = run.trace[n - 1];
    if (record === undefined || record.node !== node || record.kind === "start") return false;
    return record.kind !== "deliver" || !clients.has(record.from) || record.atUs < activity.calmUs || changes.length > 0;
  };
  return [...new Set(rounds)].filter(isShown).slice(0, node === suspect ? max.eventsOfSuspect : max.eventsOfOthers);
}

/**
 * For a node that does not show its state: the last messages from peers that it received before it stopped responding, newest first, and the
 * last one that it did respond to. Those that arrived among the faults are preferred.
 */
function eventsBefore(
  { records, changes, clients, calmUs }: Activity,
  node: string,
  open: MessagesWithoutResponse | undefined,
): number[] {
  if (changes.length > 0) return [];
  const from = open?.precedent?.node === node ? open.precedent.n : 0;
  const to = open?.deliveries[0]?.n ?? Number.POSITIVE_INFINITY;
  const between = records.filter(
    (record) =>
      record.kind === "deliver" && record.node === node && record.n >= from && record.n < to && !clients.has(record.from),
  );
  const early = between.filter(({ atUs }) => atUs < calmUs);
  const last = (early.length > 0 || open === undefined ? early : between).slice(-2).reverse();
  return [...last.map(({ n }) => n), from];
}

/** Steps that show each event with the content of its message, what it sent and logged, and what it changed. */
export function eventSteps(activity: Activity, events: readonly number[], operations: OperationWords): CauseStep[] {
  const { run, effectsOf, changesOf } = activity;
  const causes = causesIn(run.trace);
  const trigger = (record: TraceRecord): string => {
    if (record.kind !== "deliver") return eventWords(record, operations).text;
    const sentUs = run.trace[record.cause - 1]?.atUs ?? record.atUs;
    const copy = causes.cameAgain!(record.n) ? "a second copy of " : "";
    const late = record.atUs - sentUs >= longInFlightUs ? `, sent at ${ms(sentUs)} ms` : "";
    return `receives ${copy}${describeMessages([record])} from ${record.from}${late}`;
  };
  return events.map((n): CauseStep => {
    const record = run.trace[n - 1]!;
    const effects = effectsOf(n);
    const sends = [
      ...groupBy(
        effects.filter((one) => one.kind === "send"),
        messageName,
      ),
    ].map(([name, all]) => `sends ${name} to ${[...new Set(all.map(({ to }) => to))].join(", ")}`);
    const output = effects.flatMap((one) =>
      one.kind === "log" ? [`logs "${logText(one)}"`] : one.kind === "fact" ? [eventWords(one, operations).text] : [],
    );
    const changes = changesOf(n).toSorted((a, b) => Number(isSignificant(b)) - Number(isSignificant(a)));
    const site = effects.find((one) => one.site !== undefined)?.site ?? record.site;
    return {
      n,
      atUs: record.atUs,
      who: record.node,
      text: [trigger(record), ...[...output.slice(-2), ...sends].slice(0, max.effects)].join("; "),
      changes: changes.slice(0, max.changes).map(describeFieldChange),
      ...(site !== undefined && { site }),
      weight: "fact",
    };
  });
}

/**
 * Steps for the messages between servers that were lost, duplicated or held back. Those of the suspect come first, and then the rarest:
 * a heartbeat is sent again, but a snapshot or an acknowledgement may not be. If there are many, one step stands for all of a name on a link.
 */
export function disturbedSteps({ run, records, clients }: Activity, suspect: string | undefined): CauseStep[] {
  const linkOf = (record: RecordOf<"send" | "drop">): string[] =>
    record.kind === "send" ? [record.node, record.to] : [record.from, record.node];
  const keyOf = (record: RecordOf<"send" | "drop">): string => `${linkOf(record).join(" ")} ${messageName(record)}`;
  const sends = groupBy(
    records.filter((record) => record.kind === "send"),
    keyOf,
  );
  const disturbed = withoutFaultIds(run, records).filter(
    (record): record is RecordOf<"send" | "drop"> =>
      (record.kind === "drop" || (record.kind === "send" && record.fate !== "sent")) &&
      !linkOf(record).some((node) => clients.has(node)),
  );
  const weight = (last: RecordOf<"send" | "drop">): number =>
    (linkOf(last).includes(suspect ?? "") ? 1 : 0) + 1 / (sends.get(keyOf(last))?.length ?? 1);
  const groups = disturbed.length <= max.disturbed ? disturbed.map((one) => [one]) : [...groupBy(disturbed, keyOf).values()];
  return groups
    .sort((a, b) => weight(b.at(-1)!) - weight(a.at(-1)!))
    .slice(0, max.disturbed)
    .map((all): CauseStep => {
      const last = all.at(-1)!;
      const [from, to] = linkOf(last);
      const fate = last.kind === "drop" ? `is lost: ${dropText(last)}` : fateText(last);
      const isLost = last.kind === "drop" || last.fate === "lost" || last.fate === "cut";
      const isFinal = isLost && (sends.get(keyOf(last))?.at(-1)?.n ?? 0) <= (last.kind === "drop" ? last.cause : last.n);
      const earlier =
        all.length === 1
          ? ""
          : `; ${all.length - 1} earlier ${all.length === 2 ? "one was" : "ones were"} hit too, from ${ms(all[0]!.atUs)} ms on`;
      const again = isFinal ? `; it never sends ${messageName(last)} to ${to} again` : "";
      const text = `its ${describeMessages([last])} to ${to} ${fate}${earlier}${again}`;
      return { n: last.n, atUs: last.atUs, who: from!, text, changes: [], weight: "message" };
    });
}
