/** The disk and the network refuse calls that only a bug of the simulator makes, and accept what a user's fault can get wrong. */

import { expect, it } from "vitest";
import { Network } from "./network/network.ts";
import { SimDisk } from "./node/disk.ts";
import { boot } from "./testing/world.ts";

const write = { kind: "write", name: "term", value: 1 } as const;

it("a disk refuses a negative length, a rollback with unsynced writes, and a write after its run", () => {
  const disk = new SimDisk();
  expect(() => disk.applyToView({ kind: "truncate", name: "log", length: -1 })).toThrow("a whole number of entries");
  expect(() => disk.rollBack(0)).toThrow("has remembered its past");
  disk.remember();
  disk.addPending(write);
  expect(() => disk.rollBack(0)).toThrow("only after a crash");
  expect(() => disk.sync(0, "term", -1)).toThrow("are not negative");
  disk.release();
  expect(() => disk.addPending(write)).toThrow("after its run");
});

it("the network refuses an unknown link, and a message from the past", () => {
  const network = new Network(1, ["n1", "n2"], { latency: { kind: "constant", us: 1_000 }, lossPpm: 0, duplicatePpm: 0 });
  const link = network.index(0, 1);
  network.draw(link, 5_000, true, true);
  expect(() => network.draw(link, 3_000, true, true)).toThrow("in the order of time");
  expect(() => network.draw(network.index(2, 2), 5_000, true, true)).toThrow("an existing link");
});

it("a fault's fractions of a microsecond are rounded up", () => {
  const times: number[] = [];
  const cluster = boot({
    n1: { onStart: (ctx) => ctx.setTimer("send", 1), onTimer: (ctx) => ctx.send("n2", { type: "ping" }) },
    n2: { onMessage: () => times.push(cluster.nowUs) },
  });
  cluster.degradeLink("slow", { from: "n1", to: "n2" }, { extraLatency: { kind: "constant", us: 0.5 } });
  cluster.later(10.2, () => times.push(cluster.nowUs));
  cluster.runUntil(5_000.5);
  expect([...times, cluster.nowUs]).toEqual([11, 2_001, 5_001]);
  expect(() => cluster.later(Number.NaN, () => {})).toThrow("a fault called later(NaN)");
});
