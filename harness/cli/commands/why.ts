/** seedquake why: describes a scenario in plain English. */

import { catalogueFor, readCases, readScenario } from "../../project/load.ts";
import { fullName, why } from "../../scenario/index.ts";
import { type Add, registry } from "../command.ts";
import { openScenario, scenarioDoc } from "../open-scenario.ts";
import { caseOption } from "../options.ts";
import { exit, out, paint } from "../terminal.ts";

export const add: Add = (cli, end) => {
  cli
    .command("why")
    .description("describe a scenario in plain English")
    .argument("<scenario>", scenarioDoc)
    .addOption(caseOption())
    .addHelpText("after", "\nExamples:\n  seedquake why scenarios/raft-harsh.yaml")
    .action(async (file: string, flags: { case?: string }) => end(await whyOf(file, flags)));
};

async function whyOf(what: string, flags: { case?: string }): Promise<number> {
  const { file, case: own = flags.case } = openScenario(what);
  const catalogue = await catalogueFor(registry, [file]);
  const all = own === undefined ? readCases(file, catalogue) : [readScenario(file, catalogue, own)];
  out(
    all
      .map((scenario) => `${paint("bold", fullName(scenario))}: ${scenario.description}\n${why(scenario, catalogue)}`)
      .join("\n\n"),
  );
  return exit.asExpected;
}
