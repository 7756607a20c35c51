/** The installed package makes the same runs on other computers, and opens the files that it has written there. */

import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { version as esbuildVersion } from "esbuild";
import { globSync } from "tinyglobby";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import { writeTarball } from "../../../cli/init/pack.ts";
import { writeFiles, writeIdleScenario } from "../../../hosts/nodejs/testing/project.ts";
import { installNewerNode } from "../packages.ts";
import { arm64, type Computer, runNode, runSeedquake, thisComputer, windows } from "./computers.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-platforms-")));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const seesLinux = `import constants from "node:constants";
import dns from "node:dns";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { getSystemErrorName } from "node:util";
import zlib from "node:zlib";
const file = path.join("/data", "a b");
fs.closeSync(fs.openSync(pathToFileURL(file), fs.constants.O_CREAT | fs.constants.O_WRONLY));
const { errno } = await fs.promises.readFile(path.resolve("absent")).catch((error) => error);
const { sum } = await import(new URL("./sum.cjs", import.meta.url).href);
console.log("paths", fs.readdirSync("/data").join(), path.resolve("x"), path.delimiter, fileURLToPath(import.meta.url));
console.log("URLs", pathToFileURL("/").href, pathToFileURL("/data/").href, pathToFileURL("a\\\\b").href);
console.log("numbers", errno, getSystemErrorName(-111), os.constants.errno.ECONNRESET, constants.O_DIRECTORY, constants.SIGUSR1, dns.ALL);
console.log("ends", JSON.stringify([os.EOL, os.devNull, String(sum)]));
const streamed = Buffer.concat(await zlib.createGzip().end("a").toArray());
console.log("gzip", zlib.gzipSync("a")[9], streamed[9], zlib.gunzipSync(streamed).toString());
setInterval(() => {}, 1000);
`;

const lostCounts = `app: ./apps/counter/counter.app.ts
clients: 2
workload: { counter: { operations: 6, within: 1500ms } }
faults: [{ power-cut: api, every: 300ms..1s, for: 50ms..200ms }]
runs: 5
`;

const installed = join(folder, "installed");
beforeAll(async () => {
  writeFiles(installed, { "package.json": '{ "private": true }\n' });
  const packages = [join(folder, await writeTarball(root, folder)), `@esbuild/win32-x64@${esbuildVersion}`];
  execFileSync("npm", ["install", "--force", "--no-save", "--no-audit", "--no-fund", "--prefer-offline", ...packages], {
    cwd: installed,
    stdio: "pipe",
  });
  cpSync(join(installed, "node_modules/seedquake/scenarios"), join(installed, "scenarios"), { recursive: true });
  writeFiles(join(installed, "scenarios"), {
    "lost.yaml": lostCounts,
    "linux.mjs": seesLinux,
    "sum.cjs": "exports.sum = () => {\n};\n",
  });
  writeIdleScenario(join(installed, "scenarios"), { entry: "./linux.mjs" });
});

/** A copy of the project, in a folder with a space and an accent. */
function newProject(lineEnd = "\n"): string {
  const project = mkdtempSync(join(folder, "my prøject "));
  execFileSync("cp", ["-al", join(installed, "node_modules"), project]);
  for (const name of ["package.json", "scenarios"]) cpSync(join(installed, name), join(project, name), { recursive: true });
  for (const file of globSync(["package.json", "scenarios/**/*.{yaml,ts,js,mjs,cjs}"], { cwd: project, absolute: true }))
    writeFileSync(file, readFileSync(file, "utf8").replaceAll("\n", lineEnd));
  return project;
}

interface Summary {
  readonly campaigns: readonly { scenario: { name: string; case?: string; protocol: string }; events: number; digest: string }[];
}

/** The system and the digest of each case. One run is too few for a verdict, so the exit status does not count. */
function digestsOn(computer: Computer, project: string, paths: readonly string[]): Record<string, [string, string]> {
  // The first seed of the workload `edits` has no faults.
  const { text } = runSeedquake(
    computer,
    project,
    "run",
    ...paths,
    "--seed",
    "2",
    "--runs",
    "1",
    "--workers",
    "1",
    "--shrink",
    "none",
  );
  expect(text).toContain("reports in");
  const { campaigns } = JSON.parse(readFileSync(join(project, "reports/summary.json"), "utf8")) as Summary;
  for (const { events, digest } of campaigns)
    expect([events > 0, digest], text).toEqual([true, expect.stringMatching(/^\w{16}$/)]);
  return Object.fromEntries(campaigns.map(({ scenario: one, digest }) => [`${one.name} ${one.case}`, [one.protocol, digest]]));
}

const apps = ["scenarios/apps/counter/counter.yaml", "scenarios/apps/gossip/gossip.yaml", "scenarios/apps/tabs/tabs.yaml"];
const sample = ["scenarios/{abd-register-zones,caspaxos-calm,failure-detector-harsh}.yaml", apps[0]!, apps[2]!];

describe("every included protocol, two apps and a page", () => {
  const paths = ["scenarios/*-harsh.yaml", "scenarios/primary-backup.yaml", ...apps];
  let expected: ReturnType<typeof digestsOn>;
  beforeAll(() => {
    expected = digestsOn(thisComputer, newProject(), paths);
    expect(Object.values(expected).map(([system]) => system)).toEqual(expect.arrayContaining(protocols.map(({ name }) => name)));
  });

  it("have the same digests on the newest Node.js, in India and in Turkish", () => {
    const node = installNewerNode(folder) ?? process.execPath;
    const computer: Computer = { node: [node], env: { TZ: "Asia/Kolkata", LC_ALL: "tr_TR.UTF-8" } };
    expect(digestsOn(computer, newProject(), paths)).toEqual(expected);
  });
});

describe.each([
  { name: "arm64", create: arm64, platform: "linux arm64", lineEnd: "\n", separator: "/" },
  { name: "Windows", create: windows, platform: "win32 x64", lineEnd: "\r\n", separator: "\\" },
])("$name", ({ create, platform, lineEnd, separator }) => {
  let other: Computer;
  beforeAll(() => {
    other = create(folder);
    expect(runNode(other, folder, "-p", "process.platform + ' ' + process.arch").text.trim()).toBe(platform);
  });

  it("has the same digests for a sample", () => {
    const typed = sample.map((path) => path.replaceAll("/", separator));
    expect(digestsOn(other, newProject(lineEnd), typed)).toEqual(digestsOn(thisComputer, newProject(), sample));
  });

  it("shows Linux to an app", () => {
    const traceOn = (computer: Computer, project: string): string => {
      runSeedquake(computer, project, "replay", "scenarios/idle.yaml", "--seed", "1");
      return readFileSync(join(project, "reports/idle-1.replay/trace.jsonl"), "utf8");
    };
    const trace = traceOn(other, newProject(lineEnd));
    for (const line of [
      "paths a b /app/x : /app/scenarios/linux.mjs",
      "URLs file:/// file:///data/ file:///app/a%5Cb",
      "numbers -2 ECONNREFUSED 104 65536 10 16",
      "gzip 3 3 a",
      String.raw`ends ["\n","/dev/null","() => {\n}"]`,
    ])
      expect(trace).toContain(JSON.stringify(line));
    expect(trace).toBe(traceOn(thisComputer, newProject()));
  });
});

it("passes a baseline and a counterexample from Windows to Linux, and back", () => {
  const run = ["run", "scenarios/lost.yaml", "--workers", "1", "--baseline", "known.json"];
  const sides = [
    { computer: thisComputer, project: newProject() },
    { computer: windows(folder), project: newProject("\r\n") },
  ];
  for (const { computer, project } of sides) runSeedquake(computer, project, ...run, "--update-baseline");
  const [story] = globSync("reports/*/story.txt", { cwd: sides[0]!.project });
  const counterexample = story!.replace("story.txt", "counterexample.yaml");
  for (const file of [story!, counterexample, "known.json"])
    expect(readFileSync(join(sides[1]!.project, file), "utf8")).toBe(readFileSync(join(sides[0]!.project, file), "utf8"));
  for (const [i, { computer }] of sides.entries()) {
    const { project } = sides[1 - i]!;
    expect(runSeedquake(computer, project, "replay", counterexample)).toEqual({
      status: 1,
      text: expect.stringContaining("the digest matches"),
    });
    expect(runSeedquake(computer, project, ...run)).toEqual({ status: 0, text: expect.stringContaining("known") });
  }
});

it("writes a new project on Windows", () => {
  const project = newProject();
  expect(runSeedquake(windows(folder), project, "init", "my demo")).toEqual({
    status: 0,
    text: expect.stringContaining('cd "my demo"'),
  });
  expect(globSync("my demo/vendor/*.tgz", { cwd: project })).toHaveLength(1);
});
