/** The observations of `race` and of the workload `api`. */

import type { CodeRows } from "../results.ts";

export const raceCodes = {} as const satisfies CodeRows;
