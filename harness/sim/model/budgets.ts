/** The resource limits of a run, and the reason why a run stopped early. */

import type { ViolationData } from "../../protocol.ts";

/** The limits of a run. They are counts, and never times. */
export interface Budgets {
  readonly events: number;
  /** The number of messages and timers that may be pending at the same time. */
  readonly pending: number;
  /** Effects of one handler. */
  readonly effects: number;
}

export const defaultBudgets: Budgets = { events: 2_000_000, pending: 200_000, effects: 10_000 };

/** An ordinary event has fewer effects and promises than this, on average. */
export const usualWorkOfEvent = 100;

/** How many of the lines that a node printed last are reported when it fails, and how many characters of each. */
export const lastLines = { count: 5, length: 300 } as const;

/** What ended a run early. */
export interface Stop {
  readonly family: "invariant" | "contract" | "budget";
  readonly check: string;
  readonly sentence: string;
  /** Names what is wrong and stays when the sentence is reworded; undefined for an invariant without codes. */
  readonly code?: string | undefined;
  readonly data?: ViolationData | undefined;
  readonly atUs: number;
  /** For an error: the line of protocol code that threw it. */
  readonly where?: string;
}
