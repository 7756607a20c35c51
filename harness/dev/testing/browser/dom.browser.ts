/** Runs the probe of the simulated DOM in Chromium. hosts/browser/dom/dom.slow.test.ts expects the same lines of the simulation. */

import { chromium } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { domFiles, domLines } from "./probes/dom.ts";
import { executable, missing } from "./tabs.ts";

describe.skipIf(missing !== undefined)("the DOM of Chromium", () => {
  it("prints the lines that the simulation must print", async () => {
    const args = ["--disable-gpu", "--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND"];
    const browser = await chromium.launch({ executablePath: executable, args });
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    const lines: string[] = [];
    page.on("console", (message) => void (message.type() === "log" && lines.push(message.text())));
    await page.route("**", (route) => {
      const name = new URL(route.request().url()).pathname.slice(1) || "index.html";
      const contentType = name.endsWith(".js") ? "text/javascript" : "text/html";
      return route.fulfill({ contentType, body: domFiles[name] ?? domFiles[`public/${name}`] ?? "" });
    });
    await page.goto("https://app.test/");
    await expect.poll(() => lines.at(-1), { timeout: 60_000 }).toBe("end");
    expect(lines).toEqual(domLines);
  });
});
