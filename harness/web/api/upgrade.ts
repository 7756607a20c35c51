/** The workload `api` in a scenario with `old`. It tests the upgrade instead of searching for races. */

import * as fc from "fast-check";
import type { Workload } from "../../workloads/workload.ts";
import type { Settings } from "../races/settings.ts";
import { acrossVersions } from "../races/upgrades/checker.ts";
import { generateUpgradeRequests } from "../races/upgrades/plan.ts";
import { upgradeScript } from "../races/upgrades/script.ts";
import { api } from "./workload.ts";

const { name, doc, schema, withinUs, check, probes, simpler, history, describe } = api;

export const apiUpgrade: Workload<Settings> = {
  ...{ name, doc, schema, withinUs, check, probes, simpler, history, describe },
  draw: (_settings, _clients, reruns) =>
    fc
      .infiniteStream(fc.nat())
      .map((numbers) => (reruns === undefined ? [] : generateUpgradeRequests(reruns, (max) => numbers.next().value % (max + 1)))),
  usesInstruments: true,
  script: (settings, operations) => upgradeScript(settings, operations),
  checkers: [acrossVersions],
};
