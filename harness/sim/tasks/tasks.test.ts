/** Async handlers in a cluster: calls, sleeps, flushes, crashes during a wait, and what breaks the contract. */

import { diffieHellman, generateKeyPairSync, pbkdf2, pbkdf2Sync, sign } from "node:crypto";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";
import { createGzip, gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { type Context, DiskError, quorum, RpcTimeoutError } from "../../protocol.ts";
import type { Cluster } from "../cluster.ts";
import { alone, logs, type Nodes, run, runNow } from "../testing/async-world.ts";
import { at, ms, records, traceLines } from "../testing/world.ts";
import { inMacrotask } from "./drain.ts";

const realTimeout = setTimeout;
const silent = () => ({ onMessage: () => new Promise(() => {}) });
const options = { timeoutMs: 50 };
const lineHere = () => Number(/:(\d+):\d+\)?$/.exec(new Error().stack!.split("\n")[2]!)![1]);

function restart(cluster: Cluster, node: string, atMs: number): void {
  at(cluster, atMs, () => {
    cluster.crash("crash", node);
    cluster.restart("crash", node);
  });
}

describe("a call", () => {
  it.each([[7], [null], [undefined], [[1, 2]], [{ ok: true }], [{ type: "granted" }], [{ type: 3 }], [{ result: 1 }]])(
    "resolves to what the peer returns, such as %j",
    async (value) => {
      const seen: unknown[] = [];
      const cluster = await run({
        n1: (ctx) => ({
          onStart: async () => void seen.push(await ctx.rpc("n2", { type: "ask", n: 1 }, options), ctx.elapsed()),
        }),
        n2: () => ({
          onMessage(from, message) {
            seen.push(from, message);
            return value;
          },
        }),
      });
      expect(seen).toStrictEqual(["n1", { type: "ask", n: 1 }, value, 2]);
      expect(cluster.stop).toBeUndefined();
      expect(records(cluster, "timer")).toEqual([]);
    },
  );

  it("times out, and a late response is dropped", async () => {
    const cluster = await run({
      n1: (ctx) => ({ onStart: () => ctx.rpc("n2", { type: "ask" }, options).catch((error) => ctx.log(String(error))) }),
      n2: (ctx) => ({ onMessage: () => ctx.sleep(60) }),
    });
    expect(logs(cluster)).toEqual(["50 RpcTimeoutError: no response to ask from n2 within 50 ms"]);
    expect(records(cluster, "deliver", "n1")).toMatchObject([
      { message: { type: "ask-response" }, task: { response: "unexpected" } },
    ]);
    expect(cluster.stop).toBeUndefined();
  });

  it("never gives its response to a later incarnation, nor continues the earlier one", async () => {
    let calls = 0;
    const cluster = await run(
      {
        n1: (ctx) => ({
          async onStart() {
            try {
              ctx.log(`got ${await ctx.rpc("n2", { type: "ask" }, options)}`);
            } finally {
              ctx.log("finally");
            }
          },
        }),
        n2: (ctx) => ({
          onMessage() {
            const number = ++calls;
            return ctx.sleep(10).then(() => number);
          },
        }),
      },
      (cluster) => restart(cluster, "n1", 5),
    );
    expect(logs(cluster)).toEqual(["17 got 2", "17 finally"]);
  });

  it("arrives as a Byzantine fault has changed it, and so does its response", async () => {
    const lie = { kind: "corrupt", ppm: 1_000_000, field: "ok" } as const;
    const cluster = await run(
      {
        n1: (ctx) => ({ onStart: async () => ctx.log(JSON.stringify(await ctx.rpc("n2", { type: "ask", ok: true }, options))) }),
        n2: () => ({ onMessage: (_from, { ok }) => ({ ok: true, heard: ok }) }),
      },
      (cluster) => {
        for (const node of ["n1", "n2"]) cluster.lie("liar", node, lie);
      },
    );
    expect(logs(cluster)).toEqual(['2 {"ok":false,"heard":false}']);
  });

  it.each([
    ["throws", () => Promise.reject(new Error("no")), "n2 threw in message ask: Error: no"],
    ["returns what is no plain data", () => Promise.resolve(new Map()), "n2 passed a Map to the caller of ctx.rpc, at response;"],
  ])("is a violation at the peer if that %s", async (_what, onMessage, sentence) => {
    const cluster = await run({
      n1: (ctx) => ({ onStart: () => ctx.rpc("n2", { type: "ask" }, options) }),
      n2: () => ({ onMessage }),
    });
    expect(cluster.stop?.sentence).toContain(sentence);
  });

  it("may be answered by a handler that also returns a value for other messages, before the first promise", async () => {
    const cluster = await run({
      n1: (ctx) => ({ onStart: () => ctx.send("n2", { type: "ask" }) }),
      n2: () => ({ onMessage: () => 7 }),
    });
    expect([cluster.stop, records(cluster, "deliver").length]).toEqual([undefined, 1]);
  });

  it("is not logged as uncaught if its timeout is caught after another await", async () => {
    const cluster = await run({
      n1: (ctx) => ({
        async onStart() {
          const ask = async (type: string) => await ctx.rpc("n2", { type }, options);
          const [caught] = [ask("first"), ask("second")];
          await ctx.sleep(60);
          await caught.catch(() => {});
        },
      }),
      n2: silent,
    });
    expect(records(cluster, "log").map(({ message, event }) => `${event?.kind}: ${message}`)).toEqual([
      "awaited-later: a promise that is awaited later is rejected with RpcTimeoutError: no response to first from n2 within 50 ms",
      "uncaught: work begun by its handler of start ends with an uncaught RpcTimeoutError: no response to second from n2 within 50 ms",
    ]);
  });

  it("may be forwarded as an ordinary message", async () => {
    const cluster = await run({
      n1: (ctx) => ({ onStart: () => ctx.rpc("n2", { type: "ask" }, options) }),
      n2: (ctx) => ({ onMessage: (_from, message) => ctx.send("n3", message) }),
      n3: () => ({ onMessage: () => "no caller waits for this" }),
    });
    expect([cluster.stop, records(cluster, "send", "n3")]).toEqual([undefined, []]);
  });

  it("ends only its handler if its timeout is not caught", async () => {
    const cluster = await run({
      n1: (ctx) => ({ onStart: () => quorum(["n2", "n3"].map((peer) => ctx.rpc(peer, { type: "ask" }, options))) }),
      n2: silent,
      n3: silent,
    });
    expect(cluster.stop).toBeUndefined();
    expect(logs(cluster)).toEqual([
      "50 its handler of start ends with an uncaught QuorumError: needed 2 of 2 responses, but 0 refused and 1 timed out",
    ]);
  });

  it.each([
    ["a type", (ctx: Context) => ctx.rpc("n1", "ask" as never, options), "a message that has no type"],
    ["a timeout", (ctx: Context) => ctx.rpc("n1", { type: "ask" }, 200 as never), "such as { timeoutMs: 200 }"],
  ])("needs %s, even if the handler retries after every error", async (_what, call, sentence) => {
    const cluster = await alone(async (ctx) => {
      for (;;) await (async () => call(ctx))().catch(() => {});
    });
    expect(cluster.stop?.sentence).toContain(sentence);
  });
});

describe("a wait", () => {
  it("lets other handlers run, and a promise of the node continues in the event that resolves it", async () => {
    const cluster = await run({
      n1(ctx) {
        let open = () => {};
        const gate = new Promise<void>((resolve) => {
          open = resolve;
        });
        return {
          onStart() {
            ctx.setTimer("open", 7);
            void gate.then(() => ctx.log("passed"));
            void ctx.sleep(20).then(() => ctx.log("slept"));
          },
          onTimer: () => open(),
        };
      },
    });
    expect(logs(cluster)).toEqual(["7 passed", "20 slept"]);
  });

  it("does not end while the node is paused", async () => {
    const cluster = await run({ n1: (ctx) => ({ onStart: () => ctx.sleep(10).then(() => ctx.log("slept")) }) }, (cluster) => {
      at(cluster, 5, () => cluster.pause("pause", "n1"));
      at(cluster, 30, () => cluster.resume("pause", "n1"));
    });
    expect(logs(cluster)).toEqual(["30 slept"]);
  });

  it("is noted with its lines if it outlasts the run, the innermost first", async () => {
    const lines: number[] = [];
    const inner = async (ctx: Context) => {
      await null;
      await Promise.race([ctx.sleep(3), new Promise(() => {})]);
      await new Promise(() => lines.push(lineHere()));
    };
    const cluster = await alone(async (ctx) => {
      await inner(ctx);
    });
    const { sites, sinceUs } = records(cluster, "start")[0]!.task!.unfinished!;
    expect([sites.map((site) => Number(site.split(":")[1])), sinceUs]).toEqual([[lines[0], lines[0]! + 3], ms(3)]);
  });
});

describe("a flush", () => {
  const writer = (ctx: Context) => ({
    async onStart() {
      if (ctx.disk.read("started") === true) return ctx.log(`${ctx.disk.read("a")} ${ctx.disk.read("b")}`);
      ctx.disk.write("started", true);
      ctx.disk.sync();
      ctx.disk.write("a", 1);
      const flushed = ctx.disk.flush();
      ctx.disk.write("b", 2);
      await flushed;
      ctx.fact("flushed");
    },
  });
  const survivors = async (plan: (cluster: Cluster) => void) => {
    const runs = await Promise.all(Array.from({ length: 30 }, (_, seed) => run({ n1: writer }, plan, { seed })));
    const after = runs.map((cluster) => `${records(cluster, "fact").length} ${records(cluster, "log")[0]!.message}`);
    return [...new Set(after)].sort();
  };

  it("makes only earlier writes durable", async () => {
    expect(await survivors((cluster) => restart(cluster, "n1", 6))).toEqual(["1 1 2", "1 1 undefined"]);
  });

  it.each([
    ["at once", (cluster: Cluster) => restart(cluster, "n1", 0.4)],
    [
      "at its last moment",
      (cluster: Cluster) =>
        cluster.watch(
          "crash",
          { place: "before", what: "sync", nth: 2 },
          () => true,
          () => {
            cluster.crash("crash", "n1");
            at(cluster, 10, () => cluster.restart("crash", "n1"));
          },
        ),
    ],
  ])("secures nothing, and its code does not continue, if the node crashes %s", async (_when, plan) => {
    expect(await survivors(plan)).toEqual(["0 1 2", "0 1 undefined", "0 undefined 2", "0 undefined undefined"]);
  });
});

describe("an error after an await", () => {
  it.each([
    ["in the handler", (fail: () => Promise<void>) => fail()],
    ["in work that nobody awaits", (fail: () => Promise<void>) => void fail()],
    [
      "in a call that comes too late for its quorum",
      (fail: () => Promise<void>) => quorum<unknown>([1, 2, fail()]).then(() => {}),
    ],
  ])("%s is a violation with its line and its handler", async (_where, start) => {
    let line = 0;
    const cluster = await alone((ctx) =>
      start(async () => {
        await ctx.sleep(5);
        line = lineHere() + 1;
        throw new RangeError("too far");
      }),
    );
    expect(cluster.stop).toMatchObject({
      sentence: "n1 threw in start: RangeError: too far",
      where: expect.stringMatching(new RegExp(`tasks.test.ts:${line}$`)),
      atUs: ms(5),
    });
  });

  it("crashes the node if it is a disk error", async () => {
    const cluster = await alone((ctx) => ctx.sleep(5).then(() => Promise.reject(new DiskError("full", "a"))));
    expect([cluster.stop, traceLines(cluster, "n1").slice(0, 4)]).toEqual([
      undefined,
      ["start", "timer sleep", "crash", "restart"],
    ]);
  });

  it("is also a refused call, or a result", async () => {
    expect((await alone((ctx) => ctx.sleep(1).then(() => fetch("data:,x")))).stop?.code).toBe("ambient");
    expect((await alone((ctx) => ctx.sleep(1).then(() => 7))).stop?.sentence).toMatch(/^n1 returned a number from start;/);
  });
});

describe("waiting for something outside the simulation", () => {
  const pending = new Promise(() => {});
  const settled = Promise.resolve();
  const keys = generateKeyPairSync("ed25519");
  const exchange = generateKeyPairSync("x25519");
  const emptyModule = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
  const { WebAssembly } = Object(globalThis);
  const waitAsync = (value: number) => Object(Atomics).waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, value, 1).value;

  it.each([
    ["a real timer (setTimeout)", () => new Promise((resolve) => realTimeout(resolve, 1))],
    ["the real file system (readFile)", () => readFile(import.meta.filename)],
    ["Node's thread pool", () => promisify(pbkdf2)("a", "b", 1, 8, "sha1")],
    ["a promise that it has not created", () => pending],
    ["Node's thread pool", () => crypto.subtle.digest("SHA-256", emptyModule)],
    ["Node's thread pool", () => promisify(sign)(null, emptyModule, keys.privateKey)],
    ["Node's thread pool", () => createGzip()],
    ["WebAssembly.compile", () => WebAssembly.compile(emptyModule)],
    ["WebAssembly.instantiate", () => WebAssembly.instantiate(emptyModule)],
    ["Atomics.waitAsync", () => waitAsync(0)],
  ])("names %s", async (what, wait) => {
    const cluster = await alone(async () => {
      await wait();
    });
    expect(cluster.stop).toMatchObject({ code: "async", where: expect.stringContaining("tasks.test.ts") });
    expect(cluster.stop?.sentence).toContain(`n1, in start, waits for ${what}`);
  });

  it("includes crypto.subtle where that makes the first promise of the run", async () => {
    const cluster = await alone(() => void crypto.subtle.digest("SHA-256", emptyModule));
    expect(cluster.stop?.sentence).toContain("n1, in start, waits for Node's thread pool");
  });

  it("is not claimed of a settled promise or a synchronous function", async () => {
    const cluster = await alone(async (ctx) => {
      await settled;
      await waitAsync(1);
      for (const _ of [1, 2]) await sign(null, emptyModule, keys.privateKey);
      await Promise.resolve([diffieHellman(exchange), gzipSync("a")]);
      ctx.log(`${pbkdf2Sync("a", "b", 1, 8, "sha1").length}`);
    });
    expect([cluster.stop, logs(cluster)]).toEqual([undefined, ["0 8"]]);
  });

  it("is not claimed of a promise that the node never resolves", async () => {
    expect((await alone(() => new Promise(() => {}))).stop).toBeUndefined();
  });

  it("includes a promise that another node, or a later run, resolves", async () => {
    let open = () => {};
    const waiter = () => ({
      onStart: () =>
        new Promise<void>((resolve) => {
          open = resolve;
        }),
    });
    const opener = () => ({ onStart: async () => open() });
    expect((await run({ n1: waiter, n2: opener })).stop?.sentence).toMatch(
      /^n2, in start, resolved a promise for which n1 was waiting/,
    );
    expect((await run({ n1: waiter })).stop).toBeUndefined();
    expect((await run({ n1: opener })).stop?.sentence).toContain("an earlier incarnation or run of n1");
  });
});

describe("the program around a run", () => {
  const sleeper: Nodes = { n1: (ctx) => ({ onStart: () => ctx.sleep(1) }) };

  it("is told what to do if it starts the run inside a promise callback, unless no node waits for a promise", async () => {
    await null;
    expect(() => runNow(sleeper)).toThrow("await inMacrotask(() => ...)");
    expect(runNow({ n1: (ctx) => ({ onStart: () => ctx.log("up") }) }).stop).toBeUndefined();
    expect(runNow({ n1: () => ({ onStart: () => void Promise.resolve() }) }).stop).toBeUndefined();
  });

  it("keeps its listeners, and its own pending callbacks may read the clock", async () => {
    const before = process.rawListeners("unhandledRejection");
    const [now, cluster] = await inMacrotask(() => [Promise.resolve().then(() => Date.now()), runNow(sleeper)] as const);
    expect([await now, cluster.stop]).toEqual([expect.any(Number), undefined]);
    expect(process.rawListeners("unhandledRejection")).toEqual(before);
  });
});

describe("quorum", () => {
  const never = new Promise<number>(() => {});
  const timeout = () => Promise.reject(new RpcTimeoutError("n2", "ask", 1));

  it("resolves to the first majority", async () => {
    expect(await quorum([never, 1, timeout(), 2, 3])).toEqual([1, 2, 3]);
    expect(await quorum([1, 2, 4, never], { count: 2, accept: (n) => n % 2 === 0 })).toEqual([2, 4]);
    expect(await quorum([], { count: 0 })).toEqual([]);
  });

  it("rejects as soon as there can be none, and passes on other errors", async () => {
    await expect(quorum([never, never, -1, timeout()], { accept: (n) => n > 0 })).rejects.toMatchObject({ refused: [-1] });
    await expect(quorum([])).rejects.toThrow("needed 1 of 0 responses");
    await expect(quorum([never, never, Promise.reject(new TypeError("a bug"))])).rejects.toThrow("a bug");
    await expect(quorum([1], { count: 1.5 })).rejects.toThrow("expected a whole count");
  });
});
