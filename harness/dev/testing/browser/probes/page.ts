/** Probes of a page's timers, frames, events and errors. */

import type { Probe } from "./probe.ts";

const alone = (name: string, code: string): Probe => ({ name, steps: [["a", code]] });

export const pageProbes: readonly Probe[] = [
  alone(
    "timers are numbers, and follow microtasks in the order of their delays",
    `const id = setTimeout(() => see("cancelled"));
     clearInterval(id);
     setTimeout(see, 200, "late");
     setTimeout(() => { see("first"); queueMicrotask(() => see("its microtask")); });
     setTimeout(() => see("second"));
     Promise.resolve().then(() => see("microtask"));
     return [typeof id, await heard(5)];`,
  ),
  alone(
    "deeply nested timers take 4 ms each",
    `const start = performance.now(); for (let i = 0; i < 130; i++) await wait(0); return performance.now() - start >= 100`,
  ),
  alone(
    "the callbacks of one frame share its time",
    `cancelAnimationFrame(requestAnimationFrame(() => see("cancelled")));
     requestAnimationFrame((time) => { see(time); requestAnimationFrame(see); });
     requestAnimationFrame(see);
     const [first, second, next, ...rest] = await heard(3);
     return [first === second, next > first, rest];`,
  ),
  {
    name: "a hidden tab gets no frames and few timers, but its broadcasts and transactions",
    steps: [
      [
        "a",
        `await connect(); document.addEventListener("visibilitychange", () => see([document.visibilityState, document.hidden]))`,
      ],
      ["a", "hide"],
      [
        "a",
        `let ticks = 0;
         requestAnimationFrame(() => see("frame"));
         const interval = setInterval(() => ticks++, 20);
         await wait(2000);
         clearInterval(interval);
         const channel = new BroadcastChannel(key);
         new BroadcastChannel(key).postMessage(1);
         await new Promise((resolve) => (channel.onmessage = resolve));
         return [seen.splice(0), ticks <= 4, await ending(store().put(1, 1).transaction)];`,
      ],
      ["a", "show"],
      ["a", "return heard(2)"],
    ],
  },
  {
    name: "a hidden tab runs a timer without a delay at once",
    steps: [
      ["a", "hide"],
      [
        "a",
        `const start = Date.now();
         for (let i = 0; i < 4; i++) await wait(0);
         return Date.now() - start < 900;`,
      ],
      ["a", "show"],
    ],
  },
  alone(
    "an event passes the window and the document, and a page's own runs no microtasks in between",
    `const note = (name) => (e) => { see([name, e.eventPhase, e.target === document, e.currentTarget === window]); queueMicrotask(() => see("microtask")); };
     const removed = note("removed");
     addEventListener("x", note("bubbling"));
     addEventListener("x", note("capturing"), true);
     addEventListener("x", removed, true);
     removeEventListener("x", removed, true);
     document.addEventListener("x", note("target"));
     document.addEventListener("x", (e) => e.detail && e.stopPropagation());
     for (const detail of [false, true]) document.dispatchEvent(new CustomEvent("x", { bubbles: true, detail }));
     return heard(10);`,
  ),
  alone(
    "every event target is an EventTarget, and a subclass has only its own instances",
    `class Own extends EventTarget {}
     const all = [window, document, new AbortController().signal, new BroadcastChannel(key), indexedDB.open(key), new Own(), {}];
     return [EventTarget.name, all.map((one) => one instanceof EventTarget), all.map((one) => one instanceof Own)];`,
  ),
  alone(
    "a transaction is over once a Blob has been read",
    `await connect();
     for (const method of ["arrayBuffer", "text"]) {
       const s = store();
       await new File(["x"], "name").slice()[method]();
       see(await attempt(() => void s.put(1, 1)));
     }
     return seen;`,
  ),
  alone("storage is not persistent", "return [await navigator.storage.persisted(), await navigator.storage.persist()]"),
  {
    name: "a resumed tab has heard of an old write when it gets a lock",
    steps: [
      ["a", "setTimeout(() => navigator.locks.request(key, () => see(localStorage.getItem(key))), 1500)"],
      ["a", "stop"],
      ["b", `localStorage.setItem(key, "new"); await wait(1500)`],
      ["a", "resume"],
      ["a", "return heard(1)"],
    ],
  },
  {
    name: "a stopped tab runs an overdue interval once",
    steps: [
      ["a", "my.times = []; setInterval(() => my.times.push(performance.now()), 200)"],
      ["a", "stop"],
      ["b", "await wait(1200)"],
      ["a", "resume"],
      ["a", "await wait(300); return my.times.some((time, i) => time - my.times[i - 2] < 100)"],
    ],
  },
  alone(
    "uncaught errors and rejections reach listeners, and end no tab",
    `addEventListener("error", (e) => { see([e.type, e.error.name, e.message]); e.preventDefault(); });
     addEventListener("unhandledrejection", (e) => { see([e.type, e.reason]); e.preventDefault(); });
     setTimeout(() => { throw new RangeError("timer"); });
     await until(() => seen.length === 1);
     Promise.reject("rejected");
     await until(() => seen.length === 2);
     const target = new EventTarget();
     target.addEventListener("x", () => { throw new TypeError("listener"); });
     target.dispatchEvent(new Event("x"));
     return heard(3);`,
  ),
  alone(
    "the globals of a page, and none of Node.js",
    `return [window === globalThis, self === window, document.readyState, document.visibilityState, isSecureContext,
       indexedDB instanceof IDBFactory, typeof process, typeof Buffer, typeof setImmediate, typeof crypto.randomUUID()]`,
  ),
  {
    ...alone("the variable global", "return [typeof global, typeof window.global]"),
    permitted: {
      outcomes: [[["object", "undefined"]]],
      reason: "The simulation also bundles the page, and defines it as webpack does.",
    },
  },
];
