/** Faults with `message` affect messages of the listed types, and no others. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Context, Node } from "../protocol.ts";
import { Cluster, roots } from "../sim/index.ts";
import { faults } from "./index.ts";
import { known } from "./testing/talkers.ts";

type Item = Readonly<Record<string, unknown>>;
const faultOf = (item: Item) => faults.find(({ word }) => word in item)!;
const paramsOf = (item: Item) => fc.sample(faultOf(item).draw(item, known), { numRuns: 1, seed: 1 })[0]!;

/** n1 sends A at 10 ms, B at 20 ms and C at 30 ms over a link of 1 ms. The faults last from 5 ms to 50 ms, or until the heal. */
function arrivals(items: readonly Item[], transport: "datagram" | "stream" = "datagram"): string {
  const heard: string[] = [];
  const create = (ctx: Context): Node => ({
    onStart() {
      if (ctx.id === "n1") for (const [i, type] of ["A", "B", "C"].entries()) ctx.setTimer(type, 110 + 10 * i);
    },
    onTimer: (type) => ctx.send("n2", { type }),
    onMessage: (_from, message) => void heard.push(`${(message as { type: string }).type}@${cluster.nowUs / 1000 - 100}`),
  });
  const cluster: Cluster = new Cluster({
    ...known,
    roots: roots(1),
    conditions: { latency: { kind: "constant", us: 1_000 }, lossPpm: 0, duplicatePpm: 0 },
    policy: { target: "any", tryMs: 50, timeoutMs: 200, retry: false },
    transport,
    streamTimeoutUs: 5_000_000,
    create,
    invariants: [],
    selectors: {},
    goals: [],
  });
  cluster.boot();
  for (const [i, item] of items.entries())
    cluster.at(105_000, () => cluster.at(150_000 + i * 10_000, faultOf(item).begin(cluster, `f${i}`, paramsOf(item), 45_000)));
  cluster.runUntil(500_000);
  return heard.join(" ");
}

const link = "n1 -> n2";
const items: [item: Item, datagrams: string, stream: string | undefined][] = [
  [{ loss: link, share: "100%", message: "B" }, "A@11 C@31", "A@11 B@221 C@221"],
  [{ loss: link, share: "100%", message: ["A", "C"] }, "B@21", undefined],
  [{ hold: link, message: "B" }, "A@11 C@31 B@50", "A@11 B@50 C@50"],
  [{ "slow-link": link, extra: "15ms", message: "B" }, "A@11 C@31 B@36", "A@11 B@36 C@36"],
  [{ "slow-lane": link, share: "100%", extra: "15ms", message: "B" }, "A@11 C@31 B@36", "A@11 B@36 C@36"],
  [{ duplicate: link, share: "100%", message: "B" }, "A@11 B@21 B@21 C@31", undefined],
];

it.each(items)("%j: other types overtake, except on a stream", (item, datagrams, stream) => {
  expect(arrivals([item])).toBe(datagrams);
  if (stream !== undefined) expect(arrivals([item], "stream")).toBe(stream);
});

it("a message waits until the last hold that covers it has ended", () => {
  expect(
    arrivals([
      { hold: link, message: ["A", "B"] },
      { hold: link, message: "B" },
    ]),
  ).toBe("C@31 A@50 B@60");
  expect(arrivals([{ hold: link }, { hold: link, message: "B" }])).toBe("A@50 C@50 B@60");
});

it.each(items)("%j keeps its types in a counterexample and while it shrinks", (item) => {
  const [fault, params] = [faultOf(item), paramsOf(item)];
  expect(fault.schema.parse(fault.explicit(params))).toEqual(item);
  for (const simpler of fault.simpler?.(params, known) ?? []) expect(simpler.params["types"]).toBeDefined();
});

it("is refused for an app, and if it lists no type", () => {
  const item = { hold: link, message: "B" };
  expect(faultOf(item).check(item, { ...known, usesTcp: true })).toMatchObject([{ path: ["message"], code: "transport" }]);
  for (const message of [[], "", 3]) expect(faultOf(item).schema.safeParse({ ...item, message }).success).toBe(false);
});
