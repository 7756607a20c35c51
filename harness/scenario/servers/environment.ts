/** `env`: what a scenario puts into the environment of an app's servers. An app gets it where a protocol gets its options. */

import type { Options, Protocol } from "../../protocol.ts";
import { worldOf } from "../catalogue.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";

/** For a value `${NAME}`: the name of the variable of seedquake's own environment that real processes get in its place. */
export function passedVariable(value: unknown): string | undefined {
  return /^\$\{([A-Za-z_]\w*)\}$/.exec(String(value))?.[1];
}

/** A simulated run depends on nothing outside it. */
export function environmentNotes(written: ScenarioFile["env"], protocol: Protocol): string[] {
  if (worldOf(protocol).isLive === true) return [];
  return Object.entries(written ?? {})
    .filter(([, value]) => passedVariable(value) !== undefined)
    .map(([name, value]) => `${name} has the text ${value}, because only real processes get values from the environment`);
}

/** The variables as programs see them: texts. */
export function compileEnvironment(written: ScenarioFile["env"], protocol: Protocol, report: Report): Options {
  if (written !== undefined && worldOf(protocol).nodeKind === "handlers") {
    const instead = protocol.options === undefined ? "remove the key" : "write options instead, which the protocol declares";
    report(
      ["env"],
      "does-not-go-together",
      `only apps have an environment, and ${protocol.name} is a protocol; ${instead}`,
      "key",
    );
    return {};
  }
  for (const name of Object.keys(written ?? {})) {
    if (!/^[A-Za-z_]\w*$/.test(name))
      report(["env", name], "wrong-value", `expected the name of a variable, such as PORT, found "${name}"`, "key");
  }
  return Object.fromEntries(Object.entries(written ?? {}).map(([name, value]) => [name, String(value)]));
}
