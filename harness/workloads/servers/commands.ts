/** commands: each operation runs one of the project's own test programs. The planner chooses which, once the app has shown what it has. */

import * as fc from "fast-check";
import { z } from "zod";
import { type Checker, valid } from "../../check/checkers/checker.ts";
import { assertionsCheck } from "../../sim/servers/assertions.ts";
import { duration } from "../../text/units-schema.ts";
import { checkTimed, generateTimed, timed, withinUs } from "../timed.ts";
import type { Workload } from "../workload.ts";
import { judgeUnended } from "./unended-commands.ts";

const schema = z.strictObject({
  operations: timed.operations
    .default(20)
    .describe("how many commands a run starts; each client runs one at a time (default 20)"),
  within: duration.default("10s").describe("the time in which commands start and faults occur (default 10s)"),
  template: z.string().optional().describe("the only folder of commands to use (default: the runs take each in turn)"),
  ready: z
    .enum(["setup-complete", "services"])
    .optional()
    .describe("whether commands wait until a program reports `setup_complete` (default: if one does so in a trial start)"),
  timeout: duration.default("5m").describe("how long the start, or a command, may take while there are no faults (default 5m)"),
});

const operationSchema = z.strictObject({
  f: z.literal("run"),
  command: z.string(),
  /** Only if several nodes hold the command. */
  node: z.string().optional(),
  /** Decides its random numbers. It is a text, since the shrinker would try smaller numbers. */
  random: z.string().optional(),
});

export type CommandSettings = z.infer<typeof schema>;
export type CommandOperation = z.infer<typeof operationSchema>;

/** A failure ends its run at once, so all that is left to judge is whether anything was checked, and whether the commands ended. */
export const assertions: Checker = {
  name: assertionsCheck,
  demands:
    "No assertion of the programs fails, every test command that ends by itself exits with 0, and one that ends without faults also ends after them.",
  needs: {
    what: "an `always` assertion or a final command that runs",
    otherwise: "add an `eventually_` command that checks the data, or check that the build has not disabled the SDK",
    isIn: ({ commands }) => commands?.hasChecked === true,
  },
  judge: (recording, reruns) => (reruns && judgeUnended(recording, reruns)) ?? valid,
};

export const commands: Workload<CommandSettings> = {
  name: "commands",
  doc: "The project's own test programs, from `commands` of a role or from /opt/antithesis/test/v1 of an image. Their assertions and exit codes are the verdict. Without any, the services run for `within`.",
  schema,
  operationSchema,
  runsCommands: true,
  withinUs,
  check: checkTimed,
  draw: (settings, clients) => generateTimed(settings, clients, fc.constant(0), () => ({ f: "run", command: "" })),
  probes: () => [],
  checkers: [assertions],
  simpler: () => [],
  history: ({ f, command }) => ({ f, value: command, ok: true }),
  describe({ command, node }, result) {
    const place = node === undefined ? "" : ` on ${node}`;
    return `run ${command}${place}${result === undefined ? "" : " -> ok"}`;
  },
};
