/** Builds dist/: compiles with tsc, makes the command executable, bundles the pages of the HTML reports, copies the template of `init`, writes the JSON Schemas of scenarios and of summary.json. */

import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, cpSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { bundleProgram } from "./bundle.mjs";

const here = (path) => fileURLToPath(new URL(path, import.meta.url));

// Incremental: only what changed is compiled again. What is left of deleted sources must go, as nothing overwrites it.
execFileSync(process.execPath, [here("node_modules/typescript/bin/tsc"), "-p", here("tsconfig.json")], { stdio: "inherit" });
for (const room of ["harness", "protocols"]) {
  for (const entry of readdirSync(here(`dist/${room}`), { withFileTypes: true, recursive: true })) {
    const file = join(entry.parentPath, entry.name);
    const source = join(here("."), file.slice(here("dist").length)).replace(/\.(?:js|d\.ts|js\.map)$/, ".ts");
    if (/\.(?:js|d\.ts|js\.map)$/.test(file) && !existsSync(source)) rmSync(file);
  }
}
await bundleProgram(here("."));
chmodSync(here("dist/harness/cli.js"), 0o755);
execFileSync(process.execPath, [here("harness/report/page/build.mjs"), here("dist")], { stdio: "inherit" });
cpSync(here("harness/cli/init/template"), here("dist/harness/cli/init/template"), { recursive: true });

const { jsonSchema } = await import("./dist/harness/scenario/index.js");
const { summaryJsonSchema } = await import("./dist/harness/report/reporters/summary-schema.js");
const { catalogueFrom } = await import("./dist/harness/project/load.js");
const catalogue = await catalogueFrom(new URL("./dist/protocols/index.js", import.meta.url).href);
const schema = `${JSON.stringify(jsonSchema(catalogue), null, 2)}\n`;
writeFileSync(here("dist/schema.json"), schema);
// Where an editor finds it from a project's scenarios: ../node_modules/seedquake/schema.json.
writeFileSync(here("schema.json"), schema);
writeFileSync(here("dist/summary.schema.json"), `${JSON.stringify(summaryJsonSchema(), null, 2)}\n`);

// One short run leaves the bundle's compiled code behind, so that the first real command starts as fast as later ones. Its verdict does not matter.
const scratch = mkdtempSync(join(tmpdir(), "seedquake-build-"));
const once = [here("dist/harness/cli.js"), "run", here("scenarios/raft-calm.yaml"), "--runs", "1", "--workers", "1"];
// Without the environment of a CI job, to whose summary the command would add its own.
spawnSync(process.execPath, once, {
  cwd: scratch,
  env: { NODE_OPTIONS: process.env.NODE_OPTIONS },
  stdio: "ignore",
  timeout: 20_000,
});
rmSync(scratch, { recursive: true, force: true });
