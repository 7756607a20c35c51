/**
 * npm run bench -- shop [folder]: how long `seedquake run` takes to confirm each race of a shop with 60 write operations, with an empty search
 * cache. With a folder, the project, its packages and its migrated database are kept there for the next time.
 */

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { files, races } from "./project.ts";

const checkout = join(import.meta.dirname, "../../../../..");
const [kept] = process.argv.slice(2);
const folder = resolve(kept ?? mkdtempSync(join(tmpdir(), "seedquake-bench-")));
if (kept === undefined) process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
if (existsSync(join(folder, "package.json")) && !existsSync(join(folder, "shop.app.js")))
  throw new Error(`${folder} holds another project; name a new folder`);
writeFiles(folder, files);
if (!existsSync(join(folder, "node_modules")))
  execFileSync("npm", ["install", "--no-audit", "--no-fund", "--ignore-scripts", "--omit=optional"], { cwd: folder });
for (const [name, target] of Object.entries({
  seedquake: checkout,
  "@electric-sql": join(checkout, "node_modules/@electric-sql"),
})) {
  rmSync(join(folder, "node_modules", name), { force: true });
  symlinkSync(target, join(folder, "node_modules", name), "junction");
}

const command = [join(checkout, "dist/harness/cli.js"), "run", "shop.yaml", "--workers", "1"];
const options = { cwd: folder, env: { ...process.env, SEEDQUAKE_CACHE: join(folder, "cache") } };
// This bundles the app and migrates its database, as `init` would have done.
spawnSync(process.execPath, [...command, "--time", "1ms"], options);
rmSync(join(folder, "cache/results"), { recursive: true, force: true });

/** From Linux's /proc, where times are in hundredths of a second. NaN elsewhere, and after the process has ended. */
function cpuSecondsOf(pid: number): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]!.split(" ");
    return (Number(fields[11]) + Number(fields[12])) / 100;
  } catch {
    return Number.NaN;
  }
}

const beganMs = performance.now();
const child = spawn(process.execPath, command, options);
let output = "";
for (const input of [child.stdout, child.stderr])
  createInterface({ input }).on("line", (line) => {
    output += `${line}\n`;
    if (!/^\s*(?:confirmed|tested):/.test(line)) return;
    const seconds = (performance.now() - beganMs) / 1_000;
    console.log(
      `${seconds.toFixed(1).padStart(6)} s ${cpuSecondsOf(child.pid!).toFixed(1).padStart(6)} s of CPU  ${line.trim()}`,
    );
  });
child.on("close", () => {
  const confirmed = output.match(/^confirmed: .*(?:\n {2}.*)*/gm) ?? [];
  const found = races.filter((race) => confirmed.some((text) => race.test(text))).length;
  const others = confirmed.filter((text) => !races.some((race) => race.test(text))).length;
  console.log(`${found} of ${races.length} races found; findings on other operations: ${others}`);
  if (found === races.length && others === 0) return;
  console.log(output);
  process.exitCode = 1;
});
