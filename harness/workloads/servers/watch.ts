/** watch: clients write keys, and follow the feed of all changes, as with etcd's watches, a watch on a bucket of NATS, or a Kafka consumer. */

import * as fc from "fast-check";
import { z } from "zod";
import { show } from "../../check/anomaly.ts";
import { anomalyChecker } from "../../check/checkers/consistency.ts";
import { checkWatches, type Notification, reaches, reachOf, readNotifications } from "../../check/weak/watches.ts";
import type { NodeId } from "../../protocol.ts";
import {
  checkMix,
  checkTimed,
  finalRequestNumber,
  generateKind,
  generateTimed,
  type Timed,
  timed,
  weight,
  withinUs,
} from "../timed.ts";
import type { EarlierOperation, Op, PlannedOperation, Workload } from "../workload.ts";

const kinds = ["put", "delete", "watch", "poll"] as const;

interface Settings extends Timed {
  readonly keys: number;
  readonly mix: Readonly<Record<(typeof kinds)[number], number>>;
}

/**
 * Where a planned watch starts, as a plan cannot know revisions: at the server's present revision, after the last one that its client has got, or
 * at the acknowledged change that is so many before the latest.
 */
type Start = "now" | "resume" | number;
const starts: readonly Start[] = ["now", "now", "resume", "resume", 0, 0, 1, 2, 3, 5, 10, 1_000];

/** The revisions of the acknowledged changes, from the lowest. */
function acknowledged(earlier: readonly EarlierOperation[]): number[] {
  const writes = earlier.filter(({ op, outcome }) => (op.f === "put" || op.f === "delete") && outcome === "ok");
  return writes.flatMap(({ output }) => (typeof output === "number" ? output : [])).sort((a, b) => a - b);
}

const notificationsIn = ({ op, outcome, output }: EarlierOperation): readonly Notification[] =>
  op.f === "poll" && outcome === "ok" ? (readNotifications(output) ?? []) : [];

/** What is known of the latest watch of a client. `next`: the revision at which it would resume, which after a compaction is the oldest one. */
function latestWatch(client: NodeId, earlier: readonly EarlierOperation[]) {
  const own = earlier.filter((one) => one.client === client && (one.op.f === "watch" || one.op.f === "poll"));
  const since = own.slice(
    Math.max(
      0,
      own.findLastIndex(({ op }) => op.f === "watch"),
    ),
  );
  const notifications = since.flatMap(notificationsIn);
  const opened = since[0]?.op;
  const ended = notifications.find((one) => "compacted" in one);
  if (ended !== undefined) return { opened, isOpen: false, next: ended.compacted === true ? null : ended.compacted };
  const reach = reachOf(notifications);
  const from = (opened?.["from"] ?? null) as number | null;
  return {
    opened,
    isOpen: opened !== undefined && since.every(({ outcome }) => outcome === "ok"),
    next: reach < 0 ? from : Math.max(reach + 1, from ?? 0),
  };
}

/** A poll of a client whose watch has failed or ended resumes that instead. `until` marks the poll at the end of a run. */
function resolve(op: Op, client: NodeId, earlier: readonly EarlierOperation[]): Op {
  if (op.f !== "watch" && op.f !== "poll") return op;
  const { opened, isOpen, next } = latestWatch(client, earlier);
  const revisions = acknowledged(earlier);
  const isLast = op["last"] === true;
  const progress = op["progress"] === true;
  if (op.f === "poll" && isOpen && (!isLast || opened!["until"] !== undefined))
    return { f: "poll", watch: opened!["watch"], progress, ...(isLast && { until: opened!["until"] }) };
  const watch = 1 + earlier.filter((one) => one.client === client && one.op.f === "watch").length;
  if (isLast) {
    const until = (opened?.["until"] as number | undefined) ?? revisions.at(-1) ?? null;
    return { f: "watch", watch, from: until === null ? null : Math.min(until, next ?? until), progress, until };
  }
  const start = (op["start"] ?? "resume") as Start;
  const from = typeof start === "number" ? (revisions.at(-1 - start) ?? revisions[0] ?? null) : start === "now" ? null : next;
  return { f: "watch", watch, from, progress };
}

const withoutProgress = (planned: PlannedOperation): PlannedOperation =>
  planned.op["progress"] === true ? { ...planned, op: { ...planned.op, progress: false } } : planned;

/** These clients keep their watch until it fails, as most applications do. Otherwise no watch would outlast an outage of its server. */
function keepWatches(plan: readonly PlannedOperation[], clients: readonly NodeId[]): PlannedOperation[] {
  return plan.map((planned) => {
    if (planned.op.f !== "watch" || !clients.includes(planned.client)) return planned;
    return { ...planned, op: { f: "poll", progress: planned.op["progress"] } };
  });
}

const maxShown = 6;

function describeNotification(one: Notification): string {
  if ("revision" in one) return String(one.revision);
  if ("progress" in one) return `progress ${one.progress}`;
  return one.compacted === true ? "compacted" : `compacted at ${one.compacted}`;
}

function describeNotifications(result: unknown): string {
  const notifications = readNotifications(result);
  if (notifications === undefined) return show(result);
  const words = notifications.map(describeNotification);
  if (words.length <= maxShown) return words.join(", ") || "nothing";
  return [...words.slice(0, maxShown / 2), "...", ...words.slice(-maxShown / 2)].join(", ");
}

function describe(op: Op, result: unknown): string {
  const { f, key, value, watch, from, start, until } = op;
  const arrow = (text: string): string => (result === undefined ? "" : ` -> ${text}`);
  if (f === "put") return `put ${key} = ${value}${arrow(`revision ${show(result)}`)}`;
  if (f === "delete") return `delete ${key}${arrow(result === null ? "no such key" : `revision ${show(result)}`)}`;
  if (op["last"] === true) return "poll until the last change";
  const name = `${watch === undefined ? "" : ` #${watch}`}${op["progress"] === true ? " with progress" : ""}`;
  if (f === "poll")
    return `poll${name}${until === undefined ? "" : ` until revision ${until}`}${arrow(describeNotifications(result))}`;
  if (start !== undefined) return `watch from ${typeof start === "number" ? `${start} changes back` : start}`;
  return `watch${name} from ${from === null ? "now" : `revision ${from}`}${arrow("ok")}`;
}

export const watch: Workload<Settings> = {
  name: "watch",
  doc: "Clients `put` and `delete` keys, `watch` all changes from a revision, and `poll` their watch. Judged by `watches`, for order, gaps, duplicates and progress notifications.",
  schema: z.strictObject({
    ...timed,
    keys: z
      .int({ error: "expected a count of keys such as 3" })
      .min(1)
      .max(100)
      .default(3)
      .describe("how many keys: k1, k2 and so on (default 3)"),
    mix: z
      .strictObject({
        put: weight.describe("weight of puts"),
        delete: weight.describe("weight of deletions"),
        watch: weight.describe("weight of new watches"),
        poll: weight.describe("weight of polls"),
      })
      .default({ put: 4, delete: 2, watch: 1, poll: 4 })
      .describe(
        "the operations with their weights; one that is not named does not occur (default { put: 4, delete: 2, watch: 1, poll: 4 })",
      ),
  }),
  withinUs,
  check: (settings) => [...checkTimed(settings), ...checkMix(settings.mix)],
  draw(settings, clients) {
    const drawn = fc.record({
      f: generateKind(kinds, settings.mix),
      key: fc.integer({ min: 1, max: settings.keys }),
      start: fc.constantFrom(...starts),
      progress: fc.boolean(),
    });
    const plans = generateTimed(settings, clients, drawn, (value, { f, key, start, progress }) => {
      if (f === "put") return { f, key: `k${key}`, value };
      if (f === "delete") return { f, key: `k${key}` };
      return f === "watch" ? { f, start, progress } : { f, progress };
    });
    const keepers = fc.subarray([...clients], { maxLength: clients.length - 1 });
    return fc.tuple(plans, keepers, fc.boolean()).map(([drawnPlan, keeping, hasProgress]) => {
      const plan = keepWatches(drawnPlan, keeping);
      // A request for progress can hide a bug, by moving the point at which a watch resumes.
      return hasProgress ? plan : plan.map(withoutProgress);
    });
  },
  resolve,
  /** What the open watch still has, and then a resumed one, which must reach the last acknowledged change. */
  finalReads: () => [{ f: "poll" }, { f: "poll", last: true }],
  retriesFinalRead({ f, until = null }, result) {
    if (until === null) return false;
    return f === "watch" || !reaches(readNotifications(result) ?? [], until as number);
  },
  probes: (_settings, client, round) => [{ f: "put", key: "k1", value: finalRequestNumber(client, round) }],
  checkers: [
    anomalyChecker(
      {
        name: "watches",
        demands:
          "Each watch gets every change from its start once and in order, and none after a progress notification that covers it.",
        needs: {
          what: "a watch that delivers a change",
          isIn: ({ history }) =>
            history.some(
              ({ input, output }) => input.f === "poll" && readNotifications(output)?.some((one) => "revision" in one),
            ),
        },
      },
      describe,
      ({ history, settled, exceeded }) =>
        checkWatches(history, exceeded === undefined && Boolean(settled?.waitingClients.length)),
    ),
  ],
  simpler: (op) => (op["progress"] === true ? [{ ...op, progress: false }] : []),
  history({ f, key, ...fields }, result) {
    return { f, ...(typeof key === "string" && { key }), value: result === undefined ? fields : { ...fields, result }, ok: true };
  },
  describe,
};
