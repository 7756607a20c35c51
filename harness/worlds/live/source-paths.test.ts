import { execFileSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { build } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { writeFiles } from "../app/testing/project.ts";
import { sourcePathOptions, withSourcePaths } from "./source-paths.ts";

it.each([
  ["cjs", "cjs", "__filename", "export const here = __dirname;"],
  [
    "esm",
    "mjs",
    "import.meta.filename",
    'const __dirname = new URL("../lib", import.meta.url).pathname; export const here = __dirname;',
  ],
] as const)("gives each file of a bundle its own path in the copy of the project: %s", async (format, ending, own, helper) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "source-paths-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFiles(folder, {
    "src/main.ts": `import { here } from "./lib/helper"; console.log([here, ${own} === process.argv[1]].join());`,
    "src/lib/helper.ts": helper,
  });
  const main = join(folder, "src/main.ts");
  const js = format === "esm" ? "const require = process.getBuiltinModule;" : "";
  const options = { entryPoints: [main], bundle: true, platform: "node" as const, format, banner: { js } };
  const { outputFiles, metafile } = await build({
    ...sourcePathOptions(format === "esm"),
    ...options,
    write: false,
    metafile: true,
  });
  const inputs = Object.keys(metafile.inputs).map((file) => resolve(file));
  writeFiles(folder, { [`copy/main.${ending}`]: withSourcePaths(outputFiles[0]!.text, main, inputs) });
  expect(String(execFileSync(process.execPath, [join(folder, `copy/main.${ending}`)]))).toBe(`${folder}/copy/lib,true\n`);
});
