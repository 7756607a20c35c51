/** What a failure's page shows first, and that it stays readable: on a phone, in the dark, and without sight. */

import { statSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { brokenWords, coveredLabels } from "./canvas.ts";
import { examples, figure8, late, pathOf, quorum, shots, truncation } from "./examples.ts";
import { showTab } from "./panes.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

describe.skipIf(missing !== undefined)("a failure's page", () => {
  useBrowser();

  it.each(examples)("tells why %s failed, in less than 300 kB, and no word covers another", async (name) => {
    const { page, complaints } = await open(name);
    expect(await page.locator("header strong").innerText()).toMatch(/is violated\.$/);
    expect(await page.locator(".steps li").count()).toBeGreaterThan(2);
    expect(await page.locator(".steps li").last().innerText()).toContain("is violated");
    const command = (await page.locator("header textarea").boundingBox())!;
    expect(command.y + command.height).toBeLessThan(400);
    await page.screenshot({ path: join(shots, `${name}.png`) });
    for (const [where, tab] of Object.entries({ "#diagram": "Diagram", "#history": "History" })) {
      if ((await page.getByRole("tab", { name: tab }).count()) === 0) continue;
      await showTab(page, tab);
      expect(await coveredLabels(page, where)).toEqual([]);
      await page.locator(where).getByRole("button", { name: "fit the whole run" }).click();
      expect(await coveredLabels(page, where)).toEqual([]);
    }
    expect(await page.evaluate(brokenWords)).toEqual([]);
    expect(complaints).toEqual([]);
    expect(statSync(pathOf(name)).size).toBeLessThan(300_000);
    await release(page);
  });

  it.each(["stale", "crowded"])("lets no text cover another on a phone, at any zoom: %s", async (name) => {
    const { page } = await open(name, { phone: true });
    for (const [where, tab] of Object.entries({ "#diagram": "Diagram", "#history": "History" })) {
      if ((await page.getByRole("tab", { name: tab }).count()) === 0) continue;
      await showTab(page, tab);
      await page.locator(`${where} canvas`).focus();
      for (const key of "++-------") {
        await page.keyboard.press(key);
        expect(await coveredLabels(page, where)).toEqual([]);
      }
      await page.locator(where).screenshot({ path: join(shots, `phone-${name}-${where.slice(1)}.png`) });
    }
    await release(page);
  });

  it("copies the command and the scenario", async () => {
    const { page } = await open(figure8);
    const command = page.getByLabel("replay this run", { exact: true });
    await page.getByRole("button", { name: "copy: replay this run" }).click();
    expect(await command.inputValue()).toMatch(/^npx seedquake replay \S+counterexample\.yaml$/);
    await expect.poll(() => page.getByRole("button", { name: "copy: replay this run" }).innerText()).toMatch(/copied|selected/);
    expect(await page.evaluate("getSelection().toString() || document.activeElement.value")).toBeTruthy();
    await showTab(page, "This run");
    expect(await page.getByLabel("the scenario", { exact: true }).inputValue()).toContain("format: 1");
    await release(page);
  });

  it("is dark where the system is, or where the reader says so", async () => {
    const background = (page: Page): Promise<string> => page.evaluate("getComputedStyle(document.body).backgroundColor");
    const { page } = await open(truncation, { dark: true });
    const dark = await background(page);
    await page.screenshot({ path: join(shots, "dark.png"), fullPage: true });
    await page.getByLabel("colours").selectOption("light");
    const light = await background(page);
    expect(light).not.toBe(dark);
    await page.getByLabel("colours").selectOption("dark");
    expect(await background(page)).toBe(dark);
    await release(page);
  });

  it.each([quorum, "suite", "recorded"])("fits a phone: %s", async (name) => {
    const { page } = await open(name, { phone: true });
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(390);
    await page.screenshot({ path: join(shots, `phone-${name}.png`), fullPage: true });
    await release(page);
  });

  it.each([late, "suite"])("has a name for everything that can be pressed or chosen: %s", async (name) => {
    const { page } = await open(name);
    const nameless = await page.evaluate(`[...document.querySelectorAll("button, select, input, textarea, a, canvas")]
      .filter((one) => !(one.getAttribute("aria-label") || one.textContent?.trim() || one.labels?.length))
      .map((one) => one.outerHTML.slice(0, 120))`);
    expect(nameless).toEqual([]);
    await release(page);
  });
});
