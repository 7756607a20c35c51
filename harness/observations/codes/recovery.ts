/** The observations of requests, servers and work that have not recovered from the faults. */

import type { CodeRows } from "../results.ts";

export const recoveryCodes = {
  "hung-request": {
    class: "failure",
    means: "A server kept running, and never responded to a request, although the faults had ended.",
    place: "the server",
    violates: { family: "liveness", check: "responses", code: "liveness" },
  },
} as const satisfies CodeRows;
