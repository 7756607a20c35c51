/**
 * The HTML pages in a real browser: Debian's chromium, driven by playwright-core. `npm run test:browser`. It opens the pages of kept
 * counterexamples of many kinds, a recorded history, a suite and a run of more than 10,000 events, and leaves screenshots in reports/browser/.
 */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { runInProcess } from "../../campaign/in-process.ts";
import { judgementOf } from "../../check/checkers/linearizable.ts";
import { HistoryReader } from "../../check/formats/index.ts";
import { unjudgedOperations } from "../../check/formats/recording.ts";
import { checkLinearizable } from "../../check/index.ts";
import { models } from "../../check/models/registry.ts";
import { setting } from "../../cli/setting.ts";
import { faults } from "../../faults/index.ts";
import { historyHtml } from "../../report/html/index.ts";
import type { RecordedHistory } from "../../report/html/recorded-page.ts";
import { reportedRun } from "../../report/index.ts";
import { writePage, writeReports, writeRun } from "../../report/write.ts";
import { prepare } from "../../run/prepare.ts";
import { runTraced } from "../../run/simulate.ts";
import { type Catalogue, loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";

const root = join(import.meta.dirname, "../../..");
const shots = join(root, "reports", "browser");
const folder = mkdtempSync(join(tmpdir(), "seedquake-pages-"));
const executable = process.env["SEEDQUAKE_CHROMIUM"] ?? "/usr/bin/chromium";
const missing = existsSync(executable)
  ? undefined
  : `there is no ${executable} here (apt-get install chromium, or SEEDQUAKE_CHROMIUM)`;
if (missing !== undefined) console.warn(`skipped: ${missing}`);

const catalogue: Catalogue = { protocols, workloads, faults };
/** Kept counterexamples, of most kinds of violations and faults; the first five are looked at closely. */
const examples = [
  "mutants-raft-vote-not-persisted-50",
  "mutants-raft-half-is-a-quorum-1",
  "mutants-raft-figure-8-2",
  "mutants-raft-late-answers-59",
  "mutants-raft-truncation-not-synced-120",
  "abd-register-disks.from-a-backup-2",
  "ben-or-lies.equivocates-2",
  "chubby-late-write.lock-delay-too-short-1",
  "claims-asynchronous-backup-loses-nothing-6",
  "claims-raft-leader-may-read-alone.reads-alone-23",
  "claims-redis-setnx-is-a-lock-7",
  "lock-redis-nap.as-in-the-article-7",
  "lock-token-holder-dies.as-in-the-article-1",
  "load-balancer-articles.ring-of-the-dead-1",
  "multi-paxos-lease.no-lease-at-all-1",
  "mutants-floodset-one-round.one-delay-a-round-1",
  "paxos-slow-links.never-waits-longer-1",
  "primary-backup-alone.syncs-that-lie-2",
  "redlock-clock-jump.wall-clock-1",
  "two-phase-commit-dies-knowing.tells-before-it-logs-1",
] as const;
const [vote, quorum, figure8, late, truncation] = examples;
const kept = join(import.meta.dirname, "released", "counterexamples");

/** The failure's page of each mutant, and the suite's. */
const pages = new Map<string, string>();
let browser: Browser;

function write(): void {
  const [script, style] = ["page.js", "page.css"].map((name) =>
    readFileSync(join(root, "dist", "harness", "report", "page", name), "utf8"),
  );
  const page = { script: script!, style: style! };
  const campaigns = examples.map((name) => {
    const scenario = loadScenario(readFileSync(join(kept, `${name}.yaml`), "utf8"), `scenarios/${name}.yaml`, catalogue);
    return runInProcess(scenario, catalogue, { bail: true, shrinkBudget: 0 });
  });
  const out = join(folder, "reports");
  writeReports(out, { campaigns, baseSeed: 1, interrupted: false }, { ...setting(catalogue, "reports", campaigns), page });
  pages.set("blank", writePage(join(folder, "blank.html"), "<!doctype html>"));
  pages.set("suite", join(out, "index.html"));
  for (const name of examples) {
    const own = readdirSync(out).find((entry) => entry.startsWith(name));
    pages.set(name, join(out, own!, "report.html"));
  }
  const stale = loadScenario(staleRead, "scenarios/stale.yaml", catalogue);
  const unshrunk = reportedRun(stale, runTraced(prepare(stale, catalogue), 1));
  pages.set("stale", join(writeRun(out, unshrunk, { ...setting(catalogue, "reports"), page }), "report.html"));
  const long = loadScenario(longRun, "scenarios/long.yaml", catalogue);
  const told = reportedRun(long, runTraced(prepare(long, catalogue), 1));
  pages.set("long", join(writeRun(out, told, { ...setting(catalogue, "reports"), page }), "report.html"));

  for (const [name, text] of Object.entries({ recorded, failedWrite, farApart, crowded }))
    pages.set(name, writePage(join(out, `${name}.html`), historyHtml(judgeHistory(text), page)));
}

function judgeHistory(text: string): RecordedHistory {
  const reader = new HistoryReader({ format: "jsonl", model: "cas-register" });
  reader.feed(text);
  const history = reader.end();
  const { operations } = history;
  const model = models["cas-register"]!;
  const result = checkLinearizable(operations, model);
  return {
    file: "recorded.jsonl",
    model,
    operations,
    unjudged: unjudgedOperations(history),
    faults: history.faults,
    judgement: judgementOf(operations, model, result),
    engine: result.engine,
  };
}

const staleRead = `
protocol: raft
mutant: local-reads
nodes: 5
clients: 4
workload: { key-value: { operations: 60, within: 8s } }
faults:
  - { name: cut, partition: leader, with: one client, at: 1s..3s, for: 2s..4s }
check: [linearizable]
`;

/** An operation that takes 5 ms, as two lines of a history. */
const call = (process: number, f: string, value: number, type: string, ms: number): string =>
  `${JSON.stringify({ process, type: "invoke", f, value: f === "read" ? null : value, time: ms * 1e6 })}\n${JSON.stringify({ process, type, f, value, time: (ms + 5) * 1e6 })}\n`;

const failedWrite = call(0, "write", 1, "ok", 0) + call(1, "write", 2, "fail", 7) + call(0, "read", 2, "ok", 20);

/** A stale read by the last of 30 processes, 2,000 operations after the writes that it contradicts. */
const farApart = [
  call(28, "write", 1000001, "ok", 0),
  call(28, "write", 1000002, "ok", 10),
  ...Array.from({ length: 2000 }, (_, i) => call(i % 28, "write", 3, "fail", 20 + 10 * i)),
  call(29, "read", 1000001, "ok", 30_000),
].join("");

/** Three contradicting operations whose labels compete for the room below the name of a fault. */
const crowded = [
  `${JSON.stringify({ process: "nemesis", type: "info", f: "start-partition", value: "n1", time: 0 })}\n`,
  call(0, "write", 1000001, "ok", 1),
  call(0, "write", 1000002, "ok", 7),
  call(0, "read", 1000001, "ok", 13),
  ...Array.from({ length: 100 }, (_, i) => call(1, "write", 3, "fail", 20 + 10 * i)),
  `${JSON.stringify({ process: "nemesis", type: "info", f: "stop-partition", value: "n1", time: 2e9 })}\n`,
].join("");

const longRun = `
description: a long run with a few faults
protocol: raft
nodes: 5
clients: 3
workload: { key-value: { operations: 400, within: 8s, keys: 3 } }
faults:
  - { partition: leader, at: 2s..3s, for: 1s..2s }
  - { crash: any, at: 5s..6s, back-after: 500ms..1s }
settle: 3s
runs: 5
`;

const recorded = [
  { process: 0, type: "invoke", f: "write", value: 1, time: 1e6 },
  { process: 0, type: "ok", f: "write", value: 1, time: 3e6 },
  { process: "nemesis", type: "info", f: "start-partition", value: "n1", time: 4e6 },
  { process: 1, type: "invoke", f: "write", value: 2, time: 5e6 },
  { process: 1, type: "ok", f: "write", value: 2, time: 8e6 },
  { process: 0, type: "invoke", f: "read", value: null, time: 9e6 },
  { process: 0, type: "ok", f: "read", value: 1, time: 11e6 },
  { process: "nemesis", type: "info", f: "stop-partition", value: "n1", time: 12e6 },
  { process: 1, type: "invoke", f: "read", value: null, time: 13e6 },
  { process: 1, type: "ok", f: "read", value: 2, time: 14e6 },
]
  .map((event) => `${JSON.stringify(event)}\n`)
  .join("");

interface Opened {
  readonly page: Page;
  /** How long the page's own thread has worked since it was opened, in ms: waiting for a busy machine does not count. */
  readonly worked: () => Promise<number>;
  /** What the console and the network said; nothing is to be said. */
  readonly complaints: string[];
}

interface How {
  readonly dark?: boolean;
  readonly phone?: boolean;
  /** For measurements, which must not profit from the caches of earlier pages. */
  readonly newTab?: boolean;
  /** What stands behind "#" in the address. */
  readonly at?: string;
}

/** A new tab starts several processes, which takes longer than most tests. The reports store nothing in the browser, so tabs are reused. */
const idleTabs: Page[] = [];

/** Keeps the box of every text that is painted on a canvas, as the browser measures it. Each drawing begins by setting its clip. */
const recordTexts = `{
  const pen = CanvasRenderingContext2D.prototype;
  const { clip, fillText } = pen;
  pen.clip = function (...args) { this.canvas.texts = []; clip.apply(this, args); };
  pen.fillText = function (...args) {
    const [text, x, y, maxWidth = Infinity] = args;
    const ink = this.measureText(text);
    const squeeze = Math.min(1, maxWidth / ink.width);
    const [left, right] = [ink.actualBoundingBoxLeft * squeeze, ink.actualBoundingBoxRight * squeeze];
    const [up, down] = [ink.actualBoundingBoxAscent, ink.actualBoundingBoxDescent];
    const matrix = this.getTransform();
    const middle = matrix.transformPoint({ x: x + (right - left) / 2, y: y + (down - up) / 2 });
    const angle = Math.atan2(matrix.b, matrix.a);
    this.canvas.texts?.push({ text, x: middle.x, y: middle.y, w: (left + right) / 2, h: (up + down) / 2, angle });
    fillText.apply(this, args);
  };
}`;

async function newRecordingTab(): Promise<Page> {
  const page = await browser.newPage();
  await page.addInitScript(recordTexts);
  return page;
}

async function release(page: Page): Promise<void> {
  for (const event of ["console", "pageerror", "request"]) page.removeAllListeners(event);
  await page.mouse.move(0, 0);
  // A local file, because about:blank may get another process.
  await page.goto(pathToFileURL(pages.get("blank")!).href);
  idleTabs.push(page);
}

async function open(name: string, how: How = {}): Promise<Opened> {
  const page = how.newTab === true ? await browser.newPage() : (idleTabs.pop() ?? (await newRecordingTab()));
  await page.setViewportSize(how.phone === true ? { width: 390, height: 844 } : { width: 1280, height: 800 });
  await page.emulateMedia({ colorScheme: how.dark === true ? "dark" : "light" });
  page.setDefaultTimeout(180_000);
  const complaints: string[] = [];
  // What this file does with a canvas is no doing of the page.
  page.on("console", (message) => {
    if (!message.text().startsWith("Canvas2D: Multiple readback")) complaints.push(`console: ${message.text()}`);
  });
  page.on("pageerror", (error) => complaints.push(`error: ${error.message}`));
  page.on("request", (request) => {
    if (request.url().split("#")[0] !== pathToFileURL(pages.get(name)!).href && !request.url().startsWith("data:"))
      complaints.push(`asked for ${request.url()}`);
  });
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const worked = async (): Promise<number> => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find((metric) => metric.name === "TaskDuration")!.value * 1000;
  };
  await page.goto(`${pathToFileURL(pages.get(name)!).href}${how.at ?? ""}`);
  await page.locator("h1").waitFor();
  if (name !== "suite") await page.locator("canvas[data-window]").first().waitFor();
  return { page, complaints, worked };
}

const diagram = (page: Page) => page.locator("#diagram canvas");
const windowOf = async (page: Page, where = "#diagram"): Promise<[number, number]> => {
  const [from, to] = (await page.locator(`${where} canvas`).getAttribute("data-window"))!.split(" ").map(Number);
  return [from!, to!];
};
/** Remembers what is drawn. */
const keep = async (page: Page): Promise<void> => {
  await settled(page);
  await page.evaluate(`window.kept = (${pixels})()`);
};
/** How many pixels look different now; shades that the eye does not tell apart do not count. */
const changed = async (page: Page): Promise<number> => {
  await settled(page);
  return page.evaluate(`{
    const now = (${pixels})();
    now.length === kept.length ? now.reduce((sum, value, i) => sum + (Math.abs(value - kept[i]) > 40 ? 1 : 0), 0) : now.length;
  }`);
};
const pixels = `() => {
  const canvas = document.querySelector("#diagram canvas");
  return canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data;
}`;
/** Where words stand on a canvas: the middle, half the width and height, and the angle. */
interface Box {
  readonly text: string;
  readonly x: number;
  readonly y: number;
  readonly w: number;
  readonly h: number;
  readonly angle: number;
  readonly colour: string;
}
const labelsOf = async (page: Page, where: string): Promise<Box[]> => {
  await settled(page);
  return (await page.evaluate(`document.querySelector("${where} canvas")?.labels ?? []`)) as Box[];
};
/** `--bad` of the light theme. */
const red = { hex: "#b81f00", rgb: "rgb(184, 31, 0)" };
/** The red labels of operations on a canvas. */
const redOperations = async (page: Page, where: string): Promise<Box[]> =>
  (await labelsOf(page, where)).filter(({ colour, text }) => colour === red.hex && !text.endsWith("is violated"));
const textsOf = (boxes: readonly Box[]): string[] => boxes.map(({ text }) => text).sort();
/** The words in table cells that are laid out over more than one line. */
const brokenWords = `[...document.querySelectorAll("td, th")].flatMap((cell) => {
  const walker = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
  const broken = [];
  while (walker.nextNode())
    for (const { 0: word, index } of walker.currentNode.data.matchAll(/\\w+/g)) {
      const range = new Range();
      range.setStart(walker.currentNode, index);
      range.setEnd(walker.currentNode, index + word.length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) broken.push(word);
    }
  return broken;
})`;
/** Pairs of texts on a canvas of which one covers the other. Times, faults and the names of lanes count too. */
const coveredLabels = async (page: Page, where: string): Promise<string[]> => {
  await settled(page);
  const boxes = (await page.evaluate(`[...document.querySelectorAll("${where} canvas")].flatMap(({ texts }) => texts)`)) as Box[];
  expect(boxes).not.toContain(undefined);
  return boxes.flatMap((a, i) => boxes.slice(i + 1).flatMap((b) => (cornersMeet(a, b) ? [`${a.text} / ${b.text}`] : [])));
};
/** Whether a point of one lies in the other. The points are close enough to find two texts that cross. */
function cornersMeet(a: Box, b: Box): boolean {
  const holds = (box: Box, x: number, y: number): boolean => {
    const [dx, dy, cos, sin] = [x - box.x, y - box.y, Math.cos(box.angle), Math.sin(box.angle)];
    return Math.abs(dx * cos + dy * sin) < box.w - 1 && Math.abs(dy * cos - dx * sin) < box.h - 1;
  };
  const points = ({ x, y, w, h, angle }: Box): [number, number][] =>
    Array.from({ length: 41 }, (_, i) => i / 20 - 1).flatMap((along) =>
      [-1, 0, 1].map((across): [number, number] => {
        const [dx, dy] = [w * along, h * across];
        return [x + dx * Math.cos(angle) - dy * Math.sin(angle), y + dx * Math.sin(angle) + dy * Math.cos(angle)];
      }),
    );
  return points(a).some(([x, y]) => holds(b, x, y)) || points(b).some(([x, y]) => holds(a, x, y));
}
const settled = (page: Page): Promise<unknown> =>
  page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))");

/** What a page costs its own thread, with the whole run in view. */
interface PageCost {
  readonly name: string;
  readonly openMs: number;
  /** The median of the steps of a zoom. */
  readonly zoomMs: number;
  /** Painted in one step. */
  readonly shapes: number;
}

const formatCost = ({ name, openMs, zoomMs, shapes }: PageCost): string =>
  `${name}: ${openMs.toFixed(0)} ms of work to open; ${zoomMs.toFixed(1)} ms and ${shapes} shapes for each step of the zoom`;

const countShapes = `{
  window.shapes = 0;
  const pen = CanvasRenderingContext2D.prototype;
  for (const name of ["fill", "stroke", "fillRect", "strokeRect", "fillText", "strokeText"]) {
    const paint = pen[name];
    pen[name] = function (...args) { window.shapes++; paint.apply(this, args); };
  }
}`;

async function measurePage(name: string): Promise<PageCost> {
  const { page, complaints, worked } = await open(name, { newTab: true });
  await settled(page);
  const openMs = await worked();
  await page.locator("#diagram").getByRole("button", { name: "all", exact: true }).click();
  await diagram(page).focus();
  await settled(page);
  const zoom = async (key: string): Promise<number> => {
    const before = await worked();
    await page.keyboard.press(key);
    await settled(page);
    return (await worked()) - before;
  };
  const steps: number[] = [];
  for (let i = 0; i < 21; i++) steps.push(await zoom(i % 2 === 0 ? "+" : "-"));
  await page.evaluate(countShapes);
  await zoom("-");
  const shapes = (await page.evaluate("shapes")) as number;
  await page.screenshot({ path: join(shots, `whole-${name}.png`) });
  expect(complaints).toEqual([]);
  await page.close();
  return { name, openMs, zoomMs: steps.sort((a, b) => a - b)[10]!, shapes };
}

describe.skipIf(missing !== undefined)("the pages in chromium", () => {
  beforeAll(async () => {
    rmSync(shots, { recursive: true, force: true });
    mkdirSync(shots, { recursive: true });
    write();
    browser = await chromium.launch({ executablePath: executable, args: ["--no-sandbox", "--disable-gpu"] });
  });
  afterAll(async () => {
    await browser?.close();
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
    await page.getByRole("button", { name: "next step of the story" }).click();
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
