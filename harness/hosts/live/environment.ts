/** Replaces each `${NAME}` under a scenario's `env` by the value in seedquake's own environment, just before a run on real processes. */

import type { Options } from "../../protocol.ts";
import { passedVariable } from "../../scenario/servers/environment.ts";
import type { Scenario } from "../../worlds/scenario.ts";

export function resolveVariables(env: Options): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).map(([name, value]) => {
      const passed = passedVariable(value);
      return [name, passed === undefined ? String(value) : (process.env[passed] ?? "")];
    }),
  );
}

/** The message for a variable that the scenario passes on and that is not set. */
export function findUnsetVariable({ options, old }: Scenario): string | undefined {
  const values = [...Object.values(options), ...Object.values(old?.options ?? {})];
  const unset = values.map(passedVariable).find((name) => name !== undefined && process.env[name] === undefined);
  return unset && `\`env\` passes on \${${unset}}, which is not set; set ${unset} in the environment, or write a value`;
}
