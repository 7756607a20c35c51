/** The warnings of real runs and the skipped scenarios reach the reports, however the runs are divided. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { unsupportedPlatform } from "../../hosts/go/native/target.ts";
import type { Summary } from "../reporters/summary-schema.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-remarks-"));
for (const name of ["node_modules", "scenarios"]) mkdirSync(join(folder, name));
symlinkSync(join(import.meta.dirname, "../../.."), join(folder, "node_modules/seedquake"), "junction");
afterAll(() => rmSync(folder, { recursive: true }));

const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
const read = (name: string): string => readFileSync(join(folder, name), "utf8");
const summaryIn = (out: string): Summary => JSON.parse(read(`${out}/summary.json`));

/** A process of its own, because workers write to the real standard error. */
function seedquake(command: string): { status: number | null; out: string; err: string } {
  const args = ["node_modules/seedquake/dist/harness/cli.js", ...command.split(" ")];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: folder,
    encoding: "utf8",
    env: { ...process.env, NO_COLOR: "1" },
  });
  return { status, out: stdout, err: stderr };
}

function writeScenario(name: string, role: string, workload = "total-queue"): void {
  write(
    `${name}.app.ts`,
    `import { defineApp } from "seedquake/app";
    export default defineApp({
      roles: { queue: { ${role} } },
      operate: async (op, { signal }) => (await fetch("http://queue:8080/" + op.f + "/" + op.value, { signal })).json(),
    });`,
  );
  write(`scenarios/${name}.yaml`, `app: ../${name}.app.ts\nworkload: { ${workload}: { operations: 12, within: 1s } }\nruns: 3`);
}

write("package.json", "{}");
write(".env", "SECRET_HOST=k8f3x9q2w7z5\n");
write(
  "server.cjs",
  `require("net").connect(9000, process.env.SECRET_HOST).on("error", () => {});
  const values = [];
  require("http").createServer((request, response) => {
    const [, f, value] = request.url.split("/");
    if (f === "enqueue") values.push(Number(value), Number(value));
    response.end(JSON.stringify(f === "drain" ? values.splice(0) : null));
  }).listen(8080);`,
);
writeScenario("twice", 'entry: "./server.cjs", envFile: "./.env"');
writeScenario("unjudged", 'entry: "./server.cjs", envFile: "./.env"', "requests");
writeScenario("optional", 'executable: "./optional", install: "make optional"');
writeScenario("unbuilt", 'executable: "./unbuilt"');

it.skipIf(unsupportedPlatform() !== undefined)(
  "reports warnings once, and does not pass without a build",
  { tags: "gate" },
  () => {
    const { status, out, err } = seedquake("run --workers 1");
    const printed = `${out}${err}`;
    const warnings = printed.match(/warning: .*/g);
    // Both scenarios have this hint, and only the one that does not pass shows it.
    expect(warnings, printed).toEqual([expect.stringContaining('server.cjs:1: there is no host "$SECRET_HOST"')]);
    const { campaigns, skipped } = summaryIn("reports");
    expect(campaigns.flatMap(({ notes }) => notes)).toEqual(expect.arrayContaining(warnings!));
    expect(skipped).toMatchObject([
      { name: "optional", isError: true, isOptional: true },
      { name: "unbuilt", isError: true, isOptional: false },
    ]);
    for (const file of ["junit.xml", "summary.json", "summary.md"]) expect(read(`reports/${file}`)).not.toContain("k8f3x9q2w7z5");
    expect(printed).toContain("1 as expected, 1 inconclusive; 2 could not run");
    expect(status).toBe(3);
  },
);

it("counts the same with several workers, and with shards", () => {
  const run = "run scenarios/twice.yaml --runs 60";
  seedquake(`${run} --workers 2 --out whole`);
  for (const shard of [1, 2]) seedquake(`${run} --workers 1 --shard ${shard}/2 --out part${shard}`);
  seedquake("merge part1 part2 --out merged");
  const { remarks } = summaryIn("whole").campaigns[0]!;
  expect(remarks).toContainEqual(
    expect.objectContaining({ text: expect.stringContaining("no host"), times: 60, runs: 60, seed: 1 }),
  );
  expect(summaryIn("merged").campaigns[0]!.remarks).toEqual(remarks);
});

it("still prints a hint in a replay, unless that passes", () => {
  const replay = (file: string) => {
    const { status, out, err } = seedquake(`replay ${file} --seed 1 --out replayed`);
    return [status, `${out}${err}`.match(/warning: .*no host/g)?.length ?? 0];
  };
  // The server does not know this workload, so the run cannot be judged.
  write("records.yaml", "app: ./twice.app.ts\nworkload: { records: { operations: 12, within: 1s } }");
  expect(replay("records.yaml")).toEqual([3, 1]);
  expect(replay("scenarios/twice.yaml")).toEqual([0, 0]);
});
