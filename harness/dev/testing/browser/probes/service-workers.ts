/** Probes of service workers and of the Cache API. The worker's script is service-worker.js. */

import type { Probe, Step } from "./probe.ts";

const controlled: Step[] = [
  ["a", "await install()"],
  ["a", "reload"],
];
const post = '{ method: "POST", body: "b", headers: { "x-note": "n" } }';

const asRace = (one: Probe): Probe => ({ ...one, isRace: true });

function probe(name: string, ...steps: Step[]): Probe {
  const last: Step = ["a", "await (await container.getRegistration())?.unregister(); await caches.delete(key)"];
  return { name: `service worker: ${name}`, steps: [...steps, last] };
}

const lifeCycle = [
  probe("the first version installs, activates and does not control its page", [
    "a",
    `const found = await register(); see(await Promise.resolve(found.installing.state)); follow(found.installing); watch(found, "registration", "updatefound");
     return [await heard(5), await container.ready === found, container.controller, found.scope === location.origin + "/", await register() === found, await places()]`,
  ]),
  probe("it controls the next load", ...controlled, [
    "a",
    `return [await get("count"), await ask(container.controller, "state")]`,
  ]),
  probe("claim", [
    "a",
    `container.oncontrollerchange = () => see("change " + container.controller.state); await install("activate=claim"); return [await heard(1), await get("count")]`,
  ]),
  probe("claim during install", ["a", `await install("install=try-claim"); return recorded(1)`]),
  probe(
    "a request waits for activate",
    ["a", `await install("activate=slow", "activating")`],
    ["a", "reload"],
    ["a", `return get("count")`],
  ),
  asRace(
    probe("a request at the controllerchange of a claim", [
      "a",
      `container.oncontrollerchange = () => get("count").then(see); await install("activate=claim-slowly"); await wait(300); return heard(1)`,
    ]),
  ),
  asRace(
    probe("a request at the controllerchange of skipWaiting", ...controlled, [
      "a",
      `container.oncontrollerchange = () => get("count").then(see); await install("v=2&install=skip&activate=slow"); await wait(300); return heard(1)`,
    ]),
  ),
  ...["install", "activate"].map((type) =>
    probe(
      `importScripts in a message, after a first import in ${type}`,
      ["a", `await install("${type}=import"); return ask((await container.ready).active, "import")`],
      ["a", "kill service worker"],
      ["a", `return ask((await container.ready).active, "import")`],
    ),
  ),
  probe("importScripts of a known file with another query", [
    "a",
    `await install("install=import"); return ask((await container.ready).active, "import-with-query")`,
  ]),
  probe(
    "a script that imports another URL at each start",
    ["a", `await install("fresh-import&activate=claim"); await until(() => container.controller); return get("count")`],
    ["a", "kill service worker"],
    ["a", `return get("count")`],
  ),
  probe("its globals, and a target origin in a message", [
    "a",
    `await install(); const { active } = await container.ready; return [await ask(active, "globals"), await ask(active, "origin")]`,
  ]),
  probe("a script that throws", ["a", `return [await attempt(() => register("throw")), await places()]`]),
  probe("a rejected install", [
    "a",
    `const state = await install("install=reject", "redundant"); await wait(100); return [state, await places()]`,
  ]),
  probe("listeners for install and activate that throw", ["a", `return install("install=throw&activate=throw")`]),
  probe("a rejected activate", ["a", `return install("activate=reject")`]),
  probe("a URL of another origin", ["a", `return attempt(() => container.register("http://localhost:1/service-worker.js"))`]),
  probe(
    "a new version waits through a reload, and until its tab has closed",
    ...controlled,
    ["a", `return install("v=2", "installed")`],
    ["a", "reload"],
    ["a", `await wait(100); return [await places(), await get("count")]`],
    ["a", "close"],
    ["a", `await until(async () => (await places())[2] === "activated"); return [await places(), await get("count")]`],
  ),
  probe("skipWaiting replaces the controller", ...controlled, [
    "a",
    `follow(container.controller, "old "); watch(container, "page", "controllerchange"); await install("v=2&install=skip"); return [await heard(2), await get("count")]`,
  ]),
  probe("skipWaiting waits for the events of the old version", ...controlled, [
    "a",
    `await ask(container.controller, "hold"); await install("v=2", "installed"); const { waiting } = await container.ready; ask(waiting, "skip"); await wait(300);
     see(waiting.state); ask(container.controller, "release"); return [seen, await reach(waiting, "activated")]`,
  ]),
  probe("a third version replaces the waiting one", ...controlled, [
    "a",
    `await install("v=2", "installed"); const found = await container.ready, second = found.waiting; await install("v=3", "installed");
     return [await reach(second, "redundant"), await ask(found.waiting, "count"), await get("count")]`,
  ]),
  probe("a failed update leaves the active version", ...controlled, [
    "a",
    `await install("v=2&install=reject", "redundant"); return [await places(), await get("count")]`,
  ]),
  probe("update without a change", ...controlled, [
    "a",
    `const found = await container.ready; watch(found, "registration", "updatefound"); return [await found.update() === found, await heard(0)]`,
  ]),
  probe(
    "unregister leaves a page its controller until it is reloaded",
    ...controlled,
    [
      "a",
      `const found = await container.ready; return [await found.unregister(), await found.unregister(), await places(), await get("count")]`,
    ],
    ["a", "reload"],
    ["a", "return container.controller"],
  ),
  probe("a worker that unregisters itself", [
    "a",
    `await install(); const { active } = await container.ready; ask(active, "unregister"); return [await reach(active, "redundant"), await places()]`,
  ]),
];

const requests = [
  probe("a response that it makes", ...controlled, [
    "a",
    `const response = await fetch("/echo?sw=made#x"), { status, statusText, type, url, headers } = response;
     return [status, statusText, type, url.slice(location.origin.length), headers.get("x-note"), await response.text()]`,
  ]),
  probe("what it sees of a request", ...controlled, ["a", `return get("request", ${post})`]),
  probe("requests that reach the network", ...controlled, [
    "a",
    `const moved = await fetch("/echo?sw=redirect", ${post});
     return [await get("network", ${post}), await (await fetch("/echo", ${post})).text(), await moved.text(), moved.redirected]`,
  ]),
  probe(
    "a navigation starts it, and its page waits for the response",
    ["a", `await install("navigate")`],
    ["a", "kill service worker"],
    ["a", "reload"],
    ["a", `return [await ask(container.controller, "navigation"), await get("count")]`],
  ),
  probe("a redirect to a relative URL", ...controlled, ["a", `return get("relative", ${post})`]),
  probe("it cannot change the headers of a request", ...controlled, ["a", `return get("headers")`]),
  probe("responses that are network errors", ...controlled, [
    "a",
    `return Promise.all(["reject", "error", "nothing", "used", "cancel"].map((name) => get(name)))`,
  ]),
  probe("respondWith and waitUntil after the event", ...controlled, [
    "a",
    `await get("late"); return [await recorded(1), await ask(container.controller, "late-wait")]`,
  ]),
  probe("an aborted request", ...controlled, ["a", `return get("stream", { signal: AbortSignal.timeout(200) })`]),
  asRace(
    probe(
      "a beacon at the end of a page",
      ...controlled,
      ["a", `addEventListener("pagehide", () => navigator.sendBeacon("/record?key=" + key, "beacon"))`],
      ["a", "reload"],
      ["a", "return recorded(1)"],
    ),
  ),
  probe(
    "clients and messages",
    ...controlled,
    ["b", "reload"],
    ["b", `container.onmessage = ({ data, source }) => see([data, source === container.controller])`],
    [
      "a",
      `const { controller } = container; await ask(controller, "broadcast"); return [await ask(controller, "source"), await ask(controller, "clients")]`,
    ],
    ["b", "return heard(1)"],
  ),
];

const startHanging = (name: string): Step => ["a", `get("${name}", ${post}).then(see); await recorded(1)`];

const endings = [
  probe(
    "it outlives a reload and a close",
    ...controlled,
    ["a", `return get("count")`],
    ["a", "reload"],
    ["a", `return get("count")`],
    ["a", "close"],
    ["a", `return get("count")`],
  ),
  probe(
    "it is stopped when it is idle, and loses its variables and locks",
    ...controlled,
    ["a", `await ask(container.controller, "lock"); return get("count")`],
    ["a", "stay idle"],
    ["a", `return [await navigator.locks.request(key, { ifAvailable: true }, (lock) => lock !== null), await get("count")]`],
  ),
  probe(
    "it is killed between events",
    ...controlled,
    ["a", `await ask(container.controller, "lock"); return get("count")`],
    ["a", "kill service worker"],
    ["a", `await navigator.locks.request(key, () => {}); return [await ask(container.controller, "count"), await places()]`],
  ),
  {
    ...asRace(probe("its tab crashes", ...controlled, ["a", `return get("count")`], ["a", "kill"], ["a", `return get("count")`])),
    permitted: { outcomes: [["v1 1", "v1 2"]], reason: "the specification does not tie a service worker's life to any page" },
  },
  probe(
    "it is killed during a request",
    ...controlled,
    startHanging("hang-once"),
    ["a", "kill service worker"],
    ["a", "return [await heard(1), await recorded(2)]"],
  ),
  probe(
    "it is killed twice during a request",
    ...controlled,
    startHanging("hang"),
    ["a", "kill service worker"],
    ["a", "await recorded(2)"],
    ["a", "kill service worker"],
    ["a", "return [await heard(1), await recorded(2)]"],
  ),
  probe(
    "it is killed during a body",
    ...controlled,
    ["a", `my.reader = (await fetch("/echo?sw=stream")).body.getReader(); return (await my.reader.read()).value.length`],
    ["a", "kill service worker"],
    ["a", "return attempt(() => my.reader.read())"],
  ),
  ...["install", "activate"].map((type) =>
    probe(
      `it is killed during ${type}`,
      ["a", `my.worker = (await register("${type}=hang")).installing; await recorded(1)`],
      ["a", "kill service worker"],
      [
        "a",
        `await until(() => !my.worker.state.endsWith("ing")); await wait(100); return [my.worker.state, await places(), await recorded(1)]`,
      ],
    ),
  ),
];

const tagsAfter = (count: number): string =>
  `const entries = await recorded(${count}); await wait(200); return [await recorded(entries.length), await (await container.ready).sync.getTags()]`;
const sync = (tag: string): string => `await (await container.ready).sync.register("${tag}");`;

const syncs = [
  probe("a sync that succeeds", ["a", `await install(); ${sync("ok")} ${tagsAfter(1)}`]),
  probe("a sync without an active worker", [
    "a",
    `const found = await register("install=slow"); const result = await attempt(() => found.sync.register("ok")); await reach(found.installing, "activated"); return result`,
  ]),
  probe("a failed sync waits, even if it is registered again", [
    "a",
    `await install(); ${sync("fail")} await recorded(1); await wait(200); ${sync("fail")} ${tagsAfter(1)}`,
  ]),
  probe("a sync that is registered during its event", ["a", `await install(); ${sync("again")} ${tagsAfter(2)}`]),
  probe(
    "it is killed during a sync",
    ["a", `await install(); ${sync("hang")} await recorded(1)`],
    ["a", "kill service worker"],
    ["a", tagsAfter(1)],
  ),
];

const open = "const cache = await caches.open(key), text = async (response) => (await response)?.text() ?? null;";

const caches = [
  probe("Cache: put, match, keys and delete", [
    "a",
    `${open} for (const url of ["/a?x", "/b#f", "/a?x"]) await cache.put(url, new Response(url, { status: 404, headers: { "x-note": "n" } }));
     const found = await cache.match("/b"), posted = new Request("/b", { method: "POST" });
     return [(await cache.keys()).map(({ url }) => url.slice(location.origin.length)), found.status, found.type, found.url, found.headers.get("x-note"),
       await text(cache.match("/a")), await text(cache.match("/a", { ignoreSearch: true })), await text(cache.match(posted)),
       await text(cache.match(posted, { ignoreMethod: true })), await cache.delete("/b"), await cache.delete("/b"), (await cache.matchAll()).length]`,
  ]),
  probe("Cache: what put refuses", [
    "a",
    `${open} const used = new Response("u"); await cache.put("/u", used); await cache.put("/empty", new Response(null, { status: 204 }));
     const pairs = [["/u", used], [new Request("/p", { method: "POST" }), new Response()], ["data:,", new Response()], ["/r", new Response("", { status: 206 })],
       ["/v", new Response("", { headers: { vary: "*" } })], ["/t", "text"]];
     return [await Promise.all(pairs.map((pair) => attempt(() => cache.put(...pair)))), await text(cache.match("/empty"))]`,
  ]),
  probe("Cache: a body that breaks off", [
    "a",
    `${open} const made = new Response(new ReadableStream({ pull: (controller) => controller.error(new RangeError()) }));
     return [await attempt(async () => cache.put("/b", await fetch("/break?late"))), await attempt(() => cache.add("/break?late")),
       await attempt(() => cache.put("/m", made)), (await cache.keys()).length]`,
  ]),
  probe("Cache: a body that is aborted", [
    "a",
    `${open} return attempt(async () => { const controller = new AbortController(), response = await fetch("/stream?key=" + key, controller);
       setTimeout(() => controller.abort(), 50); await cache.put("/s", response); })`,
  ]),
  probe("Cache: the headers of what it returns", [
    "a",
    `${open} await cache.put("/made", new Response("m")); await cache.add("/echo");
     const change = (one) => attempt(() => (one.headers.set("x-note", "n"), [one.headers.get("x-note"), one.clone().headers.get("x-note")]));
     const found = [await cache.match("/made"), await cache.match("/echo"), (await cache.match("/echo")).clone(), await caches.match("/made"), (await cache.matchAll())[0], (await cache.keys())[0]];
     return [await Promise.all(found.map(change)), (await cache.match("/made")).headers.get("x-note")]`,
  ]),
  probe("Cache: Vary", [
    "a",
    `${open} const asking = (note) => new Request("/v", { headers: { "x-note": note } });
     for (const note of "12") await cache.put(asking(note), new Response(note, { headers: { vary: "X-Note" } }));
     return [await text(cache.match(asking("2"))), await text(cache.match("/v")), (await cache.matchAll("/v", { ignoreVary: true })).length]`,
  ]),
  probe("Cache: addAll stores all or nothing", [
    "a",
    `${open} const results = [await attempt(() => cache.addAll(["/echo", "/none"])), await attempt(() => cache.addAll(["/echo", "/echo"])), (await cache.keys()).length];
     await cache.add("/redirect"); const { type, redirected, url } = await cache.match("/redirect"); return [results, type, redirected, url.slice(location.origin.length)]`,
  ]),
  probe("Cache: a deleted cache still works", [
    "a",
    `${open} await cache.put("/d", new Response("d"));
     return [(await caches.keys()).includes(key), await text(caches.match("/d", { cacheName: "other" })), await caches.delete(key), await caches.has(key), await text(cache.match("/d")), await text(caches.match("/d"))]`,
  ]),
  probe(
    "Cache: it survives a crash, and a worker shares it",
    ["a", `${open} await cache.put("/" + key, new Response("kept"))`],
    ["a", "kill"],
    ["a", `await install(); return ask((await container.ready).active, "cached")`],
  ),
];

export const serviceWorkerProbes: readonly Probe[] = [...lifeCycle, ...requests, ...endings, ...syncs, ...caches];
