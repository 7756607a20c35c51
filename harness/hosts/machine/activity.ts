/** Counts what the machines of a run do, for Linux servers: their facts, log patterns, covered code and work. */

import { hashText } from "../../sim/core/chance.ts";
import type { ConnectionAttempt, HalfOpenConnection, ServerActivity } from "../../sim/servers/activity.ts";
import { parseLogLine, patternOf, restartPattern } from "../../text/log-lines.ts";
import { AssertionTally } from "./assertion-tally.ts";
import { withoutObservations } from "./observed.ts";

/** The usual CPU time of each, in µs. The first is that of a NATS cluster. */
const costUs = { event: 120, start: 20_000 } as const;

/** After so many lines in a run, those of a pattern that has occurred so many times are a flood. Reports shorten longer lines one by one. */
const flood = { lines: 5_000, times: 100, maxLength: 2_000 } as const;

class ActivityCounter {
  hasThreads = false;
  usesUdp = false;
  /** Whether a connection of a server has timed out sooner than on Linux, although the scenario does not ask for that. */
  hasShortenedTimeout = false;
  readonly assertions = new AssertionTally();
  /** How often each test command has completed. */
  readonly commands = new Map<string, number>();
  private readonly facts = new Map<string, number>();
  private readonly failedMaintenance = new Map<string, number>();
  private readonly unavailableMaintenance = new Map<string, string>();
  private readonly patterns = new Map<string, number>();
  private lines = 0;
  private readonly blocks = new Map<string, Buffer>();
  /** Of the nodes that have started a process. */
  private readonly addresses = new Map<string, string>();
  private readonly staleConnections = new Map<string, ConnectionAttempt>();
  halfOpenConnections: readonly HalfOpenConnection[] = [];
  private workUs = 0;
  /** False once an executable has done what a tape cannot replay. */
  fitsTape = true;

  /** Returns whether the line is part of a flood. */
  onLine(line: string): boolean {
    const parsed = parseLogLine(line);
    const pattern = patternOf(parsed);
    const times = (this.patterns.get(pattern) ?? 0) + 1;
    this.patterns.set(pattern, times);
    return ++this.lines > flood.lines && times > flood.times && line.length <= flood.maxLength;
  }

  /** A fact that never occurs is listed with 0. */
  declare(name: string): void {
    this.facts.set(name, 0);
  }

  onFact(name: string): void {
    this.facts.set(name, (this.facts.get(name) ?? 0) + 1);
  }

  onMaintenance(name: string, hasSucceeded: boolean): void {
    if (hasSucceeded) this.onFact(name);
    else this.failedMaintenance.set(name, (this.failedMaintenance.get(name) ?? 0) + 1);
  }

  onUnavailable(name: string, reason: string): void {
    this.unavailableMaintenance.set(name, reason);
  }

  onStart(node: string, address: string, isClient: boolean): void {
    if (!isClient && this.addresses.has(node)) this.patterns.set(restartPattern, 1);
    this.addresses.set(node, address);
    this.workUs += costUs.start;
  }

  /** `isStale`: a replaced container has given up the address. */
  onConnect(attempt: ConnectionAttempt, isStale: boolean): void {
    const key = `${attempt.node} ${attempt.port}`;
    if (isStale) this.staleConnections.set(key, attempt);
    else this.staleConnections.delete(key);
  }

  /** For a process whose work is far more than its events suggest. The amount must follow from the run, and not from a clock. */
  addWork(us: number): void {
    this.workUs += us;
  }

  /** A bit for each block of a program's code, which its processes set when the block has run. */
  blocksOf(program: string, count: number): Uint8Array {
    if (!this.blocks.has(program)) this.blocks.set(program, Buffer.alloc(Math.ceil(count / 8)));
    return this.blocks.get(program)!;
  }

  /** The work so far, in µs. */
  workAt(events: number): number {
    return this.workUs + events * costUs.event;
  }

  result(events: number): ServerActivity {
    const reached = [...this.blocks].map(([program, bits]) => [program, bits.toString("base64")] as const);
    return {
      ...(reached.length > 0 && { reached: Object.fromEntries(reached) }),
      facts: Object.fromEntries(this.facts),
      ...(this.failedMaintenance.size > 0 && { failedMaintenance: Object.fromEntries(this.failedMaintenance) }),
      ...(this.unavailableMaintenance.size > 0 && { unavailableMaintenance: Object.fromEntries(this.unavailableMaintenance) }),
      ...this.assertions.result(),
      ...(this.commands.size > 0 && { commands: Object.fromEntries(this.commands) }),
      nodesByAddress: Object.fromEntries([...this.addresses].map(([node, address]) => [address, node])),
      ...(this.staleConnections.size > 0 && { staleConnections: [...this.staleConnections.values()] }),
      ...(this.halfOpenConnections.length > 0 && { halfOpenConnections: this.halfOpenConnections }),
      logPatterns: [...this.patterns.keys()].map(hashText),
      hasThreads: this.hasThreads,
      ...(this.usesUdp && { usesUdp: true }),
      workUs: this.workAt(events),
    };
  }
}

/** The counter of the current run; undefined unless its world has Linux servers. */
export let activity: ActivityCounter | undefined;

/** Begins or ends the counting for a run. */
export function countActivity(isOn: boolean): ActivityCounter | undefined {
  activity = isOn ? new ActivityCounter() : undefined;
  return activity;
}

/** True inside `withoutActivity`. */
export let isNested = false;

/** For a simulation inside a run, whose result may be cached: the run must not differ by whether it took place. */
export function withoutActivity<T>(work: () => T, { keepsObservations = false } = {}): T {
  const outer = { activity, isNested };
  activity = undefined;
  isNested = true;
  try {
    return keepsObservations ? work() : withoutObservations(work);
  } finally {
    ({ activity, isNested } = outer);
  }
}
