/** The observations of crashes, exits and uncaught errors. */

import type { CodeRows } from "../results.ts";

export const processCodes = {
  "unplanned-exit": {
    class: "excused",
    means: "A process ended although no fault ended it, in a way that the rule for crashes excuses.",
  },
  warning: { class: "hint", means: "Something else." },
} as const satisfies CodeRows;
