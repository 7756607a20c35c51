/** Shrinking a failure of replicas that are slow to recover. */

import { expect, it } from "vitest";
import type { Context, Node } from "../../../protocol.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { gossipCatalogue } from "../../../workloads/edits/testing/gossip.ts";
import { prepare } from "../../prepare.ts";
import { shrink } from "./shrink.ts";
import { firstFailure } from "./testing/shrunk.ts";

/** Sends its first two items after 40 s, and never sends a third one. */
function create(ctx: Context): Node {
  const items: string[] = [];
  let added = 0;
  return {
    onMessage: (_from, { item }) => void items.push(item),
    onTimer: (item) => ctx.broadcast({ item }),
    onRequest(request) {
      const { f, item } = request.op as { f: string; item: string };
      if (f === "add") items.push(item);
      if (f === "add" && ++added < 3) ctx.setTimer(item, 40_000);
      ctx.reply(request, f === "read" ? [...items] : null);
    },
  };
}

it("waits longer than the recovery takes, and not for the whole settle time", () => {
  const catalogue = gossipCatalogue();
  catalogue.protocols[0] = { ...catalogue.protocols[0]!, create };
  const workload = "workload: { edits: { operations: 8, within: 1s, mix: { add: 1 } } }";
  const text = `protocol: gossip\nnodes: 2\nstrategy: random\nsettle: 10m\n${workload}`;
  const prepared = prepare(loadScenario(text, "toy.yaml", catalogue), catalogue);
  const failed = firstFailure(prepared);
  const lengthsUs: number[] = [];
  const { run, after } = shrink(prepared, catalogue, failed.seed, failed, 100, {
    judged: ({ virtualUs }) => lengthsUs.push(virtualUs),
  });
  expect([run.violation?.code, after.operations]).toEqual(["diverged", 3]);
  expect(run.virtualUs).toBeGreaterThan(600_000_000);
  expect(Math.max(...lengthsUs)).toBeLessThan(300_000_000);
});
