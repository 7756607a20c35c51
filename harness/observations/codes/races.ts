/** The observations of `race` and of the workload `api`. */

import type { CodeRows } from "../results.ts";

export const raceCodes = {
  "unmatched-name": { class: "advice", means: "An entry of `skip`, `exempt` or `ignore` matches nothing." },
} as const satisfies CodeRows;
