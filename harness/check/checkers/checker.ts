/** The `Checker` interface: checks a recording, and returns a finding with its evidence. Each checker has its own file. */

import type { Code } from "../../codes.ts";
import type { Observation } from "../../observations/observation.ts";
import type { Anomaly } from "../anomaly.ts";
import type { Coverage, Unreached } from "../coverage.ts";
import type { Op, Recording } from "./recording.ts";
import type { Reruns } from "./reruns.ts";
import type { Violation } from "./violation.ts";

export type { Violation };

/** The evidence for a finding, which reports display. Plain data; operations are indexes into the history. */
export interface Evidence {
  /** The model that judged the history, and the part (key) that is invalid or unknown. */
  readonly model?: string;
  readonly part?: string;
  /** The operation whose response nothing explains. */
  readonly culprit?: number;
  /** The responses that the culprit could have given instead, if they are known. */
  readonly expected?: readonly unknown[];
  /** The fewest operations that show the violation. */
  readonly core: readonly number[];
  /**
   * An order that explains all operations, or all operations that returned before the culprit. Each entry has the model's state
   * after its operation.
   */
  readonly order?: readonly { readonly operation: number; readonly atUs: number; readonly state: string }[];
  /** The anomalies that were found by a checker that looks for anomalies rather than for an order. */
  readonly anomalies?: readonly Anomaly[];
}

export type Finding = {
  /**
   * What the user should know whatever the verdict, such as what was left untested. Each note is a sentence without a final
   * period.
   */
  readonly notes?: readonly string[];
  /** Like `notes`, but for events of this run, which reports show with a count and a seed. */
  readonly observations?: readonly Observation[];
  /** What a search that belongs to this checker has tested. It is the same for every run of a scenario. */
  readonly coverage?: Coverage;
  /** The reads and writes that this search could not make succeed. */
  readonly unreached?: readonly Unreached[];
  /** Called only for a run that is reported, since evidence may cost more than the verdict. */
  readonly evidence?: () => Evidence;
  /** How old the reads had to be allowed to be, in microseconds, where that was measured. */
  readonly stalenessUs?: number;
} & (
  | { readonly verdict: "valid"; readonly sentence?: string }
  | { readonly verdict: "invalid"; readonly violation: Violation }
  /** `code` is the code for `seedquake explain`. */
  | { readonly verdict: "unknown"; readonly sentence: string; readonly code: Code }
);

/** A checker is pure: the same subject gives the same finding on every machine, so its budgets are counted and never timed. */
export interface Checker<Subject = Recording> {
  /** The checker's name under `check:` and `expect:`. */
  readonly name: string;
  /** What the checker demands, in a sentence. */
  readonly demands: string;
  /** This checker also judges the scenarios that name this other checker. */
  readonly comesWith?: string;
  /** The checker judges only scenarios that name it under `check:`. */
  readonly onRequest?: true;
  /**
   * The operations that are sent to each server once the time to settle is over, given the workload's settings. Each operation
   * gets the field `replica`.
   */
  lastReads?(settings: unknown): readonly Op[];
  /**
   * What a recording must have for the check to mean anything. A campaign in which no run meets this need is inconclusive, and
   * says `otherwise`.
   */
  readonly needs?: { readonly what: string; readonly otherwise?: string; isIn(subject: Subject): boolean } | undefined;
  /** The same checker for a scenario that bounds the figure which it measures, in microseconds. */
  bounded?(maxUs: number): Checker<Subject>;
  /** `reruns` is given with the recording of a scenario's run. */
  judge(subject: Subject, reruns?: Reruns): Finding;
}

/** A finding as a traced run keeps it. Plain data. */
export interface Judgement {
  readonly check: string;
  readonly verdict: Finding["verdict"];
  readonly sentence: string;
  readonly evidence: Evidence;
}

export const valid: Finding = { verdict: "valid" };
