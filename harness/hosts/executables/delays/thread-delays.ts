/** The delay points of one machine's programs. Asks the faults how long a thread that has reached one must wait. */

import { type DelaySite, type NodeDelays, withoutNumbers } from "../../../sim/model/delays.ts";
import type { Kernel } from "../../linux/kernel.ts";
import type { Blocked } from "../../linux/task.ts";
import type { Thread } from "../tasks/tasks.ts";

/** The calls through which a thread affects others, or learns of them. How often a program makes the rest may depend on its libraries. */
const delayedCalls = new Set(
  `futex semop semtimedop flock clone fork vfork kill wait4 nanosleep clock_nanosleep
  epoll_wait epoll_pwait epoll_ctl poll ppoll select pselect6 accept accept4 connect shutdown close
  read readv pread64 preadv recvfrom recvmsg write writev pwrite64 pwritev sendto sendmsg sendfile
  open openat fsync fdatasync msync ftruncate rename renameat renameat2 link unlink unlinkat mkdir`.split(/\s+/),
);
/** Threads without a name of their own are numbered up to this. A server may start one for each connection. */
const maxNumber = 8;

/**
 * A line has a breakpoint only during a fault, and loses it at its first hit, so its passes are unknown. One that has run during every fault
 * counts as having run this often, and others in proportion.
 */
const assumedPasses = 16;

/** A fault prefers points that have seldom run. With fewer points than this it would choose all of them, and only slow the program down. */
const minCallPoints = 64;

const never = (): boolean => false;

/** Whether a thread waits because a fault delays it before its call. */
export const isDelay = ({ isOver }: Blocked): boolean => isOver === never;

/** Before or after a system call, or before a lock function. */
interface Point {
  readonly line: string;
  passes: number;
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
    if (!delayedCalls.has(call)) return false;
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
    return this.ask(site, (assumedPasses * own.size) / this.epochs.size, this.siteCount, this.labelOf(thread));
  }

  /** The same before a lock function of the C library. */
  delayAtLock(thread: Thread, lock: string): number | undefined {
    return this.delayAtCall(thread, "before", lock);
  }

  /** What faults and stories call a thread. */
  labelOf(thread: Thread): string {
    return this.identityOf(thread).label;
  }

  /** When the thread may go on, or undefined for at once. */
  private passCall(thread: Thread, side: "before" | "after", call: string): number | undefined {
    const us = this.delayAtCall(thread, side, call);
    return us ? this.kernel.nowMs + us / 1_000 : undefined;
  }

  private delayAtCall(thread: Thread, side: "before" | "after", call: string): number | undefined {
    const { group, label } = this.identityOf(thread);
    let point = group[side].get(call);
    if (point === undefined) {
      point = { line: `${group.name} ${side} ${call}`, passes: 0 };
      group[side].set(call, point);
      this.pointCount++;
      this.faults.ran({ line: point.line, operation: call, isOwn: true });
    }
    point.passes++;
    if (this.faults.epoch === 0) return undefined;
    // Source lines are preferred, since they tell the reader more.
    const site = { line: point.line, operation: call, isOwn: this.lines.size === 0 };
    return this.ask(site, point.passes, Math.max(minCallPoints, this.siteCount), label);
  }

  private get siteCount(): number {
    return this.pointCount + this.lines.size;
  }

  private ask(site: DelaySite, passes: number, siteCount: number, thread: string): number | undefined {
    return this.faults.at({ ...site, passes, siteCount, thread, threadCount: this.labels.size });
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
