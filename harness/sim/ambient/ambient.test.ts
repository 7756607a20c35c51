/** The standard clocks, random numbers, timers and console inside the handlers of a protocol, and the calls that are refused. */

import { AsyncLocalStorage } from "node:async_hooks";
import { getRandomValues, randomBytes, randomFill, randomFillSync, randomInt, randomUUID } from "node:crypto";
import { performance as imported } from "node:perf_hooks";
import { setTimeout as importedTimeout } from "node:timers";
import { setInterval as every, scheduler, setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { alone, logs, run } from "../testing/async-world.ts";
import { at, ms, records } from "../testing/world.ts";

describe("the clocks", () => {
  const read = () => [
    Date.now(),
    new Date().getUTCMilliseconds(),
    performance.now(),
    imported.now(),
    process.uptime(),
    process.hrtime(),
  ];

  it("are those of ctx, also under clock faults", async () => {
    const seen = [];
    await alone(
      async (ctx) => {
        await ctx.sleep(1_100.5);
        seen.push(read(), process.hrtime.bigint(), process.hrtime([0, 2e8]), performance.timeOrigin, Date(), ctx.now());
      },
      (cluster) =>
        at(cluster, 1, () => {
          cluster.jumpClock("jump", "n1", ms(5_000));
          cluster.drift("drift", "n1", 1_000_000);
        }),
    );
    const now = 1e9 + 6_100;
    expect(seen).toEqual([
      [now, 100, 1_100.5, 1_100.5, 1.1005, [1, 100_500_000]],
      1_100_500_000n,
      [0, 900_500_000],
      1e9,
      "Mon Jan 12 1970 13:46:46 GMT+0000 (Coordinated Universal Time)",
      now + 0.5,
    ]);
  });

  it("start again in the constructor after a restart", async () => {
    const seen = [];
    const n1 = () => {
      seen.push([Date.now() - 1e9, performance.now(), performance.timeOrigin - 1e9]);
      return {};
    };
    await run({ n1 }, (cluster) => at(cluster, 7, () => cluster.crash("crash", "n1") && cluster.restart("crash", "n1")));
    expect(seen).toEqual([
      [0, 0, 0],
      [7, 0, 7],
    ]);
  });

  it("and random numbers may be read by inspect(), which changes no run", async () => {
    const n1 = (ctx) => ({
      onStart: () => void setInterval(() => ctx.log(`${Math.random()} ${crypto.randomUUID()}`), 0.3),
      inspect: () => ({ at: performance.now(), id: crypto.randomUUID(), luck: Math.random() }),
    });
    const [traced, bare] = [await run({ n1 }), await run({ n1 }, undefined, { trace: false })];
    expect(traced.nodeStates[2].changed.at).toBe(2);
    expect(traced.digestText()).toBe(bare.digestText());
  });
});

describe("random numbers", () => {
  const sources = {
    "Math.random": () => Math.random(),
    "crypto.randomUUID": () => crypto.randomUUID(),
    "crypto.getRandomValues": () => crypto.getRandomValues(new Uint32Array(3)).join(),
    randomUUID: () => randomUUID(),
    getRandomValues: () => getRandomValues(new Uint8Array(9)).join(),
    randomBytes: () => randomBytes(9).toString("hex"),
    randomInt: () => randomInt(2 ** 40),
    randomFillSync: () => randomFillSync(Buffer.alloc(9)).join(),
    "randomBytes with a callback": async () => (await promisify(randomBytes)(9)).join(),
    "randomInt with a callback": () => promisify(randomInt)(5, 2 ** 40),
    randomFill: async () => (await promisify(randomFill)(Buffer.alloc(9))).join(),
  };

  it.each(Object.entries(sources))("of %s depend on the seed and the node alone", async (_name, next) => {
    const node = (ctx) => ({ onStart: async () => ctx.log(`${await next()}`) });
    const values = async (seed) => logs(await run({ n1: node, n2: node }, undefined, { seed }));
    const [first, again, other] = [await values(1), await values(1), await values(2)];
    expect(again).toEqual(first);
    expect(new Set([...first, ...other]).size).toBe(4);
  });

  it("have Node's ranges, formats and errors", async () => {
    const seen = {};
    const cluster = await alone(() => {
      seen.integers = new Set(Array.from({ length: 100 }, () => randomInt(3, 6)));
      seen.uuid = randomUUID();
      seen.part = [...randomFillSync(new Uint32Array(4), 1, 2)].map(Boolean);
      expect(() => randomInt(3, 3)).toThrow(RangeError);
      expect(() => randomBytes(-1)).toThrow(RangeError);
      expect(() => crypto.getRandomValues(new Float64Array(1))).toThrow("integer-type");
    });
    expect(cluster.stop).toBeUndefined();
    expect(seen).toEqual({
      integers: new Set([3, 4, 5]),
      uuid: expect.stringMatching(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/),
      part: [false, true, true, false],
    });
  });

  it("of Math.random do not repeat, where 32 bits would about ten times", async () => {
    const seen = [];
    const fill = () => seen.push(...Array.from({ length: 100 }, Math.random));
    const node = () => ({ onStart: () => void setInterval(fill, 1) });
    await run({ n1: node, n2: node, n3: node }, undefined, { trace: false });
    const sorted = Float64Array.from(seen).sort();
    expect([seen.length, sorted.filter((value, i) => value === sorted[i - 1]).length]).toEqual([300_000, 0]);
    expect(sorted[150_000]).toBeCloseTo(0.5, 2);
  });
});

describe("a timer", () => {
  it("fires after Node's delay, with its arguments, and its result is ignored", async () => {
    const cluster = await alone((ctx) => {
      for (const delay of [5.9, "3", 0, -1, Number.NaN, undefined, 2 ** 31, 2 ** 31 - 1])
        setTimeout((text) => [ctx.log(text)], delay, `${delay}`);
      importedTimeout(() => ctx.log("imported"), 7);
    });
    expect([cluster.stop, logs(cluster)]).toEqual([
      undefined,
      ["1 0", "1 -1", "1 NaN", "1 undefined", "1 2147483648", "3 3", "5 5.9", "7 imported"],
    ]);
  });

  it("has a handle like Node's", async () => {
    const cluster = await alone((ctx) => {
      const never = () => ctx.log("never");
      clearTimeout(setTimeout(never, 1));
      clearTimeout(+setTimeout(never, 1));
      clearInterval(`${setTimeout(never, 1)}`);
      clearImmediate(setImmediate(never));
      clearTimeout(undefined);
      setTimeout(never, 1).close().refresh();
      const idle = setTimeout(() => ctx.log(`idle ${idle.hasRef()}`), 10).unref();
      for (const delay of [4, 30]) setTimeout(() => idle.refresh(), delay);
      let count = 0;
      setInterval(function () {
        ctx.log("tick");
        if (++count === 2) clearInterval(this);
      }, 6);
      expect(() => setTimeout("code")).toThrow(expect.objectContaining({ code: "ERR_INVALID_ARG_TYPE" }));
    });
    expect([cluster.stop, logs(cluster)]).toEqual([undefined, ["6 tick", "12 tick", "14 idle false", "40 idle false"]]);
  });

  it("may be set by the constructor, is discarded by a crash, and is delayed by a pause and a slow clock", async () => {
    const n1 = (ctx) => {
      clearTimeout(setTimeout(() => ctx.log("never"), 1));
      setTimeout(() => ctx.log("due"), 100);
      return {};
    };
    const under = async (fault) => logs(await run({ n1 }, (cluster) => at(cluster, 50, () => fault(cluster))));
    expect(await under((cluster) => cluster.crash("f", "n1") && cluster.restart("f", "n1"))).toEqual(["150 due"]);
    expect(await under((cluster) => cluster.drift("f", "n1", -500_000))).toEqual(["150 due"]);
    const pause = (cluster) => [cluster.pause("f", "n1"), at(cluster, 300, () => cluster.resume("f", "n1"))];
    expect(await under(pause)).toEqual(["300 due"]);
  });

  it("has its line in the trace, and a fault can aim at it", async () => {
    const cluster = await alone(
      (ctx) => void setInterval(() => ctx.log("tick"), 5),
      (cluster) => {
        const moment = { place: "before", what: "timer", name: "setInterval", nth: 3 };
        cluster.watch("f", moment, Boolean, () => cluster.crash("f", "n1"));
      },
    );
    const [first, second] = records(cluster, "timer");
    expect([first.name, first.site, second.site]).toEqual([
      "setInterval",
      expect.stringMatching(/ambient.test.ts:\d+$/),
      first.site,
    ]);
    expect(logs(cluster)).toEqual(["5 tick", "10 tick"]);
  });

  it("fires if a mutation leaves out its clearTimeout", async () => {
    const onStart = (ctx) => clearTimeout(setTimeout(() => ctx.log("late"), 1));
    const [{ site }] = records(await alone((ctx) => ctx.log("the line after onStart")), "log");
    const mutation = { operator: "no-cancel", name: "setTimeout", site: site.replace(/\d+$/, (line) => `${line - 1}`) };
    const cluster = await alone(onStart, undefined, { mutation });
    expect([logs(cluster).at(-1), cluster.mutationSeen.mattered]).toEqual(["1 late", 1]);
  });

  it("counts as a sleep if it only resolves a promise", async () => {
    const cluster = await alone(async () => {
      await new Promise((resolve) => setTimeout(resolve, 1));
      setTimeout(() => {}, 1);
    });
    expect(records(cluster, "timer").map(({ settles }) => settles)).toEqual([true, undefined]);
  });

  it.each([
    ["timer setTimeout", (fail) => setTimeout(fail, 1)],
    ["timer setImmediate", (fail) => setImmediate(async () => fail(await null))],
    ["start", (fail) => process.nextTick(fail)],
    ["start", (fail) => queueMicrotask(fail)],
    ["timer setTimeout", (fail) => AbortSignal.timeout(1).addEventListener("abort", fail)],
  ])("or tick that throws in %s is a violation", async (handler, schedule) => {
    const cluster = await alone(() => void schedule(() => JSON.parse("{")));
    expect(cluster.stop?.sentence).toContain(`n1 threw in ${handler}: SyntaxError`);
  });

  it("of another node may not be cleared", async () => {
    let shared: unknown;
    const node = () => ({
      onStart() {
        clearTimeout(shared);
        shared = setTimeout(() => {}, 5);
      },
    });
    expect((await run({ n1: node, n2: node })).stop?.sentence).toMatch(/^n2, in start, cleared a timer of n1; nodes share no/);
  });

  it("lets time pass while code polls with setImmediate", async () => {
    const cluster = await alone(async (ctx) => {
      while (performance.now() < 3) await new Promise(setImmediate);
      ctx.log("done");
    });
    expect(logs(cluster)).toEqual(["3 done"]);
  });

  it("may be awaited and aborted", async () => {
    const cluster = await alone(async (ctx) => {
      ctx.log(await sleep(2, "slept"));
      ctx.log(await promisify(setTimeout)(2, "promisified"));
      ctx.log(await promisify(setImmediate)("immediate"));
      await scheduler.wait(1);
      await scheduler.yield();
      await sleep(50, 0, { signal: AbortSignal.timeout(5) }).catch(({ name, cause }) => ctx.log(`${name} ${cause.name}`));
      await sleep(50, 0, { signal: AbortSignal.abort() }).catch(({ code }) => ctx.log(code));
      try {
        for await (const value of every(4, "again", { signal: AbortSignal.timeout(10) })) ctx.log(value);
      } catch ({ name }) {
        ctx.log(name);
      }
    });
    expect([cluster.stop, logs(cluster)]).toEqual([
      undefined,
      [
        "2 slept",
        "4 promisified",
        "4 immediate",
        "10 AbortError TimeoutError",
        "10 ABORT_ERR",
        "14 again",
        "18 again",
        "20 AbortError",
      ],
    ]);
    expect(records(cluster, "timer").at(-1).atUs).toBe(ms(20));
  });
});

describe("AsyncLocalStorage", () => {
  it("follows awaits, ticks and timers, but enterWith reaches no other handler or run", async () => {
    const storage = new AsyncLocalStorage();
    const node = (ctx) => {
      const say = (where) => ctx.log(`${ctx.id} ${where} ${storage.getStore()}`);
      return {
        onStart() {
          say("start");
          storage.enterWith(ctx.id);
          process.nextTick(say, "tick");
          setTimeout(say, 1, "timer");
          ctx.sleep(2).then(() => say("sleep"));
          ctx.setTimer("other", 3);
        },
        onTimer: () => say("other"),
      };
    };
    const lines = logs(await run({ n1: node, n2: node }));
    const expected = (id) => [
      `0 ${id} start undefined`,
      `0 ${id} tick ${id}`,
      `1 ${id} timer ${id}`,
      `2 ${id} sleep ${id}`,
      `3 ${id} other undefined`,
    ];
    storage.disable();
    expect(lines.toSorted()).toEqual([...expected("n1"), ...expected("n2")].sort());
  });
});

describe("a refused call", () => {
  const attempt = (work) => {
    try {
      work();
    } catch {}
  };

  it("is a violation if it is not caught", async () => {
    const { stop } = await alone(async () => fetch("data:,x", await null));
    expect(stop).toMatchObject({ family: "contract", code: "ambient", data: { source: "fetch", instead: "ctx.send" } });
  });

  it.each([
    ["fetch", () => attempt(() => fetch("data:,x"))],
    ["fetch", async () => void (await Promise.allSettled([(async () => fetch("data:,x", await sleep(1)))()]))],
    ["String.localeCompare without a locale", () => attempt(() => "a".localeCompare("b"))],
    ["new Date(year, month, ...)", () => JSON.parse(attempt(() => new Date(2020, 1)))],
  ])("of %s that is caught leaves the run without a verdict, whatever follows", async (call, onStart) => {
    const { stop } = await alone(onStart);
    expect(stop).toMatchObject({ family: "budget", check: "ambient" });
    expect(stop.sentence).toMatch(/^n1 caught the error of a refused call at \S+ambient.test.ts:\d+, in start/);
    expect(stop.sentence).toContain(`${call} was used`);
  });

  it("is noticed in the constructor, and is not claimed of a test for a feature", async () => {
    expect((await run({ n1: () => attempt(() => fetch("data:,x")) ?? {} })).stop?.check).toBe("ambient");
    expect((await alone(() => void [typeof fetch, globalThis.fetch.name, "".localeCompare])).stop).toBeUndefined();
  });
});

describe("the console", () => {
  const node = (say) => (ctx) => {
    say.info("created");
    return {
      async onStart() {
        say.log("%s has", ctx.id, { a: 1 });
        ctx.log("between");
        say.warn("last");
        await ctx.sleep(2);
        say.error(new Map());
      },
    };
  };

  it("goes to the log in the order written, and enters no digest", async () => {
    const silent = { info() {}, log() {}, warn() {}, error() {} };
    const [cluster, quiet] = [await run({ n1: node(console) }), await run({ n1: node(silent) })];
    expect(logs(cluster)).toEqual(["0 created", "0 n1 has { a: 1 }", "0 between", "0 last", "2 Map(0) {}"]);
    expect(records(cluster, "log")[1]).toMatchObject({ node: "n1", site: expect.stringContaining("ambient.test.ts") });
    expect(cluster.digestText()).toBe(quiet.digestText());
  });

  it("keeps the lines of a handler that throws", async () => {
    const { stop } = await alone((ctx) => JSON.parse([console.log("one"), ctx.log("two"), console.debug("three")]));
    expect(stop.data.printed).toBe("one\ntwo\nthree");
  });
});
