/** All codes of observations. To add one, give it a row in the file of its area, and run `npm run docs`. */

import type { CodeRow } from "../results.ts";
import { demandCodes } from "./demands.ts";
import { historyCodes } from "./histories.ts";
import { platformCodes } from "./platforms.ts";
import { processCodes } from "./processes.ts";
import { raceCodes } from "./races.ts";
import { recoveryCodes } from "./recovery.ts";
import { simulationCodes } from "./simulation.ts";

const rows = {
  ...simulationCodes,
  ...processCodes,
  ...recoveryCodes,
  ...platformCodes,
  ...raceCodes,
  ...historyCodes,
  ...demandCodes,
};

/** Scenarios name these under `allow`, so a released code keeps its name. */
export type ObservationCode = keyof typeof rows;

export const observationRows: Readonly<Record<ObservationCode, CodeRow>> = rows;

export const observationCodes = Object.keys(rows) as ObservationCode[];

/** The checks that the failures among the observations violate. */
export const observedChecks: readonly string[] = observationCodes
  .filter((code) => observationRows[code].class === "failure")
  .map((code) => observationRows[code].violates?.check ?? code);
