/**
 * The table that decides what an observation means for a result.
 *
 * The problem: a run can see a crash, a hang or a missing API without any checker failing. If such an event were only printed, the command
 * would exit with 0, and a CI gate is read by its exit status.
 *
 * Terms:
 * - An *observation* is an event that a run, a search or a campaign has seen: a code with its evidence (observation.ts).
 * - Each *code* has one row in codes/, which gives its *class*. A code without a row does not compile.
 * - The class gives the result, by the table below. If a run has several observations, the first row of the table that applies decides.
 * - The scenario's key `allow` is the only way to change the class of an observation (allow.ts).
 *
 * Example: a page catches the error of an API that the simulation lacks, and later throws a TypeError. The first observation has the class
 * `lacking`, and the second `failure`. The run is inconclusive, because the TypeError may be a consequence of the missing API. If the
 * scenario allows the first one, the run is a violation.
 *
 * run/observed.ts applies the table to a run, and campaign/observations.ts to a campaign.
 */

export const results = {
  allowed: { when: "the scenario allows it by name", result: "a pass, which lists it" },
  lacking: { when: "the code used something that the simulation lacks, even if it caught the error", result: "inconclusive" },
  excused: {
    when: "the system failed with an error that a fault gave it, or exited in an excused way, and it recovered",
    result: "a pass, which counts it",
  },
  failure: {
    when: "the system failed in another way: a crash, a programming error, a hang, a repeated effect, a missed deadline that the scenario states",
    result: "a violation",
  },
  untested: {
    when: "the scenario demands something that no run tested: a claim, a limit, an operation, a skipped file",
    result: "inconclusive",
  },
  gap: { when: "it may be harmless, or the scenario never demanded it", result: "a pass, with a line under `not tested`" },
  advice: { when: "it says nothing about the result", result: "a note" },
  hint: {
    when: "it may explain a failure, and means nothing otherwise",
    result: "a warning, only beside a result that is not a pass",
  },
} as const;

export type ObservationClass = keyof typeof results;

/** Whether an observation of this class prevents a pass. */
export function preventsPass(observed: ObservationClass): boolean {
  return observed === "lacking" || observed === "failure" || observed === "untested";
}

/** The row of a code. */
export interface CodeRow {
  readonly class: Exclude<ObservationClass, "allowed">;
  /** What has happened, as a sentence for the reference and for `seedquake explain`. */
  readonly means: string;
  /** What `at` of `allow` is compared with, as in "the source line". Absent if the observations have no place. */
  readonly place?: string;
  /** Set if its observations count only in a run that would otherwise be a violation. Other runs drop them. */
  readonly needsViolation?: true;
  /** For the class `untested`: set if further runs cannot remove the doubt, so that it also prevents the pass of a single run. */
  readonly judgesSingleRun?: true;
  /** For a failure that belongs to a built-in check. By default the observation's code is both the check and the code of its violation. */
  readonly violates?: {
    readonly family: "liveness" | "contract" | "checker" | "invariant";
    readonly check: string;
    readonly code: string;
  };
}

export type CodeRows = Readonly<Record<string, CodeRow>>;
