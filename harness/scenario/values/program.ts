/** The keys that describe a program: `supports` and `program-hash`. */

import type { World } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";

/** Reports these keys in a scenario of a protocol or an app. Returns the note that the program has changed, if it has. */
export function readProgramKeys(file: ScenarioFile, { runs, programHash }: World, report: Report): readonly string[] {
  // With `supports`, the scenario of a protocol can turn membership changes on or off.
  const isForProtocol = runs === "protocol" && file.supports?.every((feature) => feature === "membership") === true;
  for (const key of isForProtocol ? (["program-hash"] as const) : (["supports", "program-hash"] as const))
    if (runs !== "program" && file[key] !== undefined)
      report([key], "does-not-go-together", `this key describes a program, and the scenario has none; remove it`, "key");
  const saved = file["program-hash"];
  if (saved === undefined || programHash === undefined || saved === programHash) return [];
  return [
    `the program has changed since this counterexample was saved (then ${saved}, now ${programHash}), so its run may differ`,
  ];
}
