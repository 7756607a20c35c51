/** What a story consists of. */

import type { Advice } from "../words/findings.ts";
import type { Headline } from "./headline.ts";
import type { Departure } from "./right-code.ts";
import type { Section, Stall } from "./stall/index.ts";
import type { CauseStep } from "./step.ts";

/** A node whose process is running at a moment. */
export interface Stop {
  readonly node: string;
  /** Of a pod. Default: its main container. */
  readonly container?: string | undefined;
  readonly atUs: number;
  /** "just before it responded to c1" */
  readonly when: string;
}

/** Where to look inside a failure. */
export interface Inspection {
  /** Undefined if the node that matters has no process at any useful moment. */
  readonly stop: Stop | undefined;
  /** Undefined if the disks are unlikely to matter. */
  readonly disks: { readonly atUs: number; readonly when?: string } | undefined;
}

export interface Cause extends Advice {
  readonly headline: string;
  /** Set if `remedy` is the advice of the servers on their settings. */
  readonly isRemedyASetting?: true;
  readonly steps: readonly CauseStep[];
  /** Set if the story spans minutes, and gives its times in seconds. */
  readonly timeUnit?: "s";
  /** For a stall: the goroutines that wait, what each node was left with, and the exchanges that never end. */
  readonly sections?: readonly Section[];
  /** Where a mutant's run departs from that of the correct code. */
  readonly departure?: Departure;
  /** The headings of two operations that raced. Their steps have a `side`. */
  readonly race?: readonly [string, string];
  /** A few sentences after the steps, above all on how the most similar passing run differs from this one. */
  readonly nearest?: string;
  /** Only for Linux servers: as much of the last output of the nodes that failed as the story has room for. */
  readonly output?: readonly string[];
  /** Only for executables and containers. */
  readonly inspection?: Inspection | undefined;
}

/** What is known about a failure of any kind of system. `causeOf` explains the flags. */
export interface Clues {
  readonly summary: Headline;
  readonly stall: Stall | undefined;
  readonly isMinimal: boolean;
  readonly isShrunk: boolean;
}

/** The parts of a story that depend on the kind of system. Missing sentences are left out. */
export interface Account {
  /** The first sentence of the headline, and those that follow it. */
  readonly sentence: string;
  readonly findings: readonly (string | undefined)[];
  /** The sentences after the steps. */
  readonly remarks: readonly (string | false | undefined)[];
  /** They precede the sections of a stall. */
  readonly sections?: readonly Section[];
  /** Without them, the story has the steps on which the violation causally depends. */
  readonly steps?: readonly CauseStep[] | undefined;
  readonly race?: Cause["race"] | undefined;
  /** Adds further evidence to the draft, as far as there is room beside the steps that every story has. */
  readonly extend?: ((draft: Cause, fixedSteps: readonly CauseStep[]) => Cause) | undefined;
}
