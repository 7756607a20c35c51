/** `npm ci` warns of each package in the lock file whose `engines` exclude the running Node.js. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

interface Manifest {
  readonly version: string;
  readonly engines?: { readonly node?: string };
}

const root = join(import.meta.dirname, "../../..");
const locked: Record<string, Manifest> = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8")).packages;

/** Understands `*`, `>=1.2.3`, `^1.2.3` and `1`, joined by `||`. Any other form admits nothing, and so fails the test. */
function admits(range: string, major: number, minor: number): boolean {
  return range.split("||").some((part) => {
    const [, operator, first, second = "0"] = /^\s*(>=|\^)?\s*v?(\d+)(?:\.(\d+|[x*]))?(?:\.(?:\d+|[x*]))?\s*$/.exec(part) ?? [];
    if (first === undefined) return part.trim() === "*";
    return Number(first) === major ? (Number(second) || 0) <= minor : operator === ">=" && Number(first) < major;
  });
}

function refusesOldestNode({ engines }: Manifest): boolean {
  const [major, minor] = /(\d+)\.(\d+)/.exec(locked[""]!.engines!.node!)!.slice(1).map(Number);
  return !admits(engines?.node ?? "*", major!, minor!);
}

/** These versions declare Node.js 22, but work on 20. The lock file omits their `engines`; see docs/internals/contributing.md. */
const checkedOnNode20 = [
  "@scalar/helpers@0.19.0",
  "@scalar/openapi-types@0.9.10",
  "@scalar/openapi-upgrader@0.5.1",
  "@sqlite.org/sqlite-wasm@3.55.0-build1",
];

it("no entry of the lock file makes npm warn on the oldest supported Node.js", () => {
  expect(Object.keys(locked).filter((path) => refusesOldestNode(locked[path]!))).toEqual([]);
  expect([">=22", "^18.0.0 || ^20.20.0"].map((range) => admits(range, 20, 19))).toEqual([false, false]);
});

it("an installed package declares a newer Node.js only if that version of it was checked", () => {
  const files = Object.keys(locked).map((path) => join(root, path, "package.json"));
  const installed = files.filter(existsSync).map((file): Manifest & { name: string } => JSON.parse(readFileSync(file, "utf8")));
  expect(installed.filter(refusesOldestNode).map(({ name, version }) => `${name}@${version}`)).toEqual(checkedOnNode20);
});
