/** npm runs the package's scripts with cmd on Windows, and with sh elsewhere. */

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

const { scripts } = JSON.parse(readFileSync(new URL("../../../../package.json", import.meta.url), "utf8"));

it.each(Object.entries<string>(scripts))("the script %s has only commands and words that both shells know", (_name, script) => {
  for (const command of script.split(" && ")) expect(command).toMatch(/^(?:npm|node|esbuild|vitest|tsc|biome)(?: [\w./=-]+)+$/);
});
