/** `npm ci` warns of each package in the lock file whose `engines` exclude the running Node.js. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

const lock = JSON.parse(readFileSync(join(import.meta.dirname, "../../../package-lock.json"), "utf8"));
const packages = Object.entries<{ dev?: boolean; engines?: { node?: string } }>(lock.packages);

/** Understands `*`, `>=1.2.3`, `^1.2.3` and `1`, joined by `||`. Any other form admits nothing, and so fails the test. */
function admits(range: string, major: number, minor: number): boolean {
  return range.split("||").some((part) => {
    const [, operator, first, second = "0"] = /^\s*(>=|\^)?\s*v?(\d+)(?:\.(\d+|[x*]))?(?:\.(?:\d+|[x*]))?\s*$/.exec(part) ?? [];
    if (first === undefined) return part.trim() === "*";
    return Number(first) === major ? (Number(second) || 0) <= minor : operator === ">=" && Number(first) < major;
  });
}

/** docs/internals/contributing.md says why the checkout needs these packages in these versions. A user installs neither. */
const exceptions = ["@sqlite.org/sqlite-wasm", "eventsource-parser"];

it("every package in the lock file accepts the oldest supported Node.js, with the documented exceptions", () => {
  const [major, minor] = /(\d+)\.(\d+)/.exec(lock.packages[""].engines.node)!.slice(1).map(Number);
  const refusing = packages.filter(([, { engines }]) => !admits(engines?.node ?? "*", major!, minor!));
  expect(refusing.map(([name, { dev }]) => [name, dev])).toEqual(exceptions.map((name) => [`node_modules/${name}`, true]));
  expect([">=22", "^18.0.0 || ^20.20.0"].map((range) => admits(range, 20, 19))).toEqual([false, false]);
});
