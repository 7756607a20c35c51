/** What a checker or a monitor reports when a run is wrong. Plain data. */

import type { ViolationData } from "../../protocol.ts";

/** What was violated. Two violations are of the same kind when `family` and `check` are equal. */
export interface Violation {
  /**
   * "contract": the protocol broke the rules of protocol.ts (threw, returned a value, sent a Map, never ended). "checker": any
   * checker that has no dedicated family.
   */
  readonly family: "linearizable" | "invariant" | "liveness" | "contract" | "checker";
  /** The checker's name, "contract", or the invariant's name ("election safety"). */
  readonly check: string;
  /** A description of the violation in one sentence. */
  readonly sentence: string;
  /**
   * Identifies what went wrong within the check ("two-leaders"), independently of the sentence's wording. Absent for an invariant
   * that gives no code.
   */
  readonly code?: string;
  /** The values that the sentence names. */
  readonly data?: ViolationData;
  /** For an error in a handler: the line of source that threw the error. */
  readonly site?: string;
  /** For an observed failure other than a crash: its code and place, as in "hung-request at GET /orders". Baselines store it. */
  readonly origin?: string;
  /** For a stall: the source lines of a cycle of locks that the run ends in. */
  readonly cycle?: string;
  /** For a server that hangs: the function in which the server waits. */
  readonly waitsIn?: string;
  /** For a stall: the primary that stayed down, if no other server took over. */
  readonly lostPrimary?: string;
  readonly atUs: number;
}
