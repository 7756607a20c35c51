/** The observations of what a program has used and the simulation lacks, or does in another way. */

import type { CodeRows } from "../results.ts";

export const simulationCodes = {
  "module-hooks": {
    class: "lacking",
    means: "A Node.js program has called `module.register`. The simulation does not call the hooks for ES modules.",
    place: "the source line",
  },
  "absent-feature": {
    class: "gap",
    means: "A program has looked for an API, a system call or a file that the simulation lacks, and has done without it.",
    place: "the source line",
  },
  "possible-cause": {
    class: "hint",
    means:
      "Something in the set-up or in the simulation may explain a failure, such as an unknown host or an expired certificate.",
  },
} as const satisfies CodeRows;
