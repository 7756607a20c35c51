/** The user's consent to real processes without a sandbox, and the error for processes that have neither. */

import { type Code, CodedError } from "../codes.ts";

/**
 * How the user has allowed real processes without a sandbox: with `--no-isolation`, with a reply to the prompt, with the library's
 * option `isolation: false`, or with `isolation: false` in the app file. Consent is never written to a file that seedquake reads
 * again, since that file may be run by someone else.
 */
export type Consent = "flag" | "prompt" | "option" | "app-file";

/** Why the real processes of a scenario cannot start. */
export interface StartProblem {
  readonly sentence: string;
  readonly code: Code;
}

/** Real processes would start, no sandbox works, and the user has not consented. Nothing was started. */
export class NoSandboxError extends CodedError {
  constructor(message: string) {
    super(message, "no-sandbox");
  }
}
