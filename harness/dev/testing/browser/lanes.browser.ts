/** What the diagram draws along its lanes: folded exchanges, the numbers of steps, and when a node was down, the leader or no member. */

import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { diagram, foldsOf, labelsOf, numbersIn, textsOf } from "./canvas.ts";
import { figure8, shots, vote } from "./examples.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

const ownTerm = "mutants-raft-changes-before-own-term-300";

const showAll = (page: Page) => page.locator("#diagram").getByRole("button", { name: "fit the whole run" }).click();

/** From top to bottom. */
const laneNames = async (page: Page) =>
  ((await page.evaluate(`document.querySelector("#diagram canvas").texts`)) as { text: string; y: number }[]).filter(({ text }) =>
    /^[nc]\d$/.test(text),
  );

describe.skipIf(missing !== undefined)("the lanes", () => {
  useBrowser();

  it("folds repeated exchanges, and opens a fold when the reader zooms into it", async () => {
    const { page } = await open(ownTerm, { at: "#messages=all" });
    await showAll(page);
    const [fold] = await foldsOf(page);
    const names = async () => textsOf(await labelsOf(page, "#diagram")).join("\n");
    expect(await names()).toMatch(/^\d+ repeated: AppendEntries/m);
    const box = (await diagram(page).boundingBox())!;
    await page.mouse.move(box.x + (fold!.from + fold!.to) / 2, box.y + 100);
    await page.keyboard.down("Control");
    const closed = async () => (await foldsOf(page)).find(({ fromUs }) => fromUs === fold!.fromUs);
    let last = fold!;
    for (let now = await closed(), i = 0; now !== undefined && i < 60; now = await closed(), i++) {
      last = now;
      await page.mouse.wheel(0, -60);
    }
    await page.keyboard.up("Control");
    expect(await closed()).toBeUndefined();
    // Its place is still in view, and now has events.
    const tips = new Set<string>();
    const { y } = (await laneNames(page)).find(({ text }) => text === "n2")!;
    for (let x = last.from + 15; x < last.to - 15; x += 5) {
      await page.mouse.move(box.x + x, box.y + y);
      for (const tip of await page.locator(".tip").allInnerTexts()) tips.add(tip);
    }
    expect([...tips].join("\n")).toContain("AppendEntries");
    await release(page);
  });

  it.each([ownTerm, figure8, "stale"])("numbers every step, outside the folds and apart from the others: %s", async (name) => {
    const { page } = await open(name);
    await showAll(page);
    const folds = await foldsOf(page);
    expect(folds.length).toBeGreaterThan(0);
    const badges = (await labelsOf(page, "#diagram")).filter(({ text }) => /^\d[\d, -]*$/.test(text));
    const drawn = badges.flatMap(({ text }) => numbersIn(text).map(String));
    expect(drawn).toEqual(expect.arrayContaining(await page.locator(".steps li:not(.violation) .number").allInnerTexts()));
    expect(badges.filter(({ x }) => folds.some(({ from, to }) => from < x && x < to))).toEqual([]);
    const overlapping = badges.filter((a) =>
      badges.some((b) => a !== b && Math.abs(a.x - b.x) < a.w + b.w && Math.abs(a.y - b.y) < a.h + b.h),
    );
    expect(overlapping).toEqual([]);
    await release(page);
  });

  it.each([
    // Its crashes last a millisecond, and the numbers of steps stand above them.
    [vote, ["n1 down", "n2 down", "n2 leader"]],
    [ownTerm, ["n1 leader", "n2 leader", "n5 spare"]],
    // The operator shuts the removed server down.
    ["members", ["n1 leader", "n2 down", "n3 down", "n3 leader", "n3 removed", "n4 not a member"]],
  ])("says on each lane when its node was down, the leader or no member: %s", async (name, expected) => {
    const { page } = await open(name);
    await showAll(page);
    const lanes = await laneNames(page);
    const marks = (await labelsOf(page, "#diagram"))
      .filter(({ text }) => ["down", "leader", "spare", "not a member", "removed"].includes(text))
      .map(({ text, y }) => `${lanes.find((lane) => Math.abs(lane.y - y) < 20)!.text} ${text}`);
    await page.screenshot({ path: join(shots, `lanes-${name}.png`) });
    expect([...new Set(marks)].sort()).toEqual(expected);
    await release(page);
  });
});
