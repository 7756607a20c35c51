/** Delays of single threads or goroutines: what a process reports, and what a fault decides. */

import type { CallStack } from "./activity.ts";

/** A place at which a thread or a goroutine can be delayed. */
export interface DelaySite {
  /** A source line, "store.go:88", or a system call of the threads with one name, "worker-* before fsync". */
  readonly line: string;
  /** What the goroutine is about to do: "Lock", "a send on a channel". */
  readonly operation: string;
  /** Whether the line belongs to the project under test, and not to one of its dependencies. */
  readonly isOwn: boolean;
}

/** Whether an entry of a fault's `lines`, which may be the end of a path, names this line. */
export function namesLine(entry: string, line: string): boolean {
  return line === entry || line.endsWith(`/${entry}`);
}

/** The end of a `line` that is a system call: "before fsync". Undefined for a source line. */
export const callOf = (line: string): string | undefined => / ((?:before|after) \w+)$/.exec(line)?.[1];

/** Numbers in the name of a thread vary between nodes and runs. */
export const withoutNumbers = (name: string): string => name.replace(/\d+/g, "*");

/** Linux keeps this much of a thread's name. */
const threadNameLength = 15;

/** Whether an entry of a fault's `threads` names this thread. A final `*` stands for any text. */
export function namesThread(entry: string, thread: string): boolean {
  if (entry === thread || withoutNumbers(entry.slice(0, threadNameLength)).trim() === thread) return true;
  return entry.endsWith("*") && thread.startsWith(entry.slice(0, -1));
}

/** A thread or a goroutine has reached a site. */
export interface SitePass extends DelaySite {
  /** How often this process has run the site, including this time. */
  readonly passes: number;
  /** How many different sites this process has run. */
  readonly siteCount: number;
  /** The name of the thread, and how many different thread names the machine has had. Absent for a goroutine. */
  readonly thread?: string;
  readonly threadCount?: number;
  /** Tells apart the places in an executable that lead to one system call or lock function. */
  readonly callSite?: number | undefined;
  /** Reads the thread's stack. Only in a run that is traced for a report. */
  readonly stack?: (() => CallStack | undefined) | undefined;
}

/** How one fault delays the goroutines of one node. */
export interface DelayRule {
  /** How long the goroutine waits, in µs. 0: not this time. Undefined: this rule never delays that site. */
  delayAt(pass: SitePass): number | undefined;
  /** Called when a delay has really begun. A delay does not begin if the process is stopped before it gets that far. */
  onDelay(us: number): void;
}

/** A delay, as the trace has it. */
export interface Delay extends Omit<DelaySite, "isOwn"> {
  readonly by: string;
  readonly forUs: number;
  /** Absent for a goroutine. */
  readonly thread?: string;
  /** See `callOf`. */
  readonly call?: string;
  readonly stack?: CallStack;
}

/** The lines that the processes of a run have run, and the lines at which a goroutine was delayed. */
export interface DelayCoverage {
  readonly ran: ReadonlySet<string>;
  readonly delayed: ReadonlySet<string>;
  readonly delayedThreads?: ReadonlySet<string>;
}

/** What a process uses to have its goroutines delayed. */
export interface NodeDelays {
  /** 0 while no fault delays this node. Otherwise the number grows whenever the node's faults change. */
  readonly epoch: number;
  ran(site: DelaySite): void;
  /** Like `delayAt` of DelayRule, for all faults together. A delay is an effect of the running handler. */
  at(pass: SitePass): number | undefined;
}

/** The `operation` of a site that follows a call, whereas all other sites precede their calls. */
export const afterUnlock = "the code after an unlock";
