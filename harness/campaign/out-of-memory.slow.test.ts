/** An app that fills the heap is the app's fault, and costs neither the other scenarios nor the replay. On the built dist/. */

import { rmSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { environment, processOf } from "../dev/testing/command.ts";
import { appThat, projectOf } from "./testing/toys.ts";

const eats = 'if (n === 3) { console.log("loading all"); for (const all = []; ; ) all.push(new Array(100000).fill(n)); }';
const folder = projectOf({ ...appThat("eats", eats), ...appThat("fine", "") });
const before = environment["NODE_OPTIONS"];
afterAll(() => {
  environment["NODE_OPTIONS"] = before;
  rmSync(folder, { recursive: true });
});

it("names the node, the seed and the last lines, goes on, and replays", () => {
  environment["NODE_OPTIONS"] = "--max-old-space-size=200";
  const { status, out } = processOf(folder, ["run", "eats.yaml", "fine.yaml", "--workers", "1"]);
  expect([status, out]).toEqual([
    1,
    expect.stringMatching(/api did not.*out-of-memory is violated \(seed 1.*loading all.*as expected +fine/s),
  ]);
  const again = processOf(folder, ["replay", "reports/eats-1/counterexample.yaml"]);
  expect(again).toMatchObject({ status: 1, codes: ["out-of-memory"], out: expect.stringContaining("loading all") });
});
