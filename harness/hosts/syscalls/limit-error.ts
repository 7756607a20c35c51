/** The advice to use real processes, for a program that has reached a limit of the simulated machine. */

import { CannotHostError } from "../../sim/contract/violation.ts";

/** `advice` ends with what else the user can do. */
export const orLive = (advice: string): string => `${advice}, or run the app with --live`;

/** A limit that real processes do not have. */
export class LimitError extends CannotHostError {
  /** The message without the advice to use them. */
  readonly limit: string;

  constructor(limit: string) {
    super(orLive(limit));
    this.limit = limit;
  }
}
