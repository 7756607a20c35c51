import { execFileSync } from "node:child_process";
import { runInNewContext } from "node:vm";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { classOf } from "../../observations/allow.ts";
import { observationNotes } from "../../observations/notes.ts";
import { groupNotes } from "../../text/notes.ts";
import { isStandard } from "./standard-names.ts";
import { runPage } from "./testing/pages.ts";

const invariants = [{ never: "uncaught-error" }];
const failing = (test: string): string => `console.log(${test});${"\n".repeat(5)}throw new Error("lost");`;

describe("an API that a page has looked for", () => {
  it("is listed beside a violation, however it was tested", async () => {
    const page = failing('typeof Geolocation, "usb" in navigator, "AudioContext" in self, navigator.hid?.x, "ours" in self');
    const { run } = await runPage({ page, scenario: { invariants } });
    const notes = observationNotes(
      run.observations!.map((one) => ({ ...one, class: classOf(one) })),
      [],
      false,
    );
    expect(run.verdict).toBe("invalid");
    expect(groupNotes(notes).listed[0]).toMatch(/^not found: .* Geolocation, navigator.usb, AudioContext, navigator.hid, which/);
  });

  it.each(["typeof RTCPeerConnection", '"cookieStore" in self'])("makes a violation inconclusive after %s", async (test) => {
    const { run } = await runPage({ page: failing(test), scenario: { invariants } });
    expect(run.verdict).toBe("unknown");
    expect(run.unknown).toMatch(/looked for \w+, which every browser has.*also violates/);
  });

  it("does not prevent a pass, nor a violation if it is allowed", async () => {
    const { run } = await runPage({ page: "console.log(typeof WebTransport);" });
    expect([run.verdict, run.observations?.map(({ code }) => code)]).toEqual(["valid", ["absent-feature"]]);
    const scenario = { invariants, allow: [{ code: "absent-data-api", at: "WebTransport" }] };
    expect((await runPage({ page: failing("typeof WebTransport"), scenario })).run.verdict).toBe("invalid");
  });

  it("is only listed if a package tries it while it loads", async () => {
    const files = { "node_modules/lib/index.js": "try { new SharedArrayBuffer(1); } catch {} export const name = 1;" };
    const { run } = await runPage({ page: 'import { name } from "lib"; console.log(name);', files });
    expect([run.verdict, run.unknown]).toEqual(["valid", undefined]);
    expect(run.observations).toMatchObject([{ text: expect.stringContaining("a page looked for SharedArrayBuffer") }]);
  });

  it("gives no verdict if the page uses it", async () => {
    const { run } = await runPage({ page: "new RTCPeerConnection();" });
    expect(run.unknown).toContain("the page needs RTCPeerConnection (");
  });
});

describe("the globals of Node.js", () => {
  /** The classes and functions of the web that pages share with Node.js. Simulate or hide any other that a new version adds. */
  const shared = `Blob ByteLengthQueuingStrategy CompressionStream CountQueuingStrategy Crypto CryptoKey CustomEvent DOMException
    DecompressionStream Event FormData Headers Performance PerformanceEntry PerformanceMark PerformanceMeasure
    ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableStreamDefaultController
    ReadableStreamDefaultReader Response SubtleCrypto TextDecoder TextDecoderStream TextEncoder TextEncoderStream TransformStream
    TransformStreamDefaultController URL URLSearchParams WritableStream WritableStreamDefaultController WritableStreamDefaultWriter
    atob btoa structuredClone`.split(/\s+/);
  const inWorker = (code: string) => ({
    page: 'new Worker(new URL("./worker.js", import.meta.url), { type: "module" });',
    files: { "worker.js": `${code}\nexport {};` },
  });
  const scopes = [
    ["page", (code: string) => ({ page: code })],
    ["worker", inWorker],
  ] as const;

  it.each(scopes)("reach a %s only if they are known, and are the same with `self`", async (_, wrap) => {
    const listing = "Object.getOwnPropertyNames(globalThis)";
    // In a new process, because the test runner adds globals.
    const printed = execFileSync(process.execPath, ["--input-type=module"], {
      input: `console.log(${listing}.join())`,
      encoding: "utf8",
    });
    const names = printed
      .trim()
      .split(",")
      .filter((name) => !["global", "eval", "undefined", "NaN"].includes(name));
    const ofLanguage: string[] = runInNewContext(listing);
    vi.stubGlobal("ofNode", Object.fromEntries(names.map((name) => [name, Reflect.get(globalThis, name)])));
    onTestFinished(() => void vi.unstubAllGlobals());
    const code = `for (const [name, value] of Object.entries({ ${names.map((name) => `${name}: typeof ${name} === "undefined" ? undefined : ${name}`)} }))
      if (value !== self[name]) console.log("differs:" + name);
      else if (value !== undefined && value === ofNode[name]) console.log(name);`;
    const seen = (await runPage(wrap(code))).lines("tab");
    expect(seen.filter((name) => !ofLanguage.includes(name)).sort()).toEqual(shared);
    expect(seen.filter((name) => isStandard("window", name))).toEqual([]);
  });

  it.each(scopes)("give a %s the simulated time in Temporal", async (_, wrap) => {
    const code = "console.log(self.Temporal.Now.instant().epochMilliseconds - Date.now(), Temporal.Now.timeZoneId());";
    expect((await runPage(wrap(code))).lines("tab")).toEqual(["0 UTC"]);
  });

  it.each([
    ["a plain script", ""],
    ["a bundle", 'import "./empty.js";'],
  ])("leave localStorage undeclared in %s of a worker, until that defines it", async (_, head) => {
    const code = `${head} try { console.log(localStorage); } catch (error) { console.log(error.name); }
      console.log(typeof sessionStorage, "Storage" in self, self.localStorage);
      self.localStorage = "own"; console.log(localStorage);`;
    const page = 'new Worker(new URL("./worker.js", import.meta.url), { type: "module" }); console.log(localStorage.length);';
    const { lines } = await runPage({ page, files: { "worker.js": code, "empty.js": "" } });
    expect(lines("tab")).toEqual(["0", "ReferenceError", "undefined false undefined", "own"]);
  });

  it("do not excuse a worker that uses localStorage", async () => {
    const { run } = await runPage(inWorker('localStorage.getItem("key");'));
    expect(run.verdict).toBe("invalid");
  });
});

it("a page without a DOM can replace its document with Object.defineProperty", async () => {
  const page = `Object.defineProperty(globalThis, "document", { value: { createElement: () => "own" } });
    console.log(document.createElement("p"));`;
  expect((await runPage({ page })).lines("tab")).toEqual(["own"]);
});

it("a page without a DOM that assigns its document has no verdict", async () => {
  const { run } = await runPage({ page: "if (!document.createElement) globalThis.document = {};" });
  expect(run).toMatchObject({ verdict: "unknown", unknown: expect.stringContaining("assigns `document`") });
});
