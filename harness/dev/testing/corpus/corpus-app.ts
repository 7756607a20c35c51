/** The form of an app in the corpus, and the results that a route can have. */

import type { Severity } from "../../../web/races/checks/severity.ts";
import type { SmallApp } from "../../../web/races/testing/apps.ts";

/**
 * The class of the most serious finding in which a route takes part. Without a finding: "warning" if an observation names the route, and
 * "passes" if it overlapped another request and all of its pairs that were tried could be judged.
 */
export type RouteResult = Severity | "warning" | "passes" | "unknown" | "not tested";

export interface CorpusApp {
  /** The app with its bugs, or with all of them fixed. */
  build(isFixed: boolean): SmallApp;
  /**
   * The result of each route or job in the version with the bugs. Every route must pass in the fixed version.
   * An app in which every route passes has only one version.
   */
  readonly routes: Readonly<Record<string, RouteResult>>;
  /** How many runs with random timing and with the scenario's faults follow a search that finds nothing (default: 1). */
  readonly seeds?: number;
}
