/** Runs that fill the memory or do too much in one handler end in time, and cost no other scenario. On the built dist/. */

import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { environment, processOf } from "../dev/testing/command.ts";
import { appThat, projectOf } from "./testing/toys.ts";

const eats = 'if (n === 3) { console.log("loading all"); for (const all = []; ; ) all.push(new Array(100000).fill(n)); }';
const folder = projectOf({
  ...appThat("eats", eats),
  ...appThat("fine", ""),
  "sleeps.js": `export const protocol = {
    name: "sleeps", description: "", paper: "none", transport: "datagram", roles: [{ name: "server", default: 3, min: 1 }], workloads: ["echo"],
    client: { target: "any", tryMs: 300, timeoutMs: 1000, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
    create: (ctx) => ({ onMessage() {}, onRequest: () => Promise.all(Array.from({ length: 2e5 }, async () => await ctx.sleep(1))) }),
  };`,
  "sleeps.yaml": "protocol: ./sleeps.js\nworkload: { echo: { operations: 40, within: 1s } }\nruns: 1\n",
});
const before = environment["NODE_OPTIONS"];
afterAll(() => {
  environment["NODE_OPTIONS"] = before;
  rmSync(folder, { recursive: true });
});

const message = /api did not.*of seed 1.*ran out of memory.*loading all/s;

it("a full heap gives no verdict, names the node, the seed and the last line, and replays", () => {
  environment["NODE_OPTIONS"] = "--max-old-space-size=200";
  const { status, out } = processOf(folder, ["run", "eats.yaml", "fine.yaml", "--workers", "1"]);
  expect([status, out]).toEqual([3, expect.stringMatching(new RegExp(`${message.source}.*as expected +fine`, "s"))]);
  expect(processOf(folder, ["replay", "eats.yaml", "--seed", "1"])).toMatchObject({
    status: 3,
    out: expect.stringMatching(message),
  });
});

// Only Linux shows a process its limits.
it.skipIf(process.platform !== "linux")("so does a limit of the operating system below that of the heap", () => {
  const command = [
    process.execPath,
    join(import.meta.dirname, "../../dist/harness/cli.js"),
    "run",
    "eats.yaml",
    "--workers",
    "1",
  ];
  const { status, stdout } = spawnSync("sh", ["-c", 'ulimit -d 2000000 && exec "$@"', "sh", ...command], {
    cwd: folder,
    encoding: "utf8",
  });
  expect([status, stdout]).toEqual([3, expect.stringMatching(message)]);
});

it("shrinking an oversized handler ends after a few runs", () => {
  environment["NODE_OPTIONS"] = before;
  expect(processOf(folder, ["run", "sleeps.yaml", "--workers", "1"]).status).toBe(1);
  const [failure] = JSON.parse(readFileSync(join(folder, "reports/summary.json"), "utf8")).campaigns[0].failures;
  expect(failure.shrinkRuns).toBeGreaterThan(1);
  expect(failure.shrinkRuns).toBeLessThan(12);
});
