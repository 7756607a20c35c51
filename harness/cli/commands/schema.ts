/** seedquake schema: prints the JSON Schema of scenarios or of summary.json. */

import { Argument } from "commander";
import { catalogueFrom } from "../../project/load.ts";
import { summaryJsonSchema } from "../../report/reporters/summary-schema.ts";
import { withReferences } from "../../scenario/docs/references.ts";
import { jsonSchema } from "../../scenario/index.ts";
import { type Add, registry } from "../command.ts";
import { out } from "../terminal.ts";

export const add: Add = (cli) => {
  cli
    .command("schema")
    .description("print the JSON Schema of scenarios or of summary.json")
    .addArgument(new Argument("[what]", "which schema").choices(["scenario", "summary"]).default("scenario"))
    .addHelpText("after", "\nExamples:\n  seedquake schema > scenario.schema.json\n  seedquake schema summary")
    .action(async (what: "scenario" | "summary") => {
      out(
        JSON.stringify(
          what === "summary" ? summaryJsonSchema() : withReferences(jsonSchema(await catalogueFrom(registry))),
          null,
          2,
        ),
      );
    });
};
