/** The details of the selection: its content, the state before and after, and its source. */

import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { brokenWords, labelsOf, textsOf } from "./canvas.ts";
import { shots, vote } from "./examples.ts";
import { showTab, steps } from "./panes.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

const choose = (page: Page, text: string | RegExp) => steps(page).filter({ hasText: text }).last().click();
const markedLines = async (page: Page): Promise<string> => (await page.locator("#event .marked").allInnerTexts()).join("\n");

describe.skipIf(missing !== undefined)("the details", () => {
  useBrowser();

  it("have each change that a step names, also a field's first value and what a crash forgets", async () => {
    const { page } = await open(vote);
    const told: string[] = [];
    for (const step of await steps(page).all()) {
      await step.click();
      const rows = (await page.locator("#event .state > table tbody tr").allInnerTexts()).map((row) =>
        row.replace(/\t(.*)\t/, " $1 -> "),
      );
      const changes = await step.locator(".change").allInnerTexts();
      expect(rows).toEqual(expect.arrayContaining(changes));
      told.push(...changes);
    }
    expect(told.join("\n")).toMatch(/^leader none -> n\d$/m);
    expect(told.join("\n")).toMatch(/^votedFor n\d -> null$/m);
    await choose(page, "leader none");
    await showTab(page, "Nodes");
    expect(await page.locator("#states .changed del").allInnerTexts()).toContain("none");
    await release(page);
  });

  it("open with the line that has responded to the stale read", async () => {
    const { page } = await open("stale");
    expect(await markedLines(page)).toContain("this.ctx.reply(request");
    expect(await page.locator("#event").innerText()).toContain("What must hold");
    await release(page);
  });

  it("show HTTP as headers and a body, without the fields of TCP", async () => {
    const { page } = await open("counter", { at: "#list=events" });
    await page.getByRole("button", { name: "c1 sends POST /counter/add" }).first().click();
    const request = page.getByRole("region", { name: "Request" });
    expect(await request.locator(".first-line").innerText()).toBe("POST /counter/add HTTP/1.1");
    expect(await request.locator("tr").allInnerTexts()).toContain("content-type\tapplication/json");
    expect(JSON.parse(await request.locator(".body").innerText())).toEqual({ by: 1 });
    expect(await page.locator("#event").innerText()).not.toMatch(/u000d|\b(?:ack|says)\b/);
    expect(await markedLines(page)).toContain("fetch(");
    expect(await page.evaluate(brokenWords)).toEqual([]);
    await page.screenshot({ path: join(shots, "http.png") });
    await release(page);
  });

  it("show what a power cut has lost, the line that wrote it, and the restart", async () => {
    const { page } = await open("counter");
    await choose(page, "loses power");
    expect(await page.locator("#event .content").innerText()).toContain("/data/count");
    expect(await markedLines(page)).toContain("writeFile(");
    expect(await page.getByRole("region", { name: "What followed" }).innerText()).toContain("api restarts");
    await page.screenshot({ path: join(shots, "power-cut.png") });
    await release(page);
  });

  it("show a transaction of a shared helper with the line that has called it", async () => {
    const { page } = await open("tabs");
    await choose(page, /list: put "cursor" in meta/);
    expect(await markedLines(page)).toContain('if (bug === "saves-cursor-first")');
    expect(await page.locator("#event .content").innerText()).toMatch(/meta \/ "cursor"\s+\d/);
    await release(page);
  });

  it("agree with the label of a response in the diagram", async () => {
    const { page } = await open("tabs");
    const response = steps(page)
      .filter({ hasText: /server.*200 .*item: / })
      .last();
    const [, body] = /200 (\{.*\})/.exec(await response.innerText())!;
    await response.click();
    expect(await page.getByRole("region", { name: "Response" }).innerText()).toContain(/item: (\w+)/.exec(body!)![1]);
    const labels = async () => textsOf(await labelsOf(page, "#diagram")).filter((text) => text.endsWith(body!));
    expect(await labels()).not.toEqual([]);
    // Without the selection, it is whole once the zoom has made room.
    for (let i = 0; i < 2; i++) await page.getByLabel("zoom in").click();
    await response.click();
    await page.keyboard.press("]");
    expect(await labels()).toContain(`POST /sync -> 200 ${body}`);
    await release(page);
  });
});
