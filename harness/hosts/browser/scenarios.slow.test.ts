import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { describe, expect, it } from "vitest";
import { causeOf } from "../../report/cause/cause.ts";
import { profilesSentence } from "../../report/servers/cause/apps/pages.ts";
import { asDrawn, withProfileLanes } from "../../report/servers/html/profiles.ts";
import { isTabFact } from "../../report/words/actors.ts";
import { runOnce } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { edits } from "../../workloads/edits/index.ts";
import { runPage, runPages } from "./testing/pages.ts";

/** A page that keeps its items in IndexedDB. `setUp` runs before the handlers are returned, and may replace `add` and `inspect`. */
const pageWith = (setUp = "", version = "1"): string => `import { runNode } from "seedquake/node";
  runNode(async (ctx) => {
    const done = (request) => new Promise((resolve, reject) => Object.assign(request, { onsuccess: () => resolve(request.result), onerror: reject }));
    const opening = indexedDB.open("db", ${version});
    opening.onupgradeneeded = ({ oldVersion }) => opening.result.createObjectStore(oldVersion === 0 ? "items" : "more");
    opening.onblocked = () => console.log("blocked");
    const db = await done(opening);
    const store = () => db.transaction("items", "readwrite").objectStore("items");
    let add = (item) => new Promise((resolve) => (store().put(1, item).transaction.oncomplete = resolve));
    let inspect;
    ${setUp}
    return {
      inspect,
      async onRequest(request) {
        const { f, item } = request.op;
        ctx.reply(request, f === "read" ? await done(db.transaction("items").objectStore("items").getAllKeys()) : await add(item));
      },
    };
  });`;

const editing = (more = {}, settings = {}) => ({
  workload: { edits: { operations: 6, within: "2s", mix: { add: 1 }, ...settings } },
  check: undefined,
  settle: "3s",
  ...more,
});

describe("tolerated", () => {
  it("does everything to tabs without a declaration, and a correct page passes", async () => {
    const results = await runPages({ page: pageWith(), role: { tabs: 3 }, faults: ["tolerated"], scenario: editing(), seeds: 8 });
    expect(results.map(({ run }) => run.verdict)).not.toContain("invalid");
    const words = results.flatMap(({ run }) => run.plan.faults.flatMap(({ id, fault }) => (run.effects[id] ? fault : [])));
    expect(words).toEqual(expect.arrayContaining(["terminate", "close", "kill", "hide", "pause", "offline"]));
    expect(words).not.toContain("full-disk");
    const aimed = results.flatMap(({ run }) => run.plan.faults.flatMap(({ moment }) => moment?.name ?? []));
    expect(new Set(aimed)).toEqual(new Set(["storage-commit", "overlapping-commit", "page-load", "lock-grant"]));
  });

  it("can aim between two transactions that overlap", async () => {
    const setUp = `console.log((await done(db.transaction("items").objectStore("items").getAllKeys())).join());
      await add("a");
      await Promise.all([add("b"), add("c")]);`;
    const faults = [{ terminate: "overlapping-commit", when: { fact: "overlapping-commit" }, for: "50ms" }];
    expect((await runPage({ page: pageWith(setUp), faults, scenario: editing() })).lines("tab")).toContain("a,b");
  });

  it("restarts no server for a page's sake", async () => {
    const server = 'import { createServer } from "node:http"; createServer().listen(80);';
    const { prepared } = await runPage({ page: pageWith(), server, faults: ["tolerated"], scenario: editing() });
    const stops = prepared.scenario.faults.filter(({ fault }) => /^(?:terminate|close|kill|power-cut)$/.test(fault));
    const targets = new Set(stops.flatMap(({ fault, item }) => Object(item)[fault]));
    expect(targets).toEqual(new Set(["tab", "storage-commit", "overlapping-commit", "page-load", "lock-grant"]));
  });
});

describe("edits", () => {
  it("finds what only reopening the tabs shows", async () => {
    const page = `import { runNode } from "seedquake/node";
      const items = [];
      runNode((ctx) => ({ onRequest: (request) => ctx.reply(request, request.op.f === "read" ? items : items.push(request.op.item)) }));`;
    expect((await runPage({ page, scenario: editing() })).run.violation?.sentence).toContain("closed and reopened");
  });

  it("opens no tab again before all have closed", async () => {
    const setUp = 'addEventListener("beforeunload", () => {});';
    const { run } = await runPage({ page: pageWith(setUp), role: { tabs: 3 }, scenario: editing() });
    const ends = run.trace.filter(({ kind }) => kind === "crash" || kind === "restart").map(({ kind }) => kind);
    expect(ends).toEqual(["crash", "crash", "crash", "restart", "restart", "restart"]);
  });

  describe("with a page that saves in the background", () => {
    const verdictOf = async (onAbort: string, faults: object[]) => {
      const setUp = `add = (item) => void (store().put(1, item).transaction.onabort = () => ${onAbort});`;
      const scenario = editing({}, { saved: "after 200ms" });
      return (await runPage({ page: pageWith(setUp), role: { tabs: 2 }, faults, scenario })).run.verdict;
    };

    it("demands no edit of a tab that ends while the quota is used up", async () => {
      const faults = [
        { "full-disk": "tab2", at: "1ms", for: "1999ms" },
        { terminate: "tab1", at: "1900ms", for: "1ms" },
      ];
      expect(await verdictOf("setTimeout(add, 50, item)", faults)).toBe("valid");
    });

    it("demands a retry once there is space", async () => {
      expect(await verdictOf("{}", [{ "full-disk": "tab2", at: "1ms", for: "1h" }])).toBe("invalid");
    });
  });

  it("says that tabs of one profile test no server", async () => {
    const server = 'import { createServer } from "node:http"; createServer().listen(80);';
    const { run } = await runPage({ page: pageWith(), role: { tabs: 2 }, server, scenario: editing() });
    expect(JSON.stringify(run)).toContain("synchronization through a server, because all tabs share one profile");
  });

  describe("a new schema", () => {
    const upgrading = (setUp: string) =>
      runPage({
        page: pageWith(`console.log("version", db.version); ${setUp}`, "Number(process.env.VERSION)"),
        role: { tabs: 2 },
        faults: [{ upgrade: "tab1", at: "500ms" }],
        scenario: editing({ env: { VERSION: "2" }, old: { env: { VERSION: "1" } } }),
      });

    it("is blocked by an old tab that keeps its connection", async () => {
      const { lines, run } = await upgrading("");
      expect([lines("tab1"), lines("tab2")]).toEqual([["version 1", "blocked"], ["version 1"]]);
      expect(run.violation?.sentence).toMatch(/tab1 was not ready .* with the new version/);
    });

    it("is not rolled back by default, since the old script cannot open the new database", async () => {
      const page = pageWith("db.onversionchange = () => { db.close(); location.reload(); };");
      const scenario = editing({ env: { VERSION: "2" }, old: { env: { VERSION: "1" } } });
      const { run, prepared } = await runPage({ page, role: { tabs: 3 }, scenario });
      expect(run.verdict).toBe("valid");
      const faults = Array.from({ length: 40 }, (_, seed) => prepared.plan(seed + 2).faults).flat();
      expect(faults.filter(({ fault }) => fault === "upgrade")).toHaveLength(40);
      expect(faults.filter(({ params }) => params.rollback)).toEqual([]);
    });

    it("reaches an old tab that reloads itself", async () => {
      const { lines, run } = await upgrading("db.onversionchange = () => { db.close(); location.reload(); };");
      expect(lines("tab2").slice(0, 2)).toEqual(["version 1", "version 2"]);
      expect(run.verdict).toBe("valid");
    });

    it("is in the story of a tab that reloads itself", async () => {
      const { run } = await upgrading(
        `db.onversionchange = () => { db.close(); location.reload(); }; if (db.version === 2) add = () => {};`,
      );
      const steps = causeOf(run, edits, undefined, true)!.steps.filter(({ who }) => who === "tab2");
      expect(steps.map(({ text }) => text)).toEqual(
        expect.arrayContaining(["(old) reloads itself", "starts with the new version"]),
      );
    });
  });
});

describe("one-at-a-time", () => {
  const leading = (options: string): string => `import { runNode } from "seedquake/node";
    let isLeader = false;
    navigator.locks.request("leader", ${options}, (lock) => (isLeader = lock !== null) && new Promise(() => {}));
    runNode((ctx) => ({ onRequest: (request) => ctx.reply(request, 0), inspect: () => ({ isLeader }) }));`;
  const sentenceOf = async (options: string, invariant: object) => {
    const invariants = [{ "one-at-a-time": "isLeader", ...invariant }];
    const faults = [{ close: "lock-grant", reopen: false, at: "1s", for: "1ms" }];
    const scenario = { invariants, settle: "3s" };
    return (await runPage({ page: leading(options), role: { profiles: 2, tabs: 2 }, faults, scenario })).run.violation?.sentence;
  };

  it("holds for each profile", async () => {
    expect(await sentenceOf("{}", { per: "profile", "at-least-one": "end" })).toBeUndefined();
    expect(await sentenceOf("{}", {})).toMatch(/tab\d and tab\d both had/);
    expect(await sentenceOf('{ mode: "shared" }', { per: "profile" })).toMatch(/tab[12] and tab[12]|tab[34] and tab[34]/);
  });

  it.each(["isLeader", "role.isLeader"])("does not count %s of a page that has been unloaded", async (subject) => {
    const page = `import { runNode } from "seedquake/node";
      runNode((ctx) => {
        let isLeader = false;
        navigator.locks.request("leader", () => {
          isLeader = true;
          ctx.fact("role", { isLeader });
          return new Promise((resolve) => addEventListener("pagehide", resolve));
        });
        return { onRequest: (request) => ctx.reply(request, 0), inspect: () => ({ isLeader }) };
      });`;
    const faults = [{ close: "lock-grant", every: "100ms", for: "10ms" }];
    const scenario = { invariants: [{ "one-at-a-time": subject, per: "profile" }] };
    expect((await runPage({ page, role: { tabs: 2 }, faults, scenario })).run.violation?.sentence).toBeUndefined();
  });

  it("is untested if no profile has two tabs", async () => {
    const scenario = { invariants: [{ "one-at-a-time": "isLeader", per: "profile" }] };
    const { run } = await runPage({ page: leading("{}"), role: { profiles: 2 }, scenario });
    expect(JSON.stringify(run)).toContain("a profile with two tabs");
  });

  it.each([{}, { at: "end" }])("can demand a leader at the end, with %j", async (more) => {
    const once = "{ ifAvailable: true }";
    expect(await sentenceOf(once, { per: "profile", ...more })).toBeUndefined();
    expect(await sentenceOf(once, { per: "profile", "at-least-one": "end", ...more })).toMatch(
      /no tab of profile\d had isLeader true/,
    );
  });
});

describe("a report", { tags: "gate" }, () => {
  const setUp = `const channel = new BroadcastChannel("c");
    navigator.locks.request("l", () => {});
    add = (item) => { channel.postMessage(item); addEventListener("pagehide", () => store().put(1, item)); };`;
  const failing = () =>
    runPage({
      page: pageWith(setUp),
      role: { tabs: 2 },
      faults: [{ terminate: "all", at: "1999ms", for: "1ms" }],
      scenario: editing({}, { operations: 1 }),
    });

  it("tells a story of transactions, loads and locks", async () => {
    const { run } = await failing();
    const story = causeOf(run, edits, undefined, true)!.steps.map(({ text }) => text);
    expect(story).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^is reloaded, and loads again after/),
        expect.stringMatching(/^a transaction in db is aborted, because its tab was reloaded: put "\w+" in items \(page.js:8\)$/),
        "loads the page again",
        'gets the lock "l" (page.js:12)',
      ]),
    );
  });

  it("names the page's line for a transaction that a package begins later", async () => {
    const files = {
      "node_modules/later/package.json": "{}",
      "node_modules/later/index.js": `exports.put = (db, key) => void Promise.resolve().then(() => db.transaction("items", "readwrite").objectStore("items").put(1, key));`,
    };
    const page = `import { put } from "later"; ${pageWith("put(db, 0); add = (item) => put(db, item);")}`;
    const { run } = await runPage({ page, files, scenario: editing({}, { operations: 1 }) });
    const commit = run.trace.filter(isTabFact).findLast(({ name }) => name === "storage-commit");
    expect(commit?.page.line).toMatch(/page.js:11$/);
  });

  it("keeps the line that has called a helper in another file", async () => {
    const files = {
      "helper.js": `export const put = (db, key) => db.transaction("items", "readwrite").objectStore("items").put(1, key);`,
    };
    const page = `import { put } from "./helper.js"; ${pageWith("add = (item) => void put(db, item);")}`;
    const { run } = await runPage({ page, files, scenario: editing({}, { operations: 1 }) });
    const commit = run.trace.filter(isTabFact).findLast(({ name }) => name === "storage-commit");
    expect(commit?.page).toMatchObject({
      line: expect.stringMatching(/helper.js:1$/),
      caller: expect.stringMatching(/page.js:11$/),
    });
  });

  it("has a lane for the storage of each profile", async () => {
    const { trace } = (await failing()).run;
    const lanes = ["tab1", "server", "tab2"].map((id) => ({ id, kind: "server", role: "" }) as const);
    expect(withProfileLanes(lanes, trace).map(({ id }) => id)).toEqual(["tab1", "tab2", "profile1", "server"]);
    const stored = trace.map(asDrawn).filter(({ node }) => node === "profile1");
    expect(stored).toContainEqual(
      expect.objectContaining({ name: expect.stringMatching(/^tab\d fails to write items: a transaction in db is aborted/) }),
    );
  });

  it("shows a broadcast that a tab has missed", async () => {
    const page = pageWith(`const channel = new BroadcastChannel("c");
      const save = add;
      add = async (item) => { await save(item); channel.postMessage(item); addEventListener("pagehide", () => store().clear().transaction.commit()); };`);
    const faults = [{ kill: "tab2", between: "handlers", at: "1ms", for: "1998ms" }];
    const { run } = await runPage({ page, role: { tabs: 2 }, faults, scenario: editing() });
    expect(causeOf(run, edits)!.steps.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/^broadcasts '\w+' on "c".*tab2 is not listening$/),
    );
  });

  it("marks the line that saved a lost item, and says which tabs share a profile", async () => {
    const page = pageWith(`const save = add;
      add = (item) => (localStorage.setItem("time", Date.now()), save(item).then(() => store().clear()));`);
    const { run } = await runPage({ page, role: { tabs: 2, profiles: 2 }, scenario: editing() });
    const cause = causeOf(run, edits)!;
    const marks = cause.steps.flatMap((step) => (step.weight === "fact" ? (step.marks ?? []) : []));
    expect(marks).toEqual([
      { site: expect.stringMatching(/page\.js:9/), says: expect.stringContaining(`put "${run.violation!.data!["item"]}"`) },
    ]);
    const stepsOf = (...tabs: string[]) => tabs.map((who) => ({ ...cause.steps[0]!, who }));
    expect(profilesSentence(run, stepsOf("tab4", "tab1", "tab3"))).toBe("tab3 and tab4 are tabs of profile2.");
    expect(profilesSentence(run, stepsOf("tab1", "tab3"))).toBeUndefined();
  });
});

describe("a replica that never comes to rest", () => {
  const savesNothing = "add = () => {};";
  /** In these periods, the page and the server reply to each other. With `sendsByTimer`, the server sends a message every 7 ms instead. */
  const busy = (periods: [number, number][], setUp = savesNothing, settle?: string, sendsByTimer = false) =>
    runPage({
      page: pageWith(`${setUp}
        if (${sendsByTimer}) fetch("/stream").then(({ body }) => body.pipeTo(new WritableStream()));
        else (async () => { while (performance.now() < 30_000) await (await fetch("/")).text(); })();`),
      server: `import { createServer } from "node:http";
        const isBusy = () => ${JSON.stringify(periods)}.some(([from, until]) => performance.now() >= from && performance.now() < until);
        createServer(({ url }, response) => {
          if (url === "/") return isBusy() ? response.end() : setTimeout(() => response.end(), 1_000);
          const timer = setInterval(() => (isBusy() ? response.write("x") : clearInterval(timer)), 7);
          response.on("close", () => clearInterval(timer));
        }).listen(80);`,
      scenario: editing({ settle }),
    });

  it("gets its verdict if a timer causes its messages", async () => {
    expect((await busy([[0, 30_000]], savesNothing, undefined, true)).run.violation?.code).toBe("lost");
  });

  it("ends its run without a verdict 20 s after the last edit, also if a long outage has extended the settle time", async () => {
    const { run, prepared } = await busy([[0, 30_000]]);
    expect(run).toMatchObject({ verdict: "unknown", unknown: expect.stringContaining("tab has received at least 120 messages") });
    expect(Math.floor(run.virtualUs / 1e6)).toBe(22);
    const plan = { ...run.plan, longOutage: { timerUs: 1_000_000 } };
    expect((await inMacrotask(() => runOnce(prepared, run.seed, { plan }))).unknown).toBe(run.unknown);
  });

  it("gets its verdict if it rests in between, or if the scenario has a longer settle time", async () => {
    const periods: [number, number][] = [
      [0, 15_000],
      [18_000, 30_000],
    ];
    expect((await busy(periods)).run.violation?.code).toBe("lost");
    expect((await busy([[0, 30_000]], savesNothing, "3m")).run.violation?.code).toBe("lost");
  });

  it("gets its verdict if the replicas agree, or if only its timers keep it busy", async () => {
    expect((await busy([[0, 30_000]], "")).run.verdict).toBe("valid");
    const timer = "const timer = setInterval(() => {}, 5); setTimeout(() => clearInterval(timer), 30_000);";
    expect((await busy([], savesNothing + timer)).run.violation?.code).toBe("lost");
  });
});

it("only an app with a page loads the browser's code", { tags: "gate" }, () => {
  const harness = join(import.meta.dirname, "../..");
  const importersOf = (pattern: string): string[] =>
    globSync("**/*.ts", { cwd: harness, ignore: ["**/*.test.ts", "**/testing/**", "dev/**", "hosts/browser/**"] }).filter(
      (file) =>
        new RegExp(`^import (?!type )[^;]*from "[^"]*${pattern}[^"]*";`, "m").test(readFileSync(join(harness, file), "utf8")),
    );
  expect(importersOf("/browser/").sort()).toEqual(["hosts/apps/prepare-page.ts", "hosts/apps/roles/page.ts"]);
  expect(importersOf("(?:prepare-page|roles/page)\\.ts")).toEqual([]);
});
