/** What the probes cannot show: long times, upgrades, and the end of a whole browser. */

import { expect, test } from "vitest";
import { type PageRun, runPage } from "../../testing/pages.ts";

const register =
  'const container = navigator.serviceWorker; await container.register("/sw.js"); const { sync } = await container.ready;';

async function run(page: string, worker: string, options: Partial<PageRun> = {}) {
  const result = await runPage({ page: `${register} ${page}`, ...options, files: { "public/sw.js": worker, ...options.files } });
  const seconds = result.run.trace.flatMap((record) =>
    record.kind === "log" && record.event === undefined ? `${Math.round(record.atUs / 1e6)} ${record.message}` : [],
  );
  const facts = result.run.trace.flatMap((record) => (record.kind === "fact" && record.page?.worker ? record.page.text : []));
  return { ...result, seconds, facts };
}

const failing =
  'onsync = (event) => { console.log(event.tag, event.lastChance); event.waitUntil(Promise.reject(new Error("no"))); };';

test("a failed sync is retried after 5 and 15 more minutes, by a new thread", async () => {
  const { seconds, facts } = await run('sync.register("a");', failing, { forMs: 4_000_000 });
  expect(seconds).toEqual(["0 a false", "300 a false", "1200 a true"]);
  expect(facts.filter((text) => text === "is stopped, since it is idle")).toHaveLength(3);
  expect(facts).toContain('fails to handle the sync "a" (attempt 3 of 3) (Error: no); that was the last attempt');
});

test("a sync waits for the network, and needs no open tab", async () => {
  const faults = [
    { offline: "tab", at: "1s", for: "4s" },
    { close: "tab", at: "3s", for: "5s" },
  ];
  const { seconds } = await run('self.onoffline = () => sync.register("a");', failing, { faults, forMs: 10_000 });
  expect(seconds).toEqual(["5 a false"]);
});

test("a browser that was killed during a sync fires it again when it starts", async () => {
  const worker = "onsync = (event) => { console.log(event.tag); event.waitUntil(new Promise(() => {})); };";
  const page = 'if (!(await caches.has("once"))) { await caches.open("once"); sync.register("a"); }';
  const faults = [{ kill: "profile1", between: "handlers", at: "1s", for: "3s" }];
  expect((await run(page, worker, { faults, forMs: 10_000, role: { tabs: 2 } })).seconds).toEqual(["0 a", "4 a"]);
});

test("a browser that was killed during activate fires it again when it starts", async () => {
  const worker =
    "onactivate = (event) => { console.log(event.type); event.waitUntil(new Promise((end) => setTimeout(end, 2000))); };";
  const faults = [{ "power-cut": "tab", at: "1s", for: "3s" }];
  expect((await run("", worker, { faults, forMs: 10_000 })).seconds).toEqual(["0 activate", "4 activate"]);
});

test("timers do not keep a worker running, and waitUntil does for five minutes", async () => {
  const worker = `onmessage = (event) => { setInterval(() => console.log(event.data), event.data * 1000);
    if (event.data > 100) event.waitUntil(new Promise(() => {})); };`;
  const page =
    "const { active } = await container.ready; active.postMessage(20); setTimeout(() => active.postMessage(140), 100_000);";
  expect((await run(page, worker, { forMs: 700_000 })).seconds).toEqual(["20 20", "240 140", "380 140"]);
});

/** Both versions have the same page and the same script, which imports a file that differs. */
function upgrade(onInstall: string, faults: object[], name = '"version.js"') {
  const page = `${register} setInterval(async () => console.log(await (await fetch("/version")).text()), 1000);`;
  const worker = `importScripts(${name}); oninstall = () => { ${onInstall} }; onactivate = () => clients.claim();
    onfetch = (event) => event.respondWith(new Response(version));`;
  const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js", tabs: 2 } }, operate: () => 0 });`;
  const files = {
    "public/sw.js": worker,
    "public/version.js": 'var version = "new";',
    ...{ "old/package.json": '{ "type": "module" }', "old/test.app.js": app, "old/page.js": page },
    ...{ "old/public/sw.js": worker, "old/public/version.js": 'var version = "old";' },
  };
  const all = [{ upgrade: "all", at: "2500ms" }, ...faults];
  return runPage({ page, files, role: { tabs: 2 }, faults: all, forMs: 20_000, scenario: { old: { app: "./old/test.app.js" } } });
}

test("in an upgrade, the old worker serves the new pages until all have closed", async () => {
  const { timed } = await upgrade("", [{ close: "profile1", at: "15s", for: "1s" }]);
  const seen = timed("tab1").map((line) => line.split(" "));
  expect(seen.filter(([ms]) => Number(ms) < 15_000).length).toBeGreaterThan(10);
  for (const [ms, version] of seen) expect(version, ms).toBe(Number(ms) < 15_000 ? "old" : "new");
  expect(seen.at(-1)![1]).toBe("new");
});

test("an upgrade notices a change in a script whose name is computed", async () => {
  const { lines } = await upgrade("skipWaiting();", [], '"version" + ".js"');
  expect([lines("tab1")[0], lines("tab1").at(-1)]).toEqual(["old", "new"]);
});

test("with skipWaiting, the new worker takes over", async () => {
  expect((await upgrade("skipWaiting()", [])).lines("tab2").join(" ")).toMatch(/^(old )+(new ?)+$/);
});

test("another role of the origin does not bring the old worker back", async () => {
  const page = `${register} const registration = await container.ready;
    setInterval(async () => { await registration.update(); console.log(await (await fetch("/version")).text()); }, 1000);`;
  const workerOf = (version: string): string => `oninstall = () => skipWaiting(); onactivate = () => clients.claim();
    onfetch = (event) => event.respondWith(new Response("${version}"));`;
  const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js" }, admin: { page: "./page.js" } }, operate: () => 0 });`;
  const files = {
    ...{ "test.app.js": app, "public/sw.js": workerOf("new") },
    ...{ "old/package.json": '{ "type": "module" }', "old/test.app.js": app, "old/page.js": page },
    "old/public/sw.js": workerOf("old"),
  };
  const faults = [
    { upgrade: ["tab"], at: "2500ms" },
    { close: "admin", at: "8s", for: "100ms" },
  ];
  const { lines } = await runPage({ page, files, faults, forMs: 14_000, scenario: { old: { app: "./old/test.app.js" } } });
  for (const node of ["tab", "admin"]) expect(lines(node).join(" ")).toMatch(/^(old )+(new ?)+$/);
});

test.each(["shop", "admin"])(
  "a worker passes on the files of every role of its origin, also after %s is upgraded",
  async (first) => {
    const page = `${register} setInterval(async () => console.log(await (await fetch("/NAME.txt")).text()), 1500);`;
    const worker = "onactivate = () => clients.claim(); onfetch = (event) => event.respondWith(fetch(event.request));";
    const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { shop: { page: "./shop/page.js" }, admin: { page: "./admin/page.js" } }, operate: () => 0 });`;
    const ofRoles = ["shop", "admin"].flatMap((name) => [
      [`${name}/package.json`, '{ "type": "module" }'],
      [`${name}/page.js`, page.replace("NAME", name)],
      [`${name}/public/sw.js`, worker],
      [`${name}/public/${name}.txt`, name],
    ]);
    const current = [["package.json", '{ "type": "module" }'], ["test.app.js", app], ...ofRoles];
    const files = Object.fromEntries([...current, ...current.map(([name, text]) => [`old/${name}`, text])]);
    const [faults, scenario] = [[{ upgrade: [first], at: "2500ms" }], { old: { app: "./old/test.app.js" } }];
    const { lines } = await runPage({ page: "", files, faults, scenario, forMs: 6_000 });
    for (const role of ["shop", "admin"]) expect(lines(role).slice(0, 3)).toEqual([role, role, role]);
  },
);

async function runWithDeletedFile(response) {
  const page = `${register} setInterval(() => fetch("/gone.txt").then((one) => one.text(), () => "missing").then(console.log), 1000);`;
  const worker = `oninstall = () => skipWaiting(); onactivate = () => clients.claim();
    onfetch = (event) => event.respondWith(${response});`;
  const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js" }, admin: { page: "./page.js" } }, operate: () => 0 });`;
  const files = {
    ...{ "test.app.js": app, "public/sw.js": `${worker} // new` },
    ...{ "old/package.json": '{ "type": "module" }', "old/test.app.js": app, "old/page.js": page },
    ...{ "old/public/sw.js": worker, "old/public/gone.txt": "old" },
  };
  const [faults, scenario] = [[{ upgrade: ["tab"], at: "2500ms" }], { old: { app: "./old/test.app.js" } }];
  return runPage({ page, files, faults, scenario, forMs: 9_000 });
}

test.each([
  ["event.request.url", 0],
  ["event.request", 950],
  ["event.request.clone()", 950],
  ["new Request(event.request)", 950],
])("a new worker that fetches %s gets a deleted file for an old tab, but not for a new tab", async (argument, delayMs) => {
  const { lines, run } = await runWithDeletedFile(
    `new Promise((done) => setTimeout(done, ${delayMs})).then(() => fetch(${argument}))`,
  );
  expect(lines("admin").slice(0, 7)).toEqual(Array(7).fill("old"));
  expect(lines("tab").slice(0, 6).join(" ")).toMatch(/^(old )+(missing ?){3,}$/);
  expect(run.verdict).toBe("valid");
});

test("an old tab gets a deleted file that the worker fetches in the listener of another event", async () => {
  const { lines, run } = await runWithDeletedFile(`new Promise((done) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => done(fetch(event.request.url));
    setTimeout(() => port2.postMessage(0), 950);
  })`);
  expect(lines("admin").slice(0, 7)).toEqual(Array(7).fill("old"));
  // The new tab waits at the same time, so it gets the file too.
  expect(run.unknown).toContain("fetches /gone.txt by its URL while tabs of two versions wait for it");
});

test.each(["key", "key.url"])(
  "a cache keeps the versions of a file beside a module apart, and each %s deletes one",
  async (key) => {
    const page = `${register} const url = new URL("./data.txt", import.meta.url);
    setInterval(async () => console.log(await (await fetch(url)).text()), 1000);
    setTimeout(async () => {
      const cache = await caches.open("files");
      const keys = await cache.keys();
      for (const key of keys) await cache.delete(${key});
      console.log("entries:", keys.length, (await cache.keys()).length);
    }, 6250);`;
    const worker = `onactivate = () => clients.claim();
    onfetch = (event) => !event.request.url.endsWith(".txt") || event.respondWith(caches.open("files").then(async (cache) => {
      if (!(await cache.match(event.request))) await cache.add(event.request);
      return cache.match(event.request);
    }));`;
    const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js" }, admin: { page: "./page.js" } }, operate: () => 0 });`;
    const files = {
      ...{ "test.app.js": app, "public/sw.js": worker, "data.txt": "new" },
      ...{ "old/package.json": '{ "type": "module" }', "old/test.app.js": app, "old/page.js": page },
      ...{ "old/public/sw.js": worker, "old/data.txt": "old" },
    };
    const [faults, scenario] = [[{ upgrade: ["tab"], at: "2500ms" }], { old: { app: "./old/test.app.js" } }];
    const { lines } = await runPage({ page, files, faults, scenario, forMs: 8_000 });
    expect(lines("tab").slice(0, 5)).toEqual(["old", "old", "new", "new", "new"]);
    expect(lines("admin").slice(0, 7)).toEqual([...Array(6).fill("old"), "entries: 2 0"]);
  },
);

test.each(['const url = new URL("./data.txt", import.meta.url).href;', 'import url from "./data.txt?url";'])(
  "an old worker caches the new file whose URL a new page has sent: %s",
  async (declaration) => {
    const page = `${declaration} ${register}
    (await container.ready).active.postMessage({ urls: [url] });
    setTimeout(async () => console.log(await (await caches.match(url))?.text()), 1000);`;
    const worker = 'onmessage = (event) => event.waitUntil(caches.open("files").then((cache) => cache.addAll(event.data.urls)));';
    const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js" }, admin: { page: "./page.js" } }, operate: () => 0 });`;
    const files = {
      ...{ "test.app.js": app, "public/sw.js": worker, "data.txt": "new" },
      ...{ "old/package.json": '{ "type": "module" }', "old/test.app.js": app, "old/page.js": page },
      ...{ "old/public/sw.js": worker, "old/data.txt": "old" },
    };
    const [faults, scenario] = [[{ upgrade: ["tab"], at: "2500ms" }], { old: { app: "./old/test.app.js" } }];
    const { lines } = await runPage({ page, files, faults, scenario, forMs: 5_000 });
    expect(lines("tab").slice(0, 2)).toEqual(["old", "new"]);
  },
);

test.each(['const url = new URL("./task.js", import.meta.url);', 'import url from "./task.js?worker&url";'])(
  "a cache keeps the versions of a script apart, and each still starts its own worker: %s",
  async (declaration) => {
    const page = `${declaration} ${register} new Worker(url);
    setInterval(async () => console.log("fetched", /old|new/.exec(await (await fetch(url)).text())[0]), 1000);`;
    const worker = `onactivate = () => clients.claim();
    onfetch = (event) => !event.request.url.includes("task") || event.respondWith(caches.open("files").then(async (cache) => {
      if (!(await cache.match(event.request))) await cache.add(event.request);
      return cache.match(event.request);
    }));`;
    const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js" }, admin: { page: "./page.js" } }, operate: () => 0 });`;
    const files = {
      ...{ "test.app.js": app, "public/sw.js": worker, "task.js": 'console.log("new");' },
      ...{ "old/package.json": '{ "type": "module" }', "old/test.app.js": app, "old/page.js": page },
      ...{ "old/public/sw.js": worker, "old/task.js": 'console.log("old");' },
    };
    const [faults, scenario] = [[{ upgrade: ["tab"], at: "2500ms" }], { old: { app: "./old/test.app.js" } }];
    const { lines } = await runPage({ page, files, faults, scenario, forMs: 6_000 });
    expect(lines("tab").slice(0, 5)).toEqual(["old", "fetched old", "fetched old", "new", "fetched new"]);
    expect(lines("admin").slice(1, 6)).toEqual(Array(5).fill("fetched old"));
  },
);

test("an update still finds a script that the new version lacks", async () => {
  const page = `${register} const registration = await container.ready;
    setInterval(() => registration.update().then(() => "found", String).then(console.log), 1000);`;
  const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js", tabs: 2 } }, operate: () => 0 });`;
  const files = {
    "old/package.json": '{ "type": "module" }',
    "old/test.app.js": app,
    "old/page.js": page,
    "old/public/sw.js": "",
  };
  const [faults, scenario] = [[{ upgrade: ["tab1"], at: "1500ms" }], { old: { app: "./old/test.app.js" } }];
  const { lines } = await runPage({ page: "", files, role: { tabs: 2 }, faults, forMs: 6_000, scenario });
  expect(lines("tab2").slice(0, 4)).toEqual(["found", "found", "found", "found"]);
});

test("it handles the requests of a dedicated worker", async () => {
  const page = 'container.oncontrollerchange = () => new Worker("/own.js");';
  const worker =
    "onactivate = () => clients.claim(); onfetch = (event) => event.respondWith(clients.get(event.clientId).then(({ type }) => new Response(type)));";
  const files = { "public/own.js": 'fetch("/any").then((response) => response.text()).then(console.log);' };
  expect((await run(page, worker, { files })).lines("tab")).toEqual(["worker"]);
});

test("a handler that returns false cancels the event, so the request fails", async () => {
  const page = `container.oncontrollerchange = async () => {
    for (const name of ["false", "other"]) console.log(await fetch("/data.txt?" + name).then(({ status }) => status, String));
  };`;
  const worker = 'onactivate = () => clients.claim(); onfetch = ({ request }) => !request.url.endsWith("false");';
  const { lines } = await run(page, worker, { files: { "public/data.txt": "" } });
  expect(lines("tab")).toEqual(["TypeError: Failed to fetch", "200"]);
});

test("a full disk makes a write to a cache fail", async () => {
  const page =
    'const cache = await caches.open("c"); setTimeout(() => cache.put("/a", new Response("a")).catch(({ name }) => console.log(name)), 1500);';
  const { lines } = await runPage({ page, faults: [{ "full-disk": "tab", at: "1s", for: "1s" }] });
  expect(lines("tab")).toEqual(["QuotaExceededError"]);
});

test("a run that needs push has no verdict", async () => {
  const result = await run("(await container.ready).pushManager.subscribe();", "");
  expect(result.run.unknown).toContain("the page needs registration.pushManager");
});

test("after an upgrade, a worker that stays passes on the new files of the site", async () => {
  const page = `${register} const text = async (url) => (await fetch(url)).text();
    setInterval(async () => console.log(await text("/assets/config.txt"), await text(new URL("./beside.txt", import.meta.url))), 1000);`;
  const worker = "onactivate = () => clients.claim(); onfetch = (event) => event.respondWith(fetch(event.request));";
  const app = `import { defineApp } from "seedquake/app";
    export default defineApp({ roles: { tab: { page: "./page.js", tabs: 2 } }, operate: () => 0 });`;
  const files = {
    ...{ "public/sw.js": worker, "public/assets/config.txt": "new", "beside.txt": "new" },
    ...{ "old/public/sw.js": worker, "old/public/assets/config.txt": "old", "old/beside.txt": "old" },
    ...{ "old/package.json": '{ "type": "module" }', "old/test.app.js": app, "old/page.js": page },
  };
  const faults = [{ upgrade: ["tab1"], at: "2500ms" }];
  const scenario = { old: { app: "./old/test.app.js" } };
  const { lines } = await runPage({ page, files, role: { tabs: 2 }, faults, forMs: 6_000, scenario });
  expect([...new Set(lines("tab1"))]).toEqual(["old old", "new new"]);
  expect([...new Set(lines("tab2"))].slice(0, 2)).toEqual(["old old", "new old"]);
});

test.each([
  '/** @param {import("./types").Op} op */',
  "const isTest = () => process.env.TEST;",
  'const later = () => import("./b.js");',
])("an imported script with %s declares global names", async (line) => {
  const files = { "public/client.js": `${line}\nfunction send() { console.log("sent"); }` };
  expect((await run("", 'importScripts("client.js"); send();', { files })).seconds).toEqual(["0 sent"]);
});
