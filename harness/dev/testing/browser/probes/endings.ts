/** Probes of what is left when a tab is reloaded, closed or killed. */

import type { Probe, Step } from "./probe.ts";

const writes = {
  "a put": `store().put(1, "x")`,
  "a put with commit()": `const s = store(); s.put(1, "x"); s.transaction.commit()`,
  "a put after a get": `const s = store(); s.get("x").onsuccess = () => s.put(1, "x")`,
};

const connect: Step = ["a", "await connect()"];
const readBack: Step = ["b", "await connect(); return storedKeys()"];
/** Losing the write is allowed only where Chromium has lost it. */
const race = {
  isRace: true,
  permitted: {
    outcomes: [[["x"]]],
    reason: "The specification lets a browser finish the transactions of a page that it unloads.",
  },
};

function inOrder(how: "reload" | "close"): Probe[] {
  const inEvent = (event: string, code: string): Step[] => [
    ["a", `addEventListener("${event}", () => { ${code} })`],
    ["a", how],
  ];
  return [
    ...["beforeunload", "pagehide"].flatMap((event) =>
      Object.entries(writes).map(([what, code]) => ({
        name: `${how}: ${what} in ${event}`,
        steps: [connect, ...inEvent(event, code), readBack],
        ...race,
      })),
    ),
    {
      name: `${how}: a put in visibilitychange`,
      steps: [connect, ["a", `document.addEventListener("visibilitychange", () => store().put(1, "x"))`], ["a", how], readBack],
      ...race,
    },
    {
      name: `${how}: two transactions with commit() in pagehide`,
      steps: [
        connect,
        ...inEvent("pagehide", `for (const k of ["x", "y"]) { const s = store(); s.put(1, k); s.transaction.commit(); }`),
        readBack,
      ],
      isRace: true,
    },
    {
      name: `${how}: commit() in pagehide, behind an open transaction of its tab`,
      steps: [connect, ["a", "hold(store())"], ...inEvent("pagehide", writes["a put with commit()"]), readBack],
    },
    {
      name: `${how}: commit() in pagehide, behind an open transaction of another tab`,
      steps: [
        connect,
        ["b", `await connect(); const s = store(); await result(s.get(0)); hold(s)`],
        ...inEvent("pagehide", writes["a put with commit()"]),
        ["b", "await wait(200); my.isDone = true; return storedKeys()"],
      ],
    },
    {
      name: `${how}: localStorage and a broadcast in pagehide`,
      steps: [
        ["b", "my.channel = new BroadcastChannel(key); my.channel.onmessage = ({ data }) => see(data)"],
        ["a", "my.channel = new BroadcastChannel(key)"],
        ...inEvent("pagehide", `localStorage.setItem(key, "saved"); my.channel.postMessage("leaving")`),
        ["b", "await until(() => localStorage.getItem(key)); return [localStorage.getItem(key), await heard(1)]"],
      ],
    },
    {
      name: `${how}: microtasks and timers of pagehide`,
      steps: [
        ...inEvent(
          "pagehide",
          `Promise.resolve().then(() => localStorage.setItem(key, "microtask"));
           setTimeout(() => localStorage.setItem(key, "timer"), 1000);`,
        ),
        ["b", "await wait(1200); return localStorage.getItem(key)"],
      ],
    },
    {
      name: `${how}: a fetch with keepalive in pagehide`,
      steps: [
        ...inEvent("pagehide", `fetch("/record?key=" + key, { method: "POST", body: "last", keepalive: true })`),
        ["b", "return recorded(1)"],
      ],
    },
    {
      name: `${how}: sendBeacon in pagehide`,
      steps: [...inEvent("pagehide", `navigator.sendBeacon("/record?key=" + key, "last")`), ["b", "return recorded(1)"]],
    },
  ];
}

const afterKill: Readonly<Record<string, NonNullable<Probe["permitted"]>>> = {
  "localStorage, sessionStorage and a cookie": {
    outcomes: [[["local", "session", ["=1"]]]],
    reason: "The simulation reloads a crashed tab, which keeps its sessionStorage. Playwright can only open a new tab.",
  },
  "a WebSocket and an EventSource": {
    outcomes: [[["socket closed with 1006", "stream closed"]]],
    reason: "RFC 6455 lets a connection end without a close frame. Chromium sends one, from a process that has not crashed.",
  },
};

function anyWay(how: "reload" | "close" | "kill"): Probe[] {
  const probe = (name: string, before: Step[], ...after: Step[]): Probe => ({
    name: `${how}: ${name}`,
    steps: [...before, ["a", how], ...after],
    ...(how === "kill" && name in afterKill && { permitted: afterKill[name]! }),
  });
  const listen = `for (const type of ["beforeunload", "pagehide", "visibilitychange", "unload"])
    addEventListener(type, () => localStorage.setItem(key, (localStorage.getItem(key) ?? "") + type + " " + document.visibilityState + ";"))`;
  return [
    probe("the page's events", [["a", listen]], ["b", "await wait(300); return localStorage.getItem(key)"]),
    probe(
      "a completed and an open transaction",
      [
        connect,
        [
          "a",
          `await ending(store().put(1, "completed").transaction); const s = store(); await result(s.put(1, "open")); hold(s)`,
        ],
      ],
      readBack,
    ),
    probe(
      "an upgrade that the tab blocks",
      [connect, ["b", `watch(indexedDB.open(key, 2), "open", "blocked", "upgradeneeded", "success"); return heard(1)`]],
      ["b", "return heard(2)"],
    ),
    probe(
      "an upgrade that the tab runs",
      [
        connect,
        [
          "a",
          `my.db.close();
           indexedDB.open(key, 2).onupgradeneeded = ({ target }) => { hold(target.result.createObjectStore("u")); see("upgrading"); };
           return heard(1);`,
        ],
      ],
      ["b", "await connect(); return [my.db.version, ...my.db.objectStoreNames]"],
    ),
    probe(
      "a deletion that the tab waits for",
      [
        ["b", `await connect(); await ending(store().put(1, "x").transaction)`],
        ["a", `watch(indexedDB.deleteDatabase(key), "delete", "blocked"); return heard(1)`],
      ],
      ["b", "await wait(200); my.db.close(); await connect(); return storedKeys()"],
    ),
    probe(
      "a lock that the tab holds, and one that it waits for",
      [
        ["a", `await new Promise((granted) => navigator.locks.request(key, () => new Promise(() => granted())))`],
        ["a", `navigator.locks.request(key, () => new Promise(() => {}))`],
        ["b", `navigator.locks.request(key, () => see("granted")); return heard(0)`],
      ],
      ["b", "return heard(1)"],
    ),
    probe(
      "localStorage, sessionStorage and a cookie",
      [
        [
          "a",
          `localStorage.setItem(key, "local"); sessionStorage.setItem(key, "session"); await fetch("/cookie?set=" + key + "=1")`,
        ],
      ],
      ["a", "return [localStorage.getItem(key), sessionStorage.getItem(key), await cookies()]"],
    ),
    probe(
      "a WebSocket and an EventSource",
      [
        [
          "a",
          `watch(new WebSocket(socketUrl("key=" + key)), "socket", "open");
           await heard(1);
           watch(new EventSource("/stream?key=" + key), "source", "open");
           await heard(1);`,
        ],
      ],
      ["b", "return (await recorded(2)).sort()"],
    ),
  ];
}

export const endingProbes: readonly Probe[] = [
  ...(["reload", "close"] as const).flatMap(inOrder),
  ...(["reload", "close", "kill"] as const).flatMap(anyWay),
  ...Object.entries(writes).map(
    ([what, code]): Probe => ({
      name: `location.reload() just after ${what}`,
      steps: [connect, ["a", `setTimeout(() => { ${code}; location.reload(); }, 100)`], ["a", "await reload"], readBack],
      ...race,
    }),
  ),
];
