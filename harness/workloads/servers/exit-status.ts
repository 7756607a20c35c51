/** exit-status: no client does anything. The first role is a program that checks itself and ends. */

import * as fc from "fast-check";
import { z } from "zod";
import { exitStatus as checker } from "../../check/servers/exit-status.ts";
import { duration } from "../../text/units-schema.ts";
import { checkTimed, withinUs } from "../timed.ts";
import type { Workload } from "../workload.ts";

export const exitStatus: Workload<{ readonly within: string }> = {
  name: "exit-status",
  doc: "No clients: the app's first role is a program that checks itself and ends, such as a test binary. Faults begin with its start, and its exit status is the verdict.",
  schema: z.strictObject({
    within: duration.default("1s").describe("how long the faults go on: about as long as the program runs (default 1s)"),
  }),
  runsToEnd: true,
  withinUs,
  check: checkTimed,
  draw: () => fc.constant([]),
  probes: () => [],
  checkers: [checker],
  simpler: () => [],
  history: ({ f }) => ({ f, value: null, ok: true }),
  describe: ({ f }) => f,
};
