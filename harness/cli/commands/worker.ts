/** seedquake worker: makes the runs of campaigns that `run --queue` hands out. */

import { Option } from "commander";
import { countOf } from "../../text/count.ts";
import { type Add, registry } from "../command.ts";
import { duration, workersOption } from "../options.ts";
import { ourPackage } from "../package.ts";
import { catchInterrupts } from "../run/interrupts.ts";
import { queueOf } from "../run/queue.ts";
import { exit, out } from "../terminal.ts";

interface WorkerFlags {
  readonly queue: string;
  readonly workers: number;
  readonly idle?: number;
}

export const add: Add = (cli, end) => {
  cli
    .command("worker")
    .description("execute runs for `run --queue` on this machine")
    .requiredOption("--queue <url>", "the URL of the Redis or Valkey server that holds the queue, e.g. redis://host:6379")
    .addOption(workersOption())
    .addOption(new Option("--idle <duration>", "exit after this long without a campaign, e.g. 2m").argParser(duration))
    .addHelpText(
      "after",
      `
Start it in a checkout of the commit that is tested, in the same folder as \`run\`.

Examples:
  seedquake worker --queue redis://host:6379
  seedquake worker --queue rediss://host:6380 --workers 4 --idle 2m`,
    )
    .action(async (flags: WorkerFlags) => end(await work(flags)));
};

async function work(flags: WorkerFlags): Promise<number> {
  const address = queueOf(flags)!;
  const { installation, installedNow } = await import("../../campaign/queue/checkout.ts");
  const { serveQueue } = await import("../../campaign/queue/worker.ts");
  const atStart = installation(ourPackage.version);
  const interrupts = catchInterrupts("finishing the current jobs");
  out(`a worker with ${countOf(flags.workers, "thread")}, on the queue at ${address.shown}`);
  await serveQueue({
    address,
    installation: () => installedNow(ourPackage.version, atStart),
    registry,
    threads: flags.workers,
    idleMs: flags.idle,
    interrupted: interrupts.came,
    say: out,
  }).finally(interrupts.release);
  return exit.asExpected;
}
