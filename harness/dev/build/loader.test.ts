/** The entry points refuse a Node.js that is older than `engines` in package.json. */

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ourPackage } from "../../cli/package.ts";

const oldest = Number(/\d+/.exec(ourPackage.engines.node)![0]);
const older = `${oldest - 1}.9.0`;
const sentence = `seedquake needs Node.js ${oldest} or newer, but found ${older} at ${process.execPath}; install it from https://nodejs.org`;

function runAs(version: string, entry: string, ...args: string[]): { status: number | null; stderr: string } {
  const preload = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  const file = join(import.meta.dirname, "../../../dist/harness", entry);
  const { status, stderr } = spawnSync(process.execPath, ["--import", preload, file, ...args], { encoding: "utf8" });
  return { status, stderr };
}

it("the command refuses an older Node.js in one sentence, and accepts the oldest that is supported", () => {
  expect(runAs(older, "cli.js", "--version")).toEqual({ status: 2, stderr: `${sentence}\n` });
  expect(runAs(`${oldest}.0.0`, "cli.js", "--version")).toEqual({ status: 0, stderr: "" });
});

it("the library throws the same sentence", () => {
  expect(runAs(older, "index.js")).toEqual({ status: 1, stderr: expect.stringContaining(`Error: ${sentence}`) });
});
