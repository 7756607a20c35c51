/** A failure that goes from one computer to another. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../dev/testing/command.ts";
import { platformHint, thisPlatform } from "./platform.ts";
import { sourceLines } from "./source-lines.ts";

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

it("shows the lines of a file with CRLF without their ends", () => {
  writeFileSync(join(folder, "crlf.ts"), "a\r\nb\r\n");
  expect(sourceLines(`${join(folder, "crlf.ts")}:1`)?.lines).toEqual(["a", "b", ""]);
});
