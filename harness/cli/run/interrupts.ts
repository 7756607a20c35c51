/** Handles Ctrl-C in long commands: the first finishes the running work, the second stops at once. */

import { complain, exit } from "../terminal.ts";

export interface Interrupts {
  /** Whether the command was interrupted. */
  readonly came: () => boolean;
  /** Resolves at the first interrupt. */
  readonly first: Promise<void>;
  /** Restores the default: from now on an interrupt ends the process. */
  readonly release: () => void;
}

export function catchInterrupts(doing = "finishing the current runs and writing the reports", onFirst?: () => void): Interrupts {
  let count = 0;
  const { promise: first, resolve: resolveFirst } = Promise.withResolvers<void>();
  const interrupt = (): void => {
    if (++count > 1) process.exit(exit.interrupted);
    complain(`interrupted: ${doing} (press Ctrl-C again to stop at once)`, "interrupted");
    onFirst?.();
    resolveFirst();
  };
  process.on("SIGINT", interrupt).on("SIGTERM", interrupt);
  return {
    came: () => count > 0,
    first,
    release: () => void process.off("SIGINT", interrupt).off("SIGTERM", interrupt),
  };
}
