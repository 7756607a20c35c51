/** Finds the exchanges of messages that go on until the end of a run, although they lead to no progress. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { Activity, Send } from "./activity.ts";
import { describeMessages, kindOfMessage, times } from "./messages.ts";

export interface Repeat {
  /** All of one kind, from one node to another. */
  readonly sends: readonly Send[];
  /** The receiver's responses of the most recent kind. */
  readonly responses: readonly Send[];
  /** Whether the sender shows its state, and the last of those responses had no effect on it. */
  readonly isFutile: boolean;
  /** Whether each message is caused by the one before it, so that no timer slows the exchange down. */
  readonly isLoop: boolean;
}

const minRepeats = 3;
/** A chain of this many messages, each sent by the handler of the one before, is a loop. */
const minLoopLength = 20;

/** Loops come first, then refusals, then the exchanges of `suspect`, then those of clients, and then the most frequent. */
export function findRepeats(activity: Activity, suspect?: string): Repeat[] {
  const { records, calmUs, endUs, clients, run, changes, responseTo, effectsOf, changesOf } = activity;
  const calm = records.filter(({ atUs }) => atUs >= calmUs);
  const sends = calm.filter((record): record is Send => record.kind === "send" && record.tcp !== "accept");
  const arrivals = Map.groupBy(
    calm.filter((record) => record.kind === "deliver"),
    ({ cause }) => cause,
  );
  const chainLengths = new Map<number, number>();
  for (const { n, cause, node } of sends) {
    const handled = run.trace[cause - 1];
    if (handled?.kind === "deliver" && !clients.has(node)) chainLengths.set(n, (chainLengths.get(handled.cause) ?? 0) + 1);
  }
  const series = [...Map.groupBy(sends, (send) => `${send.node} ${send.to} ${kindOfMessage(send)}`).values()];
  const repeats = series
    .filter((all) => all.length >= minRepeats && lastsUntil(all, endUs))
    .map((all): Repeat => {
      const deliveries = all.flatMap(({ n }) => arrivals.get(n) ?? []);
      const responses = deliveries.flatMap((delivery) => responseTo(delivery) ?? []);
      const kind = responses.length < minRepeats ? undefined : kindOfMessage(responses.at(-1)!);
      const usual = responses.filter((response) => kindOfMessage(response) === kind);
      const returned = usual.flatMap(({ n }) => arrivals.get(n) ?? []).slice(-minRepeats);
      const hasEffect = ({ n }: TraceRecord): boolean => effectsOf(n).length + changesOf(n).length > 0;
      return {
        sends: all,
        responses: usual,
        isFutile: changes.length > 0 && !clients.has(all[0]!.node) && returned.length > 0 && !returned.some(hasEffect),
        isLoop: (chainLengths.get(all.at(-1)!.n) ?? 0) >= minLoopLength,
      };
    });
  // A response is described together with its request.
  const described = new Set<Send>();
  const requests = repeats.filter(({ sends: own, responses }) => {
    if (own.filter((send) => described.has(send)).length * 2 > own.length) return false;
    for (const response of responses) described.add(response);
    return true;
  });
  const rank = ({ sends: [first], responses, isLoop }: Repeat): number => {
    const ends = [first!.node, first!.to];
    const refuses = isRefusal(responses.at(-1) ?? first!);
    return [isLoop, refuses, ends.includes(suspect ?? ""), ends.some((node) => clients.has(node))].reduce(
      (sum, holds) => sum * 2 + Number(holds),
      0,
    );
  };
  return requests.sort((a, b) => rank(b) - rank(a) || b.sends.length - a.sends.length);
}

/** Whether a series was still going on at the end: the silence after it is not much longer than its longest pause. */
export function lastsUntil(series: readonly { readonly atUs: number }[], endUs: number): boolean {
  const longestPauseUs = series.reduce((longest, { atUs }, i) => Math.max(longest, atUs - (series[i - 1]?.atUs ?? atUs)), 0);
  const lastUs = series.at(-1)!.atUs;
  return endUs - lastUs <= Math.max(3 * longestPauseUs, (endUs - series[0]!.atUs) / 10);
}

/** Only for ranking: a message with a false flag, an error, or a response to a client that is not a result. */
function isRefusal({ channel, message }: Send): boolean {
  const { kind, type } = Object(message) as Record<string, unknown>;
  return channel === "answer" ? kind !== "ok" : type === "error" || Object.values(Object(message)).includes(false);
}

/** "n1 sent Append {index: 5} to n3 60 times, and n3 responded with Rejected {hint: 2}". `others`: repeats that differ only in their receiver. */
export function describeRepeat({ sends, responses, isLoop, isFutile }: Repeat, others: readonly Repeat[] = []): string {
  const { node, to } = sends[0]!;
  const receivers = [to, ...others.map((other) => other.sends[0]!.to)].join(", ");
  const sent = `${node} sent ${describeMessages(sends)} to ${receivers} ${times(sends.length)}${others.length === 0 ? "" : " each"}`;
  const loop = isLoop ? ", in a loop in which each message causes the next" : "";
  if (responses.length === 0) return `${sent}${loop}`;
  const often = responses.length * 2 > sends.length ? "" : ` ${times(responses.length)}`;
  const responded = `${others.length === 0 ? responses[0]!.node : "each"} responded${often} with ${describeMessages(responses)}`;
  return `${sent}, and ${responded}${isFutile ? `, which changed nothing at ${node}` : ""}${loop}`;
}
