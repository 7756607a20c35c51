/**
 * The web platform tests of IndexedDB, each file in a simulated tab with a profile of its own. They are outside data, as converted by
 * fake-indexeddb, in the folder that SEEDQUAKE_PLATFORM_TESTS names or in ../shared/web-platform-tests.
 */

import assert from "node:assert";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { runPage } from "../testing/pages.ts";

const root = process.env["SEEDQUAKE_PLATFORM_TESTS"] ?? join(import.meta.dirname, "../../../../../shared/web-platform-tests");
const has = (path: string): boolean => existsSync(join(root, path));
const read = (path: string): string => readFileSync(join(root, path), "utf8");
if (!has("converted")) console.warn(`skipped: there are no web platform tests in ${root}`);

/** Each kind of failure, by a pattern for "file: test". */
const knownFailures: readonly (readonly [RegExp, string])[] = [
  [/^ready-state-destroyed-execution-context/, "it needs a frame"],
  [/^idlharness.* of interface object$/, "the classes are enumerable properties of the simulated window"],
  [/^idlharness.* of interface prototype object$/, "that window inherits Event and EventTarget, which should be its own"],
  [/^idlharness.* attribute indexedDB$/, "indexedDB is a value of that window, and no getter"],
  [/^idlharness.* operation databases\(\)$/, "the harness lacks promise_rejects_js"],
];

/** What fake-indexeddb 6.2.9 passes in Node.js, with and without the file that needs the folder idlharness/. */
const baseline = has("idlharness") ? 1_374 : 1_299;

/** The files that fake-indexeddb runs. The others need frames, workers or other origins. */
function testFiles(): string[] {
  const isSkipped = (manifest: string): boolean => has(manifest) && /^skip\b/m.test(read(manifest));
  return readdirSync(join(root, "converted"))
    .filter((file) => file.endsWith(".js") && !isSkipped(`manifests/${file.replace(/js$/, "toml")}`))
    .filter((file) => file !== "idlharness.any.js" || has("idlharness"));
}

const withoutImports = (path: string): string => read(path).replace(/^import\b[^"]*"[^"]*";?$/gm, "");

/**
 * The tests' harness was written for Node.js, so `platformTests` lends it `assert` and files. It makes its stand-ins for DOM classes
 * cloneable by replacing `structuredClone`, which IndexedDB must then use as it does there. Its stand-in for `location` is left out,
 * because that assignment is a navigation in a page. `document` cannot be assigned, so it gets the members of its stand-in.
 * With a `documentElement` of null, the test that needs a frame fails alone, and does not end the run for lack of a DOM.
 */
function harnessScript(): string {
  return `module.exports = (report) => {
    const { assert } = platformTests, console = { log: report };
    const DataCloneError = function (message) { return new DOMException(message, "DataCloneError"); };
    ${withoutImports("wpt-env.js")
      .replace(/^global\.(\w+) = (?:\1|FakeEvent);$/gm, "")
      .replace(/^global\.document = (\{$.*?^\});/ms, "Object.assign(document, { documentElement: null }, $1);")
      .replace(/^global\.location =/m, "void")}
    platformTests.useClone(global.structuredClone);
  };`;
}

function pageOf(files: readonly string[]): string {
  const idlHarness = (): string =>
    `{ const { readFile, fileURLToPath } = platformTests, exports = undefined; ${withoutImports("idlharness/idlharness.js")} }
     new Function("globalThis", platformTests.read("idlharness/webidl2.js"))(globalThis);`;
  // In the simulation, time stands still during a task.
  const tickingClock = `let ms = 0; const Date = class { getTime() { return ms++; } };`;
  const bodies = files.map((file) => {
    const text = withoutImports(`converted/${file}`);
    const prelude = file === "idlharness.any.js" ? idlHarness() : file === "get-databases.any.js" ? tickingClock : "";
    return `${JSON.stringify(file)}() {\n${prelude.replace("import.meta.url", '"file:///"')}\n{\n${text}\n}}`;
  });
  // The harness is CommonJS because it must not be strict: it assigns to attributes to see that they are read-only.
  return `import setUp from "./harness.cjs";
    const files = {${bodies.join(",\n")}};
    const file = Object.keys(files)[Number(process.env.HOSTNAME.slice(3) || 1) - 1];
    // Some files throw in listeners on purpose, which would end the run as a violation.
    if (files[file].toString().includes("allow_uncaught_exception")) addEventListener("error", (event) => event.preventDefault());
    setUp((line) => platformTests.report(file, line));
    files[file]();`;
}

const realClone = structuredClone;

async function runFiles(files: readonly string[], results: Map<string, string | undefined>): Promise<void> {
  vi.stubGlobal("platformTests", {
    assert,
    read,
    readFile: async (name: string) => read(`idlharness/${name}`),
    fileURLToPath: (url: string) => url.slice("file:///".length),
    // The harness can clone its own stand-ins for classes such as DOMPoint, but not a real File.
    useClone: (clone: typeof structuredClone) =>
      files.includes("structured-clone.any.js") &&
      vi.stubGlobal("structuredClone", (value: unknown) => (value instanceof File ? realClone : clone)(value)),
    report(file: string, line: string): void {
      const { testResult } = JSON.parse(line) as { testResult: Record<string, { error?: string }> };
      // A later report of a test does not undo its failure.
      for (const [name, { error }] of Object.entries(testResult))
        results.set(`${file}: ${name}`, results.get(`${file}: ${name}`) ?? error);
    },
  });
  const role = { profiles: files.length, tabs: 1 };
  // The harness fails a test after 60 s.
  const { run } = await runPage({ page: pageOf(files), files: { "harness.cjs": harnessScript() }, role, forMs: 62_000 });
  vi.unstubAllGlobals();
  expect(run.verdict, `${files.join()}: ${run.unknown ?? run.violation?.sentence}`).toBe("valid");
}

describe.skipIf(!has("converted"))("outside data", () => {
  afterEach(() => vi.unstubAllGlobals());

  it("passes the web platform tests of IndexedDB, except for known reasons", async () => {
    const files = testFiles();
    const results = new Map<string, string | undefined>();
    // These change built-in objects, which the tabs of a run share.
    const isAlone = (file: string): boolean => /^(?:structured-clone\.|bindings-inject|keypath-exceptions|idlharness)/.test(file);
    for (const file of files.filter(isAlone)) await runFiles([file], results);
    const others = files.filter((file) => !isAlone(file));
    for (let i = 0; i < others.length; i += 10) await runFiles(others.slice(i, i + 10), results);

    const failures = [...results].filter(([, error]) => error !== undefined);
    console.log(`${results.size - failures.length} of ${results.size} tests in ${files.length} files have passed`);
    expect(files.filter((file) => ![...results.keys()].some((name) => name.startsWith(`${file}: `)))).toEqual([]);
    const unexplained = failures.filter(([name]) => !knownFailures.some(([pattern]) => pattern.test(name)));
    expect(unexplained.map(([name, error]) => `${name}: ${error!.split("\n")[0]}`)).toEqual([]);
    expect(results.size - failures.length).toBeGreaterThanOrEqual(baseline);
  });
});
