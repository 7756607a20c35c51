/** The index of a suite, and the links between its pages. */

import { spawnSync } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { brokenWords } from "./canvas.ts";
import { cli, examples, folder, pathOf, quorum, root, shots } from "./examples.ts";
import { sizes } from "./panes.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

describe.skipIf(missing !== undefined)("the index", () => {
  useBrowser();

  it("gives a verdict at most two lines in the index, and folds the rest", async () => {
    const { page } = await open("suite");
    const cells = page.locator(".suite td:has(.verdict)");
    expect(Math.max(...(await cells.allInnerTexts()).map((text) => text.trim().split(/\n+/).length))).toBe(2);
    await cells.first().getByText("details").click();
    expect(await cells.first().innerText()).toContain("expects");
    expect(await page.evaluate(brokenWords)).toEqual([]);
    await release(page);
  });

  it.each(sizes)("leads with the failure of a failed run, and cuts nothing off at a width of $width", async (size) => {
    const { page } = await open("suite-failed", { size });
    expect(await page.locator("header").innerText()).toContain("1 violation found");
    const command = (await page.locator(".failure textarea").boundingBox())!;
    expect(command.y + command.height).toBeLessThan((await page.locator(".suite").boundingBox())!.y);
    expect(command.y + command.height).toBeLessThan(size.height);
    const overflowing = `[...document.querySelectorAll("html, .scroll, th, td")].filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent)`;
    expect(await page.evaluate(overflowing)).toEqual([]);
    await page.screenshot({ path: join(shots, `index-failed-${size.width}.png`) });
    await release(page);
  });

  it("has a command that replays a failure from a downloaded copy of the reports", async () => {
    const { page } = await open("suite-failed");
    const copy = join(folder, "Downloads", "artifact (1)");
    cpSync(dirname(pathOf("suite-failed")), copy, { recursive: true });
    await page.goto(pathToFileURL(join(copy, "index.html")).href);
    const command = await page.locator(".failure textarea").inputValue();
    await page.locator(".failure a").first().click();
    expect(await page.getByLabel("replay this run", { exact: true }).inputValue()).toBe(command);
    expect(command).toContain(copy);
    expect(await page.locator("#data").textContent()).not.toContain(folder);
    const local = `${command.replace("npx seedquake", `node "${cli}"`)} --out "${join(folder, "replayed")}"`;
    expect(spawnSync(local, { shell: true, cwd: root, encoding: "utf8" }).stdout).toContain("the digest matches");
    await release(page);
  });

  it("has the table of steps against faults, and marks a fault that never struck", async () => {
    const { page, complaints } = await open("suite-steps", { phone: true });
    const steps = page.getByRole("region", { name: "Steps of" });
    const rows = (await steps.locator("tr").allInnerTexts()).map((row) => row.split("\t"));
    expect(rows).toEqual([
      ["step", "kill after", "refusal"],
      ["submit", "2", "-"],
      ["<img src=x>", "3", "0"],
    ]);
    expect([await steps.locator(".never").allInnerTexts(), complaints]).toEqual([["0"], []]);
    await release(page);
  });

  it("leads from failure to failure, and back to all", async () => {
    const { page } = await open(quorum);
    const ways = page.locator(".ways a");
    expect(await ways.allInnerTexts()).toEqual(["all reports", "previous failure", "next failure"]);
    for (const way of await ways.all()) {
      const address = new URL((await way.getAttribute("href"))!, pathToFileURL(pathOf(quorum)));
      expect(existsSync(address)).toBe(true);
    }
    await release(page);
  });

  it("lists a suite, searches it, and leads to each failure", async () => {
    const { page, complaints } = await open("suite");
    expect(await page.locator(".suite tbody tr").count()).toBe(examples.length);
    expect(await page.locator("section > h2").first().innerText()).toMatch(/^raft \d+ as expected$/);
    expect(await page.locator("#others li").count()).toBe(3);
    await page.getByLabel("search").fill("figure-8");
    expect(await page.locator(".suite tbody tr").count()).toBe(1);
    await page.screenshot({ path: join(shots, "suite.png"), fullPage: true });
    const link = await page.locator(".failure a").first().getAttribute("href");
    expect(existsSync(join(folder, "reports", link!))).toBe(true);
    expect(complaints).toEqual([]);
    await release(page);
  });

  it("gives the sentences of the index the whole width of a phone", async () => {
    const { page } = await open("suite-failed", { phone: true });
    const failure = (await page.locator(".failure").first().boundingBox())!;
    expect(failure.width).toBeGreaterThan(340);
    expect(failure.x + failure.width).toBeLessThanOrEqual(390);
    await page.screenshot({ path: join(shots, "phone-index.png") });
    await release(page);
  });
});
