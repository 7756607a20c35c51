/** The observations of what a program has used and the simulation lacks, or does in another way. */

import type { CodeRows } from "../results.ts";

export const simulationCodes = {
  "unsupported-api": {
    class: "lacking",
    means: "A Node.js program or a page has used an API or a native add-on that the simulation lacks.",
    place: "the source line",
  },
  "unsupported-system-call": {
    class: "lacking",
    means: "After its start, a Linux program has used a system call, or an option of one, that only the simulated machine lacks.",
  },
  "module-hooks": {
    class: "lacking",
    means: "A Node.js program has called `module.register`. The simulation does not call the hooks for ES modules.",
    place: "the source line",
  },
  "missing-file": {
    class: "lacking",
    means:
      "A Node.js program has tried to read a file that is in the project, but not on the simulated disk. Or a page has requested a file that does not exist beside its module, that a build would not have at that URL, or that an upgrade has deleted.",
    place: "the path on the simulated disk",
  },
  "module-timer": {
    class: "lacking",
    means: "A protocol's module has set a timer while it was imported. That timer belongs to no node, and never fires.",
    place: "the source line",
  },
  "absent-data-api": {
    class: "lacking",
    means:
      "In a run with a violation, a page has looked for an API that stores or sends data, and that only the simulated browser lacks.",
    place: "the API",
    needsViolation: true,
  },
  "dom-limit": {
    class: "lacking",
    means:
      "In a run with a violation, a page has needed a layout, a canvas, an image or a CSS animation, or the simulated DOM has thrown an error.",
    place: "the API, the event, or `error`",
    needsViolation: true,
  },
  "absent-feature": {
    class: "gap",
    means: "A program or one of its dependencies has looked for something that the simulation lacks, and has done without it.",
  },
  "ignored-record": {
    class: "gap",
    means: "A program has written a line to sdk.jsonl that is not JSON.",
  },
  "possible-cause": {
    class: "hint",
    means:
      "Something in the set-up or in the simulation may explain a failure, such as an unknown host or an expired certificate.",
  },
} as const satisfies CodeRows;
