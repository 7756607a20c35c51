/** The delay points of one machine's programs. Asks the faults how long a thread that has reached one must wait. */

import type { CallStack } from "../../../sim/servers/activity.ts";
import { type DelaySite, type NodeDelays, type SitePass, withoutNumbers } from "../../../sim/servers/delays.ts";
import { stackRecorder } from "../../machine/call-stacks.ts";
import { wordIn } from "../../syscalls/abi/structures.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import type { Blocked } from "../../syscalls/task.ts";
import { stackOf } from "../debug/stacks.ts";
import type { Thread } from "../tasks/tasks.ts";

/** Threads without a name of their own are numbered up to this. A server may start one for each connection. */
const maxNumber = 8;

/**
 * A line has a breakpoint only during a fault, and loses it at its first hit, so its passes are unknown. One that has run during every fault
 * counts as having run this often, and others in proportion.
 */
const assumedPasses = 16;

/** A fault prefers points that have seldom run. With fewer points than this it would choose all of them, and only slow the program down. */
const minCallPoints = 64;

/** Many calls are made only during the start. They would thin out the choice of points, so a point counts from this pass on. */
const countedPass = 3;
/** Recursion and coroutines give one point any number of call sites. Further ones count as one. */
const maxCallSites = 128;
/** In a program with source lines, only so many call sites get stacks, since each new one needs a lookup by addr2line. */
const maxSlowStacks = 24;

const never = (): boolean => false;

/** Whether a thread waits because a fault delays it before its call. */
export const isDelay = ({ isOver }: Blocked): boolean => isOver === never;

/** Before or after a system call, or before a lock function. */
interface Point {
  readonly line: string;
  passes: number;
  /** The number of each call site, by its address and its depth in the stack. */
  readonly callSites: Map<string, number>;
}

/** Threads with the same name, apart from numbers. */
interface Group {
  readonly name: string;
  readonly before: Map<string, Point>;
  readonly after: Map<string, Point>;
  unnamedCount: number;
}

interface Identity {
  /** The thread's own name, which it may change. */
  readonly name: string;
  readonly group: Group;
  /** What faults and stories call it. */
  readonly label: string;
}

/**
 * Most programs lock and make system calls through wrappers, so the address alone says little. The depth of the stack tells their callers
 * apart without unwinding it. It is measured from the thread's control block, which the C library puts at the top of the stack.
 */
function callSiteOf({ callSites }: Point, thread: Thread, address: number): number {
  const key = `${address} ${thread.fs - thread.rsp}`;
  if (!callSites.has(key) && callSites.size < maxCallSites) callSites.set(key, callSites.size);
  return callSites.get(key) ?? maxCallSites;
}

export class ThreadDelays {
  private readonly kernel: Kernel;
  private readonly faults: NodeDelays;
  private readonly groups = new Map<string, Group>();
  private readonly identities = new WeakMap<Thread, Identity>();
  private readonly labels = new Set<string>();
  private readonly lines = new Set<string>();
  /** The epochs in which each line has run, and those in which any has. */
  private readonly epochsOfLines = new Map<string, Set<number>>();
  private readonly epochs = new Set<number>();
  private readonly sitesWithStacks = new Set<string>();
  private pointCount = 0;

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    this.faults = kernel.host.ctx.delays;
  }

  /** See `epoch` of NodeDelays. */
  get epoch(): number {
    return this.faults.epoch;
  }

  /** Whether a fault may delay a thread at a lock function now. Source lines have the same locks, and tell the reader more. */
  get asksAtLocks(): boolean {
    return this.faults.epoch !== 0 && this.lines.size === 0;
  }

  /** Makes a thread wait before the call that it has begun. Returns false if it goes on at once. */
  holdBeforeCall(thread: Thread, call: string): boolean {
    thread.returnsFrom = call;
    const untilMs = this.passCall(thread, "before", call);
    if (untilMs === undefined) return false;
    thread.blocked = { isOver: never, untilMs, onSignal: "wait" };
    thread.wakeMs = untilMs;
    return true;
  }

  /** Makes a thread wait whose call has returned. Returns false if it goes on at once. */
  holdAfterCall(thread: Thread): boolean {
    const call = thread.returnsFrom;
    if (call === undefined) return false;
    thread.returnsFrom = undefined;
    thread.wakeMs = this.passCall(thread, "after", call);
    return thread.wakeMs !== undefined;
  }

  /** Counts a source line that has a breakpoint. */
  addLine(line: string): void {
    this.lines.add(line);
  }

  /** Like `at` of NodeDelays. */
  delayAtLine(thread: Thread, site: DelaySite): number | undefined {
    this.faults.ran(site);
    const own = this.epochsOfLines.get(site.line) ?? new Set();
    this.epochsOfLines.set(site.line, own.add(this.epoch));
    this.epochs.add(this.epoch);
    const stack = stackRecorder && (() => this.stackAt(thread, site.line));
    return this.ask({ ...site, stack }, (assumedPasses * own.size) / this.epochs.size, this.siteCount, this.labelOf(thread));
  }

  /** The same before a lock function of the C library. */
  delayAtLock(thread: Thread, lock: string): number | undefined {
    const caller = wordIn(thread.memory.stub.read(thread.rsp, 8), 0);
    return this.delayAtCall(thread, "before", lock, caller);
  }

  /** What faults and stories call a thread. */
  labelOf(thread: Thread): string {
    return this.identityOf(thread).label;
  }

  /** When the thread may go on, or undefined for at once. */
  private passCall(thread: Thread, side: "before" | "after", call: string): number | undefined {
    const us = this.delayAtCall(thread, side, call, thread.rip);
    return us ? this.kernel.nowMs + us / 1_000 : undefined;
  }

  private delayAtCall(thread: Thread, side: "before" | "after", call: string, address: number): number | undefined {
    const { group, label } = this.identityOf(thread);
    const points = side === "before" ? group.before : group.after;
    let point = points.get(call);
    if (point === undefined) {
      point = { line: `${group.name} ${side} ${call}`, passes: 0, callSites: new Map() };
      points.set(call, point);
      this.faults.ran({ line: point.line, operation: call, isOwn: true });
    }
    point.passes++;
    if (point.passes === countedPass) this.pointCount++;
    if (this.faults.epoch === 0) return undefined;
    const { line } = point;
    const callSite = callSiteOf(point, thread, address);
    const stack = stackRecorder && (() => this.stackAt(thread, `${line} ${callSite}`, address));
    // Source lines are preferred, since they tell the reader more.
    const site = { line, operation: call, isOwn: this.lines.size === 0, callSite, stack };
    return this.ask(site, point.passes, Math.max(minCallPoints, this.siteCount), label);
  }

  private stackAt(thread: Thread, site: string, address?: number): CallStack | undefined {
    if (this.lines.size === 0 || this.sitesWithStacks.size < maxSlowStacks) this.sitesWithStacks.add(site);
    // The frame of a lock's caller has the address before the one that the call returns to.
    return this.sitesWithStacks.has(site) ? stackOf(thread, address && address - 1) : undefined;
  }

  private get siteCount(): number {
    return this.pointCount + this.lines.size;
  }

  private ask(
    site: Omit<SitePass, "passes" | "siteCount">,
    passes: number,
    siteCount: number,
    thread: string,
  ): number | undefined {
    const { line, operation, isOwn, callSite, stack } = site;
    return this.faults.at({ line, operation, isOwn, callSite, stack, passes, siteCount, thread, threadCount: this.labels.size });
  }

  private identityOf(thread: Thread): Identity {
    const { name } = thread;
    const known = this.identities.get(thread);
    if (known?.name === name) return known;
    const isUnnamed = name === thread.process.threads[0]?.name;
    const group = this.groupOf(isUnnamed ? name : withoutNumbers(name));
    const number = isUnnamed ? Math.min(maxNumber, ++group.unnamedCount) : 1;
    const identity = { name, group, label: number === 1 ? group.name : `${group.name}#${number}` };
    this.identities.set(thread, identity);
    this.labels.add(identity.label);
    return identity;
  }

  private groupOf(ownName: string): Group {
    const name = ownName.replace(/[^ -~]/g, "?").trim() || "?";
    let group = this.groups.get(name);
    if (group === undefined) {
      group = { name, before: new Map(), after: new Map(), unnamedCount: 0 };
      this.groups.set(name, group);
    }
    return group;
  }
}
