/** Replicas on logical clocks pass the checks that the docs promise them, and a store that keeps nothing passes none. */

import { expect, it } from "vitest";
import { faults } from "../faults/index.ts";
import type { Context, Protocol, Request } from "../protocol.ts";
import { stallOf } from "../report/cause/stall/index.ts";
import { loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { runInProcess } from "./in-process.ts";

type Op = { f: string; key?: string; value: number };
/** Every update that a replica knows, by a unique id. `seen`: the ids that its server knew. */
type Updates = Record<string, Op & { time: number; seen: string[] }>;

/** The updates in the order of their Lamport timestamps. */
const inOrder = (updates: Updates) =>
  Object.entries(updates)
    .map(([id, update]) => ({ id, ...update }))
    .sort((a, b) => a.time - b.time || (a.id < b.id ? -1 : 1));
type Log = ReturnType<typeof inOrder>;
type Read = (log: Log, op: Op) => unknown;

const valuesOf = (log: Log): number[] => [...new Set(log.map(({ value }) => value))];
const lastWriteWinsSet: Read = (log) => valuesOf(log).filter((value) => log.findLast((one) => one.value === value)!.f === "add");
const observedRemoveSet: Read = (log) =>
  valuesOf(
    log.filter(
      ({ f, id, value }) => f === "add" && !log.some((one) => one.f === "remove" && one.value === value && one.seen.includes(id)),
    ),
  );
const twoPhaseSet: Read = (log) => valuesOf(log).filter((value) => !log.some((one) => one.f === "remove" && one.value === value));
const register: Read = (log, { key }) => log.findLast((one) => one.key === key)?.value ?? null;

function run(workload: string, read: Read, more = "") {
  const create = (ctx: Context<{ type: "state"; updates: Updates }>) => {
    const known = (): Updates => ctx.disk.read<Updates>("updates") ?? {};
    const merge = (updates: Updates): void => {
      if (Object.keys(updates).every((id) => id in known())) return;
      ctx.disk.write("updates", { ...known(), ...updates });
      ctx.disk.sync();
    };
    const onTimer = (): void => {
      ctx.broadcast({ type: "state", updates: known() });
      ctx.setTimer("gossip", 400);
    };
    return {
      onStart: onTimer,
      onTimer,
      onMessage: (_from: string, { updates }: { updates: Updates }) => merge(updates),
      onRequest(request: Request<Op>) {
        const { op } = request;
        const log = inOrder(known());
        if (op.f === "read" || op.f === "txn") return ctx.reply(request, read(log, op));
        if (op.f === "remove" && !(read(log, op) as number[]).includes(op.value)) return ctx.reply(request, false);
        merge({
          [request.id]: { ...op, time: (log.at(-1)?.time ?? 0) + 1, seen: op.f === "remove" ? Object.keys(known()) : [] },
        });
        ctx.reply(request, op.f === "remove" ? true : null);
      },
    };
  };
  const protocol: Protocol = {
    name: "replicas",
    description: "Replicas that exchange all their updates.",
    transport: "datagram",
    roles: [{ name: "server", default: 3, min: 2 }],
    workloads: [workload],
    client: { target: "sticky", tryMs: 300, timeoutMs: 1_000, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [],
    create: create as Protocol["create"],
  };
  const catalogue = { protocols: [protocol], workloads, faults };
  const mix = ["register", "key-value"].includes(workload) ? ", mix: { read: 1, write: 1 }" : "";
  const text = `protocol: replicas\nworkload: { ${workload}: { operations: 30, within: 1s${mix} } }\nsettle: 1s\nruns: 15\n${more}`;
  return runInProcess(loadScenario(text, "a.yaml", catalogue), catalogue, { bail: true, shrinkBudget: 0 });
}

const sessions = "read-your-writes, monotonic-reads, monotonic-writes, writes-follow-reads, causal";

it.each<[string, string, Read, string]>([
  ["a last-write-wins set", "add-remove-set", lastWriteWinsSet, "converges"],
  ["an observed-remove set", "add-remove-set", observedRemoveSet, "converges"],
  ["a grow-only set", "set-full", valuesOf, "converges"],
  ["a counter", "g-counter", (log) => log.reduce((sum, { value }) => sum + value, 0), "converges"],
  ["cells", "cells", register, "converges"],
  ["a register", "register", register, `converges, ${sessions}`],
  ["several registers", "key-value", register, `converges, ${sessions}`],
])("%s on Lamport clocks passes", (_, workload, read, checks) => {
  expect(run(workload, read, `check: [${checks}]`).reason).toBe("15 runs without a violation");
});

it("a set that cannot add an element again fails, and no replica is said to be behind", () => {
  const [{ run: failed, violation }] = run("add-remove-set", twoPhaseSet).failures as [ReturnType<typeof run>["failures"][0]];
  expect(violation.code).toBe("lost");
  const named = failed.judgements![0]!.evidence.core.map((place) => failed.history[place]!);
  expect(stallOf(failed, named)?.sentence ?? "").not.toContain("behind");
});

it.each<[string, Read, string]>([
  ["register", () => null, "monotonic-reads"],
  ["rw-register", (_, { value }) => value, "read-committed"],
  ["list-append", (_, { value }) => value, "read-uncommitted"],
])("a %s whose reads all return null does not pass", (workload, read, check) => {
  expect(run(workload, read, `check: [${check}]`)).toMatchObject({ verdict: "inconclusive", code: "nothing-checked" });
});
