/** Runs the same code in real Node.js and in a handler: random programs of callbacks, and Node's streams. */

import { Readable, Transform, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import threads from "node:worker_threads";
import { describe, expect, it } from "vitest";
import { stream } from "../core/chance.ts";
import { alone } from "../testing/async-world.ts";
import { useChannels } from "../testing/channels.ts";

const microtasks = {
  tick: (run) => process.nextTick(run),
  microtask: (run) => queueMicrotask(run),
  promise: (run) => void Promise.resolve().then(run),
  awaits: async (run) => run(await (async () => Promise.resolve())()),
};
const macrotasks = {
  immediate: (run) => clearImmediate.bind(null, setImmediate(run)),
  timer: (run) => clearTimeout.bind(null, setTimeout(run, 1)),
};

/** A tree of callbacks. Each schedules its children, and may cancel the macrotask of an earlier sibling. */
function generate(next, kinds, name = "0") {
  const count = name.length > 4 ? 0 : 1 + (next() % 3);
  const children = Array.from({ length: count }, (_, i) => generate(next, kinds, `${name}${i}`));
  return { name, kind: kinds[next() % kinds.length], children, cancels: next() % 8 === 0 };
}

/** Resolves to the callbacks in the order in which they ran, as one list for each macrotask. */
function play(program) {
  return new Promise((resolve) => {
    const turns = [[]];
    let open = 1;
    const visit = ({ name, children }) => {
      turns.at(-1).push(name);
      let cancel: unknown;
      for (const child of children) {
        if (child.cancels && cancel !== undefined) {
          cancel();
          open--;
        }
        open++;
        cancel = macrotasks[child.kind]?.(() => visit(child, turns.push([])));
        microtasks[child.kind]?.(() => visit(child));
      }
      if (--open === 0) resolve(turns);
    };
    visit(program);
  });
}

async function inBoth(work) {
  const real = await new Promise((resolve) => setImmediate(() => resolve(work())));
  const simulated = [];
  const cluster = await alone(async () => void simulated.push(await work()), undefined, { trace: false });
  expect(cluster.stop).toBeUndefined();
  return [...simulated, real];
}

describe("callbacks run in Node's order", () => {
  // The order between real timers and immediates depends on the speed of the machine. With both, only that within each turn is compared.
  it.each([[["immediate"]], [["timer"]], [["immediate", "timer"]]])("among ticks, microtasks and %j", async (kinds) => {
    for (let seed = 1; seed <= 25; seed++) {
      const program = generate(stream("order", seed), [...Object.keys(microtasks), ...kinds]);
      const [simulated, real] = (await inBoth(() => play(program))).map((turns) => (kinds.length > 1 ? turns.sort() : turns));
      expect(simulated, `seed ${seed}`).toEqual(real);
    }
  });
});

it("channels have Node's interface", async () => {
  const [simulated, real] = await inBoth(() => useChannels(globalThis, threads));
  expect(simulated).toEqual(real);
  expect(real).toContainEqual(["early", 1, 2]);
});

it("marks and measures have Node's results", async () => {
  const [simulated, real] = await inBoth(() => {
    performance.mark("b", { startTime: 7 });
    performance.mark("a", { startTime: 2, detail: { n: 1 } });
    performance.measure("marks", "a", "b");
    performance.measure("from", { start: "b", duration: 3 });
    performance.measure("until", { end: 4, duration: 1 });
    const all = performance
      .getEntries()
      .map((entry) => [entry.name, entry.entryType, entry.startTime, entry.duration, entry.detail]);
    performance.clearMarks("a");
    const left = [performance.getEntriesByType("mark").length, performance.getEntriesByName("from").length];
    performance.clearMarks();
    performance.clearMeasures();
    expect(() => performance.measure("none", "a")).toThrow('The "a" performance mark has not been set');
    return [all.sort(), left, performance.getEntries()];
  });
  expect(simulated).toEqual(real);
});

describe("Node's streams", () => {
  it("pass values through a pipeline", async () => {
    const [simulated, real] = await inBoth(async () => {
      const seen = [];
      const double = new Transform({ objectMode: true, transform: (n, _, done) => setTimeout(done, 1, null, n * 2) });
      const sink = new Writable({ objectMode: true, write: (n, _, done) => done(void seen.push(n)) });
      await pipeline(Readable.from([1, 2, 3]), double, sink);
      await pipeline(
        Readable.from([1]),
        new Writable({ objectMode: true, write: (_n, _, done) => done(new Error("full")) }),
      ).catch(({ message }) => seen.push(message));
      return seen;
    });
    expect([simulated, real]).toEqual([real, [2, 4, 6, "full"]]);
  });

  it("end both branches of a web stream, whose source has only simulated time", async () => {
    const seen = [];
    const cluster = await alone(async () => {
      let count = 0;
      const pull = async (controller) => {
        const began = performance.now();
        await new Promise((resolve) => setTimeout(resolve, 2));
        if (count++ < 3) controller.enqueue(began);
        else controller.close();
      };
      const read = async (branch) => seen.push(await Readable.fromWeb(branch, { objectMode: true }).toArray());
      await Promise.all(new ReadableStream({ pull }, { highWaterMark: 0 }).tee().map(read));
    });
    expect([cluster.stop, ...seen]).toEqual([undefined, [0, 2, 4], [0, 2, 4]]);
  });

  it("or other code that passes no trap may queue microtasks, which are the node's", async () => {
    const real = queueMicrotask;
    const seen = [];
    await alone(async () =>
      real(async () => seen.push(performance.now(), await new Promise((done) => setTimeout(done, 4, 0)), Date.now())),
    );
    expect(seen).toEqual([0, 0, 1e9 + 4]);
  });
});
