/** Starts Chromium, and opens pages in tabs that record their console, their requests and the texts on their canvases. */

import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";

import { afterAll, beforeAll, vi } from "vitest";
import { provideAppPages } from "./app-pages.ts";
import { appOf, folder, listOfPages, pathOf } from "./examples.ts";

export const executable = process.env["SEEDQUAKE_CHROMIUM"] ?? "/usr/bin/chromium";
export const missing = existsSync(executable)
  ? undefined
  : `there is no ${executable} here (apt-get install chromium, or SEEDQUAKE_CHROMIUM)`;
if (missing !== undefined) console.warn(`skipped: ${missing}`);

let browser: Browser;

/**
 * The first test file writes the pages, and files in other workers wait for it. setup.ts cannot do this, because the stack traces of
 * vitest's main process do not give the source lines of a run.
 */
async function providePages(): Promise<void> {
  // This returns a path only to the caller that creates the folder.
  if (mkdirSync(folder, { recursive: true }) === undefined) {
    await vi.waitUntil(() => existsSync(listOfPages), { timeout: 900_000, interval: 200 });
    return;
  }
  let pages: ReadonlyMap<string, string> = new Map();
  try {
    pages = (await import("./pages.ts")).writePages();
  } finally {
    writeFileSync(listOfPages, JSON.stringify(Object.fromEntries(pages)));
  }
}

/** Keeps a browser open during the tests of a `describe`. */
export function useBrowser(): void {
  beforeAll(async () => {
    await providePages();
    browser = await chromium.launch({ executablePath: executable, args: ["--no-sandbox", "--disable-gpu"] });
  });
  afterAll(async () => {
    idleTabs.length = 0;
    await browser?.close();
  });
}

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
  readonly size?: { readonly width: number; readonly height: number };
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

export async function release(page: Page): Promise<void> {
  for (const event of ["console", "pageerror", "request"]) page.removeAllListeners(event);
  await page.mouse.move(0, 0);
  // A local file, because about:blank may get another process.
  await page.goto(pathToFileURL(pathOf("blank")).href);
  idleTabs.push(page);
}

export async function open(name: string, how: How = {}): Promise<Opened> {
  const app = appOf(name);
  if (app !== undefined) await provideAppPages(app);
  const page = how.newTab === true ? await browser.newPage() : (idleTabs.pop() ?? (await newRecordingTab()));
  await page.setViewportSize(how.phone === true ? { width: 390, height: 844 } : (how.size ?? { width: 1280, height: 800 }));
  await page.emulateMedia({ colorScheme: how.dark === true ? "dark" : "light" });
  page.setDefaultTimeout(180_000);
  const complaints: string[] = [];
  // What this file does with a canvas is no doing of the page.
  page.on("console", (message) => {
    if (!message.text().startsWith("Canvas2D: Multiple readback")) complaints.push(`console: ${message.text()}`);
  });
  page.on("pageerror", (error) => complaints.push(`error: ${error.message}`));
  page.on("request", (request) => {
    if (request.url().split("#")[0] !== pathToFileURL(pathOf(name)).href && !request.url().startsWith("data:"))
      complaints.push(`asked for ${request.url()}`);
  });
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const worked = async (): Promise<number> => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find((metric) => metric.name === "TaskDuration")!.value * 1000;
  };
  await page.goto(`${pathToFileURL(pathOf(name)).href}${how.at ?? ""}`);
  await page.locator("h1").waitFor();
  await page.locator("canvas:not([data-window])").waitFor({ state: "detached" });
  return { page, complaints, worked };
}
