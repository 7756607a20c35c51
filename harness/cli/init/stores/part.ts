/** What each scenario of a stack is made from, and what becomes of it. */

import { formatUs } from "../../../text/units.ts";
import type { FoundImages } from "./images.ts";
import type { Recognized } from "./recognize.ts";
import type { DescribedService, Stack } from "./stack.ts";

export interface StoreOptions {
  readonly project: string;
  /** How long the trial of each scenario may take, in ms. */
  readonly limitMs: number;
  progress(line: string): void;
}

export interface Survey {
  readonly stack: Stack;
  readonly services: readonly DescribedService[];
  readonly stores: readonly Recognized[];
  readonly images: FoundImages;
  /** The scenarios go into this folder. */
  readonly folder: string;
  readonly archive: string | undefined;
}

/** The result for the service, or for one store. */
export interface Part {
  /** It is undefined if there is no scenario to run. */
  readonly file: string | undefined;
  readonly lines: readonly string[];
  /** If an image is missing, these are the services whose images it needs. */
  readonly toPull: readonly string[];
  /** The user must also do these before a run. */
  readonly steps: readonly string[];
  /** A scenario is "blocked" until its steps are done. One that the user has written is taken to work. */
  readonly outcome: "works" | "fails" | "late" | "blocked";
  /** The standard disruptions take so many runs. */
  readonly tableRuns: number;
  /** The trial of an HTTP service took this long, in ms. */
  readonly startMs?: number | undefined;
}

export function announceStart(names: readonly string[], { limitMs, progress }: StoreOptions): void {
  progress(`starting ${names.join(", ")} in the simulation to see how they behave, for up to ${formatUs(limitMs * 1_000)}`);
}
