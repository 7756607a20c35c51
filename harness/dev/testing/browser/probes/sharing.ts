/** Probes of web storage, channels and locks. */

import type { Probe, Step } from "./probe.ts";

const onStorage = `addEventListener("storage", (e) => e.key === key && see([e.oldValue, e.newValue, e.storageArea === localStorage]))`;
const join = "my.channel = new BroadcastChannel(key); my.channel.onmessage = ({ data }) => see(data)";
/** Requests the lock, which `my[name]()` releases. */
const lock = (name: string, options = "{}"): string =>
  `navigator.locks.request(key, ${options}, (lock) => (see("${name} " + lock?.mode), lock && new Promise((done) => (my.${name} = done))))
     .catch((error) => see("${name} " + error.name));`;
const count = `my.counted = (async () => {
  for (let i = 0; i < 100; i++) await navigator.locks.request(key, () => localStorage.setItem(key, Number(localStorage.getItem(key)) + 1));
})()`;

export const sharingProbes: readonly Probe[] = [
  {
    name: "storage events reach other tabs, and only for changes",
    steps: [
      ["a", onStorage],
      ["b", onStorage],
      [
        "a",
        `for (const value of [1, 1, 2]) localStorage.setItem(key, value); localStorage.removeItem(key); localStorage.removeItem(key)`,
      ],
      ["b", "return heard(3)"],
      ["a", "return heard(0)"],
    ],
  },
  {
    name: "localStorage as an object, and clear()",
    steps: [
      ["b", `addEventListener("storage", (e) => e.key === null && see([e.oldValue, e.newValue, localStorage.length]))`],
      [
        "a",
        `localStorage.setItem(key, 1);
         localStorage.clear();
         await wait(300);
         localStorage.x = { a: 1 };
         const found = [localStorage.getItem("x"), localStorage.length, localStorage.key(0), localStorage.key(1), Object.keys(localStorage),
           "x" in localStorage, localStorage.y === undefined, localStorage instanceof Storage];
         delete localStorage.x;
         return [found, localStorage.getItem("x")];`,
      ],
      ["b", "return heard(1)"],
    ],
  },
  {
    name: "the quota of localStorage",
    steps: [["a", `return [await attempt(() => localStorage.setItem(key, "x".repeat(6e6))), localStorage.getItem(key)]`]],
  },
  {
    name: "sessionStorage belongs to one tab",
    steps: [
      ["b", onStorage],
      ["a", "sessionStorage.setItem(key, 1)"],
      ["b", "return [await heard(0), sessionStorage.getItem(key)]"],
    ],
  },
  {
    name: "two tabs count in localStorage under a lock, and then agree",
    steps: [
      ["a", ""],
      ["b", count],
      ["a", count],
      ["b", "await my.counted"],
      ["a", `await my.counted; await wait(300); sessionStorage.setItem(key, localStorage.getItem(key)); ${join}`],
      ["b", `${join}; my.channel.postMessage(localStorage.getItem(key))`],
      ["a", "const [other] = await heard(1); return [other === sessionStorage.getItem(key), other >= 100 && other <= 200]"],
    ],
  },
  {
    name: "the first task of a tab that was stopped may read an old value from localStorage",
    isRace: true,
    steps: [
      [
        "a",
        `localStorage.getItem(key); let last = performance.now();
         setInterval(() => { if (performance.now() - last > 400) see(localStorage.getItem(key)); last = performance.now(); }, 10);`,
      ],
      ["a", "stop"],
      ["b", `localStorage.setItem(key, "1"); await wait(500)`],
      ["a", "resume"],
      ["a", "return (await heard(1))[0]"],
    ],
  },
  {
    name: "a stopped tab gets storage events and broadcasts afterwards",
    steps: [
      ["b", `${onStorage}; ${join}`],
      ["b", "stop"],
      [
        "a",
        `localStorage.setItem(key, 1); ${join}; my.channel.postMessage("first"); my.channel.postMessage("second"); await wait(200)`,
      ],
      ["b", "resume"],
      ["b", `const all = await heard(3); return [all.filter(Array.isArray), all.filter((one) => !Array.isArray(one))]`],
    ],
  },
  {
    name: "a broadcast reaches every other channel of its name, in order",
    steps: [
      ...(["a", "b", "c"] as const).map((tab): Step => [tab, join]),
      [
        "a",
        `new BroadcastChannel(key).onmessage = ({ data }) => see("second channel " + data);
         new BroadcastChannel(key + "x").onmessage = () => see("wrong name");
         for (const n of [1, 2, 3]) my.channel.postMessage(n);
         see("sent");
         return heard(4);`,
      ],
      ["b", "return heard(3)"],
      ["c", "return heard(3)"],
    ],
  },
  {
    name: "a broadcast is cloned, and a closed channel neither sends nor receives",
    steps: [
      [
        "b",
        `${join}; my.channel.addEventListener("message", (e) => { see([e.origin === location.origin, e instanceof MessageEvent]); my.channel.close(); })`,
      ],
      [
        "a",
        `${join};
         const message = { list: [1] };
         my.channel.postMessage(message);
         message.list.push(2);
         my.channel.postMessage("too late");
         const refused = await attempt(() => my.channel.postMessage(() => {}));
         my.channel.close();
         return [refused, await attempt(() => my.channel.postMessage(1))];`,
      ],
      ["b", "return heard(2)"],
    ],
  },
  {
    name: "a tab gets no broadcast from before its load",
    steps: [
      ["a", `${join}; my.channel.postMessage(1); await wait(200)`],
      ["b", `${join}; return heard(0)`],
    ],
  },
  {
    name: "a MessagePort waits for start(), and can be transferred",
    steps: [
      [
        "a",
        `const { port1, port2 } = new MessageChannel(), inner = new MessageChannel(), buffer = new ArrayBuffer(4);
         port2.addEventListener("message", ({ data, ports }) => { see([data.byteLength, ports.length]); ports[0].postMessage("back"); });
         inner.port1.onmessage = ({ data }) => see(data);
         port1.postMessage(buffer, [buffer, inner.port2]);
         const before = await heard(0);
         port2.start();
         return [buffer.byteLength, before, await heard(2)];`,
      ],
    ],
  },
  {
    name: "locks are granted in order, and shared ones together",
    steps: [
      ["a", `${lock("first")} return heard(1)`],
      ["b", `${lock("x", `{ mode: "shared" }`)} ${lock("y", `{ mode: "shared" }`)} ${lock("z")} return heard(0)`],
      ["a", `${lock("last", `{ mode: "shared" }`)} my.first(); return heard(0)`],
      ["b", "const shared = await heard(2); my.x(); my.y(); const next = await heard(1); my.z(); return [shared, next]"],
      ["a", "return heard(1)"],
    ],
  },
  {
    name: "ifAvailable, a signal, query() and steal",
    steps: [
      ["a", `${lock("holder")} return heard(1)`],
      ["b", `${lock("polite", "{ ifAvailable: true }")} return heard(1)`],
      [
        "b",
        `const controller = new AbortController();
         ${lock("impatient", "{ signal: controller.signal }")}
         await wait(50);
         const state = await navigator.locks.query();
         const [held, pending] = [state.held, state.pending].map((list) => list.filter(({ name }) => name === key));
         controller.abort();
         return [held.length, pending.length, held[0].clientId === pending[0].clientId, await heard(1)];`,
      ],
      ["b", `${lock("thief", "{ steal: true }")} return heard(1)`],
      ["a", "return heard(1)"],
    ],
  },
  {
    name: "a lock's callback runs later, and passes on its result or error",
    steps: [
      [
        "a",
        `const first = navigator.locks.request(key, () => (see("granted"), 7));
         await null;
         see("requested");
         return [await first, seen, await attempt(() => navigator.locks.request(key, () => { throw new RangeError(); })),
           await attempt(() => navigator.locks.request("-" + key, () => {})),
           await attempt(() => navigator.locks.request(key, { steal: true, ifAvailable: true }, () => {})),
           await navigator.locks.request(key, { ifAvailable: true }, (lock) => lock.name === key)];`,
      ],
    ],
  },
  {
    name: "a stopped tab keeps its lock",
    steps: [
      ["a", `${lock("holder")} await heard(1)`],
      ["a", "stop"],
      ["b", `${lock("next")} return heard(0)`],
      ["a", "resume"],
      ["a", "my.holder()"],
      ["b", "return heard(1)"],
    ],
  },
];
