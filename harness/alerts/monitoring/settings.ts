/** The keys `observe` and `alerts` of a loaded scenario. Plain data; durations are milliseconds, and shares go from 0 to 1. */

import { defaultEpochMs, wallClockAtStartUs } from "../../sim/index.ts";
import type { Routing } from "../promql/alertmanager-file.ts";
import type { Labels } from "../promql/labels.ts";
import type { RuleGroup } from "../promql/rule-file.ts";

/** The name of the check, and of its violations. */
export const alertsCheck = "alerts";

/** What the clocks of the nodes show at the start of a run. A rule such as `time() - last_success > 600` needs the same. */
export const originMsOf = (worldEpochMs = 0): number => worldEpochMs + wallClockAtStartUs / 1_000;

/** When a run begins in exported files. An observed app's own spans and timestamps are in them, so it is then the time of its clocks. */
export function exportedStartMs(observation: Monitoring | undefined): number {
  const hasDate = observation !== undefined && observation.originMs > originMsOf();
  return hasDate ? observation.originMs : defaultEpochMs;
}

export interface ScrapeJob {
  readonly role: string;
  /** With `job`. */
  readonly labels: Labels;
  readonly path: string;
  /** Absent: each port on which the process listens is tried. */
  readonly port?: number;
  readonly everyMs: number;
  readonly timeoutMs: number;
  /** The scenario does not name the role, so it is no target unless one of its nodes ever serves a page. */
  readonly isGuessed: boolean;
}

/** Clients suffer while more than `share` of their operations are bad, for `forMs` or longer. */
export interface Suffering {
  readonly share: number;
  readonly forMs: number;
  /** Whether an operation that fails is bad. */
  readonly countsErrors: boolean;
  /** An operation that takes longer is bad. */
  readonly slowerThanMs?: number;
}

/** Faults by their names or words. */
export interface Cause {
  readonly faults: readonly string[];
  readonly forMs?: number;
}

export interface Demand {
  readonly when: Suffering | Cause;
  /** "errors above 5% for 2m" */
  readonly text: string;
  readonly firesWithinMs: number;
  /** Absent: it depends on the rule. */
  readonly clearsWithinMs?: number | undefined;
}

/** "ignored": it is scored, and never a violation. */
export type AlertExpectation = Demand | "silent" | "ignored";

export type Detector = { readonly name: string; readonly forMs: number } & (
  | { readonly kind: "threshold"; readonly watch: string; readonly above?: number; readonly below?: number }
  | { readonly kind: "moving average"; readonly watch: string; readonly windowMs: number; readonly deviations: number }
  | { readonly kind: "learned"; readonly watch?: string; readonly seeds: number }
);

export interface Monitoring {
  /** The name of the monitor node. */
  readonly node: string;
  /** What `time()` is at the start of a run: what the clocks of the nodes show then. */
  readonly originMs: number;
  readonly jobs: readonly ScrapeJob[];
  /** For groups without an interval of their own, and for detectors. */
  readonly evaluateMs: number;
  readonly groups: readonly RuleGroup[];
  readonly routing?: Routing;
  readonly detectors: readonly Detector[];
  /** The header that carries correlation ids, in lower case. */
  readonly header?: string;
  /** By the name of an alert or a detector. */
  readonly expectations: Readonly<Record<string, AlertExpectation>>;
  readonly others: "silent" | "ignored";
  /** The two keys as a counterexample writes them, with paths from the working directory. */
  readonly written: { readonly observe: object; readonly alerts?: object };
}

export function expectationOf({ expectations, others }: Monitoring, name: string): AlertExpectation {
  return Object.hasOwn(expectations, name) ? expectations[name]! : others;
}

/** The longest time between two scrapes of a target. */
export function scrapeMs({ jobs }: Pick<Monitoring, "jobs">): number {
  return Math.max(...jobs.map(({ everyMs }) => everyMs));
}
