/** Every global of the running Node.js is pure, simulated or named in a protocol, and so is every resource that a handler creates. */

import { AsyncResource } from "node:async_hooks";
import { execFileSync } from "node:child_process";
import crypto from "node:crypto";
import { stat } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { describe, expect, it, onTestFinished } from "vitest";
import { importing } from "../contract/guards.ts";
import { takeDateReadings } from "../contract/importing.ts";
import { alone, run } from "../testing/async-world.ts";

const words = (text) => text.trim().split(/\s+/);
const attempt = (work) => {
  try {
    work();
  } catch {}
};

/** They have no clock, randomness, input or output of their own. */
const pure = words(`
  Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean String Symbol Promise RegExp globalThis global JSON
  ArrayBuffer SharedArrayBuffer DataView Map BigInt Set WeakMap WeakSet Proxy Reflect Iterator decodeURI decodeURIComponent encodeURI
  encodeURIComponent escape unescape eval isFinite isNaN DisposableStack AsyncDisposableStack Buffer URL URLSearchParams URLPattern
  DOMException AbortController EventTarget structuredClone atob btoa Blob FormData Headers Request Response Crypto CryptoKey
  Performance PerformanceEntry PerformanceMeasure PerformanceObserverEntryList PerformanceResourceTiming performance.constructor
  performance.clearResourceTimings performance.setResourceTimingBufferSize performance.markResourceTiming
  performance.onresourcetimingbufferfull`);
const pureFamilies =
  /Error$|\d+(?:Clamped)?Array$|^Text(?:En|De)coder|^(?:Transform|Writable|Readable|ReadableByte)Stream|QueuingStrategy$/;

/** Like `process.env`, they depend on the machine or on its garbage collector. Only the check of determinism covers them. */
const ofMachine = words("navigator Navigator WeakRef FinalizationRegistry performance.nodeTiming");

/** Tested in ambient.test.ts, as-in-node.test.ts and contract/. */
const simulatedElsewhere = words(`
  Date Math Intl console process crypto performance AbortSignal queueMicrotask setTimeout setInterval setImmediate clearTimeout
  clearInterval clearImmediate MessageChannel MessagePort BroadcastChannel performance.now performance.timeOrigin
  performance.clearMarks performance.clearMeasures performance.getEntries performance.getEntriesByName performance.getEntriesByType`);

/** Refused, or a wait for the network or for another thread: see ambient.test.ts and tasks.test.ts. */
const violations = words("fetch WebSocket EventSource SubtleCrypto CompressionStream DecompressionStream WebAssembly Atomics");

/** Each returns the ms since the start of the node. */
const clocks = {
  Event: () => new Event("a").timeStamp,
  CustomEvent: () => new CustomEvent("a").timeStamp,
  MessageEvent: () => new MessageEvent("a").timeStamp,
  CloseEvent: () => new CloseEvent("a").timeStamp,
  ErrorEvent: () => new ErrorEvent("a").timeStamp,
  File: () => new File([], "a").lastModified - 1e9,
  Temporal: () => Temporal.Now.instant().epochMilliseconds - 1e9,
  PerformanceMark: () => new PerformanceMark("a").startTime,
  "performance.mark": () => performance.mark("a").startTime,
  "performance.measure": () => performance.measure("a").duration,
};

const named = {
  PerformanceObserver: () => new PerformanceObserver(() => {}).observe({ type: "mark" }),
  Storage: () => sessionStorage.getItem("a"),
  sessionStorage: () => sessionStorage.setItem("a", "b"),
  "performance.timerify": () => performance.timerify(() => {}),
  "performance.eventLoopUtilization": () => performance.eventLoopUtilization(),
  "performance.toJSON": () => JSON.stringify(performance),
};

// Without the test runner's additions.
const script = `console.log(JSON.stringify([...Object.getOwnPropertyNames(globalThis),
  ...Object.getOwnPropertyNames(Object.getPrototypeOf(performance)).map((name) => "performance." + name)]
  .filter((name) => ["process", "console", "crypto"].includes(name) || !process.isBuiltin(name))))`;
const names = JSON.parse(
  execFileSync(process.execPath, ["--input-type=module"], {
    input: `import { isBuiltin } from "node:module"; process.isBuiltin = isBuiltin; ${script}`,
    encoding: "utf8",
  }),
);
const present = (table) => Object.entries(table).filter(([name]) => names.includes(name));

describe("the globals of the running Node.js", () => {
  it("are all classified", () => {
    // localStorage is a Storage, which needs a file.
    const known = [
      ...pure,
      ...ofMachine,
      ...simulatedElsewhere,
      ...violations,
      ...Object.keys({ ...clocks, ...named }),
      "localStorage",
    ];
    expect(names).toEqual(expect.arrayContaining(["MessageChannel", "performance.mark"]));
    expect(names.filter((name) => !known.includes(name) && !pureFamilies.test(name))).toEqual([]);
  });

  it.each(present(clocks))("%s reads the node's clock", async (_, read) => {
    const seen = [];
    const { stop } = await alone((ctx) => ctx.sleep(25).then(() => void seen.push(read())));
    expect([stop, seen]).toEqual([undefined, [25]]);
  });

  it.each(present(named))("%s is named, and leaves the run without a verdict", async (_, use) => {
    for (const onStart of [use, () => attempt(use)]) {
      const { stop } = await alone(onStart);
      expect(stop).toMatchObject({ family: "budget", check: "ambient" });
      expect(stop.sentence).toMatch(/^n1, in start, used \w+\.\w+ at \S+globals.test.ts:\d+, which is not simulated; use /);
    }
  });
});

it("an event keeps the time of its creation, and its class", async () => {
  const seen = [];
  await alone(async (ctx) => {
    const event = new Event("a");
    await ctx.sleep(5);
    seen.push(event.timeStamp, event.constructor === Event);
  });
  expect(seen).toEqual([0, true]);
});

it("nodes share neither marks nor broadcasts", async () => {
  const seen = [];
  const node = (ctx) => ({
    onStart() {
      performance.mark("a");
      new BroadcastChannel("a").onmessage = ({ data }) => seen.push([ctx.id, data, performance.getEntries().length]);
      setTimeout(() => new BroadcastChannel("a").postMessage(ctx.id), 1);
    },
  });
  await run({ n1: node, n2: node });
  expect(seen.sort()).toEqual([
    ["n1", "n1", 1],
    ["n2", "n2", 1],
  ]);
});

describe("work that is not simulated leaves the run without a verdict", () => {
  it("if it is a message on a real channel", async () => {
    const { port1 } = new MessageChannel();
    onTestFinished(() => port1.close());
    expect((await alone(() => port1.postMessage(1))).stop.sentence).toContain("used a channel that no node has created");
  });

  it.each([
    ["Node's resource ELDHISTOGRAM", () => void monitorEventLoopDelay()],
    ["Node's resource ELDHISTOGRAM", async () => void monitorEventLoopDelay(await undefined)],
    ["the real file system", () => stat(".", () => {})],
  ])("if it is %s", async (what, onStart) => {
    const { stop } = await alone(onStart);
    expect(stop).toMatchObject({ family: "budget", check: "ambient", sentence: expect.stringContaining(`used ${what}`) });
  });

  it("but not if it is done at once, or only carries a context", async () => {
    const { stop } = await alone(
      () => void [crypto.pbkdf2Sync("", "", 1, 1, "sha256"), new AsyncResource("own"), structuredClone({})],
    );
    expect(stop).toBeUndefined();
  });
});

describe("while a module is imported", () => {
  const imported = (work) => {
    importing(true);
    try {
      return work();
    } finally {
      importing(false);
    }
  };

  it("node:crypto returns the same every time, and changes no other random number", async () => {
    const draw = () => [
      Math.random(),
      crypto.randomBytes(8),
      crypto.randomInt(5, 1e9),
      crypto.randomFillSync(new Uint16Array(4), 1, 2),
      new Promise((resolve) => crypto.randomFill(new Uint8Array(8), (_, bytes) => resolve(bytes))),
      Math.random(),
    ];
    const [one, other] = await Promise.all([imported(draw), imported(draw)].map((all) => Promise.all(all)));
    expect(one).toEqual(other);
    expect([...one[3]].map(Boolean)).toEqual([false, true, true, false]);
    expect([one[0], one[5]]).toEqual(imported(() => [Math.random(), Math.random()]));
  });

  it("a reading of Date is noted for a hint", () => {
    expect(imported(() => Date.now())).toBe(Date.UTC(2000, 0));
    expect(takeDateReadings(import.meta.filename)).toMatchObject([{ site: expect.stringContaining("globals.test.ts") }]);
  });
});
