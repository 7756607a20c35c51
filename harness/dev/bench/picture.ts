/** npm run picture: writes docs/report.png, the README's picture of a report. Needs chromium and pngquant on the PATH. */

import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

/** This file runs from dist/harness/dev/bench/. */
const root = join(import.meta.dirname, "../../../..");
/** A kept counterexample is already shrunk, and does not change with the seeds. This one's whole story fits on a screen. */
const counterexample = join(root, "harness/dev/testing/released/counterexamples/claims-asynchronous-backup-loses-nothing-6.yaml");
const picture = join(root, "docs", "report.png");
/** The picture is shipped in the package, and git keeps every version of it. */
const maxBytes = 120_000;

function findChromium(): string {
  const onPath = (process.env["PATH"] ?? "").split(delimiter).map((folder) => join(folder, "chromium"));
  const found = process.env["SEEDQUAKE_CHROMIUM"] ?? onPath.find((file) => existsSync(file));
  if (found === undefined) throw new Error("there is no chromium on the PATH; install it, or name it in SEEDQUAKE_CHROMIUM");
  return found;
}

/** Replays the counterexample with `folder` as the working directory, and returns the path of its page. */
function writeReport(folder: string): string {
  // The page shows the scenario's path, which must not be one of this machine.
  copyFileSync(counterexample, join(folder, "primary-backup.yaml"));
  const command = [join(root, "dist", "harness", "cli.js"), "replay", "primary-backup.yaml"];
  const { stderr } = spawnSync(process.execPath, command, { cwd: folder, encoding: "utf8" });
  const page = readdirSync(folder, { recursive: true, encoding: "utf8" }).find((file) => file.endsWith("report.html"));
  if (page === undefined) throw new Error(`the replay of ${counterexample} wrote no report: ${stderr}`);
  return join(folder, page);
}

async function screenshot(executablePath: string, file: string): Promise<Buffer> {
  const browser = await chromium.launch({ executablePath, args: ["--disable-lcd-text"] });
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 615 }, colorScheme: "light" });
    await page.goto(pathToFileURL(file).href);
    await page.locator("#diagram canvas").first().waitFor();
    return await page.screenshot();
  } finally {
    await browser.close();
  }
}

const folder = mkdtempSync(join(tmpdir(), "seedquake-picture-"));
try {
  const input = await screenshot(findChromium(), writeReport(folder));
  // A palette of 256 colours makes the file much smaller.
  const png = execFileSync("pngquant", ["--nofs", "--strip", "-"], { input });
  if (png.length > maxBytes) throw new Error(`the picture has ${png.length} bytes, more than ${maxBytes}; show less of the page`);
  writeFileSync(picture, png);
  console.log(`wrote docs/report.png, ${png.length} bytes`);
} finally {
  rmSync(folder, { recursive: true });
}
