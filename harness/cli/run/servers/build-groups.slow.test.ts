/** `run` builds an app when its turn comes, and `list` builds none. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { type } from "../../../dev/testing/command.ts";

let folder: string;
const write = (name: string, text: string): void => writeFileSync(join(folder, "scenarios", name), text);
const read = (name: string): string => readFileSync(join(folder, "reports", name), "utf8");
const summary = (): unknown => JSON.parse(read("summary.json"));
const run = (...flags: string[]) => type(folder, "run", "--workers", "1", "--shrink", "none", ...flags);
const passed = (name: string) => ({ scenario: { name }, verdict: "as expected" });

const server = `let sum = 0;
require("node:http").createServer((q, r) => r.end(String(sum += Number(q.url.slice(1))))).listen(80);`;

/** Without `source`, the app cannot be built. */
function writeApp(name: string, source: string | undefined, keys = "runs: 1"): void {
  if (source !== undefined) write(`${name}.cjs`, source);
  write(
    `${name}.app.ts`,
    `import { defineApp } from "seedquake/app";
    export default defineApp({
      roles: { api: { entry: "./${name}.cjs" } },
      async operate(op, { server }) {
        const sum = await (await fetch("http://" + server + "/" + (op.value ?? 0))).json();
        return op.f === "read" ? sum : undefined;
      },
    });`,
  );
  write(`${name}.yaml`, `app: ./${name}.app.ts\nworkload: { counter: { operations: 8, within: 1s } }\n${keys}\n`);
}

const protocol = "protocol: abd-register\nworkload: { register: { operations: 8, within: 1s } }\nruns: 1\n";

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "seedquake-build-groups-"));
  mkdirSync(join(folder, "scenarios"));
  write("plain.yaml", protocol);
  writeApp("broken", undefined);
});
afterEach(() => rmSync(folder, { recursive: true }));

it("keeps the results before and after a failed build, which no baseline excuses", async () => {
  writeApp("good", server);
  const { status, err } = await run("--baseline", "known.json", "--update-baseline");
  expect(status).toBe(2);
  expect(err).toContain("broken.cjs");
  expect(summary()).toMatchObject({
    campaigns: [passed("plain"), passed("good")],
    skipped: [{ name: "broken", isError: true, reason: expect.stringContaining("broken.cjs") }],
  });
  expect(read("junit.xml")).toContain('errors="1"');
  expect(await run("--last-failed")).toMatchObject({ status: 2, out: expect.stringContaining("running 1 of 3") });
});

it("builds nothing for scenarios that are not selected, or that --bail leaves out", async () => {
  expect(await run("--grep", "plain")).toMatchObject({ status: 0, err: "" });
  write("plain.yaml", `${protocol}expect: { violation: linearizable }\n`);
  expect((await run("--bail")).status).toBe(1);
  expect(summary()).toMatchObject({ notRun: [{ name: "broken" }] });
});

it.each(["runs: [", "rnus: 3", "runs: many", "faults: [{ kil: api }]", "cases: { a: { app: ./lost.ts } }"])(
  "reports `%s` in a later file before any run",
  async (keys) => {
    writeApp("broken", server, keys);
    expect(await run()).toMatchObject({ status: 2, out: "", err: expect.stringMatching(/broken\.yaml:\d/) });
    expect((await type(folder, "list")).status).toBe(2);
  },
);

it("resumes in a later build group, unless the code of that group has changed", async () => {
  writeApp("another", server, "runs: 100000");
  const first = run();
  await vi.waitFor(() => expect(read("journal.jsonl")).toContain('"campaign":"scenarios/another'), 120_000);
  process.emit("SIGINT");
  expect((await first).status).toBe(130);
  expect(summary()).toMatchObject({ notRun: [{ name: "broken" }] });

  write("another.cjs", `${server} sum *= 1;`);
  expect(await run("--resume")).toMatchObject({ status: 2, codes: ["resume"] });

  write("another.cjs", server);
  const entries = (): string => read("journal.jsonl").replace(/.*\n/, "");
  const before = entries();
  const second = run("--resume");
  await Promise.race([second, vi.waitFor(() => expect(entries()).not.toBe(before), 120_000)]);
  process.emit("SIGINT");
  expect((await second).status).toBe(130);
  expect(entries()).toContain(before.split("\n")[0]);
});

it("merges shards in the order of a single machine", async () => {
  writeApp("broken", server);
  expect((await run("--shard", "1/1", "--out", "part")).status).toBe(0);
  expect((await type(folder, "merge", "part", "--workers", "1")).status).toBe(0);
  expect(summary()).toMatchObject({ campaigns: [passed("plain"), passed("broken")] });
});

it("reports the same hash of the code whether apps are built together or in turn", async () => {
  writeApp("broken", server);
  writeApp("good", server);
  const hashAfter = async (...flags: string[]) => {
    await run(...flags);
    return Object(summary()).own;
  };
  const inTurn = await hashAfter();
  expect(await hashAfter("--seed", "next")).toBe(inTurn);
  write("good.cjs", `${server} sum *= 1;`);
  expect(await hashAfter()).not.toBe(inTurn);
});

it("lists a line for each file of a folder, and the cases of a named file, without a build", async () => {
  writeApp("broken", undefined, "cases: { a: {}, b: { expect: { violation: linearizable } } }");
  const { status, out } = await type(folder, "list");
  expect(status).toBe(0);
  expect(out.match(/^scenarios.*/gm)).toEqual([
    "scenarios/broken.yaml  2      broken.app.ts",
    "scenarios/plain.yaml   1      abd-register",
  ]);
  expect((await type(folder, "list", "broken")).out).toMatch(/ b +\S+broken\.app\.ts +violation: linearizable/);
});
