/** seedquake points: lists the moments of a run that a fault can name under when, before and after. */

import { Option } from "commander";
import { withExecutor } from "../../campaign/executors/open.ts";
import { pointLines, points, stepLines } from "../../run/failure/points.ts";
import { type Add, registry } from "../command.ts";
import { addIsolationFlag } from "../consent.ts";
import { loadNamed, scenarioDoc } from "../open-scenario.ts";
import { caseOption, count, usualSeed } from "../options.ts";
import { exit, out } from "../terminal.ts";

interface PointsFlags {
  readonly case?: string;
  readonly seed: number;
}

export const add: Add = (cli, end) => {
  const command = cli
    .command("points")
    .description("list the moments of a run at which a fault can be injected")
    .argument("<scenario>", scenarioDoc)
    .addOption(caseOption())
    .addOption(new Option("--seed <n>", "the seed of the run").argParser(count(0)).default(usualSeed))
    .addHelpText("after", "\nExamples:\n  seedquake points scenarios/raft-calm.yaml")
    .action(async (file: string, flags: PointsFlags) => end(await pointsOf(file, flags)));
  addIsolationFlag(command);
};

async function pointsOf(what: string, flags: PointsFlags): Promise<number> {
  const { catalogue, scenario } = await loadNamed(what, flags.case);
  const seed = scenario.explicit?.seed ?? flags.seed;
  // The faults are left out, as the list helps to place them.
  const { trace, search } = await withExecutor({ workers: 1, registry, own: catalogue.own }, (executor) =>
    executor.submit({ kind: "trace", scenario: { ...scenario, faults: [], extraClients: undefined }, seed }),
  );
  for (const line of pointLines(points(trace), [...scenario.servers.map(({ id }) => id), ...scenario.clients])) out(line);
  for (const line of stepLines(search?.steps.ran ?? [])) out(line);
  return exit.asExpected;
}
