/** Drivers: a class of handlers is one; code with async and await is another, and as repeatable while the machine is busy. */

import { Worker } from "node:worker_threads";
import { describe, expect, it } from "vitest";
import type { Context, NodeId, Request } from "../../protocol.ts";
import { Cluster } from "../cluster.ts";
import { roots } from "../core/chance.ts";
import { Hosted, type Io, runUntil } from "../testing/hosted.ts";
import { stormy } from "../testing/stormy.ts";
import { at, ms, records, traceLines } from "../testing/world.ts";
import type { Driver } from "./driver.ts";
import { setGuards } from "./guards.ts";

function hosted(main: (io: Io) => Promise<void>, servers: readonly NodeId[], seed = 1, trace = true): Cluster {
  return new Cluster({
    roots: roots(seed),
    servers: servers.map((id) => ({ id, role: "server" })),
    clients: ["c1", "c2"],
    conditions: { latency: { kind: "uniform", minUs: 500, maxUs: 9_000 }, lossPpm: 10_000, duplicatePpm: 10_000 },
    policy: { target: "any", tryMs: 80, timeoutMs: 400, retry: true },
    create: () => {
      throw new Error("these nodes have a driver");
    },
    drive: (ctx: Context) => new Hosted(ctx, main),
    invariants: [],
    selectors: {},
    goals: [],
    trace,
  });
}

/** A register on a majority, written as one writes services: awaits in loops, awaits in parallel, a race against time. */
async function register({ ctx, ask, onQuestion, nextRequest, sleep }: Io): Promise<void> {
  let version = ctx.disk.read<number>("version") ?? 0;
  ctx.fact("starts", { version });
  onQuestion(async ({ version: other }) => {
    await sleep(1);
    version = Math.max(version, Number(other));
    ctx.disk.write("version", version);
    ctx.disk.sync();
    return { version };
  });
  for (;;) {
    const request = await nextRequest();
    version += 1;
    ctx.disk.write("version", version);
    ctx.disk.sync();
    let answers = 1;
    const all = ctx.peers.map(async (peer) => {
      const { version: other } = await ask(peer, { version });
      answers++;
      version = Math.max(version, Number(other));
    });
    const late = sleep(60).then(() => "late");
    while (answers < 2) {
      if ((await Promise.race([...all, late])) === "late") break;
    }
    if (answers >= 2) ctx.reply(request, version);
  }
}

async function run(seed: number, trace = false): Promise<Cluster> {
  const release = setGuards();
  try {
    const cluster = hosted(register, ["n1", "n2", "n3"], seed, trace);
    cluster.boot();
    for (let i = 0; i < 24; i++) cluster.offer(ms(20 * i), i % 2 === 0 ? "c1" : "c2", `o${i}`, { f: "count" });
    at(cluster, 100, () => cluster.crash("crash", "n1"));
    at(cluster, 150, () => cluster.restart("crash", "n1"));
    at(cluster, 200, () => cluster.pause("nap", "n2"));
    at(cluster, 260, () => cluster.resume("nap", "n2"));
    at(cluster, 300, () => cluster.armCrash("armed", "n3", "two-effects", () => {}));
    at(cluster, 320, () => {
      for (const node of ["n1", "n2"]) cluster.slow("slow", node, 700);
    });
    await runUntil(cluster, ms(500));
    cluster.heal();
    await runUntil(cluster, ms(900));
    cluster.end();
    return cluster;
  } finally {
    release();
  }
}

describe("an asynchronous node", () => {
  it("answers its clients, across crashes, pauses and losses", async () => {
    const cluster = await run(1, true);
    expect(cluster.stop).toBeUndefined();
    expect(cluster.operations.filter(({ outcome }) => outcome === "ok").length).toBeGreaterThanOrEqual(20);
    expect(records(cluster, "restart").map(({ node }) => node)).toEqual(["n1", "n3"]);
    expect(cluster.effectCounts.get("nap")).toBeGreaterThan(0);
    expect(cluster.inspect()["n2"]).toEqual({ waiting: expect.any(Number) });
  });

  it("has the same digest in ten runs, also beside a busy thread, and with a trace", async () => {
    const first = (await run(7)).digestText();
    const digests: string[] = [];
    const busy = new Worker("for (;;) Math.sqrt(2);", { eval: true });
    try {
      for (let i = 0; i < 10; i++) digests.push((await run(7, i === 9)).digestText());
    } finally {
      await busy.terminate();
    }
    expect(new Set(digests)).toEqual(new Set([first]));
    expect((await run(8)).digestText()).not.toBe(first);
  });

  it("has its effects applied in the order of its calls, after all its awaits, at one moment", async () => {
    const cluster = hosted(
      async ({ ctx, sleep }) => {
        ctx.disk.write("a", 1);
        await Promise.resolve();
        ctx.fact("b");
        await null;
        await sleep(5);
        ctx.disk.write("c", 1);
        await (async () => {
          await null;
          ctx.fact("d");
        })();
        ctx.fact("e");
      },
      ["n1"],
    );
    cluster.boot();
    cluster.armCrash("cut", "n1", { handler: "timer sleep 1", after: 2 }, () => {});
    await runUntil(cluster, ms(20));
    expect(traceLines(cluster, "n1")).toEqual(["start", "write a", "fact b", "timer sleep 1", "write c", "fact d", "crash"]);
    expect(records(cluster, "fact", "n1").map(({ atUs }) => atUs)).toEqual([0, ms(5)]);
  });

  it("is called again only when it is at rest: what came meanwhile waits", async () => {
    const cluster = hosted(
      async ({ ctx, onQuestion, ask }) => {
        let inside = 0;
        onQuestion(async () => {
          inside++;
          for (let i = 0; i < 20; i++) await null;
          ctx.fact("inside", { inside });
          inside--;
          return {};
        });
        if (ctx.id === "n1") await Promise.all([1, 2, 3].map((i) => ask("n2", { i })));
      },
      ["n1", "n2"],
    );
    cluster.boot();
    at(cluster, 1, () => cluster.pause("nap", "n2"));
    at(cluster, 50, () => cluster.resume("nap", "n2"));
    await runUntil(cluster, ms(100));
    const facts = records(cluster, "fact", "n2");
    expect(facts.length).toBeGreaterThanOrEqual(3);
    expect(facts.every(({ data }) => (data as { inside: number }).inside === 1)).toBe(true);
  });

  it("that throws after an await breaks its contract, with a message", async () => {
    const cluster = hosted(
      async ({ sleep }) => {
        await sleep(3);
        throw new Error("no room left");
      },
      ["n1"],
    );
    cluster.boot();
    await runUntil(cluster, ms(20));
    expect(cluster.stop).toMatchObject({ family: "contract", atUs: ms(3) });
    expect(cluster.stop!.sentence).toContain("n1 threw in timer sleep 1: Error: no room left");
  });

  it("that awaits something outside the simulation is detected when it continues", async () => {
    let back = (): void => {};
    const cluster = hosted(
      async ({ ctx }) => {
        await new Promise<void>((resolve) => {
          back = resolve;
        });
        ctx.send("n1", { type: "too late" });
      },
      ["n1"],
    );
    cluster.boot();
    await runUntil(cluster, ms(20));
    expect(cluster.stop).toBeUndefined();
    back();
    await runUntil(cluster, ms(30));
    expect(cluster.stop!.sentence).toContain("n1 used ctx.send outside a handler");
  });

  it("is not run by a loop that cannot wait for it", () => {
    const cluster = hosted(register, ["n1", "n2"]);
    cluster.boot();
    expect(() => cluster.runUntil(ms(100))).toThrow(
      "n1 keeps running after its handlers have returned; run its world with step()",
    );
  });
});

describe("a driver", () => {
  /** Counts one up for each request, and notes when it is stopped. */
  class Counter implements Driver {
    private readonly ctx: Context;
    private readonly stopped: string[];
    private count = 0;

    constructor(ctx: Context, stopped: string[]) {
      this.ctx = ctx;
      this.stopped = stopped;
    }

    start(): void {}
    request(request: Request): void {
      if (this.ctx.id.startsWith("n")) this.ctx.reply(request, ++this.count);
      else this.ctx.send("n1", { type: "count", request });
    }
    message(from: NodeId, message: unknown): void {
      const { request, count } = message as { request: Request; count?: number };
      if (count === undefined) this.ctx.send(from, { type: "counted", request, count: ++this.count });
      else this.ctx.reply(request, count);
    }
    timer(): void {}
    order(): void {}
    connect(): void {}
    disconnect(): void {}
    inspect(): unknown {
      return { count: this.count };
    }
    stop(): void {
      this.stopped.push(this.ctx.id);
    }
  }

  const driven = (stopped: string[]): Cluster => {
    const cluster = new Cluster({
      roots: roots(1),
      servers: ["n1", "n2"].map((id) => ({ id, role: "server" })),
      clients: ["c1"],
      conditions: { latency: { kind: "constant", us: 1_000 }, lossPpm: 0, duplicatePpm: 0 },
      policy: { target: "any", tryMs: 80, timeoutMs: 400, retry: true },
      create: () => {
        throw new Error("these nodes have a driver");
      },
      drive: (ctx) => new Counter(ctx, stopped),
      driveClient: (ctx) => new Counter(ctx, stopped),
      invariants: [],
      selectors: {},
      goals: [],
    });
    cluster.boot();
    return cluster;
  };

  it("can run a client: it receives the workload's operations, and exchanges messages with servers", () => {
    const cluster = driven([]);
    for (const i of [1, 2]) cluster.offer(ms(i), "c1", `o${i}`, { f: "count" });
    cluster.runUntil(ms(20));
    expect(cluster.stop).toBeUndefined();
    expect(cluster.operations.map(({ outcome, output }) => [outcome, output])).toEqual([
      ["ok", 1],
      ["ok", 2],
    ]);
  });

  it("is stopped when its node crashes, and at the end of the run", () => {
    const stopped: string[] = [];
    const cluster = driven(stopped);
    cluster.crash("f", "n2");
    expect(stopped).toEqual(["n2"]);
    cluster.close();
    expect(stopped).toEqual(["n2", "n1", "c1"]);
  });
});

describe("step", () => {
  it("handles the same events as runUntil, one at a time", () => {
    const whole = stormy(4, false);
    const stepped = stormy(4, false, (cluster, untilUs) => {
      while (cluster.step(untilUs));
      cluster.runUntil(untilUs);
    });
    expect(stepped.digestText()).toBe(whole.digestText());
  });

  it("says when nothing is left to do up to a moment", () => {
    const cluster = hosted(async () => {}, ["n1"]);
    cluster.boot();
    at(cluster, 5, () => {});
    while (cluster.step(ms(4)));
    expect([cluster.step(ms(4)), cluster.step(ms(5)), cluster.step()]).toEqual([false, true, false]);
    expect(cluster.nowUs).toBe(ms(5));
  });
});
