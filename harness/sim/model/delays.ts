/** Delays of single goroutines at lines of their source code: what a process reports, and what a fault decides. */

/** A line at which a goroutine can be delayed. */
export interface DelaySite {
  /** "store.go:88". */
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

/** A goroutine has reached a site. */
export interface SitePass extends DelaySite {
  /** How often this process has run the site, including this time. */
  readonly passes: number;
  /** How many different sites this process has run. */
  readonly siteCount: number;
}

/** How one fault delays the goroutines of one node. */
export interface DelayRule {
  /** How long the goroutine waits, in µs. 0: not this time. Undefined: this rule never delays that site. */
  delayAt(pass: SitePass): number | undefined;
  /** Called when a delay has really begun, which it has not if the process was stopped before it came that far. */
  onDelay(us: number): void;
}

/** A delay, as the trace has it. */
export interface Delay extends Omit<DelaySite, "isOwn"> {
  readonly by: string;
  readonly forUs: number;
}

/** The lines that the processes of a run have run, and those of them at which a goroutine was delayed. */
export interface DelayCoverage {
  readonly ran: ReadonlySet<string>;
  readonly delayed: ReadonlySet<string>;
}

/** What a process uses to have its goroutines delayed. */
export interface NodeDelays {
  /** 0 while no fault delays this node. Otherwise it grows whenever its faults change. */
  readonly epoch: number;
  ran(site: DelaySite): void;
  /** Like `delayAt` of DelayRule, for all faults together. A delay is an effect of the running handler. */
  at(pass: SitePass): number | undefined;
}
