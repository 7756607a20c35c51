/** Writes a case as a separate file: the scenario with all changes of the case applied. */

import { flow } from "../../text/flow.ts";
import { variants } from "../cases.ts";
import { renameOldSpellings } from "../stored/migrate.ts";
import { readYaml } from "../text/yaml.ts";

/** `text` must have been loaded before, so that its errors have been reported. `name` is the case; undefined in a file without cases. */
export function writeCase(text: string, name: string | undefined): string {
  const yaml = readYaml(text);
  if (!("data" in yaml)) throw new Error("only a loaded scenario can be expanded");
  const all = variants(renameOldSpellings(yaml.data).data as Readonly<Record<string, unknown>>, () => {});
  const variant = all.find((one) => one.name === name);
  if (variant === undefined) throw new Error(`there is no case "${name}"`);
  // A claim is judged by all cases of its file together, so one case alone does not carry it.
  const written = Object.entries(variant.data).filter(([key]) => key !== "claim" || name === undefined);
  return writeData(written);
}

/** Scenario data as the text of a file. */
export function writeData(entries: readonly (readonly [key: string, value: unknown])[]): string {
  return `${entries.flatMap(([key, value]) => lines(key, value)).join("\n")}\n`;
}

/** A list of maps gets one line for each item, a workload one line for its settings. */
function lines(key: string, value: unknown): string[] {
  if (Array.isArray(value) && value.some((item) => typeof item === "object")) {
    return [`${key}:`, ...value.map((item) => `  - ${flow(item)}`)];
  }
  if (key === "workload")
    return [`${key}:`, ...Object.entries(value as object).map(([word, settings]) => `  ${word}: ${flow(settings)}`)];
  return [`${key}: ${flow(value)}`];
}
