/** The observations of crashes, exits and uncaught errors. */

import type { CodeRows } from "../results.ts";

const crashed = { family: "contract", check: "contract", code: "handler-threw" } as const;
const lineOrRole = "the source line, or else the role";

export const processCodes = {
  crash: {
    class: "failure",
    means: "A process died of a signal, a panic or an uncaught error, and no fault explains that.",
    place: lineOrRole,
    violates: crashed,
  },
  "uncaught-error": {
    class: "failure",
    means:
      "A page, a thread or a handler of Go's net/http had an error that the rule for crashes does not excuse. Its process went on.",
    place: lineOrRole,
    violates: crashed,
  },
  "error-exit": {
    class: "failure",
    means: "A process exited with a code other than 0 before any fault.",
    place: "the role",
    violates: { ...crashed, code: "error-exit" },
  },
  "excused-error": {
    class: "excused",
    means: "A page, a thread or a handler of Go's net/http had an error that the rule for crashes excuses.",
    place: lineOrRole,
  },
  "unjudged-crash": {
    class: "gap",
    means:
      "A child process crashed in a setup command or a client, or after it had asked for something that the simulation lacks.",
    place: "the role",
  },
  "process-limit": {
    class: "hint",
    means: "A container has reached the limit on processes because nothing waits for its orphans.",
  },
  "unreadable-symbols": {
    class: "advice",
    means: "GNU binutils could not read an executable, so its stacks or delays are incomplete.",
  },
  "unplanned-exit": {
    class: "excused",
    means: "A process ended although no fault ended it, in a way that the rule for crashes excuses.",
  },
} as const satisfies CodeRows;
