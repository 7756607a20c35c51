/** What a browser loses when it is killed or loses power, and what that means for the saved edits. */

import { describe, expect, it } from "vitest";
import { runPage, runPages } from "./testing/pages.ts";

const withDatabase = `
  const opening = indexedDB.open("db");
  opening.onupgradeneeded = () => opening.result.createObjectStore("s").createIndex("length", "length");
  const db = await new Promise((resolve) => (opening.onsuccess = () => resolve(opening.result)));
  const store = (durability) => db.transaction("s", "readwrite", { durability }).objectStore("s");
  const ended = (request) => new Promise((resolve) => (request.transaction.oncomplete = () => resolve(request.result)));
  const stored = () => ended(db.transaction("s").objectStore("s").index("length").getAll());`;

/** At its first load, tab1 writes the number of each second to all three storages. At its second, it prints what is left. */
const counting = (durability = "undefined") => `${withDatabase}
  if (process.env.HOSTNAME === "tab1" || process.env.HOSTNAME === "tab") {
    if (sessionStorage.hasLoaded) console.log(localStorage.n ?? "-", document.cookie || "-", (await stored()).join() || "-");
    else {
      let n = 0;
      setInterval(() => {
        localStorage.n = ++n;
        document.cookie = "n=" + n;
        store(${durability}).put(String(n), "n");
      }, 1000);
    }
    sessionStorage.hasLoaded = true;
  }`;

const at = (fault: object, atMs: number) => ({ ...fault, at: `${atMs}ms`, for: "500ms", between: "handlers" });

async function leftAfter(fault: object, atMs: number, durability?: string, seeds = 1): Promise<string[]> {
  const runs = await runPages({
    page: counting(durability),
    role: { tabs: 2 },
    faults: [at(fault, atMs)],
    forMs: atMs + 2_000,
    seeds,
  });
  return runs.map(({ lines }) => lines("tab1").join());
}

describe("a kill", () => {
  // After 14 s of such writes, Chromium had those of the first 5 s in localStorage, no cookie, and every commit.
  it.each([
    [4_500, "- - 4"],
    [14_500, "5 - 14"],
    [45_500, "5 n=30 45"],
    [62_500, "59 n=60 62"],
  ])("of the browser after %i ms leaves %s", async (atMs, left) => {
    const [found] = await leftAfter({ kill: "profile1" }, atMs);
    // A write at the very end of a batch may fall into either.
    const numbers = (text: string) => text.split(" ").map((one) => Number(one.replace("n=", "").replace("-", "0")));
    for (const [i, n] of numbers(left).entries()) expect(numbers(found!)[i]! - n).toBeOneOf(n === 0 || i === 2 ? [0] : [0, 1]);
  });

  it.each(["kill", "power-cut"])("(%s) of one of two tabs loses nothing", async (fault) => {
    expect(await leftAfter({ [fault]: "tab1" }, 4_500)).toEqual(["4 n=4 4"]);
  });

  it("that is aimed at the only tab spares its browser", async () => {
    const faults = [{ kill: "storage-commit", when: { fact: "storage-commit", from: "2500ms" }, for: "500ms" }];
    expect((await runPage({ page: counting(), faults, forMs: 5_000 })).lines("tab")).toEqual(["3 n=3 2"]);
  });

  it("loses nothing that was written before all tabs were closed", async () => {
    const page = `console.log(localStorage.n ?? "-"); localStorage.n = Number(localStorage.n ?? 0) + 1;`;
    const faults = [{ close: "profile1", at: "1s", for: "100ms" }, at({ kill: "profile1" }, 2_000)];
    expect((await runPage({ page, faults })).lines("tab")).toEqual(["-", "1", "1"]);
  });
});

describe("a power cut", () => {
  it("loses a varying number of the last commits", async () => {
    const left = await leftAfter({ "power-cut": "profile1" }, 4_500, undefined, 12);
    expect(new Set(left)).toEqual(new Set(["4 n=4 4", "- - 4", "- - 3", "- - -"]));
  });

  it.each([
    ["lost", '"relaxed"', "- - -"],
    ["kept", '"relaxed"', "- - 4"],
    ["lost", '"strict"', "- - 4"],
    ["lost", 'n === 2 ? "strict" : "default"', "- - 2"],
  ])("with unsynced: %s and the durability %s leaves %s", async (unsynced, durability, left) => {
    expect(await leftAfter({ "power-cut": "profile1", unsynced }, 4_500, durability)).toEqual([left]);
  });

  it("is described at the next load", async () => {
    const faults = [at({ "power-cut": "profile1", unsynced: "lost" }, 2_500)];
    const { run } = await runPage({ page: counting(), faults, forMs: 4_000 });
    expect(run.trace.flatMap((one) => (one.kind === "fact" && one.name === "storage-loss" ? one.page!.text : []))).toEqual([
      'finds that the browser of profile1 lost power before it had saved the last 2 writes to localStorage ("n"), the last 2 commits to IndexedDB (put "n" in s) and the last 2 changes of cookies (n)',
    ]);
  });
});

describe("an edit", () => {
  const verdicts = async (add: string, read: string, fault: object, seeds = 2) => {
    const page = `import { runNode } from "seedquake/node"; ${withDatabase}
      runNode((ctx) => ({
        async onRequest(request) {
          const { f, item } = request.op;
          if (f === "add") { ${add}; }
          ctx.reply(request, f === "read" ? ${read} : null);
        },
      }));`;
    const workload = { edits: { operations: 12, within: "4s", mix: { add: 1 } } };
    const scenario = { workload, check: "keeps-edits", settle: "15s" };
    return (await runPages({ page, faults: [at(fault, 3_000)], scenario, seeds })).map(
      ({ run }) => run.violation?.code ?? run.verdict,
    );
  };
  const powerCut = { "power-cut": "profile1", unsynced: "lost" };

  it.each([
    ['localStorage[item] = ""', "Object.keys(localStorage)", { kill: "profile1" }],
    ["await ended(store().put(item, item))", "await stored()", powerCut],
    ["await new Promise((resolve) => (store().put(item, item).onsuccess = resolve))", "await stored()", powerCut],
  ])("may vanish if the browser has discarded its write: %s", async (add, read, fault) => {
    expect(await verdicts(add, read, fault)).toEqual(["valid", "valid"]);
  });

  it("is missed in some runs although a discarded write came with it", async () => {
    const add = "localStorage.at = Date.now(); setTimeout(() => store().put(item, item), 2500)";
    expect(new Set(await verdicts(add, "await stored()", { kill: "profile1" }, 12))).toEqual(new Set(["valid", "lost"]));
  });

  it("must survive if the browser has only discarded other writes", async () => {
    const add = "setTimeout(() => (localStorage.at = Date.now()), 1); setTimeout(() => store().put(item, item), 2500)";
    expect(await verdicts(add, "await stored()", { kill: "profile1" })).toEqual(["lost", "lost"]);
  });
});
