/** The real paths of the modules of seedquake that programs import. They are found even if the project has not installed it. */

import { fileURLToPath } from "node:url";

const fileOf = (name: string): string =>
  fileURLToPath(new URL(`../../../${name}.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url));

export const ownModules: ReadonlyMap<string, string> = new Map([
  ["seedquake/app", fileOf("hosts/common/define")],
  ["seedquake/node", fileOf("hosts/common/maelstrom/node")],
]);

/** The files of `seedquake/node`. They run in the user's process, but are not the user's code. */
export const nodeModuleFiles: ReadonlySet<string> = new Set([
  ownModules.get("seedquake/node")!,
  fileOf("protocol/calls"),
  fileOf("protocol/edits"),
]);
