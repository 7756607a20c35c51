/**
 * The codes of everything that seedquake reports as wrong. `seedquake explain <code>` explains each. A message may be reworded
 * at any time; its code stays.
 */

/** To add one: write it here, and its section at the same place in docs/reference/errors.md. */
export const codes = [
  // Verdicts of a campaign
  "linearizable",
  "anomaly",
  "keeps-edits",
  "done-once",
  "sessions-last",
  "as-if-serial",
  "no-server-errors",
  "matches-schema",
  "idempotent",
  "upgrade",
  "invariant",
  "liveness",
  "deadlock",
  "observed-failure",
  "violation-not-found",
  "other-violation",
  "limit-exceeded",
  "not-answered",
  "not-exercised",
  "search-cut-short",
  "no-effect",
  "nothing-checked",
  "goal-not-reached",
  "stale",
  "not-reproduced",
  "not-attributed",
  "not-judged",
  "fault-model-exceeded",
  "green",
  "found-as-expected",
  "shard-done",
  "no-threshold",
  "unclear-threshold",
  "mutants-missed",

  // Runs without a verdict, runs that differ
  "run-too-long",
  "cannot-host",
  "too-hard-to-check",
  "overloaded",
  "differs-from-itself",
  "beyond-what-it-bears",
  "interrupted",
  "determinism",
  "async",
  "endless",
  "out-of-memory",
  "code-threw",
  "other-digest",
  "own-fault",
  "waiting-for-debugger",

  // The contract of a node's code
  "ambient",
  "handler-returned",
  "handler-threw",
  "error-exit",
  "assertion-failed",
  "command-failed",
  "command-timeout",
  "not-a-message",
  "silent-node",
  "frozen-data",
  "not-plain-data",
  "too-many-effects",
  "handler-missing",
  "wrong-call",
  "unknown-node",
  "unknown-goal",
  "monitor-threw",
  "monitor-keys",

  // The text of a scenario
  "yaml",
  "alias",
  "not-a-scenario",
  "unknown-key",
  "missing",
  "wrong-value",
  "wrong-range",
  "unknown-name",
  "named-twice",
  "either-or",
  "does-not-go-together",
  "explicit",
  "cluster",
  "zones",
  "transport",
  "check-does-not-apply",
  "workload-not-served",
  "empty-workload",
  "fault-never",
  "cases",
  "claim",
  "which-case",
  "mutation-id",
  "suite-seed",

  // Alerts
  "alert-missed",
  "alert-late",
  "alert-false",
  "alert-flapping",
  "alert-never-cleared",
  "alert-unproven",
  "rule-file",

  // Faults and whom they strike
  "fault-item",
  "client-or-server",
  "sides",
  "links",
  "moment",
  "beyond-claims",
  "orders",
  "resubmit",
  "swizzle-order",

  // The command line
  "command-line",
  "option-value",
  "seed-needed",
  "no-retries",
  "reporters",
  "update-baseline",
  "selection",
  "shards",
  "merge",
  "resume",
  "queue",
  "old-version",
  "git",
  "nothing-to-save",
  "until",
  "two-to-compare",
  "whose-scenario",
  "no-wrong-variants",
  "init",
  "test-command",
  "no-sandbox",
  "not-raced",

  // Files, folders and code of your own
  "no-such-file",
  "reports-folder",
  "cannot-write",
  "no-report",
  "baseline-file",
  "race-file",
  "kept-lines",
  "own-file",
  "own-export",
  "own-model",
  "containers",

  // Recorded histories
  "history-format",
  "history-event",
  "history-order",
] as const;

export type Code = (typeof codes)[number];

/** An error that the user can do something about. */
export class CodedError extends Error {
  /** The code for `seedquake explain`. */
  readonly code: Code;

  /** `message`: a whole sentence with the place, what was expected, what was found, and what to do. */
  constructor(message: string, code: Code) {
    super(message);
    this.code = code;
  }
}
