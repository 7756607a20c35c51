/** The observations of the checkers of a history. */

import type { CodeRows } from "../results.ts";

export const historyCodes = {
  "no-checkable-response": {
    class: "untested",
    means: "No response in a recorded history could have been wrong, as when it has only writes.",
  },
  "writes-without-values": {
    class: "untested",
    means: "No write in a recorded history has a value. Usually the field of the values is missing, or has an unknown name.",
  },
  "ambiguous-nil": {
    class: "untested",
    means:
      "A history in one of Jepsen's formats is valid only if its reads of nil are not judged. Choose their meaning with `--nil absent` or `--nil unknown`.",
  },
  "tolerated-anomaly": {
    class: "advice",
    means: "A history has an anomaly that the chosen check allows, such as a lost update under `replicas-agree`.",
  },
} as const satisfies CodeRows;
