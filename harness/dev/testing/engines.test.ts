/** `npm ci` warns of each package in the lock file whose `engines` exclude the running Node.js. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

const lock = JSON.parse(readFileSync(join(import.meta.dirname, "../../../package-lock.json"), "utf8"));
const packages = Object.entries<{ engines?: { node?: string } }>(lock.packages);

/** Understands `*`, `>=1.2.3`, `^1.2.3` and `1`, joined by `||`. Any other form admits nothing, and so fails the test. */
function admits(range: string, major: number, minor: number): boolean {
  return range.split("||").some((part) => {
    const [, operator, first, second = "0"] = /^\s*(>=|\^)?\s*v?(\d+)(?:\.(\d+|[x*]))?(?:\.(?:\d+|[x*]))?\s*$/.exec(part) ?? [];
    if (first === undefined) return part.trim() === "*";
    return Number(first) === major ? (Number(second) || 0) <= minor : operator === ">=" && Number(first) < major;
  });
}

it("every package in the lock file accepts the oldest supported Node.js", () => {
  const [major, minor = 0] = lock.packages[""].engines.node.match(/\d+/g).map(Number);
  const refusing = packages.filter(([, { engines }]) => !admits(engines?.node ?? "*", major, minor));
  expect(refusing.map(([name]) => name)).toEqual([]);
  expect([">=28", "^24.0.0 || ^26.2.0"].map((range) => admits(range, 26, 0))).toEqual([false, false]);
});
