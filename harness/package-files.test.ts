/** The package has single modules beside its bundle, which are listed by hand. */

import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";

const root = join(import.meta.dirname, "..");
const read = (file: string) => readFileSync(join(root, file), "utf8");

it("ships every module that a shipped one imports", () => {
  const patterns = (JSON.parse(read("package.json")).files as string[]).filter((pattern) => /^!?dist\//.test(pattern));
  const shipped = globSync(patterns, { cwd: root });
  const modules = shipped.filter((file) => file.endsWith(".js") && !/\/(?:bundle|template|page)\//.test(file));
  const imported = modules.flatMap((file) =>
    [...read(file).matchAll(/\bfrom "(\.[^"]+)";$/gm)].map(([, path]) => posix.join(posix.dirname(file), path!)),
  );
  expect(imported.length).toBeGreaterThan(20);
  expect([...new Set(imported)].filter((file) => !shipped.includes(file))).toEqual([]);
});
