/** The observations of `race` and of the workload `api`. */

import type { CodeRows } from "../results.ts";

/** The search makes a plan for each of these failures, and `as-if-serial` judges its run. */
const notSerial = (code: string) => ({ family: "checker", check: "as-if-serial", code }) as const;

export const raceCodes = {
  "server-errors": {
    class: "failure",
    means: "A request got a 5xx without any fault, and the data stayed correct.",
    place: "the route",
    violates: { family: "checker", check: "no-server-errors", code: "server-errors" },
  },
  "repeated-call": {
    class: "failure",
    means: "The app itself repeated an outgoing call without a shared idempotency key: after a timeout, or on a second replica.",
    place: "the outgoing call",
    violates: notSerial("repeated-call"),
  },
  "left-by-refusal": {
    class: "failure",
    means: "A request that was refused because of a conflict left a row in a table that it also writes when it succeeds.",
    place: "the table",
    violates: notSerial("left-by-refusal"),
  },
  "read-skew": {
    class: "failure",
    means: "A read that overlapped a write gave a response that is true neither before nor after the write.",
    place: "the route of the read",
    violates: notSerial("read-skew"),
  },
  "unconfirmed-race": {
    class: "failure",
    means: "The search saw a race once, and not again after a fresh start. No seed repeats it, so the result is inconclusive.",
    place: "the route",
    violates: notSerial("unconfirmed-race"),
  },
  "unsent-requests": {
    class: "untested",
    means: "A flow, a write of a flow, a webhook or an OpenAPI document that the scenario names could not be used.",
    place: "the flow, the route or the document",
  },
  "write-not-raced": {
    class: "untested",
    means:
      "A write route could not be raced, and is not under `skip`. A scenario that states `require.exercised` demands only that share.",
    place: "the route",
  },
  "saved-race-not-raced": {
    class: "untested",
    means: "The tests of a saved race have run, but its route could not be raced.",
  },
  "undecided-difference": {
    class: "gap",
    means: "An outcome differs in a way that may be harmless, such as an extra row in a log, a status, or a possible id.",
  },
  "best-effort-call": {
    class: "gap",
    means:
      "An outgoing call was missing or repeated after a fault or a client's retry. `side-effects: exactly-once` forbids that.",
  },
  "uncompared-word": { class: "gap", means: "A word that the app picks by chance is not compared." },
  "unrestored-files": {
    class: "advice",
    means: "An earlier `race` without isolation could not restore the files that it had changed.",
  },
  "unmatched-name": { class: "advice", means: "An entry of `skip`, `exempt` or `ignore` matches nothing." },
} as const satisfies CodeRows;
