/** The observations of claims, limits, operations and checks that the runs have not tested. */

import type { CodeRows } from "../results.ts";

export const demandCodes = {
  "operation-never-succeeded": {
    class: "untested",
    means: "An operation of the workload was sent at least 20 times and never succeeded, so no result of it was checked.",
    place: "the name of the operation",
  },
  "claim-not-tested": {
    class: "untested",
    means: "No run had a fault that tests an entry of `supports`. Any restart tests `persistence`.",
    place: "the entry of `supports`",
  },
  "limit-without-value": {
    class: "untested",
    means: "No run has measured the figure of a limit, as when a scenario without faults limits `failover`.",
    place: "the name of the limit",
  },
  "responses-not-checked": {
    class: "untested",
    means: "No check, invariant or limit judges the responses, so only an error or a missing response can fail a run.",
  },
  "membership-change-unfinished": {
    class: "untested",
    means: "A membership change still had no outcome when the settle time had passed, although no server was lost.",
  },
  "disruptions-not-tested": {
    class: "untested",
    means: "The scenario of an HTTP service has `faults: [tolerated]`, and no run had a standard disruption.",
  },
  "delay-not-reached": {
    class: "untested",
    means: "No run delayed a thread or a goroutine at a line that `delay-thread` lists.",
    place: "the entry of `lines` or `threads`",
  },
  "step-without-fault": {
    class: "untested",
    means: "Under the workload `jobs` with `tolerated`, no fault that was aimed at a step of the jobs has had an effect.",
    place: "the step",
  },
  "faults-suppressed": {
    class: "untested",
    means: "No fault had an effect, because the system has ended or skipped all of them through ANTITHESIS_STOP_FAULTS.",
  },
  "needs-first-seeds": {
    class: "gap",
    means: "The standard disruptions are tested by the first seeds, and the campaign has begun at a later one.",
  },
  "result-in-doubt": {
    class: "hint",
    means: "A run has used something that the simulation lacks, and has not passed its checks either.",
    place: "the check",
  },
  "trace-differs": {
    class: "hint",
    means: "A failing seed of Linux servers gave another run when it was traced, so its story may not show the violation.",
  },
} as const satisfies CodeRows;
