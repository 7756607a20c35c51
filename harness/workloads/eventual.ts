/** The workloads of Jepsen and Maelstrom for systems that guarantee only that nothing is lost in the end. */

import * as fc from "fast-check";
import type { Checker } from "../check/checkers/checker.ts";
import { anomalyChecker, type Describe } from "../check/checkers/consistency.ts";
import type { RecordedOperation } from "../check/checkers/recording.ts";
import { replicaCheckers, replicasAgree } from "../check/checkers/weak.ts";
import { checkRecords, checkRunningSums } from "../check/weak/appends.ts";
import { checkKafka, checkTotalQueue } from "../check/weak/delivery.ts";
import { checkLostTail } from "../check/weak/lost-tail.ts";
import { type FindLostWrites, lostFromLogs, lostFromOutput, lostFromQueue, lostFromSet } from "./lost-writes.ts";
import { simpleWorkload } from "./simple.ts";
import { finalRequestNumber, generateTimed, type Timed } from "./timed.ts";
import type { Op, Workload } from "./workload.ts";

export function judgedBy(
  name: string,
  doc: string,
  operations: Readonly<Record<string, (n: number) => Op>>,
  checker: (describe: Describe) => Checker | readonly Checker[],
  findLostWrites?: FindLostWrites,
): Workload<Timed> {
  const workload = simpleWorkload({ name, doc, operations });
  const describe: Describe = (op, result) => workload.describe(op, op.f === "dequeue" && result === null ? "nothing" : result);
  return {
    ...workload,
    describe,
    checkers: [checker(describe)].flat(),
    ...(findLostWrites && { findLostWrites }),
    history: ({ replica: _replica, ...op }, result) => workload.history(op, result),
  };
}

const read = (): Op => ({ f: "read" });

export const setFull = judgedBy(
  "set-full",
  "Clients `add` a `value` to a set, and `read` all its elements. Reads may lag; judged by `converges`.",
  { add: (value) => ({ f: "add", value }), read },
  (describe) => replicaCheckers("set", describe),
  lostFromSet("add"),
);

/** Removals and repeated additions choose among this many of the latest elements, whose messages may still be in transit. */
const recentElements = 4;

const setWithRemoval = judgedBy(
  "add-remove-set",
  "Clients `add` and `remove` a `value`, and `read` all elements of the set. `remove` returns false if the server did not have the element. Reads may lag; judged by `converges`, which also finds removed elements that come back.",
  { read },
  (describe) => replicaCheckers("add-remove-set", describe),
);

export const addRemoveSet: Workload<Timed> = {
  ...setWithRemoval,
  draw(settings, clients) {
    const arbitrary = fc.record({ kind: fc.nat({ max: 9 }), back: fc.nat({ max: recentElements - 1 }) });
    return generateTimed(settings, clients, arbitrary, (number, choice) => ({ f: "draft", number, ...choice })).map((drafts) => {
      const added: number[] = [];
      const operation = (draft: Op): Op => {
        const { number, kind, back } = draft as Op & Readonly<Record<"number" | "kind" | "back", number>>;
        if (kind < 2) return { f: "read" };
        if (kind >= 6 && added.length > 0)
          return { f: kind < 9 ? "remove" : "add", value: added.at(-1 - (back % added.length))! };
        added.push(number);
        return { f: "add", value: number };
      };
      return drafts.map((planned) => ({ ...planned, op: operation(planned.op) }));
    });
  },
  probes: (_settings, client, round) => [{ f: "add", value: finalRequestNumber(client, round) }, { f: "read" }],
  history: ({ f, value }, result) => ({
    f,
    value: f === "read" ? (result ?? null) : value,
    ok: f !== "remove" || result !== false,
  }),
};

export const broadcast = judgedBy(
  "broadcast",
  "Clients `broadcast` a `value`, and `read` all that a server has received. Reads may lag; judged by `converges`.",
  { broadcast: (value) => ({ f: "broadcast", value }), read },
  (describe) => replicaCheckers("set", describe),
  lostFromSet("broadcast"),
);

export const gCounter = judgedBy(
  "g-counter",
  "Clients `add` a `value` to a counter, and `read` it. Reads may lag; judged by `converges`.",
  { add: (n) => ({ f: "add", value: 1 + (n % 5) }), read },
  (describe) => replicaCheckers("counter", describe),
);

const duplicatedDelivery = {
  code: "tolerated-anomaly",
  text: "a value was delivered more than once, which total-queue allows",
} as const;

export const totalQueue = judgedBy(
  "total-queue",
  "Clients `enqueue` a `value`, and `dequeue` one (null: there was none). At the end, `drain` returns a list of all that are left.",
  { enqueue: (value) => ({ f: "enqueue", value }), dequeue: () => ({ f: "dequeue" }) },
  (describe) =>
    anomalyChecker(
      {
        name: "total-queue",
        demands: "Every acknowledged value is dequeued, and no value that was never enqueued.",
        lastReads: () => [{ f: "drain" }],
      },
      describe,
      ({ history }) => {
        const checked = checkTotalQueue(history);
        const times = checked.figures?.["duplicated"] ?? 0;
        const result = times === 0 ? checked : { ...checked, observations: [{ ...duplicatedDelivery, times }] };
        if (history.some(({ input }) => input.f === "drain")) return result;
        // The run ended early, so what has not come out may still be in the queue.
        const anomalies = result.anomalies.filter(({ name }) => name !== "lost");
        return { ...result, anomalies, verdict: anomalies.length > 0 ? "invalid" : "valid" };
      },
    ),
  lostFromQueue,
);

const poll = (): Op => ({ f: "poll", offsets: { k1: 0, k2: 0 } });

/** An operation in the form of Jepsen's histories. */
function asSteps({ f, key, value, offsets }: Op, output: unknown): Pick<RecordedOperation, "input" | "output"> {
  return f === "send"
    ? { input: { f, value: [[f, key, value]] }, output: [[f, key, [output, value]]] }
    : { input: { f, offsets, value: [[f]] }, output: [[f, output]] };
}

export const kafka = judgedBy(
  "kafka",
  "Clients `send` a `value` to the log of a `key`, which returns its offset, and `poll` from `offsets`, which returns `{ k1: [[offset, value], ...] }`.",
  { send: (value) => ({ f: "send", key: `k${1 + (value % 2)}`, value }), poll },
  (describe) =>
    anomalyChecker(
      {
        name: "kafka",
        demands: "Each message has exactly one unique offset, and no poll skips a message.",
        lastReads: () => [poll()],
      },
      describe,
      ({ history }) => checkKafka(history.map((one) => ({ ...one, ...asSteps(one.input, one.output) }))),
    ),
  lostFromLogs,
);

const keptRecords = judgedBy(
  "records",
  "Clients `append` a `value` to a file, and `read` all its records in any order. An append of unknown outcome may show in some reads only.",
  { append: (value) => ({ f: "append", value }), read },
  (describe) =>
    anomalyChecker(
      {
        name: "records-kept",
        demands: "Each read has every record that was acknowledged before it, none twice, and none that nobody appended.",
      },
      describe,
      ({ history }) => checkRecords(history),
    ),
  lostFromSet("append"),
);

const recordsPrefix = anomalyChecker(
  {
    name: "records-prefix",
    demands: "A restart loses only the latest records, and none from before a successful `sync`.",
    onRequest: true,
    needs: { what: "a restart of an app's server", isIn: ({ restarts = [] }) => restarts.length > 0 },
  },
  keptRecords.describe,
  ({ history, restarts, maintenance = [] }) => {
    if (restarts === undefined) {
      const reason = "records-prefix can judge only an app; use records-kept";
      return { consistency: "records-prefix", verdict: "unknown", reason, anomalies: [] };
    }
    const clients = new Set(history.map(({ client }) => client));
    const restartsUs = restarts.filter(({ node }) => !clients.has(node)).map(({ atUs }) => atUs);
    const syncs = maintenance.filter(({ input, outcome }) => input.f === "sync" && outcome === "ok");
    return checkLostTail(history, restartsUs, syncs);
  },
);

export const records: Workload<Timed> = {
  ...keptRecords,
  checkers: [...keptRecords.checkers!, recordsPrefix, replicasAgree("set", keptRecords.describe)],
};

const emit = (value: number): Op => ({ f: "emit", key: `k${1 + (value % 5)}`, value });

const emitted = judgedBy(
  "events",
  "Clients `emit` a `value` under a `key`, and `read` the output of a job that adds up each key: a row `[key, value, sum]` for each event. Reads may lag.",
  // Operations are chosen equally often, so three in four are events.
  { first: emit, second: emit, third: emit, read },
  (describe) =>
    anomalyChecker(
      {
        name: "sequential-output",
        demands: "The output matches sequential processing of the events, and eventually includes every acknowledged event.",
        lastReads: () => [read()],
      },
      (op, result) => (Array.isArray(result) ? `read -> ${result.length} rows` : describe(op, result)),
      ({ history }) => checkRunningSums(history),
    ),
  lostFromOutput({ write: "emit", field: "value", read: "read", valueIn: (row) => (Array.isArray(row) ? row[1] : undefined) }),
);

export const events: Workload<Timed> = {
  ...emitted,
  probes: (_settings, client, round) => [emit(finalRequestNumber(client, round)), read()],
};
