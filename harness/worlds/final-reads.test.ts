/** Transactional workloads that take new keys still read every key at the end. */

import { describe, expect, it } from "vitest";
import type { TransactionStep } from "../check/transactions/steps.ts";
import { faults } from "../faults/index.ts";
import type { Context, Node, Protocol } from "../protocol.ts";
import { prepare } from "../run/prepare.ts";
import { runTraced } from "../run/simulate.ts";
import { loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";

/** A single server with lists. From `abortsFromMs` on it aborts every second transaction. */
function runOf(settings: string, { forgets = "", abortsFromMs = Number.POSITIVE_INFINITY } = {}) {
  const create = (ctx: Context): Node => {
    const lists = new Map<unknown, unknown[]>();
    let late = 0;
    return {
      onMessage() {},
      onRequest(request) {
        if (ctx.elapsed() > 1_100) lists.delete(forgets);
        if (ctx.elapsed() > abortsFromMs && late++ % 2 === 0) return ctx.reply(request, false);
        const steps = (request.op as { value: TransactionStep[] }).value.map(([f, key, value]) => {
          if (f !== "r") lists.set(key, [...(lists.get(key) ?? []), value]);
          return [f, key, f === "r" ? (lists.get(key) ?? []) : value];
        });
        ctx.reply(request, steps);
      },
    };
  };
  const protocol: Protocol = {
    name: "lists",
    description: "",
    roles: [{ name: "server", default: 1, min: 1 }],
    workloads: ["list-append"],
    transport: "datagram",
    client: { target: "any", tryMs: 100, timeoutMs: 100, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [],
    create,
  };
  const catalogue = { protocols: [protocol], workloads, faults };
  const text = `protocol: lists
workload: { list-append: { operations: 100, within: 1s${settings} } }
faults: [{ pause: c1, at: 1s, for: 200ms }]`;
  return runTraced(prepare(loadScenario(text, "x.yaml", catalogue), catalogue), 1);
}

const stepsOf = (operations: readonly { input: Record<string, unknown> }[]) =>
  operations.flatMap(({ input }) => input["value"] as TransactionStep[]);

describe("writes-per-key", () => {
  it("gives no key more writes than that, and without it the keys stay", () => {
    const writtenKeys = (settings: string) =>
      stepsOf(runOf(settings).history.filter(({ id }) => !id.startsWith("probe-"))).flatMap(([f, key]) => (f === "r" ? [] : key));
    const keys = writtenKeys(", writes-per-key: 4");
    expect(new Set(keys).size).toBeGreaterThan(20);
    expect(Math.max(...keys.map((key) => keys.filter((other) => other === key).length))).toBe(4);
    expect(new Set(writtenKeys("")).size).toBe(3);
  });

  it("reads every written key at the end, also if reads are aborted", () => {
    const { history, verdict } = runOf(", writes-per-key: 2", { abortsFromMs: 1_100 });
    const finalRequests = history.filter(({ id }) => id.startsWith("probe-"));
    const read = stepsOf(finalRequests.filter(({ output }) => output !== false)).map(([, key]) => key);
    const written = stepsOf(history.filter((one) => !finalRequests.includes(one))).flatMap(([f, key]) => (f === "r" ? [] : key));
    expect(verdict).toBe("valid");
    expect(read).toEqual(expect.arrayContaining(written));
  });

  it("notices the loss of a key that is no longer in use", () => {
    expect(runOf(", writes-per-key: 4", { forgets: "k9" }).verdict).toBe("invalid");
  });
});
