/** Shrinking keeps the cause of a failure. */

import { expect, it } from "vitest";
import { faults } from "../../../faults/index.ts";
import type { Context, Node, Protocol } from "../../../protocol.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { gossipCatalogue } from "../../../workloads/edits/testing/gossip.ts";
import { workloads } from "../../../workloads/index.ts";
import { prepare } from "../../prepare.ts";
import { necessity } from "../necessity.ts";
import { shrink, sizes } from "./shrink.ts";
import { firstFailure } from "./testing/shrunk.ts";

/** Shrinks the first failure of three servers that crash once. `responds`: whether a server responds to a request. */
function shrunk(responds: (ctx: Context, hasRestarted: boolean) => boolean): ReturnType<typeof shrink> {
  const create = (ctx: Context): Node => ({
    onStart() {
      ctx.disk.write("starts", Number(ctx.disk.read("starts") ?? 0) + 1);
      ctx.disk.sync();
    },
    onMessage() {},
    onRequest(request) {
      if (responds(ctx, ctx.disk.read("starts") !== 1)) ctx.reply(request, null);
    },
  });
  const toy: Protocol = {
    ...{ name: "toy", description: "", paper: "", transport: "datagram", workloads: ["register"], invariants: [], mutants: [] },
    roles: [{ name: "server", default: 3, min: 1 }],
    client: { target: "any", tryMs: 100, timeoutMs: 200, retry: false },
    tolerates: () => ({ wiped: 0 }),
    create,
  };
  const catalogue = { protocols: [toy], workloads, faults };
  const crashes = ["n1", "n2", "n3"].map((node) => `{ name: ${node}-down, crash: ${node}, at: 100ms, for: 10ms }`);
  const text = `protocol: toy\nstrategy: random\nclients: 1\nsettle: 1s\nworkload: { register: { operations: 2, within: 1s, mix: { read: 1 } } }\nfaults: [${crashes}]`;
  const prepared = prepare({ ...loadScenario(text, "toy.yaml", catalogue), check: [] }, catalogue);
  const failed = firstFailure(prepared);
  return shrink(prepared, catalogue, failed.seed, failed);
}

it("keeps the crash that a failure needs, although a cluster of one fails without it", () => {
  const { after } = shrunk((ctx, hasRestarted) => ctx.peers.length > 0 && !hasRestarted);
  expect(after).toMatchObject({ nodes: 2, faults: 1 });
});

it("goes down to one server where that has the same cause", () => {
  expect(shrunk((_ctx, hasRestarted) => !hasRestarted).after).toMatchObject({ nodes: 1, faults: 1 });
});

it("does not trade one error for another", () => {
  const { run } = shrunk((ctx, hasRestarted) => {
    if (ctx.peers.length < 2) throw new RangeError("too few peers");
    if (hasRestarted) throw new TypeError("no state");
    return true;
  });
  expect(run.violation?.sentence).toContain("no state");
});

it("does not trade an error for one of the same class from another line", () => {
  const { run } = shrunk((ctx, hasRestarted) => {
    if (ctx.peers.length < 2) throw new TypeError("too few peers");
    if (hasRestarted) throw new TypeError("no state");
    return true;
  });
  expect(run.violation).toMatchObject({
    data: { error: "TypeError: no state" },
    site: expect.stringMatching(/cause\.test\.ts:\d+$/),
  });
});

it("does not count the search's choice of delays as a fault", () => {
  const { scenario, run } = shrunk((_ctx, hasRestarted) => !hasRestarted);
  const { plan } = scenario.explicit!;
  const bias = { id: "rival.1", fault: "bias", atUs: 0, params: {} };
  expect(sizes(scenario, { ...plan, faults: [...plan.faults, bias] }, run).faults).toBe(1);
});

it("keeps replicas with intact disks, although one server whose disk is wiped fails too", () => {
  const create = (ctx: Context): Node => ({
    onMessage() {},
    onRequest(request) {
      const { f, value } = request.op as { f: string; value: number };
      if (ctx.id !== ctx.nodes()[0]) return ctx.redirect(request, ctx.nodes()[0]);
      if (f === "write") ctx.disk.write("value", value);
      ctx.disk.sync();
      ctx.reply(request, f === "read" ? (ctx.disk.read("value") ?? null) : null);
    },
  });
  const toy: Protocol = {
    ...{ name: "toy", description: "", paper: "", transport: "datagram", workloads: ["register"], invariants: [], mutants: [] },
    roles: [{ name: "server", default: 3, min: 1 }],
    client: { target: "leader", tryMs: 100, timeoutMs: 200, retry: false },
    tolerates: () => ({ wiped: 1 }),
    create,
  };
  const catalogue = { protocols: [toy], workloads, faults };
  const workload = "workload: { register: { operations: 6, within: 1s, mix: { read: 1, write: 1 } } }";
  const text = `protocol: toy\nstrategy: random\nclients: 1\n${workload}\nfaults: [{ crash: n1, disk: wipe, at: 500ms }]`;
  const prepared = prepare(loadScenario(text, "toy.yaml", catalogue), catalogue);
  const failed = firstFailure(prepared);
  expect(shrink(prepared, catalogue, failed.seed, failed).after).toMatchObject({ nodes: 3, faults: 1 });
});

it("keeps a replica with a job of its own, although the others go wrong in another way without it", () => {
  // Only n1 stores items, and it fails to pass them on.
  const create = (ctx: Context): Node => {
    const items: string[] = [];
    return {
      onMessage: (_from, { item }) => void items.push(item),
      onRequest(request) {
        if (request.op.f === "add" && ctx.id === "n1") return void ctx.fail(request, "it takes no edits");
        if (request.op.f === "add" && ctx.nodes().includes("n1")) ctx.send("n1", { item: request.op.item });
        ctx.reply(request, request.op.f === "read" ? [...items] : null);
      },
    };
  };
  const catalogue = gossipCatalogue();
  catalogue.protocols[0] = { ...catalogue.protocols[0], create };
  const text =
    "protocol: gossip\nstrategy: random\nsettle: 1s\nworkload: { edits: { operations: 12, within: 1s, mix: { add: 1 } } }";
  const prepared = prepare(loadScenario(text, "toy.yaml", catalogue), catalogue);
  const failed = firstFailure(prepared);
  const { run, scenario } = shrink(prepared, catalogue, failed.seed, failed);
  expect([failed.violation.code, run.violation.code]).toEqual(["diverged", "diverged"]);
  expect(scenario.servers.map(({ id }) => id)).toEqual(["n1", expect.any(String)]);
  const needs = necessity(prepare(scenario, catalogue), catalogue, run.violation);
  expect(needs.find(({ part }) => part === "node n1")).toMatchObject({ needed: true, without: expect.stringContaining("lost") });
});

it.each([
  ["lost", "unexpected"],
  ["unexpected", "duplicated"],
] as const)("keeps the anomaly %s of a set, although a smaller plan has the anomaly %s", (ofLarge, ofSmall) => {
  const reads = {
    lost: (values: number[]) => values.slice(1),
    unexpected: (values: number[]) => [...values, -1],
    duplicated: (values: number[]) => [...values, ...values],
  };
  const create = (ctx: Context): Node => {
    const values: number[] = [];
    return {
      onMessage() {},
      onRequest(request) {
        if (request.op.f === "add") values.push(request.op.value as number);
        const read = reads[values.length < 5 ? ofSmall : ofLarge];
        // Only the last reads are wrong.
        ctx.reply(request, request.op.f !== "read" ? null : request.op.replica === undefined ? [] : read(values));
      },
    };
  };
  const catalogue = { ...gossipCatalogue(), workloads };
  const roles = [{ name: "server", default: 1, min: 1 }];
  catalogue.protocols[0] = { ...catalogue.protocols[0], roles, workloads: ["set-full"], create };
  const workload = "workload: { set-full: { operations: 16, within: 1s } }";
  const prepared = prepare(
    loadScenario(`protocol: gossip\nstrategy: random\nclients: 1\n${workload}`, "toy.yaml", catalogue),
    catalogue,
  );
  const failed = firstFailure(prepared);
  const { run, scenario, after } = shrink(prepared, catalogue, failed.seed, failed);
  expect([failed.violation.code, run.violation.code]).toEqual([ofLarge, ofLarge]);
  expect(after.operations).toBeLessThanOrEqual(5);
  const needs = necessity(prepare(scenario, catalogue), catalogue, run.violation);
  expect(needs.find(({ kind }) => kind === "operation")).toMatchObject({
    needed: true,
    without: expect.stringContaining(ofSmall),
  });
});
