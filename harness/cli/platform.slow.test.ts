/** A failure that goes from one computer to another. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterAll, expect, it } from "vitest";
import { environment, processOf, type } from "../dev/testing/command.ts";
import { writeFiles } from "../hosts/nodejs/testing/project.ts";
import { checksumsName, checksumsOf } from "../report/edited-folders.ts";
import { platformHint, thisPlatform } from "./platform.ts";
import { sourceLines } from "./source-lines.ts";
import { measuredOn } from "./studies/measured.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-platform-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("gives no hint for the same platform, or for a report of an earlier release", () => {
  expect([{ platform: thisPlatform() }, {}, undefined].map((failure) => platformHint(failure))).toEqual(["", "", ""]);
});

it("records the platform, and names it if a replay has another digest", async () => {
  const scenario = `protocol: raft
mutant: local-reads
nodes: 5
clients: 4
workload: { key-value: { operations: 60, within: 8s } }
faults: [{ name: cut, partition: leader, with: one client, at: 1s..3s, for: 2s..4s }]
check: [linearizable]
`;
  writeFileSync(join(folder, "stale.yaml"), scenario);
  await type(folder, "run", "stale.yaml", "--runs", "1", "--workers", "1", "--shrink", "none");
  const [failure, summary] = [join(folder, "reports/stale-1/failure.json"), join(folder, "reports/summary.json")];
  expect(JSON.parse(readFileSync(failure, "utf8")).platform).toEqual(thisPlatform());
  for (const file of [failure, summary]) {
    const text = readFileSync(file, "utf8").replace(/(?<="(?:digest|foundDigest)": ")\w+/g, "0".repeat(16));
    writeFileSync(file, text.replace(/(?<="arch": ")\w+/, "riscv64"));
  }
  for (const args of [["reports/stale-1/counterexample.yaml"], ["stale.yaml", "--seed", "1"]])
    expect(await type(folder, "replay", ...args)).toMatchObject({
      status: 3,
      err: expect.stringMatching(/found\s+on\s+\w+\s+riscv64.*Math\.cos/s),
    });
});

it("confirms a fix in the report folder, unless the plan was edited or is from another platform", async () => {
  const [report, file] = [join(folder, "reports/stale-1"), "reports/stale-1/counterexample.yaml"];
  const replaceIn = (path: string, from: string | RegExp, to: string) =>
    writeFileSync(path, readFileSync(path, "utf8").replace(from, to));
  replaceIn(join(report, "failure.json"), "riscv64", process.arch);
  replaceIn(join(folder, file), "mutant: local-reads\n", "");
  expect((await type(folder, "replay", file)).status).toBe(3);
  // The correct protocol now stands for fixed code under an unchanged plan.
  writeFileSync(join(report, checksumsName), checksumsOf(report));
  writeFileSync(join(report, "story.txt"), "my notes");
  expect(await type(folder, "replay", file)).toMatchObject({ status: 0, out: expect.stringContaining("this plan now passes") });
  writeFileSync(join(report, checksumsName), checksumsOf(report));
  writeFileSync(join(report, "copy.yaml"), readFileSync(join(folder, file), "utf8").replace(/^seed: /m, "seed: 1"));
  expect((await type(folder, "replay", "reports/stale-1/copy.yaml")).status).toBe(3);
  replaceIn(join(report, "failure.json"), /(?<="arch": ")\w+/, "riscv64");
  expect((await type(folder, "replay", file)).status).toBe(3);
});

it("shows the lines of a file with CRLF without their ends", () => {
  writeFileSync(join(folder, "crlf.ts"), "a\r\nb\r\n");
  expect(sourceLines(`${join(folder, "crlf.ts")}:1`)?.lines).toEqual(["a", "b", ""]);
});

it("keeps the computer out of a workload, an invariant and a handler", () => {
  writeFiles(folder, {
    "local.yaml": "protocol: ./local.js\nworkload: { ./local.js: { operations: 3, within: 1s } }\n",
    "local.js": `import { styleText } from "node:util";
      import { simpleWorkload } from "seedquake";
      const hour = () => new Date(0).getHours();
      export const workload = simpleWorkload({ name: "ask", doc: "Asks.", operations: { ask: () => ({ f: "ask", value: hour() }) } });
      const monitor = (_cluster, fail) => ({ facts: { asked: () => void (hour() === 0 || fail("It is not midnight.")) } });
      export const protocol = {
        name: "local", description: "Responds.", paper: "none", transport: "datagram", workloads: ["ask"], mutants: [],
        roles: [{ name: "server", default: 1, min: 1 }], client: { target: "any", tryMs: 300, timeoutMs: 1000, retry: false },
        tolerates: () => ({ wiped: 0 }), invariants: [{ name: "midnight", states: "It is midnight.", monitor }],
        create: (ctx) => ({ onMessage() {}, onRequest(request) { ctx.fact("asked", {}); ctx.reply(request, styleText("red", "a")); } }),
      };`,
  });
  const printedWith = (env: object): string[] =>
    [["replay"], ["show", "--explicit"]].map((command) =>
      stripVTControlCharacters(processOf(folder, [...command, "local.yaml", "--seed", "1"], "", { ...environment, ...env }).out),
    );
  const usual = printedWith({ TZ: "UTC" });
  expect(usual).toEqual([expect.stringMatching(/nothing was violated.*digest/), expect.stringContaining("ask")]);
  expect(printedWith({ TZ: "Asia/Kolkata", NO_COLOR: undefined, FORCE_COLOR: "1" })).toEqual(usual);
});

it("takes a scenario with CRLF as formatted and as measured, and keeps those line ends", async () => {
  const file = join(folder, "ends.yaml");
  writeFileSync(file, "protocol:   raft\r\nworkload: { key-value: { operations: 9, within: 2s } }\r\n");
  await type(folder, "fmt", file);
  const [text, measured] = [readFileSync(file, "utf8"), await measuredOn([file])];
  expect(text).toMatch(/^protocol: raft\r\n(?:.*\r\n)+$/);
  expect((await type(folder, "fmt", file, "--check")).status).toBe(0);
  writeFileSync(file, text.replaceAll("\r", ""));
  expect(await measuredOn([file])).toEqual(measured);
});
