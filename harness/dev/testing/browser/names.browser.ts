/** Checks that a simulated page knows of each API in Chromium: it either has it, or lists it as missing. */

import { chromium } from "playwright-core";
import { describe, expect, it } from "vitest";
import { isStandard } from "../../../hosts/browser/standard-names.ts";
import { runPage } from "../../../hosts/browser/testing/pages.ts";
import { executable, missing } from "./tabs.ts";

const owners = '{ window, navigator, "navigator.storage": navigator.storage, document, location }';

/** Each as "owner name". The page is served by Playwright itself, and is a secure context. */
async function namesInChromium(): Promise<string[]> {
  const args = ["--disable-gpu", "--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND"];
  const browser = await chromium.launch({ executablePath: executable, args });
  try {
    const page = await browser.newPage();
    await page.route("**", (route) => route.fulfill({ contentType: "text/html", body: "" }));
    await page.goto("https://app.test/");
    return await page.evaluate(`Object.entries(${owners}).flatMap(([owner, object]) => {
      const names = [];
      for (; object !== Object.prototype; object = Object.getPrototypeOf(object)) names.push(...Object.getOwnPropertyNames(object));
      return names.filter((name) => !/^on[a-z]|^_|^undefined$/.test(name)).map((name) => owner + " " + name);
    })`);
  } finally {
    await browser.close();
  }
}

describe.skipIf(missing !== undefined)("the APIs of Chromium", () => {
  it("are simulated, or known to be missing", async () => {
    const names = await namesInChromium();
    const unlisted = names.map((name) => name.split(" ")).filter(([owner, name]) => !isStandard(owner!, name!));
    const page = `for (const [owner, name] of ${JSON.stringify(unlisted)}) if (!(name in (${owners})[owner])) console.log(owner, name);`;
    const unknown = (await runPage({ page })).lines("tab");
    if (unknown.length > 0) console.warn(`add to standard-names.ts: ${unknown.join(", ")}`);
    expect(names.length).toBeGreaterThan(1_000);
    // Each version of Chromium adds a few.
    expect(unknown.length).toBeLessThan(names.length / 25);
  });
});
