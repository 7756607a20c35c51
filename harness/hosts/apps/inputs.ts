/** Reports the inputs of an app that are read only once it runs. */

import { resolve } from "node:path";
import type { App } from "../common/define.ts";
import { reportInputs, reportPaths } from "../common/inputs.ts";
import { needsOf } from "../common/needs.ts";
import { findExecutable } from "../executables/files/locate.ts";

/** `from`: the folder of the app's file. */
export function reportPrograms(app: App, from: string): void {
  const roles = [...Object.values(app.roles), app.client ?? {}];
  if (roles.some((role) => "entry" in role || "page" in role)) reportInputs({ kinds: ["node-app"] });
  const needs = needsOf(app);
  const names = [...new Set(needs.flatMap(({ possible }) => possible))];
  // A function may choose the executable only when a node starts.
  if (names.length > 0 || roles.some((role) => "executable" in role)) {
    const reason = `the sources of ${names.join(", ") || "its executables"} are unknown`;
    reportInputs({ kinds: ["executable"], unknown: [reason] });
  }
  reportPaths(names.flatMap((name) => (name.includes("/") ? resolve(from, name) : (findExecutable(name, from) ?? []))));
  const folders = needs.flatMap(({ readable, commands }) => readable.concat(commands ?? []));
  reportPaths(folders.map((path) => resolve(from, path)));
}
