/** The observations of claims, limits, operations and checks that the runs have not tested. */

import type { CodeRows } from "../results.ts";

export const demandCodes = {
  "operation-never-succeeded": {
    class: "untested",
    means: "An operation of the workload was sent at least 20 times and never succeeded, so no result of it was checked.",
    place: "the name of the operation",
  },
} as const satisfies CodeRows;
