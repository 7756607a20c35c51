/** Stepping through a story: the diagram, the states and the page's URL follow. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { diagram, labelsOf, settled, textsOf, windowOf } from "./canvas.ts";
import { figure8, late, shots, vote } from "./examples.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

describe.skipIf(missing !== undefined)("the story", () => {
  useBrowser();

  it("opens the diagram on the whole story, without the search's own delays", async () => {
    const { page } = await open("stale");
    const badges = textsOf(await labelsOf(page, "#diagram")).filter((text) => /^\d[\d, -]*$/.test(text));
    const numbers = badges.flatMap((text) => text.split(/, |-/));
    const clientSteps = await page.locator(".steps .disputed .number").allInnerTexts();
    expect(clientSteps.length).toBeGreaterThan(1);
    expect(numbers).toEqual(expect.arrayContaining(clientSteps));
    await page.evaluate(`{
      window.written = [];
      const { fillText } = CanvasRenderingContext2D.prototype;
      CanvasRenderingContext2D.prototype.fillText = function (text, ...rest) { written.push(text); fillText.call(this, text, ...rest); };
    }`);
    await page.locator("#diagram").getByRole("button", { name: "all", exact: true }).click();
    await settled(page);
    const written = ((await page.evaluate("written")) as string[]).join("\n");
    expect(written).toContain("cut: partition");
    expect(written).not.toContain("bias");
    await release(page);
  });

  it("shows a step in the diagram, the states and the source, and leaves the story where it is", { tags: "gate" }, async () => {
    const { page } = await open(vote);
    const step = page.locator(".steps li.fault button").first();
    await step.scrollIntoViewIfNeeded();
    const before = await step.boundingBox();
    await step.click();
    await settled(page);
    expect(await step.getAttribute("aria-current")).toBe("step");
    const at = (await step.locator(".time").innerText()).replace(/\.?0* ms$/, "");
    expect(await page.locator("#event-title").innerText()).toContain(at);
    expect(await page.locator("#states-title").innerText()).toContain(at);
    const [from, to] = await windowOf(page);
    expect(to).toBeGreaterThan(from);
    expect(await step.boundingBox()).toEqual(before);
    await page.locator(".beside button").or(page.locator("#beside button")).first().click();
    expect(await page.locator("#beside .source .marked").count()).toBe(2);
    await release(page);
  });

  it("opens at the moment that its address names, with filter, zoom and followed operation", async () => {
    const { page } = await open(late);
    await page.locator(".steps button").nth(1).click();
    await page.getByText("nodes, messages and events that are shown").click();
    await page.getByRole("group", { name: "also", exact: true }).getByRole("button", { name: "timers" }).click();
    await page.locator("#diagram").getByLabel("zoom in").click();
    await expect.poll(() => page.evaluate("location.hash")).toMatch(/event=\d+.*from=\d+&to=\d+.*without-kind=timers/);
    // The page writes its URL 200 ms after the last change. Timers of one length fire in order, however slow the machine is.
    await settled(page);
    await page.evaluate("new Promise((done) => setTimeout(done, 200))");
    const hash = String(await page.evaluate("location.hash"));
    const seen = [await page.locator("#event-title").innerText(), await windowOf(page)] as const;
    const again = await open(late, { at: hash });
    await settled(again.page);
    expect(await again.page.locator("#event-title").innerText()).toBe(seen[0]);
    const [from, to] = await windowOf(again.page);
    expect(Math.abs(from - seen[1][0]) + Math.abs(to - seen[1][1])).toBeLessThan(2);
    const chip = again.page.getByRole("group", { name: "also", exact: true }).getByRole("button", { name: "timers" });
    expect(await chip.getAttribute("aria-pressed")).toBe("false");
    expect(again.complaints).toEqual([]);
    await again.page.close();
    await release(page);
  });

  it("steps through the story and the events, by buttons and keys, and marks what changed", async () => {
    const { page } = await open(vote);
    await page.locator(".steps button").first().click();
    const title = page.locator("#event-title");
    const at = await title.innerText();
    // Two steps can have the same time.
    for (let i = 0; i < 2; i++) await page.getByRole("button", { name: "next step of the story" }).click();
    expect(await title.innerText()).not.toBe(at);
    await diagram(page).focus();
    let marked = 0;
    for (let i = 0; i < 40 && marked === 0; i++) {
      await page.keyboard.press("ArrowRight");
      marked = await page.locator(".states .changed").count();
    }
    expect(marked).toBeGreaterThan(0);
    expect(await page.locator(".states .changed del").first().innerText()).not.toBe("");
    await page.keyboard.press("[");
    await page.screenshot({ path: join(shots, "step.png") });
    await release(page);
  });

  it.each(["stale", figure8])("keeps the state of the nodes in view beside each step at 1440 by 800: %s", async (name) => {
    const { page } = await open(name);
    await page.setViewportSize({ width: 1440, height: 800 });
    const steps = await page.locator(".steps button").all();
    for (const step of [steps[0]!, steps.at(-1)!]) {
      await step.click();
      await settled(page);
      const [states, story] = [(await page.locator("#states table").boundingBox())!, (await step.boundingBox())!];
      expect(states.y).toBeGreaterThan(0);
      expect(states.y + states.height).toBeLessThanOrEqual(800);
      expect(states.x).toBeGreaterThan(story.x + story.width);
    }
    await page.screenshot({ path: join(shots, `states-${name}.png`) });
    await release(page);
  });

  it("takes the arrow keys after a click on a step", async () => {
    const { page } = await open(figure8);
    const current = () => page.locator(".steps [aria-current] .number").allInnerTexts();
    const said = () => page.locator("#event .said").innerText();
    await page.locator(".steps button").nth(1).click();
    await page.keyboard.press("ArrowDown");
    await expect.poll(current).toEqual(["3"]);
    await page.keyboard.press("ArrowUp");
    await expect.poll(current).toEqual(["2"]);
    for (const key of ["ArrowRight", "ArrowLeft"]) {
      const before = await said();
      await page.keyboard.press(key);
      await expect.poll(said).not.toBe(before);
    }
    await release(page);
  });
});
