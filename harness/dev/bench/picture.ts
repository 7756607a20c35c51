/** npm run picture -- REPORT [NAME]: writes a picture of a report to docs/NAME (default: report.png). Needs chromium and pngquant on the PATH. */

import { execFileSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";

/** This file runs from dist/harness/dev/bench/. */
const root = join(import.meta.dirname, "../../../..");
/** The picture is shipped in the package, and git keeps every version of it. */
const maxBytes = 120_000;

function findChromium(): string {
  const onPath = (process.env["PATH"] ?? "").split(delimiter).map((folder) => join(folder, "chromium"));
  const found = process.env["SEEDQUAKE_CHROMIUM"] ?? onPath.find((file) => existsSync(file));
  if (found === undefined) throw new Error("there is no chromium on the PATH; install it, or name it in SEEDQUAKE_CHROMIUM");
  return found;
}

async function screenshot(executablePath: string, file: string): Promise<Buffer> {
  const browser = await chromium.launch({ executablePath, args: ["--disable-lcd-text"] });
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 816 }, colorScheme: "light" });
    // A page from a disk would have this machine's path in its command. Playwright itself responds to this request.
    await page.route("**", (route) => route.fulfill({ path: file }));
    await page.goto("https://reports.test/report.html");
    await page.locator("#diagram canvas[data-window]").first().waitFor();
    return await page.screenshot();
  } finally {
    await browser.close();
  }
}

const [report, name = "report.png"] = process.argv.slice(2);
if (report === undefined || !existsSync(report))
  throw new Error("expected the path of a report.html; follow README.md or docs/server-tutorial.md, and name its report");
const input = await screenshot(findChromium(), report);
// A palette of 256 colours makes the file much smaller.
const png = execFileSync("pngquant", ["--nofs", "--strip", "-"], { input });
if (png.length > maxBytes) throw new Error(`the picture has ${png.length} bytes, more than ${maxBytes}; show less of the page`);
writeFileSync(join(root, "docs", name), png);
console.log(`wrote docs/${name}, ${png.length} bytes`);
