/** The process that supervises one run of a test suite. It reads its order on its fourth descriptor, and writes events to its fifth. */

import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { Supervisor } from "../../../hosts/live/supervisor/supervisor.ts";
import type { Order, Stop, SupervisorEvent } from "../order.ts";
import { notesOnFiles } from "../unsealed-run.ts";
import { SuiteRun } from "./suite-run.ts";

const supervisor = new Supervisor();
const events = new Socket({ fd: 4, readable: false }).on("error", () => {});
const emit = (event: SupervisorEvent): void => void events.write(`${JSON.stringify(event)}\n`);
let run: SuiteRun | undefined;

process.on("exit", () => {
  try {
    supervisor.cleanUp();
  } finally {
    // Nobody waits for the outcome any longer.
    const seal = run?.close();
    for (const line of seal === undefined ? [] : [...seal.failures, ...notesOnFiles(seal)])
      process.stderr.write(`seedquake: ${line}\n`);
  }
});
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => process.exit(1));
process.on("uncaughtException", (error) => supervisor.fail(new Error(`internal error: ${error.stack}`)));

const lines = createInterface({ input: new Socket({ fd: 3, writable: false }) });
lines.on("line", async (line) => {
  if (run !== undefined) return run.stop(line as Stop);
  run = new SuiteRun(supervisor, JSON.parse(line) as Order, emit);
  const outcome = await run.run();
  await supervisor.end();
  const seal = run.close();
  emit({ kind: "outcome", outcome: { ...outcome, seal, error: seal?.failures.join("; ") || outcome.error } });
  events.end(() => process.exit(0));
});
lines.on("close", () => void supervisor.end().finally(() => process.exit(0)));
