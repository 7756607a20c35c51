/** The keys `disk` and `start`. */

import type { Scenario } from "../../worlds/scenario.ts";
import type { World } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { isMarkedExplicit } from "../stored/format.ts";

export function diskModel({ disk }: ScenarioFile, world: World, report: Report): Pick<Scenario, "disk"> {
  if (disk === undefined) return {};
  if (world.nodeKind === "handlers")
    report(
      ["disk"],
      "does-not-go-together",
      "a protocol has records instead of files, and no file system; remove the key",
      "key",
    );
  return { disk };
}

/** Real processes have no power cuts, so a live replay ignores the key. */
export function firstStart(file: ScenarioFile, world: World, report: Report): Pick<Scenario, "start"> {
  const { start } = file;
  if (start === undefined || world.isLive === true) return {};
  if (world.hasCompleteServers !== true)
    report(["start"], "does-not-go-together", "only Linux servers can have a warm start; remove the key", "key");
  if (start === "forming" && !isMarkedExplicit(file))
    report(["start"], "explicit", "only an explicit scenario can have this value; write `strategy: forming` instead");
  return { start };
}
