/** Checks that enqueued messages are delivered: Jepsen's total-queue, and the kafka workload of Jepsen and Maelstrom. */

import { Anomalies, type ConsistencyResult, show, showKey } from "../anomaly.ts";
import type { History } from "../history.ts";
import { fingerprint } from "../search/fingerprint.ts";
import { expectNames, type Placed, placed, refuse, resultOf } from "./shared.ts";

/** Every acknowledged `enqueue` comes out of a `dequeue` or a `drain`, and nothing else does. A value may come out twice. */
export function checkTotalQueue(history: History): ConsistencyResult {
  const operations = placed(history);
  expectNames(operations, ["enqueue", "dequeue", "drain"]);
  const found = new Anomalies();
  const enqueues = Map.groupBy(
    operations.filter(({ input }) => input.f === "enqueue"),
    ({ input }) => fingerprint(input.value),
  );
  const taken = new Map<unknown, number>();
  for (const one of operations) {
    const { input, output, outcome, place } = one;
    if (outcome !== "ok" || input.f === "enqueue" || output === null) continue;
    for (const value of input.f === "dequeue"
      ? [output]
      : Array.isArray(output)
        ? output
        : refuse(one, "a drain to return a list", output)) {
      const name = fingerprint(value);
      taken.set(name, (taken.get(name) ?? 0) + 1);
      if (!enqueues.has(name))
        found.add("unexpected", [place], () => `T1 dequeued ${show(value)}, which nobody enqueued.`, [value]);
    }
  }
  const lastDrain = operations.findLast(({ input }) => input.f === "drain");
  const isDrained = lastDrain === undefined || lastDrain.outcome === "ok";
  // A drain without a known outcome may have taken any value, whatever a later one returns.
  const hasOpenDrain = operations.some(({ input, outcome }) => input.f === "drain" && outcome === "info");
  let doubt = isDrained ? undefined : "losses could not be judged, because the last drain did not succeed.";
  const lastTake = lastDrain ?? operations.findLast(({ input, outcome }) => input.f === "dequeue" && outcome === "ok");
  let duplicated = 0;
  for (const [name, all] of enqueues) {
    const times = taken.get(name) ?? 0;
    duplicated += Math.max(0, times - all.length);
    const missing = all.filter(({ outcome }) => outcome === "ok").slice(times);
    if (hasOpenDrain && missing.length > 0)
      doubt ??=
        "losses could not be judged, because a drain without a known outcome may have taken the missing values; if it timed out, give the clients a longer timeout.";
    for (const { place, input, returned } of doubt === undefined ? missing : []) {
      // The loss shows only when the queue is read for the last time.
      const places = lastTake !== undefined && lastTake.returned > returned ? [place, lastTake.place] : [place];
      found.add("lost", places, () => `T1 enqueued ${show(input.value)}, which was never dequeued.`, [input.value]);
    }
  }
  return resultOf("total-queue", found, doubt, { duplicated });
}

/** A message at its offset, and the operation that saw it there. */
interface Message {
  readonly key: string;
  readonly offset: number;
  readonly value: unknown;
  readonly isPolled: boolean;
  readonly by: Placed;
}

/** The messages in a response of the form [["send", key, [offset, value]], ["poll", { key: [[offset, value], ...] }]]. */
function messagesOf(by: Placed): readonly Message[] {
  const wrong = (): never =>
    refuse(by, 'steps ["send", key, [offset, value]] or ["poll", { key: [[offset, value], ...] }]', by.output);
  const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : wrong());
  const message = (key: unknown, pair: unknown, isPolled: boolean): Message => {
    const [offset, value] = list(pair);
    return typeof offset === "number" ? { key: String(key), offset, value, isPolled, by } : wrong();
  };
  return list(by.output).flatMap((step) => {
    const [f, first, second] = list(step);
    if (f === "send") return [message(first, second, false)];
    return Object.entries(first ?? {}).flatMap(([key, pairs]) => list(pairs).map((pair) => message(key, pair, true)));
  });
}

/** Two messages of a process follow each other if their operations have the same entry here. */
function stretchesOf(operations: readonly Placed[], isData: (one: Placed) => boolean): Map<Placed, string> {
  const stretch = new Map<Placed, string>();
  const breaks = new Map<number, number>();
  for (const one of operations) {
    if (!isData(one) || one.input["offsets"] !== undefined) breaks.set(one.process, one.place);
    stretch.set(one, `${one.process} ${breaks.get(one.process)}`);
  }
  return stretch;
}

/**
 * Checks logs by key: each offset has one message and each message one offset; sends and polls of a process go forward, and polls skip nothing. A
 * process may poll from anywhere after `assign`, `subscribe` or an operation that did not succeed, and in a poll that names `offsets`.
 */
export function checkKafka(history: History): ConsistencyResult {
  const operations = placed(history);
  expectNames(operations, ["send", "poll", "txn", "assign", "subscribe", "crash", "debug-topic-partitions"]);
  const found = new Anomalies();
  const isData = ({ input, outcome }: Placed): boolean => outcome === "ok" && ["send", "poll", "txn"].includes(input.f);
  const attempts = Map.groupBy(
    operations.flatMap((by) =>
      (Array.isArray(by.input.value) ? by.input.value : []).flatMap((step) => (step?.[0] === "send" ? [{ by, step }] : [])),
    ),
    ({ step }) => fingerprint([String(step[1]), step[2]]),
  );
  const stretch = stretchesOf(operations, isData);
  const report = (name: string, a: Message, b: Message, what: string): void => {
    const did = ({ isPolled, value, offset }: Message): string =>
      `${isPolled ? "polled" : "sent"} ${show(value)} at offset ${offset}`;
    const places = [...new Set([a.by.place, b.by.place])];
    found.add(name, places, () => `In ${showKey(a.key)}, T1 ${did(a)} and T${places.length} ${did(b)}: ${what}.`, [
      a.value,
      a.offset,
      b.value,
      b.offset,
    ]);
  };
  let unseen = 0;
  const all = operations.filter(isData).flatMap(messagesOf);
  for (const messages of Map.groupBy(all, ({ key }) => key).values()) {
    const byOffset = Map.groupBy(messages, ({ offset }) => offset);
    const ranks = new Map(([...byOffset.keys()] as number[]).sort((a, b) => a - b).map((offset, rank) => [offset, rank]));
    const byValue = Map.groupBy(messages, ({ value }) => fingerprint(value));
    const furthest = messages.reduce<Message | undefined>(
      (max, one) => (one.isPolled && one.offset > (max?.offset ?? -1) ? one : max),
      undefined,
    );
    const before = new Map<string, Message>();
    for (const message of messages) {
      const { key, offset, value, isPolled, by } = message;
      const [there, same] = [byOffset.get(offset)!, byValue.get(fingerprint(value))![0]!];
      const sends = attempts.get(fingerprint([key, value])) ?? [];
      if (fingerprint(there[0]!.value) !== fingerprint(value))
        report("inconsistent-offsets", there[0]!, message, "two messages have one offset");
      if (same.offset !== offset && sends.length < 2) report("duplicate", same, message, "one message has two offsets");
      if (isPolled && sends.every((send) => send.by.outcome === "fail"))
        found.add(
          sends.length === 0 ? "unexpected" : "G1a",
          [by.place],
          () => `T1 polled ${show(value)} from ${showKey(key)}, which was not sent.`,
          [value],
        );
      if (!isPolled && !there.some((other) => other.isPolled)) {
        if (furthest !== undefined && furthest.offset > offset)
          report("lost-write", message, furthest, "nobody ever polled the first");
        else unseen++;
      }
      const who = isPolled ? stretch.get(by)! : String(by.process);
      const last = before.get(who);
      before.set(who, message);
      if (last === undefined) continue;
      const step = ranks.get(offset)! - ranks.get(last.offset)!;
      const within = last.by === by ? "int-" : "";
      if (step <= 0) report(`${within}nonmonotonic-${isPolled ? "poll" : "send"}`, last, message, "the process did not advance");
      else if (step > 1 && isPolled) report(`${within}poll-skip`, last, message, "the process skipped a message between them");
    }
  }
  const doubt = all.some(({ isPolled }) => isPolled) ? undefined : "the history is inconclusive, because no message was polled.";
  return resultOf("kafka", found, doubt, { unseen });
}
