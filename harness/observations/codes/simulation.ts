/** The observations of what a program has used and the simulation lacks, or does in another way. */

import type { CodeRows } from "../results.ts";

export const simulationCodes = {
  "module-hooks": {
    class: "lacking",
    means: "A Node.js program has called `module.register`. The simulation does not call the hooks for ES modules.",
    place: "the source line",
  },
} as const satisfies CodeRows;
