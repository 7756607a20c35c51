/** delay-thread: threads or goroutines wait at a few points, as if they had lost the processor there. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../../protocol.ts";
import { below, finish, hashText } from "../../sim/core/chance.ts";
import type { FaultId, FaultTarget } from "../../sim/model/fault-target.ts";
import { callOf, type DelayRule, namesLine, namesThread, type SitePass } from "../../sim/servers/delays.ts";
import { formatUs } from "../../text/units.ts";
import { durations } from "../../text/units-schema.ts";
import { checkUs, generateBySize, generateUs, shrinkAmount } from "../amount.ts";
import type { Fault, Problem } from "../fault.ts";
import { nodeFault } from "../node-fault.ts";
import { Spread } from "./delay-spread.ts";

type Stop = "kill" | "power-cut";

interface Options {
  readonly lines?: readonly string[] | undefined;
  readonly threads?: "any" | readonly string[] | undefined;
  readonly count?: number | undefined;
  readonly pick?: number | undefined;
  readonly spread?: number | undefined;
  readonly extra?: string | undefined;
  readonly inside?: Stop | undefined;
}

/** A list, `count` and `pick`, or `spread`. With `threads`, whole threads are delayed, at all of their system calls. */
type How = {
  readonly lines?: readonly string[];
  readonly threads?: "any" | readonly string[];
  readonly count?: number;
  readonly pick?: number;
  readonly spread?: number;
  readonly extraUs: number;
  readonly inside?: Stop;
};

/** `pick` is a position on a circle of this length, on which each line has a position too. */
export const pickRange = 1_000_000;
const usualCounts = [1, 2, 4, 8, 16];
const usualThreadCounts = [1, 2, 4];
const usualExtraUs = [1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000];
const minExtraUs = 1_000;
/** A delay that has begun cannot be ended, so it is shortened if it would last longer than this after the heal. */
const maxAfterHealUs = 200_000;
/** How long a node that was stopped inside a delay stays down. */
const downUs = { min: 5_000, max: 200_000 };

const options = {
  lines: z
    .array(
      z
        .string()
        .regex(/^[^:]+\.[\w+]+:\d+$|. (?:before|after) \w+$/, { error: "expected a file and a line, such as store.go:88" }),
    )
    .min(1)
    .describe(
      "the lines at which to delay, each with as much of its path as is needed, or system calls of threads, such as `worker before fsync` (default: `count` and `pick` choose them)",
    )
    .meta({ examples: [["store.go:88"]] })
    .optional(),
  threads: z
    .union([z.literal("any"), z.array(z.string().min(1)).min(1)], {
      error: "expected any, or a list of names such as [SyncThread*]",
    })
    .describe(
      "delays whole threads of an executable, at all of their system calls: their names, or `any` for about `count` of them",
    )
    .meta({ examples: ["any", ["SyncThread*"]] })
    .optional(),
  count: z
    .int()
    .min(1)
    .describe(
      "about how many lines are chosen; lines that run rarely and the project's own are preferred (default: 1 to 16 lines, or 1 to 4 threads)",
    )
    .optional(),
  pick: z
    .int()
    .min(0)
    .max(pickRange - 1)
    .describe("decides which lines are chosen (default: random). Counterexamples that were not shrunk contain it")
    .optional(),
  spread: z
    .int()
    .min(1)
    .describe(
      "delays one point of an executable after another, for up to this many threads each time, and prefers rare call sites. `lines` keeps only some of those delays",
    )
    .optional(),
  extra: durations
    .describe("the longest delay, or a range for it (default: 1ms..200ms, short ones as often as long ones)")
    .optional(),
  inside: z
    .enum(["kill", "power-cut"], { error: "expected kill or power-cut" })
    .describe(
      "stops the node at the end of its first delay, while the thread or goroutine still waits, and restarts it within 200ms",
    )
    .optional(),
};

/**
 * Whether a fault without `lines` delays this site. It takes the lines on an arc of the circle that begins at `pick`. The arc is longer
 * for a line that has run only a few times, such as one in a snapshot or a change of leader, and shorter for a line of a dependency.
 * With 1,000 sites and a count of 2, a line of the project has a chance of 1 in 500 if it runs all the time, and 1 in 31 if it is new.
 */
export function isChosen({ line, isOwn, passes, siteCount }: SitePass, count: number, pick: number): boolean {
  const weight = Math.min(16, Math.max(1, 64 / passes)) / (isOwn ? 1 : 4);
  return distanceOf(line, pick) < (pickRange * count * weight) / siteCount;
}

const distanceOf = (name: string, pick: number): number =>
  (below(finish(hashText(name)), pickRange) - pick + pickRange) % pickRange;

function isWanted({ lines, threads, count = 1, pick = 0 }: How, pass: SitePass): boolean {
  const { line, thread, threadCount = 1 } = pass;
  if (threads === undefined)
    return lines === undefined ? isChosen(pass, count, pick) : lines.some((entry) => namesLine(entry, line));
  if (thread === undefined || callOf(line) === undefined) return false;
  if (threads !== "any") return threads.some((entry) => namesThread(entry, thread));
  return distanceOf(thread, pick) < (pickRange * count) / threadCount;
}

function maxDelayUs({ plannedHealUs = Number.POSITIVE_INFINITY, nowUs }: FaultTarget): number {
  return Math.max(0, plannedHealUs - nowUs) + maxAfterHealUs;
}

/** `lines` is applied last, so that shrinking removes delays without adding others. */
function spreadRule(world: FaultTarget, id: FaultId, node: NodeId, how: How, onDelay: DelayRule["onDelay"]): DelayRule {
  const spread = new Spread(how.spread!);
  return {
    onDelay,
    delayAt(pass) {
      const random = world.draw(id, `${node} ${pass.line} ${pass.callSite} ${world.nowUs}`);
      const us = Math.min(1 + below(finish(random), how.extraUs), maxDelayUs(world));
      if (!spread.choose(pass, world.nowUs, us, random)) return 0;
      return how.lines === undefined || isWanted(how, pass) ? us : 0;
    },
  };
}

/** The delays at one site, or of one whole thread, add up to no more than half of the fault's time, so that a busy loop still makes progress. */
function ruleFor(world: FaultTarget, id: FaultId, node: NodeId, how: How, onDelay: DelayRule["onDelay"]): DelayRule {
  const { extraUs } = how;
  const beganUs = world.nowUs;
  const spentUs = new Map<string, number>();
  return {
    onDelay,
    delayAt(pass) {
      const { line } = pass;
      const subject = how.threads !== undefined && callOf(line) !== undefined ? pass.thread! : line;
      if (!spentUs.has(subject) && !isWanted(how, pass)) return undefined;
      const spent = spentUs.get(subject) ?? 0;
      if (spent > (world.nowUs - beganUs) / 2 + extraUs) return 0;
      // Keyed by the time, so that the removal of an operation changes no other delay.
      const drawnUs = how.inside === undefined ? 1 + below(world.draw(id, `${node} ${line} ${world.nowUs}`), extraUs) : extraUs;
      const us = Math.min(drawnUs, maxDelayUs(world));
      spentUs.set(subject, spent + us);
      return us;
    },
  };
}

/** Delays the threads or goroutines of one node. Returns what ends that. */
function delayOn(world: FaultTarget, id: FaultId, node: NodeId, how: How): () => void {
  const only = how.inside === "kill" ? "process" : undefined;
  let state: "delaying" | "stopping" | "down" | "over" = "delaying";
  const end = (): void => {
    world.delayGoroutines?.(id, node, undefined);
    if (state === "down") world.restart(id, node, only);
    state = "over";
  };
  const stop = (): void => {
    if (state !== "stopping") return;
    world.delayGoroutines?.(id, node, undefined);
    if (!world.crash(id, node, only)) return;
    state = "down";
    world.later(downUs.min + below(world.draw(id, `down ${node}`), downUs.max - downUs.min), end);
  };
  const onDelay = (us: number): void => {
    if (how.inside === undefined || state !== "delaying") return;
    state = "stopping";
    // The simulator may wake a process a microsecond early.
    world.later(Math.max(0, us - 10), stop);
  };
  const createRule = how.spread === undefined ? ruleFor : spreadRule;
  world.delayGoroutines?.(id, node, createRule(world, id, node, how, onDelay));
  return end;
}

/** Both halves of a list, and for a short one each list without one line. */
function fewerLines(lines: readonly string[]): readonly (readonly string[])[] {
  if (lines.length < 2) return [];
  const half = Math.ceil(lines.length / 2);
  const withoutOne = lines.length > 2 && lines.length <= 6 ? lines.map((_, i) => lines.toSpliced(i, 1)) : [];
  return [lines.slice(0, half), lines.slice(half), ...withoutOne];
}

function checkThreads({ lines, threads, count, pick }: Options, hasThreads: boolean): Problem[] {
  if (threads === undefined) return [];
  const path = ["threads"];
  if (!hasThreads) return [{ path, message: 'only the threads of an executable have names; remove "threads"' }];
  if (lines !== undefined)
    return [{ path, code: "either-or", message: '"lines" and "threads" both say what is delayed; remove one' }];
  if (threads === "any" || (count ?? pick) === undefined) return [];
  return [{ path, code: "either-or", message: '"count" and "pick" choose threads; remove them, or write threads: any' }];
}

function checkSpread({ spread, threads, count, pick }: Options, hasThreads: boolean): Problem[] {
  if (spread === undefined) return [];
  const path = ["spread"];
  if (!hasThreads) return [{ path, message: 'only an executable has call sites to spread delays over; remove "spread"' }];
  if ((threads ?? count ?? pick) === undefined) return [];
  return [{ path, code: "either-or", message: '"spread" chooses what is delayed; remove it, or "threads", "count" and "pick"' }];
}

export const delayThread: Fault = {
  ...(nodeFault<"delay-thread", Options, How>({
    word: "delay-thread",
    doc: "Threads of an executable, or goroutines, wait at a few locks, atomics or system calls, while the others run on.",
    effect: "a thread was delayed",
    traits: { delaysGoroutines: true },
    whose: "whose threads are delayed",
    examples: ["any", "all"],
    options,
    check: (item, { hasGoroutines, hasThreads }) => [
      ...checkUs(item.extra, "extra"),
      ...(hasGoroutines === true || hasThreads === true
        ? []
        : [
            {
              path: [],
              message: "only Linux servers and Go programs in the simulation have threads to delay; write slow or pause",
            },
          ]),
      ...(item.lines !== undefined && (item.count ?? item.pick) !== undefined
        ? [{ path: ["lines"], code: "either-or", message: '"count" and "pick" choose lines; remove them, or "lines"' } as const]
        : []),
      ...checkThreads(item, hasThreads === true),
      ...checkSpread(item, hasThreads === true),
    ],
    draw: ({ lines, threads, count, pick, spread, extra, inside }) =>
      fc
        .record({
          count:
            count === undefined
              ? fc.constantFrom(...(threads === undefined ? usualCounts : usualThreadCounts))
              : fc.constant(count),
          pick: pick === undefined ? fc.nat({ max: pickRange - 1 }) : fc.constant(pick),
          extraUs: extra === undefined ? generateBySize(usualExtraUs) : generateUs(extra),
        })
        .map(
          ({ extraUs, ...choice }): How => ({
            ...(lines === undefined && spread === undefined && !Array.isArray(threads) && choice),
            ...(lines && { lines }),
            ...(threads && { threads }),
            ...(spread && { spread }),
            extraUs,
            ...(inside && { inside }),
          }),
        ),
    explicit: ({ extraUs, ...rest }) => ({ ...rest, extra: formatUs(extraUs) }),
    milder(how) {
      const { inside, ...onlyDelay } = how;
      const { spread, ...everyPass } = how;
      return [
        ...fewerLines(how.lines ?? []).map((lines) => ({ ...how, lines })),
        ...fewerLines(Array.isArray(how.threads) ? how.threads : []).map((threads) => ({ ...how, threads })),
        // Which passes `spread` chooses changes with each operation that is removed.
        ...(spread === undefined || how.lines === undefined ? [] : [everyPass]),
        ...(inside === undefined ? [] : [onlyDelay]),
        ...(inside === "power-cut" ? [{ ...how, inside: "kill" } as const] : []),
        ...shrinkAmount(how.extraUs, minExtraUs).map((extraUs) => ({ ...how, extraUs })),
      ];
    },
    begin(world, id, nodes, how) {
      const ends = how.extraUs === 0 ? [] : nodes.map((node) => delayOn(world, id, node, how));
      return () => {
        for (const end of ends) end();
      };
    },
  }) as Fault),
  pinLines({ count: _count, pick: _pick, ...rest }, lines, threads = []) {
    return "threads" in rest ? { ...rest, threads } : { ...rest, lines };
  },
};
