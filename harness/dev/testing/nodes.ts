/**
 * `npm run test:nodes`: the same results on every supported version of Node. npm carries Node's binaries; each runs some commands of
 * the built package, whose output must be equal, and the tests of pinned digests.
 */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ticketHistory, ticketModels, writeTicketModels } from "../../check/testing/ticket-model.ts";
import { installNode, isRunningNode, nodeVersions as versions } from "./packages.ts";

const root = join(import.meta.dirname, "../../..");
const cli = join(root, "dist", "harness", "cli.js");
const folder = mkdtempSync(join(tmpdir(), "seedquake-nodes-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs a program; its output without how long things took. */
function outputOf(node: string, cwd: string, args: readonly string[]): string {
  // With a part of the full run, vitest would find none of the files that it is given here.
  const env = { ...process.env, NO_COLOR: "1", SEEDQUAKE_PART: "" };
  const { stdout, stderr, status } = spawnSync(node, args, { cwd, env, encoding: "utf8", maxBuffer: 1e9 });
  return `${stdout}${stderr}exit status ${status}`.replaceAll(/"ms":[\d.]+/g, '"ms":0');
}

writeTicketModels(folder);
writeFileSync(join(folder, "right.jsonl"), ticketHistory(1, 2, 3));
writeFileSync(join(folder, "wrong.jsonl"), ticketHistory(1, 2, 2));

/** Each must print the same everywhere, and this in it. */
const commands: readonly { readonly cwd: string; readonly args: readonly string[]; readonly expected: RegExp }[] = [
  ...ticketModels.map((model) => ({
    cwd: folder,
    args: ["check", "right.jsonl", "wrong.jsonl", "--json", "--model", `./${model}`],
    expected: /"verdict":"valid".*\n.*"verdict":"invalid".*\nexit status 1/,
  })),
  ...[
    ["raft-half-connected"],
    ["chubby-harsh"],
    ["apps/counter/counter", "--case", "not-synced"],
    ["apps/isolation/isolation", "--case", "serializable-through-power-cuts"],
  ].map(([scenario, ...more]) => ({
    cwd: root,
    args: ["replay", `scenarios/${scenario}.yaml`, ...more, "--seed", "7", "--timeline", "--out", join(folder, "reports")],
    expected: /digest [0-9a-f]{16}/,
  })),
];

let nodes: readonly { readonly version: string; readonly binary: string }[];
beforeAll(() => {
  nodes = versions.map((version) => ({ version, binary: installNode(version, folder) }));
});

for (const { cwd, args, expected } of commands)
  it(`seedquake ${args.filter((arg) => !arg.startsWith(folder)).join(" ")} prints the same on Node ${versions.join(", ")}`, () => {
    const [first, ...others] = nodes.map(({ version, binary }) => ({ version, output: outputOf(binary, cwd, [cli, ...args]) }));
    expect(first!.output).toMatch(expected);
    for (const { version, output } of others) expect(output, `on Node ${version}`).toBe(first!.output);
  });

// The fast group checks the running version.
it.each(versions.filter((version) => !isRunningNode(version)))("the pinned digests hold on Node %s", (version) => {
  const { binary } = nodes.find((node) => node.version === version)!;
  const vitest = join(root, "node_modules", "vitest", "vitest.mjs");
  expect(outputOf(binary, root, [vitest, "run", "harness/run/digests.test.ts"])).toMatch(/Tests +\d+ passed.*exit status 0$/s);
});

// Node 20 has no node:sqlite, so the fast group skips this test there.
it("a sealed run guards node:sqlite", () => {
  const vitest = [join(root, "node_modules/vitest/vitest.mjs"), "run", "harness/web/test-suites/supervisor/seal.heavy.test.ts"];
  const output = outputOf(nodes.at(-1)!.binary, root, [...vitest, "-t", "in Node.js never restores an SQLite database"]);
  expect(output).toMatch(/Tests +1 passed.*exit status 0$/s);
});
