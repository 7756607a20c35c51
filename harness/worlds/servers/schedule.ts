/**
 * Decides which of several overlapping requests may run. Only one runs at a time: the first in the order of priority that is not blocked.
 * A request that reaches one of its preemptions goes to the end of that order.
 */

import type { Preemption, RequestStep, StepFault } from "../../check/checkers/instruments.ts";
import type { RecordedOperation } from "../../check/checkers/recording.ts";

/** Where a request can be held: before it sends, before it receives, or when a timer of `ms` has expired. */
export type Hold = { readonly kind: "send" | "receive" } | { readonly kind: "wait"; readonly ms: number };

/** A request that shows no activity for this long is taken to wait for another. */
const patienceUs = 150_000;
/** A request that has slept this long, or made the same step this often with sleeps between, polls for one that is held. */
const polling = { maxSleepMs: 500, maxRepeats: 3 } as const;
/** Where sleeps cannot be seen, the world itself reports a request that has stalled, and every repeated step may be polling. */
const withoutTimers = { patienceUs: 30_000_000, maxRepeats: 10 } as const;

interface Runner {
  readonly id: string;
  readonly preemptions: Preemption[];
  state: "new" | "started" | "ended";
  /** It has its response, and may still reach a preemption in work that it does afterwards. */
  hasResponded: boolean;
  steps: number;
  waits: number;
  /** Until when it counts as running although it shows no activity. */
  busyUntilUs: number;
  /** Since it last lost its priority: how long it has slept, and how often it made each step first after a sleep. */
  sleptMs: number;
  readonly repeats: Map<string, number>;
  hasSlept: boolean;
}

/** What the world knows of a request: it is held and can be released, it is queued behind another's data, or it is not held. */
export type HoldState = "ready" | "queued" | "none";

export class Schedule {
  /** The fault that is due, with the step after which it happens. The world carries it out and clears this field. */
  fault: { readonly kind: StepFault; readonly step: RequestStep } | undefined;
  private readonly order: Runner[];
  private running: Runner | undefined;
  private readonly stateOf: (id: string) => HoldState;
  private readonly seesTimers: boolean;
  private readonly limits: { readonly patienceUs: number; readonly maxRepeats: number };

  /** `requests`: in the order of their priority at the start. `seesTimers`: whether the world reports the sleeps of requests. */
  constructor(
    requests: readonly (readonly [id: string, preemptions: readonly Preemption[]])[],
    stateOf: (id: string) => HoldState,
    seesTimers = true,
  ) {
    this.seesTimers = seesTimers;
    this.limits = seesTimers ? { patienceUs, maxRepeats: polling.maxRepeats } : withoutTimers;
    this.stateOf = stateOf;
    this.order = requests.map(([id, preemptions]) => ({
      id,
      preemptions: [...preemptions],
      state: "new",
      hasResponded: false,
      steps: 0,
      waits: 0,
      busyUntilUs: 0,
      sleptMs: 0,
      repeats: new Map(),
      hasSlept: false,
    }));
  }

  has(id: string): boolean {
    return this.order.some((runner) => runner.id === id);
  }

  get isOver(): boolean {
    return this.order.every(({ state }) => state === "ended");
  }

  /** Chooses the request that runs next, and says what the world must do for it. Undefined if all are blocked. */
  next(
    nowUs: number,
  ): { readonly id: string; readonly action: "start" | "release" | "wait"; readonly untilUs: number } | undefined {
    this.running = undefined;
    for (const runner of this.order) {
      if (runner.state === "ended") continue;
      const held = this.stateOf(runner.id);
      if (runner.hasResponded && held === "none" && (!this.mayGoOn(runner) || runner.busyUntilUs <= nowUs)) {
        runner.state = "ended";
        continue;
      }
      const action = runner.state === "new" ? "start" : held === "ready" ? "release" : "wait";
      if (action !== "wait") runner.busyUntilUs = Math.max(runner.busyUntilUs, nowUs + this.limits.patienceUs);
      else if (held === "queued" || runner.busyUntilUs <= nowUs) continue;
      runner.state = "started";
      this.running = runner;
      return { id: runner.id, action, untilUs: runner.busyUntilUs };
    }
    return undefined;
  }

  /** Whether the request may pass this point now. If not, the world holds it, and asks again when it is told to release it. */
  admit(id: string, hold: Hold, nowUs: number): boolean {
    const runner = this.find(id);
    if (runner === undefined) return true;
    const ahead = this.order.slice(0, this.order.indexOf(runner));
    if (runner !== this.running || ahead.some((other) => other.state !== "ended" && this.stateOf(other.id) === "ready"))
      return false;
    const isPreempted = isAt(runner, hold);
    if (isPreempted) runner.preemptions.shift();
    if (isPreempted || this.isPolling(runner)) {
      this.demote(runner);
      return false;
    }
    if (hold.kind === "wait") {
      runner.waits++;
      runner.sleptMs += hold.ms;
      runner.hasSlept ||= hold.ms >= 1;
    }
    runner.busyUntilUs = nowUs + this.limits.patienceUs;
    return true;
  }

  /** The request has set a timer, and is not blocked while that runs. Long timers are timeouts, and do not count. */
  sleeps(id: string, ms: number, nowUs: number): void {
    const runner = this.find(id);
    if (runner !== undefined && ms <= 1_000)
      runner.busyUntilUs = Math.max(runner.busyUntilUs, nowUs + (Math.ceil(ms) + 20) * 1_000);
  }

  stepped(id: string, step: RequestStep): void {
    const runner = this.find(id);
    if (runner === undefined) return;
    runner.steps++;
    if (runner.hasSlept || !this.seesTimers) runner.repeats.set(step.text, (runner.repeats.get(step.text) ?? 0) + 1);
    runner.hasSlept = false;
    const [point] = runner.preemptions;
    if (point === undefined || !("after" in point) || point.fault === undefined || runner.steps < point.after) return;
    runner.preemptions.shift();
    this.fault = { kind: point.fault, step };
  }

  /** The database has said that the request waits for a lock. */
  blocked(id: string): void {
    const runner = this.find(id);
    if (runner !== undefined) runner.busyUntilUs = 0;
  }

  ended(id: string): void {
    const runner = this.find(id);
    if (runner === undefined) return;
    runner.hasResponded = true;
    // A world that sees no timers reports stalls only before the response, so the others would wait for this one until they time out.
    if (!this.seesTimers || (!this.mayGoOn(runner) && this.stateOf(id) === "none")) runner.state = "ended";
  }

  /** Whether its work after the response matters: it has a preemption left, or another request is held in such work. */
  private mayGoOn(runner: Runner): boolean {
    const isHeldLate = (other: Runner): boolean => other !== runner && other.hasResponded && this.stateOf(other.id) !== "none";
    return runner.preemptions.length > 0 || this.order.some(isHeldLate);
  }

  private find(id: string): Runner | undefined {
    return this.order.find((runner) => runner.id === id && runner.state !== "ended");
  }

  private isPolling(runner: Runner): boolean {
    if (!this.order.some((other) => other !== runner && other.state === "started")) return false;
    return runner.sleptMs > polling.maxSleepMs || [...runner.repeats.values()].some((count) => count >= this.limits.maxRepeats);
  }

  private demote(runner: Runner): void {
    this.order.push(...this.order.splice(this.order.indexOf(runner), 1));
    runner.sleptMs = 0;
    runner.repeats.clear();
    this.running = undefined;
  }
}

/** Whether the request has reached its next preemption. */
function isAt({ preemptions: [point], steps, waits }: Runner, { kind }: Hold): boolean {
  if (point === undefined) return false;
  if ("after" in point) return point.fault === undefined && steps >= point.after;
  if ("before" in point) return kind === "send" && steps >= point.before - 1;
  return kind === "wait" && waits >= point.wait - 1;
}

/** Holds requests where a schedule says so. It calls `finish` on the cluster whenever the schedule has to choose again. */
export interface Interleaver {
  follow(schedule: Schedule | undefined): void;
  stateOf(request: string): HoldState;
  /** Lets go whatever the schedule admits now. */
  release(): void;
  /** Where background work is tested: the planned jobs that have run. */
  readonly jobs?: RecordedOperation[];
  /** Only on real processes: returns when the system has nothing left to do, or after `maxUs`. */
  awaitQuiet?(maxUs: number): void;
}
