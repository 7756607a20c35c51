/** The real paths of the modules of seedquake that programs import. They are found even if the project has not installed it. */

import { fileURLToPath } from "node:url";

const fileOf = (name: string): string =>
  fileURLToPath(new URL(`../../common/${name}.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url));

export const ownModules: ReadonlyMap<string, string> = new Map([
  ["seedquake/app", fileOf("define")],
  ["seedquake/node", fileOf("maelstrom/node")],
]);
