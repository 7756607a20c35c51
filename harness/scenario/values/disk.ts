/** The key `disk`. */

import type { Scenario } from "../../worlds/scenario.ts";
import type { World } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";

export function diskModel({ disk }: ScenarioFile, world: World, report: Report): Pick<Scenario, "disk"> {
  if (disk === undefined) return {};
  if (world.hasFiles !== true)
    report(
      ["disk"],
      "does-not-go-together",
      "a protocol has records instead of files, and no file system; remove the key",
      "key",
    );
  return { disk };
}
