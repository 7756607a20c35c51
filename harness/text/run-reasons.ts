/** The reasons for which a simulation is made, each with the words that reports give it. */

/** In the order in which a campaign usually needs them. */
export const reasons = {
  setup: "prepare the first disks of the servers",
  start: "start the servers, for the runs of all reasons",
  "dry-run": "describe the system without faults",
  plan: "find where and when to inject faults",
  seed: "test the system",
  confirm: "rule out other causes of a violation",
  determinism: "check that a run repeats",
  trace: "record a failure for its story",
  shrink: "make a failure smaller",
  explain: "find what a failure needs",
  compare: "compare with a saved failure",
} as const;

export type Reason = keyof typeof reasons;
