/** seedquake show: prints a case, or a single run with all its generated values, as a separate scenario file. */

import { Option } from "commander";
import { ThisThread } from "../../campaign/executors/this-thread.ts";
import { readText } from "../../project/load.ts";
import { rootSeed } from "../../run/seeds.ts";
import { asExplicit, fullName, type StrategyName, writeCase } from "../../scenario/index.ts";
import type { Add } from "../command.ts";
import { counterexampleText } from "../counterexample-text.ts";
import { loadToRead, scenarioDoc } from "../open-scenario.ts";
import { caseOption, count, strategyOption, usualSeed, withStrategy } from "../options.ts";
import { exit } from "../terminal.ts";

interface ShowFlags {
  readonly explicit?: boolean;
  readonly case?: string;
  readonly strategy?: StrategyName;
  readonly seed: number;
}

export const add: Add = (cli, end) => {
  cli
    .command("show")
    .description("print a case, or one run with everything written out, as a scenario file")
    .argument("<scenario>", scenarioDoc)
    .addOption(caseOption())
    .addOption(strategyOption())
    .addOption(new Option("--seed <n>", "the run").argParser(count(0)).default(usualSeed))
    .option("--explicit", "print the run of this seed with all its times, faults and operations")
    .addHelpText(
      "after",
      `
Examples:
  seedquake show scenarios/raft-partitioned-leader.yaml --case reads-locally
  seedquake show scenarios/raft-harsh.yaml --explicit --seed 408 > story.yaml`,
    )
    .action(async (file: string, flags: ShowFlags) => end(await show(file, flags)));
};

async function show(what: string, flags: ShowFlags): Promise<number> {
  const { file, catalogue, scenario: written } = await loadToRead(what, flags.case);
  const scenario = withStrategy(written, flags.strategy);
  if (flags.explicit !== true) {
    process.stdout.write(writeCase(readText(file), scenario.case));
    return exit.asExpected;
  }
  const seed = scenario.explicit?.seed ?? flags.seed;
  const executor = new ThisThread(catalogue);
  let plan = await executor.submit({ kind: "plan", scenario, seed });
  // A reactive search chooses its faults and operations during the run.
  if (plan.reactive !== undefined) ({ plan } = await executor.submit({ kind: "trace", scenario, seed, seeksNearest: false }));
  const explicit = asExplicit(scenario, rootSeed(scenario, seed), plan, catalogue);
  process.stdout.write(counterexampleText(explicit, catalogue, [`${fullName(scenario)}, seed ${seed}`]));
  return exit.asExpected;
}
