/** Reads what a scenario file says about itself, without the code that it names. Pure. */

import type { ScenarioHead } from "../worlds/scenario.ts";
import { variants } from "./cases.ts";
import type { Catalogue } from "./catalogue.ts";
import { headOf, readForm } from "./load.ts";
import type { Report } from "./problems/problems.ts";
import { mainFileOf, platformKeysOf } from "./servers/platform.ts";
import { readYaml } from "./text/yaml.ts";
import { ownPath } from "./user-files.ts";

type Keys = Readonly<Record<string, unknown>>;

/** Its `protocol` may also be the path of an app, a program, a compose file or a chart. */
export interface Outline extends ScenarioHead {
  /** Whether the system must be bundled, compiled or unpacked before the scenario can be loaded. */
  readonly needsBuild: boolean;
  /** The keys of this case. Nothing has checked them. */
  readonly keys: Keys;
}

/** Returns one outline for each case, or undefined if the text is too broken to have any. */
export function outlineScenarios(text: string, file: string): readonly Outline[] | undefined {
  const yaml = readYaml(text);
  if (!("data" in yaml)) return undefined;
  let isBroken = false;
  const cases = variants(Object(yaml.data), () => {
    isBroken = true;
  });
  const outlines: Outline[] = [];
  for (const variant of cases) {
    const keys = variant.data;
    const { protocol, app, program, description, aliases } = keys;
    const platform = "compose" in keys || "kubernetes" in keys ? platformKeysOf(keys) : undefined;
    const system = protocol ?? app ?? program ?? (platform && mainFileOf(platform));
    if (isBroken || typeof system !== "string") return undefined;
    const written = {
      description: typeof description === "string" ? description : undefined,
      aliases: Array.isArray(aliases) ? aliases.map(String) : undefined,
    };
    const head = headOf(file, written, variant);
    outlines.push({ ...head, protocol: system, needsBuild: protocol === undefined, keys });
  }
  return outlines;
}

const systemKeys = ["app", "program", "compose", "kubernetes", "images", "connect", "old"];

/** Whether a key is unknown or has the wrong kind of value. Keys that name code are not checked. */
export function looksMalformed({ keys }: Outline, catalogue: Catalogue): boolean {
  const checked = new Map(Object.entries(keys).filter(([key, value]) => !systemKeys.includes(key) && !namesFile(value)));
  let hasProblem = false;
  const report: Report = ([key]) => {
    hasProblem ||= checked.has(String(key));
  };
  readForm(Object.fromEntries(checked), catalogue, report);
  return hasProblem;
}

function namesFile(value: unknown): boolean {
  if (typeof value === "string") return ownPath.test(value);
  return typeof value === "object" && value !== null && Object.entries(value).flat().some(namesFile);
}
