/**
 * `npm run build`: makes dist/ from the sources, unless nothing has changed since the last time.
 *
 * `npm run build -- --quick` leaves the declarations, schemas and code cache to the next normal build.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { bundleProgram } from "./bundle.ts";
import { bundleDeclarations } from "./declarations.ts";
import { writeEntries } from "./entries.ts";
import { fingerprint, hashSources } from "./fingerprint.ts";
import { writeModules } from "./modules.ts";
import { notices } from "./notices.ts";
import { bundlePage } from "./page.ts";

// npm starts scripts at the top of the checkout, so all paths in this folder begin there.
const cli = resolve("dist/harness/cli.js");
/** Folders that are shipped as they are. */
const copied = [
  "harness/cli/init/template",
  "harness/web/test-suites/agents/python",
  "harness/hosts/executables/stub/native",
  "harness/hosts/machine/tls/native",
  "harness/hosts/go/native/runtime",
  "harness/hosts/go/delays/runtime",
];
const programStamp = "dist/.fingerprint";
const completeStamp = "dist/.complete";

function writeSchemas(): void {
  const printed = (...what: string[]): Buffer => execFileSync(process.execPath, [cli, "schema", ...what], { maxBuffer: 1e8 });
  // An editor finds it from a project's scenarios as ../node_modules/seedquake/schema.json.
  writeFileSync("schema.json", printed());
  // Some scenarios name this place instead.
  writeFileSync("dist/schema.json", '{ "$schema": "http://json-schema.org/draft-07/schema#", "$ref": "../schema.json" }\n');
  writeFileSync("dist/summary.schema.json", printed("summary"));
}

/** One short run fills the code cache, so that the first real command starts as fast as later ones. Its verdict does not matter. */
function fillCodeCache(): void {
  // What printing the schemas has compiled would only make the cache slower to read.
  for (const name of readdirSync("dist/bundle")) if (name.endsWith(".compiled")) rmSync(join("dist/bundle", name));
  const scratch = mkdtempSync(join(tmpdir(), "seedquake-build-"));
  spawnSync(process.execPath, [cli, "run", resolve("scenarios/raft-calm.yaml"), "--runs", "1", "--workers", "1"], {
    cwd: scratch,
    // Without the environment of a CI job, to whose summary the command would add its own.
    env: { NODE_OPTIONS: process.env["NODE_OPTIONS"] },
    stdio: "ignore",
    timeout: 20_000,
  });
  rmSync(scratch, { recursive: true, force: true });
}

async function buildProgram(): Promise<void> {
  rmSync(completeStamp, { force: true });
  writeModules(hashes);
  const [program, page] = await Promise.all([bundleProgram(), bundlePage()]);
  writeEntries();
  writeFileSync(
    "dist/THIRD-PARTY-NOTICES.txt",
    notices([...program, ...page], [readFileSync("harness/hosts/machine/tls/native/NOTICES.txt", "utf8")]),
  );
  for (const folder of copied) {
    rmSync(join("dist", folder), { recursive: true, force: true });
    cpSync(folder, join("dist", folder), { recursive: true });
  }
}

async function completePackage(): Promise<void> {
  await bundleDeclarations();
  writeSchemas();
  fillCodeCache();
}

/** Runs a stage of the build, unless its `stamp` file says that it has run on these sources. */
async function runStage(stamp: string, stage: () => Promise<void>): Promise<void> {
  const now = fingerprint(hashes);
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === now) return;
  // The stamp is written again at the end, so that a stage that breaks off does not count.
  rmSync(stamp, { force: true });
  await stage();
  writeFileSync(stamp, now);
}

const flags = process.argv.slice(2);
if (flags.some((flag) => flag !== "--quick")) {
  console.error(`build: expected no argument or --quick, found: ${flags.join(" ")}`);
  process.exit(2);
}
mkdirSync("dist", { recursive: true });
const hashes = hashSources(".");
if (!existsSync("schema.json")) rmSync(completeStamp, { force: true });
await runStage(programStamp, buildProgram);
if (!flags.includes("--quick")) await runStage(completeStamp, completePackage);
