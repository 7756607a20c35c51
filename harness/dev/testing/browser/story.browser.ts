/** Stepping through a story: the other panes and the page's URL follow. Also the search and the keyboard. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { labelsOf, settled, textsOf, windowOf } from "./canvas.ts";
import { figure8, shots, vote } from "./examples.ts";
import { addressOf, heading, hiddenSelection, showTab, steps } from "./panes.ts";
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
    await page.locator("#diagram").getByRole("button", { name: "fit the whole run" }).click();
    await settled(page);
    const written = ((await page.evaluate("written")) as string[]).join("\n");
    expect(written).toContain("cut: partition");
    expect(written).not.toContain("bias");
    await release(page);
  });

  it("shows a step in the diagram and the details, and leaves the story where it is", { tags: "gate" }, async () => {
    const { page, complaints } = await open(vote, { at: "#view=correct" });
    expect(await page.locator("#beside .source .marked").count()).toBe(2);
    const step = page.locator(".steps li.fault button").first();
    await step.scrollIntoViewIfNeeded();
    const before = await step.boundingBox();
    await step.click();
    await page.locator("#diagram canvas[data-window]").waitFor();
    expect(await step.getAttribute("aria-current")).toBe("true");
    expect(await heading(page)).toContain(await step.locator(".time").innerText());
    expect(await page.evaluate(hiddenSelection)).toEqual([]);
    expect(await step.boundingBox()).toEqual(before);
    expect(complaints).toEqual([]);
    await release(page);
  });

  it("restores the whole view from its address", async () => {
    const { page } = await open("stale");
    await steps(page).nth(1).click();
    await page.keyboard.press("r");
    await page.keyboard.press("m");
    await page.getByLabel("zoom in").click();
    await showTab(page, "Filter");
    await page.getByRole("button", { name: "timers" }).click();
    await showTab(page, "History");
    await page.getByLabel("key", { exact: false }).last().selectOption("");
    await page.getByRole("button", { name: "by the clock" }).click();
    await page.getByLabel("colours").selectOption("dark");
    await page.getByLabel("width of the story").press("ArrowRight");
    await page.getByLabel("search").fill("leader");
    const seen = async (): Promise<unknown[]> => {
      await settled(page);
      const shown = [
        await page.locator("main").ariaSnapshot(),
        await windowOf(page, "#history"),
        await page.locator("canvas").boundingBox(),
      ];
      await showTab(page, "Diagram");
      const diagram = [await page.locator("#view-pane").ariaSnapshot(), await windowOf(page)];
      await showTab(page, "History");
      return [...shown, ...diagram, await page.evaluate("getComputedStyle(document.body).backgroundColor")];
    };
    const before = await seen();
    expect(await addressOf(page)).toContain("select=step-2");
    await page.reload();
    expect(await seen()).toEqual(before);
    await release(page);
  });

  it("goes to the selection of an address that is pasted into the open page, and ignores nonsense", async () => {
    const { page, complaints } = await open("stale", { at: "#select=step-1&diagram-range=0_100" });
    await page.evaluate(`location.hash = "select=step-7&diagram-range=0_100"`);
    await expect.poll(() => page.locator(".steps [aria-current] .number").innerText()).toBe("7");
    await settled(page);
    expect(await page.evaluate(hiddenSelection)).toEqual([]);
    await page.evaluate(`location.hash = "select=event-x&view=none&list=none&diagram-range=9_1&left=wide&pin=step-999"`);
    await expect.poll(() => heading(page)).toContain("is violated");
    expect(complaints).toEqual([]);
    await release(page);
  });

  it.each([
    ["stale", "requestvote granted true", /RequestVoteResponse/],
    ["counter", 'content-type {"BY":1}', /POST \/counter\/add/],
    ["recorded", "read 2", /read -> 2/],
  ])("searches the contents of everything, and goes from result to result: %s", async (name, query, expected) => {
    const { page } = await open(name);
    await page.keyboard.press("/");
    await page.keyboard.type(query);
    await page.keyboard.press("Enter");
    await expect.poll(() => heading(page)).toMatch(expected);
    await settled(page);
    expect(await page.evaluate(hiddenSelection)).toEqual([]);
    await page.screenshot({ path: join(shots, `search-${name}.png`) });
    await page.keyboard.type(" nowhere");
    await page.getByRole("tab", { name: "0 results" }).waitFor();
    await page.keyboard.press("Escape");
    await page.getByRole("tab", { name: "Story", exact: true }).waitFor();
    await release(page);
  });

  it("reaches the diagram with a few presses of Tab, and keeps the keys working after a link is followed", async () => {
    const { page } = await open(figure8);
    let presses = 0;
    for (; presses < 50 && (await page.locator("canvas:focus").count()) === 0; presses++) await page.keyboard.press("Tab");
    expect(presses).toBeLessThan(35);
    await page.getByRole("region", { name: "Causes" }).getByRole("button").first().press("Enter");
    await expect.poll(() => page.locator("#details-pane :focus").count()).toBe(1);
    for (const key of ["ArrowLeft", "[", "]"]) {
      const before = await heading(page);
      await page.keyboard.press(key);
      await expect.poll(() => heading(page)).not.toBe(before);
    }
    await page.getByRole("tab", { name: "Diagram" }).press("ArrowLeft");
    await page.getByLabel("the scenario", { exact: true }).waitFor();
    await release(page);
  });
});
