import { describe, expect, it } from "vitest";
import { runPage, runPages } from "./testing/pages.ts";

const logEvents = `
  for (const type of ["DOMContentLoaded", "load", "pageshow", "beforeunload", "pagehide", "visibilitychange", "unload", "blur", "focus", "online", "offline"])
    addEventListener(type, () => console.log(type));`;
const counting = `
  sessionStorage.loads = Number(sessionStorage.loads ?? 0) + 1;
  localStorage.loads = Number(localStorage.loads ?? 0) + 1;
  console.log(sessionStorage.loads, localStorage.loads);`;
const loading = ["DOMContentLoaded", "load", "pageshow"];
const leaving = ["beforeunload", "pagehide", "visibilitychange", "unload"];
const withDatabase = `
  const opening = indexedDB.open("db");
  opening.onupgradeneeded = () => opening.result.createObjectStore("s");
  const db = await new Promise((resolve) => (opening.onsuccess = () => resolve(opening.result)));
  const store = () => db.transaction("s", "readwrite").objectStore("s");
  const put = (key) => new Promise((resolve) => (store().put(1, key).transaction.oncomplete = resolve));
  const keys = await new Promise((resolve) => (store().getAllKeys().onsuccess = (event) => resolve(event.target.result)));
  console.log(keys.join() || "none");`;

describe("the life of a tab", () => {
  it.each([
    ["terminate", leaving, "2 2"],
    ["close", leaving, "1 2"],
    // The only tab of a profile takes its browser with it.
    ["kill", [], "2 1"],
    ["power-cut", [], "2 1"],
  ])("%s fires its events, and keeps what a browser keeps", async (fault, events, counts) => {
    const item = { [fault]: "tab", at: "1s", for: "100ms", ...(events.length === 0 && { between: "handlers" }) };
    if (fault === "power-cut") item.unsynced = "lost";
    const { lines, run } = await runPage({ page: logEvents + counting, faults: [item] });
    expect(lines("tab")).toEqual(["1 1", ...loading, ...events, counts, ...loading]);
    expect(run.verdict).toBe("valid");
  });

  it("reloads itself, and finishes the transaction that it has just begun", async () => {
    const page = `${withDatabase} if (keys.length === 0) { put("a"); location.reload(); }`;
    for (const { lines } of await runPages({ page, seeds: 5 })) expect(lines("tab")).toEqual(["none", "a"]);
  });

  it.each([
    ["location.href = location.href", ["1 1", "2 2"]],
    ['window.location = "/"', ["1 1", "2 2"]],
    ['location.hash = "a"; console.log(location.href)', ["1 1", "https://app.test/#a"]],
  ])("acts on %s", async (code, expected) => {
    const { lines } = await runPage({ page: `${counting} if (localStorage.loads === "1") { ${code}; }` });
    expect(lines("tab")).toEqual(expected);
  });

  it("gets no verdict if it navigates elsewhere", async () => {
    const { run } = await runPage({ page: 'location.pathname = "/login";' });
    expect(run.unknown).toContain("navigates to https://app.test/login");
  });

  it("loses a write in pagehide at a reload, and mostly keeps it at a close", async () => {
    const page = `${withDatabase} addEventListener("pagehide", () => put("a"));`;
    const results = async (fault: string) =>
      (await runPages({ page, faults: [{ [fault]: "tab", at: "1s", for: "50ms" }], seeds: 20 })).map(
        ({ lines }) => lines("tab")[1],
      );
    expect(new Set(await results("terminate"))).toEqual(new Set(["none"]));
    expect(new Set(await results("close"))).toEqual(new Set(["none", "a"]));
  });

  it.each(["terminate", "kill"])("%s at a commit falls before the next transaction", async (fault) => {
    const page = `${withDatabase} if (keys.length === 0) setTimeout(async () => { for (const key of "abc") await put(key); }, 500);`;
    const faults = [{ [fault]: "storage-commit", when: { fact: "storage-commit", from: "400ms", nth: 2 }, for: "50ms" }];
    for (const { lines } of await runPages({ page, faults, seeds: 5 })) expect(lines("tab")).toEqual(["none", "a,b"]);
  });

  it("gives a hidden tab no frames, and its timers once a second", async () => {
    const page = `${logEvents}
      setInterval(() => console.log("tick"), 400);
      setTimeout(() => requestAnimationFrame(() => console.log("frame")), 700);`;
    const { timed } = await runPage({ page, faults: [{ hide: "tab", at: "500ms", for: "2s" }], forMs: 2_600 });
    expect(timed("tab").slice(3, 12)).toEqual([
      ...["400 tick", "600 blur", "600 visibilitychange", "1000 tick", "2000 tick"],
      ...["2500 visibilitychange", "2500 focus", "2500 tick", "2512 frame"],
    ]);
  });

  it("leaves tabs closed, but not the last one of a profile", async () => {
    const faults = [{ close: "all", reopen: false, at: "1s", for: "100ms" }];
    const { lines, run } = await runPage({ page: 'console.log("loaded")', role: { profiles: 2, tabs: 2 }, faults });
    expect(["tab1", "tab2", "tab3", "tab4"].map((tab) => lines(tab).length)).toEqual([1, 2, 1, 2]);
    expect(run.verdict).toBe("valid");
  });

  it("delays the tasks of a paused tab", async () => {
    const page = `const channel = new BroadcastChannel("c");
      channel.onmessage = ({ data }) => console.log(data);
      if (process.env.HOSTNAME === "tab1") setTimeout(() => channel.postMessage("hello"), 500);`;
    const { timed } = await runPage({ page, role: { tabs: 2 }, faults: [{ pause: "tab2", at: "100ms", for: "1s" }] });
    expect(timed("tab2")).toEqual([expect.stringMatching(/^110\d hello$/)]);
  });

  it("gives the tabs of a profile one wall clock", async () => {
    const page = "const start = Date.now(); setTimeout(() => console.log(Math.round((Date.now() - start) / 1000)), 1000);";
    const faults = [{ "clock-jump": "tab1", by: "60s", at: "500ms" }];
    const { lines } = await runPage({ page, role: { profiles: 2, tabs: 2 }, faults });
    expect(["tab1", "tab2", "tab3"].flatMap(lines)).toEqual(["61", "61", "1"]);
  });

  it("exceeds the quota of the whole profile under full-disk", async () => {
    const page = `${withDatabase} if (process.env.HOSTNAME === "tab2") setTimeout(() => {
      try { localStorage.a = 1; } catch (error) { console.log(error.name); }
      store().put(1, "a").transaction.onabort = (event) => console.log(event.target.error.name);
    }, 500);`;
    const { lines } = await runPage({ page, role: { tabs: 2 }, faults: [{ "full-disk": "tab1", at: "100ms", for: "1s" }] });
    expect(lines("tab2")).toEqual(["none", "QuotaExceededError", "QuotaExceededError"]);
  });
});

describe("errors", () => {
  const page = `
    window.onerror = (message) => void console.log(message);
    addEventListener("unhandledrejection", (event) => console.log("rejected", event.reason.message));
    setTimeout(() => { throw new Error("one"); }, 10);
    setTimeout(() => Promise.reject(new Error("two")), 20);
    setTimeout(() => console.log("alive"), 30);`;

  it("end no tab", async () => {
    const { lines, run } = await runPage({ page });
    expect(lines("tab")).toEqual(["Uncaught Error: one", "rejected two", "alive"]);
    expect(run.violation?.sentence).toContain("has an uncaught error: Error: one");
  });

  it.each([
    ['fetch("http://server:3000/")', "valid"],
    ['fetch("http://server:3000/").catch((cause) => { throw new Error("no sync", { cause }); })', "valid"],
    ['throw new TypeError("status 503")', "valid"],
    ["undefined.retry()", "invalid"],
    ['new WebSocket("ws://server:3000/").send("x")', "invalid"],
  ])("after a fault, depend on their cause: %s", async (code, verdict) => {
    const server = 'import http from "node:http";\nhttp.createServer((_, response) => response.end()).listen(3000);';
    const faults = [{ kill: "server", at: "500ms", for: "1s" }];
    const { run } = await runPage({ page: `setTimeout(() => {\n${code};\n}, 1000);`, server, faults });
    expect(run.verdict).toBe(verdict);
    expect(run.observations?.map((one) => one.code)).toContain(verdict === "valid" ? "excused-error" : "uncaught-error");
  });

  it.each([
    ["3s", "valid"],
    ["100ms", "invalid"],
  ])("of an aborted transaction are excused only during a fault: %s", async (duration, verdict) => {
    const page = `const open = indexedDB.open("db", 1);
      open.onupgradeneeded = () => open.result.createObjectStore("s");
      setTimeout(() => {
        const put = open.result.transaction("s", "readwrite").objectStore("s").put(1, 1);
        put.onerror = () => Promise.reject(put.error);
        put.transaction.abort();
      }, 1800);`;
    const server = 'import http from "node:http";\nhttp.createServer((_, response) => response.end()).listen(3000);';
    const { run } = await runPage({ page, server, faults: [{ pause: "server", at: "200ms", for: duration }] });
    expect(run.verdict).toBe(verdict);
    expect(run.observations?.map((one) => one.code)).toContain(verdict === "valid" ? "excused-error" : "uncaught-error");
  });

  const slow = '(signal) => fetch("http://server:3000/slow", { signal })';
  const locked = '(signal) => navigator.locks.request("a", () => navigator.locks.request("a", { signal }, () => {}))';
  const cancelled = "() => { const own = new AbortController(); own.abort(); own.signal.throwIfAborted(); }";
  const stolen =
    '() => { navigator.locks.request("a", () => new Promise(() => {})); navigator.locks.request("a", { steal: true }, () => {}); }';
  const restart = { kill: "server", at: "200ms", for: "100ms" };
  const [before, during, inside] = [
    { at: "200ms", for: "100ms" },
    { at: "200ms", for: "3s" },
    { at: "1550ms", for: "50ms" },
  ];

  it.each([
    ...[slow, locked, cancelled, stolen].flatMap((wait) => [
      [wait, before, true, "invalid"] as const,
      [wait, during, true, "valid"] as const,
    ]),
    [slow, inside, true, "valid"],
    [locked, inside, true, "valid"],
    [slow, before, false, "valid"],
    [slow, restart, true, "valid"],
    [locked, restart, true, "invalid"],
  ] as const)(
    "of an abort are excused only if a fault may have delayed the wait: %s, %j, %s",
    async (wait, when, asks, verdict) => {
      const page = `if (${asks}) setTimeout(() => fetch("http://server:3000/"), 1000);
      setTimeout(() => (${wait})(AbortSignal.timeout(1200)), 1500);`;
      const server = `import http from "node:http";
      http.createServer(({ url }, r) => setTimeout(() => r.end(), url === "/slow" ? 2000 : 200)).listen(3000);`;
      const { run } = await runPage({ page, server, faults: ["kill" in when ? when : { pause: "server", ...when }] });
      expect(run.verdict).toBe(verdict);
      expect(run.observations?.map((one) => one.code)).toContain(verdict === "valid" ? "excused-error" : "uncaught-error");
    },
  );

  it("can be forbidden", async () => {
    const { run } = await runPage({ page, scenario: { invariants: [{ never: "uncaught-error" }] } });
    expect(run.violation?.sentence).toContain("Error: one");
    expect(run.violation?.family).toBe("invariant");
    expect(run.observations ?? []).toEqual([]);
  });

  it("are named by their first line that has text", async () => {
    const page = 'throw { toString: () => "\\n  first\\n  second" };';
    const { run } = await runPage({ page, scenario: { invariants: [{ never: "uncaught-error" }] } });
    expect(run.violation?.sentence).toContain('"first"');
  });

  it("are not reported again to a listener that throws", async () => {
    const { lines } = await runPage({ page: 'addEventListener("error", () => { console.log("once"); throw 2; }); throw 1;' });
    expect(lines("tab")).toEqual(["once"]);
  });

  it.each([
    ["new SpeechSynthesisUtterance()", "SpeechSynthesisUtterance"],
    ["new self.AudioContext()", "AudioContext"],
    ["const { DOMParser: X } = globalThis; new X()", "DOMParser"],
    ['navigator.clipboard\n.writeText("w")', "navigator.clipboard"],
    ['setTimeout(() => document.body.append("x"), 500)', "document.body"],
    ['try { new AudioContext(); } catch (cause) { throw new Error("no engine", { cause }); }', "AudioContext"],
  ])("give no verdict for %s", async (page, api) => {
    const { run } = await runPage({ page });
    expect(run.verdict).toBe("unknown");
    expect(run.unknown).toContain(`the page needs ${api} (`);
  });

  it("are the page's own if they only follow a feature test", async () => {
    const page = `console.log(typeof Geolocation, "usb" in navigator, "AudioContext" in self, document.body);${"\nself.n++;".repeat(4)}\nundefined.x;`;
    const { run, lines } = await runPage({ page, scenario: { invariants: [{ never: "uncaught-error" }] } });
    expect(lines("tab")).toEqual(["undefined false false undefined"]);
    expect(run.verdict).toBe("invalid");
  });

  it.each(["new AudioContext()", 'new MouseEvent("click")', "new PerformanceObserver(() => {})", "document.domain.length"])(
    "cost a violation its verdict if the page has caught the error of %s",
    async (use) => {
      const page = `try { ${use}; } catch {}\nthrow 1;`;
      const { run } = await runPage({ page, scenario: { invariants: [{ never: "uncaught-error" }] } });
      expect(run.verdict).toBe("unknown");
    },
  );

  it.each([
    [
      'try { history.replaceState(null, ""); } catch {}',
      "unknown",
      { code: "unsupported-api", place: expect.stringMatching(/:1$/) },
    ],
    ["const W = self.AudioContext; try { new W(); } catch {}", "valid", { code: "absent-feature", item: "AudioContext" }],
    ['if (typeof AudioContext === "function") new AudioContext();', "valid", { code: "absent-feature", item: "AudioContext" }],
  ])("are observed in %s", async (page, verdict, observation) => {
    expect((await runPage({ page })).run).toMatchObject({ verdict, observations: [observation] });
  });

  it("do not come from a polyfill, which neither another tab nor the server sees", async () => {
    const print = "try { console.log(String(Geolocation)); } catch (error) { console.log(error.name); }";
    const page = `if (process.env.HOSTNAME === "tab1") self.Geolocation = 1;\nsetTimeout(() => { ${print} }, 100);`;
    const { lines } = await runPage({ page, role: { tabs: 2 }, server: `setInterval(() => { ${print} }, 2000);` });
    expect(["tab1", "tab2", "server"].map((node) => lines(node)[0])).toEqual(["1", "undefined", "ReferenceError"]);
  });
});
