/** Probes of what sync libraries rely on when they combine several APIs in several tabs. */

import type { Probe } from "./probe.ts";

const log = `const log = (text) => localStorage.setItem(key, (localStorage.getItem(key) ?? "") + text + ";");`;
const watchOpen = (name: string, call: string): string =>
  `{ const request = indexedDB.${call};
     for (const type of ["blocked", "upgradeneeded"]) request.addEventListener(type, (e) => see(["${name}", type, e.oldVersion, e.newVersion]));
     request.onsuccess = () => { see(["${name}", request.result?.version]); request.result?.close(); };
     request.onerror = () => see(["${name}", request.error.name]);
     my.request = request; }`;

export const syncProbes: readonly Probe[] = [
  {
    name: "a tab that is told of a put before its commit reads it, unless it is aborted",
    steps: [
      [
        "b",
        `await connect(); my.channel = new BroadcastChannel(key);
         my.channel.onmessage = async ({ data }) => see([data, (await result(store("readonly").get(data))) ?? null]);`,
      ],
      [
        "a",
        `await connect(); const channel = new BroadcastChannel(key);
         for (const name of ["kept", "aborted"]) {
           const s = store(); await result(s.put(1, name)); channel.postMessage(name);
           for (let i = 0; i < 20; i++) await result(s.get(0));
           if (name === "aborted") s.transaction.abort();
           await ending(s.transaction); await wait(100);
         }`,
      ],
      [
        "b",
        `navigator.locks.request(key, () => new Promise((resolve) => (my.release = resolve))); await until(() => my.release)`,
      ],
      ["a", `navigator.locks.request(key, async () => see(await storedKeys()))`],
      ["b", `store().put(1, "locked").onsuccess = () => my.release(); return heard(2)`],
      ["a", "return heard(1)"],
    ],
  },
  {
    name: "the order of a storage event and a later broadcast",
    isRace: true,
    steps: [
      [
        "b",
        `my.channel = new BroadcastChannel(key);
         my.channel.onmessage = () => see(["broadcast", localStorage.getItem(key)]);
         addEventListener("storage", (e) => e.key === key && see(["storage", localStorage.getItem(key)])); localStorage.getItem(key);`,
      ],
      [
        "a",
        `my.channel = new BroadcastChannel(key); localStorage.getItem(key); await wait(50); localStorage.setItem(key, "1"); my.channel.postMessage(1)`,
      ],
      ["b", "return heard(2)"],
    ],
  },
  {
    name: "a leader's last broadcasts, on two channels, and the next leader's lock",
    isRace: true,
    permitted: {
      outcomes: [[["first", "granted", "second"]]],
      reason: "Broadcasts and locks have different task sources, whose tasks the HTML standard lets a browser interleave.",
    },
    steps: [
      [
        "a",
        `my.channels = [1, 2].map((n) => new BroadcastChannel(key + n));
         navigator.locks.request(key, () => new Promise((resolve) => (my.release = resolve))); await until(() => my.release)`,
      ],
      [
        "b",
        `my.channels = [1, 2].map((n) => Object.assign(new BroadcastChannel(key + n), { onmessage: ({ data }) => see(data) }));
         navigator.locks.request(key, () => see("granted")); await wait(50)`,
      ],
      ["a", `my.channels[1].postMessage("first"); my.channels[0].postMessage("second"); my.channels[0].close(); my.release()`],
      ["b", "return heard(3)"],
    ],
  },
  {
    name: "a connection that closes in a microtask or a timer of versionchange, and requests that wait behind it",
    steps: [
      ["a", `await connect(); my.db.onversionchange = async () => { await null; await null; my.db.close(); }`],
      ["b", `${watchOpen("second", "open(key, 2)")} return heard(2)`],
      [
        "a",
        `await connect(); my.db.onversionchange = (e) => { see([e.oldVersion, e.newVersion]); setTimeout(() => my.db.close(), 200); }`,
      ],
      [
        "b",
        `${watchOpen("third", "open(key, 3)")} ${watchOpen("same", "open(key, 3)")} ${watchOpen("lower", "open(key, 2)")}
         await wait(300); return heard(5)`,
      ],
      ["a", "return [await heard(1), await attempt(() => store())]"],
    ],
  },
  {
    name: "a blocked upgrade whose tab is killed, and another tab's open behind it",
    steps: [
      ["a", `await connect(); my.db.onversionchange = (e) => see([e.oldVersion, e.newVersion])`],
      ["b", `${watchOpen("upgrade", "open(key, 2)")} return heard(1)`],
      ["c", `${watchOpen("later", "open(key)")} return heard(0)`],
      ["b", "kill"],
      ["c", "await wait(300); return heard(0)"],
      ["a", "my.db.close(); return heard(1)"],
      ["c", "await wait(300); return [await heard(0), (await indexedDB.databases()).find(({ name }) => name === key).version]"],
    ],
  },
  {
    name: "a lock that is granted to a stopped tab, and stolen before it resumes",
    steps: [
      [
        "a",
        `navigator.locks.request(key, () => new Promise((resolve) => (my.release = resolve))); await until(() => my.release)`,
      ],
      [
        "b",
        `navigator.locks.request(key, () => { see("granted"); return new Promise(() => {}); }).catch((error) => see(error.name)); await wait(50)`,
      ],
      ["c", `navigator.locks.request(key, () => see("waiter")); await wait(50)`],
      ["b", "stop"],
      [
        "a",
        "my.release(); await wait(100); const { held, pending } = await navigator.locks.query(); return [held.length, pending.length]",
      ],
      [
        "c",
        `const before = await heard(0); await navigator.locks.request(key, { steal: true }, () => see("thief")); return [before, await heard(2)]`,
      ],
      ["b", "resume"],
      ["b", "return heard(2)"],
    ],
  },
  {
    name: "reload: what a page hears of its open requests, and its last WebSocket message",
    isRace: true,
    permitted: {
      outcomes: [[["pagehide;", ["message", "socket closed with 1001"]]]],
      reason:
        "The HTML standard cancels the requests of a document that it aborts, and discards their tasks. Chromium reports errors.",
    },
    steps: [
      [
        "a",
        `${log} await connect();
         const socket = new WebSocket(socketUrl("key=" + key));
         socket.onclose = () => log("socket close");
         const source = new EventSource("/stream");
         source.onerror = () => log("source error");
         fetch("/hang?" + key).catch((error) => log("fetch " + error.name));
         const s = store(); hold(s); s.transaction.onabort = () => log("transaction abort");
         addEventListener("pagehide", () => { log("pagehide"); socket.send("record"); });
         await until(() => socket.readyState === 1 && source.readyState === 1);`,
      ],
      ["a", "reload"],
      ["a", "return [localStorage.getItem(key), await recorded(2)]"],
    ],
  },
  {
    name: "a WebSocket that is closed while it connects, or with messages on their way",
    steps: [
      [
        "a",
        `const socket = new WebSocket(socketUrl(""));
         watch(socket, "early", "open", "error"); socket.onclose = (e) => see([e.code, e.wasClean]);
         socket.close(); see(socket.readyState);
         return heard(3);`,
      ],
      [
        "a",
        `const socket = new WebSocket(socketUrl("key=" + key));
         socket.onmessage = ({ data }) => see(data); socket.onclose = (e) => see([e.code, e.wasClean]);
         await until(() => socket.readyState === 1);
         socket.send("echo"); socket.send("record"); see(socket.bufferedAmount); socket.close();
         const events = await heard(2);
         socket.send("late");
         return [events, socket.bufferedAmount, await recorded(2)];`,
      ],
    ],
  },
  {
    name: "an EventSource retries after a broken connection, but not after a wrong status or type, or close()",
    steps: [
      [
        "a",
        `const states = {};
         for (const path of ["/missing", "/echo", "/break"]) {
           const source = new EventSource(path);
           source.onerror = () => { states[path] = source.readyState; source.close(); };
         }
         await until(() => Object.keys(states).length === 3);
         const source = new EventSource("/events");
         source.onmessage = (e) => { see([e.data, e.origin === location.origin]); source.close(); };
         watch(source, "source", "named", "error");
         return [Object.entries(states).sort(), await heard(1), source.readyState];`,
      ],
    ],
  },
  {
    name: "the limit of keepalive, headers that a page cannot set, and the reason of an abort",
    steps: [
      [
        "a",
        `const post = (size) => attempt(async () => (await fetch("/record", { method: "POST", keepalive: true, body: "x".repeat(size) })).text());
         const large = [await post(70000), navigator.sendBeacon("/record", "x".repeat(70000))];
         await wait(100);
         const together = await Promise.all([post(40000), post(40000)]);
         await wait(100);
         return [large, together, await post(40000)];`,
      ],
      [
        "a",
        `const sent = await cookies({ headers: { cookie: key + "=forged" } });
         const controller = new AbortController();
         const response = await fetch("/stream", { signal: controller.signal });
         const text = response.text().catch((error) => error.name ?? error);
         const waiting = fetch("/hang?" + key, { signal: controller.signal }).catch((error) => error.name ?? error);
         controller.abort("mine");
         const manual = await fetch("/redirect", { redirect: "manual" });
         return [sent, await text, await waiting, response.type, manual.type, manual.status];`,
      ],
    ],
  },
];
