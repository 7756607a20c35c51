// @module-tag gate

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type } from "../../../dev/testing/command.ts";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";

/** It saves an item 50 ms late. An item that arrives meanwhile replaces the waiting one. V8 would optimize `same`. */
const library = `export function createStore(later, save) {
  let waiting;
  const replace = (item) => {
    waiting = checked(item);
  };
  return {
    add(item) {
      if (waiting !== undefined) return replace(item);
      waiting = item;
      later(() => { save(waiting); waiting = undefined; }, 50);
    },
  };
}
function checked(item) {
  for (let i = 0; i < 50_000; i++) same(item);
  return item;
}
const same = (item) => item;
`;

const protocol = `import { simpleWorkload } from "seedquake";
import { createStore } from "store";
export const workload = simpleWorkload({ name: "items", doc: "Adds items.", operations: { add: () => ({ f: "add" }) } });
function complain(fail) {
  fail("An item was skipped.");
}
const inOrder = {
  name: "in order",
  states: "Items are saved in order.",
  monitor(_cluster, fail) {
    let last = 0;
    return { facts: { saved({ item }) { if (item !== ++last) complain(fail); } } };
  },
};
export const protocol = {
  name: "store", description: "A store.", transport: "datagram", roles: [{ name: "server", default: 1, min: 1 }],
  workloads: ["items"], client: { target: "any", tryMs: 300, timeoutMs: 1000, retry: false },
  tolerates: () => ({ wiped: 0 }), invariants: [inOrder], mutants: [],
  create(ctx) {
    let count = 0;
    const store = createStore(setTimeout, (item) => ctx.fact("saved", { item }));
    return {
      onMessage() {},
      onRequest(request) {
        store.add(++count);
        ctx.reply(request, null);
      },
    };
  },
};`;

const page = `import { runNode } from "seedquake/node";
import { createStore } from "store";
runNode((ctx) => {
  const read = () => JSON.parse(localStorage.items ?? "[]");
  // Only a failing run, which waits for the whole settle time, lasts this long.
  setTimeout(function keepAlive() {}, 40_000);
  const store = createStore(setTimeout, (item) => (localStorage.items = JSON.stringify([...read(), item])));
  return { onRequest: (request) => ctx.reply(request, request.op.f === "read" ? read() : (store.add(request.op.item) ?? null)) };
});`;

const folder = mkdtempSync(join(tmpdir(), "seedquake-hints-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const ofPage =
  "app: ./page.app.js\nworkload: { edits: { operations: 8, within: 500ms, mix: { add: 1 }, saved: after 100ms } }\nsettle: 1m\n";
writeFiles(folder, {
  "package.json": '{ "type": "module" }',
  "node_modules/store/package.json": '{ "name": "store", "type": "module", "main": "index.js" }',
  "node_modules/store/index.js": library,
  "protocol.js": protocol,
  "page.js": page,
  "page.app.js":
    'import { defineApp } from "seedquake/app";\nexport default defineApp({ roles: { tab: { page: "./page.js" } } });',
  "protocol.yaml": "protocol: ./protocol.js\nclients: 1\nworkload: { ./protocol.js: { operations: 8, within: 500ms } }\n",
  "page.yaml": ofPage,
  "expected.yaml": `${ofPage}expect: { violation: keeps-edits }\n`,
});

async function run(name: string, ...flags: string[]) {
  const { out, err } = await type(folder, "run", `${name}.yaml`, "--workers", "1", "--runs", "3", ...flags);
  expect(out, err).toContain("is violated");
  const [failure] = JSON.parse(readFileSync(join(folder, "reports/summary.json"), "utf8")).campaigns[0].failures;
  return { out, failure, read: (file: string) => readFileSync(join(folder, failure.folder, file), "utf8") };
}

describe("a hint", () => {
  it.each([
    ["protocol", "n1"],
    ["page", "tab"],
  ])("names the branch of a package that only the failing runs of a %s take", async (name, node) => {
    const { out, failure, read } = await run(name);
    const { failing, passing, places } = failure.hint;
    const inFile = (place) => Number(place.line.split(":")[1]);
    expect(places.toSorted((a, b) => inFile(a) - inFile(b))).toMatchObject([
      { function: "replace", line: "node_modules/store/index.js:3", node, inFailing: failing, inPassing: 0 },
      { function: "add", line: "node_modules/store/index.js:8", node, atUs: places[0].atUs },
      { function: "checked", inFailing: failing },
      { function: "same", line: "node_modules/store/index.js:18", inFailing: failing },
    ]);
    expect(read("timeline.txt")).toContain((places[0].atUs / 1000).toFixed(3));
    for (const text of [out, read("story.txt")]) {
      expect(text).toContain("Where failing runs differ (the mistake may lie earlier, or in your own code):");
      expect(text).toContain(
        `A block on each of these lines ran in all ${failing} failing variations of this run, and in none of ${passing} passing ones`,
      );
    }
    if (name !== "protocol") return;
    const again = await type(folder, "replay", join(failure.folder, "counterexample.yaml"), "--explain", "--out", "again");
    expect(again.out).toContain(`all ${failing} failing variations of this run, and in none of ${passing} passing`);
    expect(again.out).toContain(failure.digest);
  });

  it("is left out without shrinking, and for an expected or a known failure", async () => {
    expect((await run("page", "--shrink", "none")).failure.hint).toBeUndefined();
    expect((await run("expected")).failure.hint).toBeUndefined();
    await run("protocol", "--baseline", "baseline.yaml", "--update-baseline");
    expect((await run("protocol", "--baseline", "baseline.yaml")).failure).toMatchObject({ baseline: "known" });
    expect(readFileSync(join(folder, "reports/summary.json"), "utf8")).not.toContain('"hint"');
  });
});
