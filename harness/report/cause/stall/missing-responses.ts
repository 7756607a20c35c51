/** Finds the messages that a node has ignored or left without a response, up to the end of the run. */

import { messageName } from "../../words/messages.ts";
import { ms } from "../../words/text.ts";
import { isSignificant } from "../state-changes.ts";
import type { Activity, Delivery } from "./activity.ts";
import { describeMessages, logText, times } from "./messages.ts";

export interface MessagesWithoutResponse {
  /** The last messages of one name from one sender, or from all clients. None of them got a response. */
  readonly deliveries: readonly Delivery[];
  /** The latest message of that name that did get a response, at this node if possible. It shows that one was to be expected. */
  readonly precedent: Delivery | undefined;
  /** Whether they had no effect at all, apart from log lines. */
  readonly isIgnored: boolean;
}

/** By node. Messages with a precedent come first, then the most frequent. */
export function findMissingResponses(activity: Activity): ReadonlyMap<string, readonly MessagesWithoutResponse[]> {
  const { records, clients, calmUs, changes, responseTo, isResponse, effectsOf, changesOf } = activity;
  const lastUs = records.at(-1)?.atUs ?? 0;
  // A broadcast often includes its sender, which does not respond to itself.
  const deliveries = records.filter(
    (record): record is Delivery =>
      record.kind === "deliver" && !clients.has(record.node) && record.from !== record.node && (record.tcp ?? "data") === "data",
  );
  const answered = Map.groupBy(
    deliveries.filter((delivery) => responseTo(delivery) !== undefined),
    messageName,
  );
  const lastChange = new Map(changes.filter((one) => one.atUs < calmUs && isSignificant(one)).map(({ node, n }) => [node, n]));
  const hasEffect = ({ n }: Delivery): boolean => changesOf(n).length > 0 || effectsOf(n).some(({ kind }) => kind !== "log");
  const series = Map.groupBy(deliveries, (one) => `${one.node} ${clients.has(one.from) ? "" : one.from} ${messageName(one)}`);
  const found = [...series.values()].flatMap((all): MessagesWithoutResponse[] => {
    const trailing = all.slice(all.findLastIndex((delivery) => responseTo(delivery) !== undefined) + 1);
    // Before its last change of role, the node may have had other reasons not to respond.
    const sinceChange = trailing.filter(({ n, node }) => n >= (lastChange.get(node) ?? 0));
    const open = sinceChange.length > 1 ? sinceChange : trailing;
    const last = open.at(-1);
    // The end of the run may have come before the response to a single message.
    if (last === undefined || (open.length === 1 && lastUs - last.atUs < (lastUs - calmUs) / 10)) return [];
    const others = answered.get(messageName(last)) ?? [];
    const usual = others.findLast(({ node }) => node === last.node) ?? (clients.has(last.from) ? undefined : others.at(-1));
    // An acknowledgement needs no response, although the next request may sometimes follow it at once.
    const isAcknowledgement = open.every(isResponse);
    const precedent = isAcknowledgement ? undefined : usual;
    const ignored = open.slice(open.findLastIndex(hasEffect) + 1);
    if (precedent !== undefined || clients.has(last.from))
      return [{ deliveries: open, precedent, isIgnored: ignored.length === open.length }];
    // Of one-way messages only those are of interest that had no effect.
    return ignored.length === 0 || isAcknowledgement ? [] : [{ deliveries: ignored, precedent, isIgnored: true }];
  });
  const weight = ({ precedent }: MessagesWithoutResponse): number => Number(precedent !== undefined);
  found.sort((a, b) => weight(b) - weight(a) || b.deliveries.length - a.deliveries.length);
  return Map.groupBy(found, ({ deliveries: [first] }) => first!.node);
}

/** "ignored Copy {n: 2} from n1 6 times since 2366.000 ms; it last responded to another Copy at 410.000 ms, with Copied" */
export function describeMissingResponses(
  activity: Activity,
  { deliveries, precedent, isIgnored }: MessagesWithoutResponse,
): string {
  const { effectsOf, changesOf, responseTo, changes } = activity;
  const [first, last] = [deliveries[0]!, deliveries.at(-1)!];
  const senders = [...new Set(deliveries.map(({ from }) => from))].sort().join(", ");
  const when = `${deliveries.length === 1 ? "at" : `${times(deliveries.length)} since`} ${ms(first.atUs)} ms`;
  const what = `${describeMessages(deliveries)} from ${senders} ${when}`;
  const effects = effectsOf(last.n);
  const sends = effects.filter((record) => record.kind === "send");
  const fields = [...new Set(changesOf(last.n).map(({ field }) => field))].slice(0, 3);
  const log = effects.findLast((record) => record.kind === "log");
  const instead = [
    ...(sends.length === 0 ? [] : [`sent ${messageName(sends[0]!)} to ${[...new Set(sends.map(({ to }) => to))].join(", ")}`]),
    ...(fields.length === 0 ? [] : [`changed ${fields.join(", ")}`]),
    ...(log === undefined ? [] : [`logged "${logText(log)}"`]),
  ];
  // A program may change its state unseen, so only a node that shows its state is said to ignore a message.
  const head = isIgnored && changes.length > 0 ? `ignored ${what}` : `did not respond to ${what}`;
  const response = precedent && responseTo(precedent)!;
  return [
    head,
    ...(instead.length === 0 ? [] : [`it only ${instead.join(" and ")}`]),
    ...(response === undefined
      ? []
      : [
          `${response.node === last.node ? "it last" : response.node} responded to another ${messageName(last)} at ${ms(response.atUs)} ms, with ${messageName(response)}`,
        ]),
  ].join("; ");
}
