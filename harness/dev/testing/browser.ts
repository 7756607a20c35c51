/**
 * The HTML pages in a real browser: Debian's chromium, driven by playwright-core. `npm run test:browser`. It opens the pages of kept
 * counterexamples of many kinds, a recorded history, a suite and a run of more than 10,000 events, and leaves screenshots in reports/browser/.
 */

import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  brokenWords,
  changed,
  coveredLabels,
  diagram,
  keep,
  labelsOf,
  red,
  redOperations,
  settled,
  textsOf,
  windowOf,
} from "./browser/canvas.ts";
import { formatCost, measurePage } from "./browser/cost.ts";
import { examples, folder, pages, shots, writePages } from "./browser/pages.ts";
import { closeBrowser, launchBrowser, missing, open, release } from "./browser/tabs.ts";

const [vote, quorum, figure8, late, truncation] = examples;

describe.skipIf(missing !== undefined)("the pages in chromium", () => {
  beforeAll(async () => {
    rmSync(shots, { recursive: true, force: true });
    mkdirSync(shots, { recursive: true });
    writePages();
    await launchBrowser();
  });
  afterAll(async () => {
    await closeBrowser();
    rmSync(folder, { recursive: true, force: true });
  });

  it.each(examples)("tells why %s failed, in less than 250 kB, and no word covers another", async (name) => {
    const { page, complaints } = await open(name);
    expect(await page.locator("header strong").innerText()).toMatch(/is violated\.$/);
    expect(await page.locator(".steps li").count()).toBeGreaterThan(2);
    expect(await page.locator(".steps li").last().innerText()).toContain("is violated");
    const command = (await page.locator("header textarea").boundingBox())!;
    expect(command.y + command.height).toBeLessThan(400);
    for (const part of await page.locator("details.fold").all())
      await part.evaluate((element) => element.setAttribute("open", ""));
    await settled(page);
    for (const where of ["#diagram", "#history"]) {
      expect(await coveredLabels(page, where)).toEqual([]);
      if ((await page.locator(`${where} canvas`).count()) === 0) continue;
      await page.locator(where).getByRole("button", { name: "all", exact: true }).click();
      expect(await coveredLabels(page, where)).toEqual([]);
    }
    expect(await page.evaluate(brokenWords)).toEqual([]);
    await page.evaluate("scrollTo(0, 0)");
    await page.screenshot({ path: join(shots, `${name}.png`) });
    expect(complaints).toEqual([]);
    expect(statSync(pages.get(name)!).size).toBeLessThan(250_000);
    await release(page);
  });

  it.each(["stale", "crowded"])("lets no text cover another on a phone, at any zoom: %s", async (name) => {
    const { page } = await open(name, { phone: true });
    for (const where of ["#diagram", "#history"]) {
      if ((await page.locator(`${where} canvas`).count()) === 0) continue;
      await page.locator(`${where} canvas`).focus();
      for (const key of "++-------") {
        await page.keyboard.press(key);
        expect(await coveredLabels(page, where)).toEqual([]);
      }
      await page.locator(where).screenshot({ path: join(shots, `phone-${name}-${where.slice(1)}.png`) });
    }
    await release(page);
  });

  it.each([
    "stale",
    late,
  ])("opens on the operations that contradict each other, red and labelled in every view: %s", async (name) => {
    const { page } = await open(name);
    const disputed = (await page.locator("#history ol.links strong").allTextContents()).sort();
    expect(disputed.length).toBeGreaterThan(0);
    expect(textsOf(await redOperations(page, "#history"))).toEqual(disputed);
    expect(textsOf(await redOperations(page, "#diagram"))).toEqual(disputed);
    const history = (await page.locator("#history canvas").boundingBox())!;
    expect(history.y + history.height).toBeLessThan(800);
    const step = page.locator(".steps .disputed .text").last();
    expect(await step.evaluate((element) => element.ownerDocument.defaultView.getComputedStyle(element).color)).toBe(red.rgb);
    expect(await page.evaluate(brokenWords)).toEqual([]);
    await page.screenshot({ path: join(shots, `first-screen-${name}.png`) });
    await release(page);
  });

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

  it("shows contradicting operations on the first screen, however far apart they are", async () => {
    const { page } = await open("farApart");
    const labels = await redOperations(page, "#history");
    expect(textsOf(labels)).toEqual(expect.arrayContaining(["read -> 1000001", expect.stringContaining("write 1000002")]));
    const { y: top } = (await page.locator("#history canvas").boundingBox())!;
    expect(Math.max(...labels.map(({ y }) => top + y))).toBeLessThan(780);
    await page.screenshot({ path: join(shots, "far-apart.png") });
    await release(page);
  });

  it("draws and counts a failed operation, and calls no ordinary response an outage", async () => {
    const { page } = await open("failedWrite");
    expect(textsOf(await labelsOf(page, "#history"))).toContain("write 2 -> failed");
    expect(await page.locator("#history > summary").innerText()).toContain("3 operations");
    const measures = await page.locator("#measures").innerText();
    expect(measures).toContain("2 of 3 succeeded");
    expect(measures).not.toMatch(/outage|messages/i);
    await page.screenshot({ path: join(shots, "failed-write.png"), fullPage: true });
    await release(page);
  });

  it("gives a verdict at most two lines in the index, and folds the rest", async () => {
    const { page } = await open("suite");
    const cells = page.locator(".suite td:has(.verdict)");
    expect(Math.max(...(await cells.allInnerTexts()).map((text) => text.trim().split(/\n+/).length))).toBe(2);
    await cells.first().getByText("details").click();
    expect(await cells.first().innerText()).toContain("expects");
    expect(await page.evaluate(brokenWords)).toEqual([]);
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

  it("leads from failure to failure, and back to all", async () => {
    const { page } = await open(quorum);
    const ways = page.locator(".ways a");
    expect(await ways.allInnerTexts()).toEqual(["all reports", "previous failure", "next failure"]);
    for (const way of await ways.all()) {
      const address = new URL((await way.getAttribute("href"))!, pathToFileURL(pages.get(quorum)!));
      expect(existsSync(address)).toBe(true);
    }
    await release(page);
  });

  it("zooms and moves by buttons, keys, wheel and mouse", async () => {
    const { page } = await open(late);
    const width = async (): Promise<number> => {
      await settled(page);
      const [from, to] = await windowOf(page);
      return to - from;
    };
    const first = await width();
    await page.locator("#diagram").getByLabel("zoom in").click();
    const second = await width();
    expect(second).toBeLessThan(first);
    await diagram(page).focus();
    await page.keyboard.press("+");
    const third = await width();
    expect(third).toBeLessThan(second);
    await diagram(page).hover();
    await page.keyboard.down("Control");
    await page.mouse.wheel(0, -200);
    await page.keyboard.up("Control");
    expect(await width()).toBeLessThan(third);
    const [before] = await windowOf(page);
    const box = (await diagram(page).boundingBox())!;
    await page.mouse.move(box.x + 600, box.y + 100);
    await page.mouse.down();
    await page.mouse.move(box.x + 800, box.y + 100, { steps: 4 });
    await page.mouse.up();
    await settled(page);
    expect((await windowOf(page))[0]).toBeLessThan(before);
    await page.locator("#diagram").getByRole("button", { name: "all", exact: true }).click();
    expect(await width()).toBeGreaterThan(first - 1);
    await release(page);
  });

  it("zooms in when two fingers part, and out when they meet", async () => {
    const { page } = await open(late);
    const width = async (): Promise<number> => {
      await settled(page);
      const [from, to] = await windowOf(page);
      return to - from;
    };
    await diagram(page).scrollIntoViewIfNeeded();
    const box = (await diagram(page).boundingBox())!;
    const fingers = await page.context().newCDPSession(page);
    /** Two fingers, so far left and right of the middle, one place after the other. */
    const pinch = async (...apart: number[]): Promise<void> => {
      for (const [i, far] of apart.entries()) {
        const at = (id: number, x: number): { id: number; x: number; y: number } => ({
          id,
          x: box.x + box.width / 2 + x,
          y: box.y + 100,
        });
        const touchPoints = [at(0, -far), at(1, far)];
        await fingers.send("Input.dispatchTouchEvent", { type: i === 0 ? "touchStart" : "touchMove", touchPoints });
      }
      await fingers.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    };
    const first = await width();
    await pinch(60, 90, 130, 180);
    const second = await width();
    expect(second).toBeLessThan(first * 0.6);
    await pinch(180, 130, 90, 60);
    expect(await width()).toBeGreaterThan(second * 1.5);
    await release(page);
  });

  it("leaves out nodes, messages and kinds of events, and shows them again", async () => {
    const { page } = await open(quorum);
    await page.getByText("nodes, messages and events that are shown").click();
    await keep(page);
    for (const [group, chip] of [
      ["messages", /^AppendEntries \d/],
      ["nodes", /^n1$/],
      ["also", /^timers$/],
    ] as const) {
      const button = page.getByRole("group", { name: group, exact: true }).getByRole("button", { name: chip });
      await button.click();
      expect(await button.getAttribute("aria-pressed")).toBe("false");
      expect(await changed(page)).toBeGreaterThan(50);
      await page.getByRole("button", { name: "all of it" }).click();
      expect(await changed(page)).toBe(0);
    }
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

  it("shows contents under the pointer, pins an event by a click, and lights up what it has to do with", async () => {
    const { page } = await open(vote);
    await diagram(page).scrollIntoViewIfNeeded();
    await keep(page);
    const box = (await diagram(page).boundingBox())!;
    // Along the lanes there is always something.
    let found = false;
    for (let x = 60; x < box.width && !found; x += 4) {
      await page.mouse.move(box.x + x, box.y + box.height * 0.45);
      found = (await page.locator(".tip").count()) > 0;
      if (found) await page.mouse.click(box.x + x, box.y + box.height * 0.45);
    }
    expect(found).toBe(true);
    expect(await page.locator("#event-title").innerText()).toContain("pinned");
    expect(await changed(page)).toBeGreaterThan(50);
    await page.screenshot({ path: join(shots, "pinned.png") });
    await diagram(page).focus();
    await page.keyboard.press("Escape");
    expect(await page.locator("#event-title").innerText()).not.toContain("pinned");
    await release(page);
  });

  it("copies the command and the scenario", async () => {
    const { page } = await open(figure8);
    const command = page.getByLabel("replay this run", { exact: true });
    await page.getByRole("button", { name: "copy: replay this run" }).click();
    expect(await command.inputValue()).toMatch(/^npx seedquake replay \S+counterexample\.yaml$/);
    await expect.poll(() => page.getByRole("button", { name: "copy: replay this run" }).innerText()).toMatch(/copied|selected/);
    expect(await page.evaluate("getSelection().toString() || document.activeElement.value")).toBeTruthy();
    await page.getByText("This run", { exact: true }).click();
    expect(await page.getByLabel("the scenario", { exact: true }).inputValue()).toContain("format: 1");
    await release(page);
  });

  it("follows one operation through the cluster", async () => {
    const { page } = await open(figure8);
    await page.getByRole("heading", { name: "Follow one operation" }).click();
    await keep(page);
    await page.locator("#follow select").selectOption({ index: 1 });
    expect(await page.locator("#follow p").first().innerText()).toMatch(/\d+ messages, \d+ disk writes/);
    expect(await page.locator(".followed li").count()).toBeGreaterThan(4);
    expect(await changed(page)).toBeGreaterThan(50);
    await page.locator("#diagram").screenshot({ path: join(shots, "followed.png") });
    await expect.poll(() => page.evaluate("location.hash")).toContain("operation=");
    await release(page);
  });

  it("draws the history with what no order explains", async () => {
    const { page } = await open(late);
    await page.getByRole("button", { name: "what cannot be explained" }).click();
    expect(await page.locator("#history .panel").innerText()).toContain("no ordering explains its response");
    await page.locator("#history").screenshot({ path: join(shots, "history.png") });
    await release(page);
  });

  it("draws a recorded history with its nemesis's lines, and leaves out what it does not have", async () => {
    const { page, complaints } = await open("recorded");
    expect(await page.locator("h1").innerText()).toContain("not linearizable");
    for (const absent of ["#story", "#diagram", "#follow"]) expect(await page.locator(absent).count()).toBe(0);
    await page.screenshot({ path: join(shots, "recorded.png"), fullPage: true });
    expect(complaints).toEqual([]);
    await release(page);
  });

  it("lists a suite, searches it, and leads to each failure", { tags: "gate" }, async () => {
    const { page, complaints } = await open("suite");
    expect(await page.locator(".suite tbody tr").count()).toBe(examples.length);
    expect(await page.locator("h2").first().innerText()).toMatch(/^raft \d+ as expected$/);
    expect(await page.locator("#others li").count()).toBe(2);
    await page.getByLabel("search").fill("figure-8");
    expect(await page.locator(".suite tbody tr").count()).toBe(1);
    await page.screenshot({ path: join(shots, "suite.png"), fullPage: true });
    const link = await page.locator(".failure a").first().getAttribute("href");
    expect(existsSync(join(folder, "reports", link!))).toBe(true);
    expect(complaints).toEqual([]);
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

  it("gives the sentences of the index the whole width of a phone", async () => {
    const { page } = await open("suite", { phone: true });
    const failure = (await page.locator(".suite .failure").first().boundingBox())!;
    expect(failure.width).toBeGreaterThan(340);
    expect(failure.x + failure.width).toBeLessThanOrEqual(390);
    await page.screenshot({ path: join(shots, "phone-index.png") });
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

  it.each([late, "suite"])("has a name for everything that can be pressed or chosen: %s", async (name) => {
    const { page } = await open(name);
    const nameless = await page.evaluate(`[...document.querySelectorAll("button, select, input, textarea, a, canvas")]
      .filter((one) => !(one.getAttribute("aria-label") || one.textContent?.trim() || one.labels?.length))
      .map((one) => one.outerHTML.slice(0, 120))`);
    expect(nameless).toEqual([]);
    await release(page);
  });

  it("draws more than 10,000 events with fewer shapes than events, for little more work than a short run takes", async () => {
    const short = await measurePage(quorum);
    const long = await measurePage("long");
    const figures = [short, long].map(formatCost).join("\n");
    console.log(figures);
    writeFileSync(join(shots, "measures.txt"), `${figures}\n`);
    expect(long.shapes).toBeGreaterThan(short.shapes);
    expect(long.shapes).toBeLessThan(10_000);
    // Milliseconds depend on the machine, so the long run is compared with the short one.
    expect(long.openMs / short.openMs).toBeLessThan(5);
    expect(long.zoomMs / short.zoomMs).toBeLessThan(4);
  });
});
