/** Operations with the user's own arbitraries: how they are generated, shrunk and stored. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runInProcess } from "../campaign/in-process.ts";
import { faults } from "../faults/index.ts";
import type { Protocol } from "../protocol.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce } from "../run/simulate.ts";
import { loadScenario, writeExplicit } from "../scenario/index.ts";
import { type SimpleWorkload, simpleWorkload } from "./simple.ts";
import type { Op } from "./workload.ts";

type Put = SimpleWorkload<unknown, Op, unknown>["operations"][string];

const settings = { operations: 30, within: "1s" };
const workloadOf = (put: Put) => simpleWorkload({ name: "texts", doc: "", operations: { put } });
const planOf = (put: Put, seed = 1) =>
  fc.sample(workloadOf(put).draw(settings, ["c1"]), { numRuns: 1, seed, unbiased: true })[0]!;

/** The operations of the counterexample of a server that throws on some. */
function smallest(put: Put, isWrong: (op: Op) => boolean): Op[] {
  const protocol: Protocol = {
    ...{ name: "toy", description: "", transport: "datagram", workloads: ["texts"], invariants: [], mutants: [] },
    roles: [{ name: "server", default: 1, min: 1 }],
    client: { target: "any", tryMs: 200, timeoutMs: 500, retry: false },
    tolerates: () => ({ wiped: 0 }),
    create: (ctx) => ({
      onMessage() {},
      onRequest(request) {
        if (isWrong(request.op as Op)) throw new Error("wrong");
        ctx.reply(request, null);
      },
    }),
  };
  const catalogue = { protocols: [protocol], workloads: [workloadOf(put)], faults };
  const scenario = loadScenario("protocol: toy\nworkload: { texts: { operations: 30, within: 1s } }", "toy.yaml", catalogue);
  const [failure] = runInProcess(scenario, catalogue, { bail: true, shrinkBudget: 500 }).failures;
  const saved = loadScenario(writeExplicit(failure!.scenario, catalogue), "counterexample.yaml", catalogue);
  const prepared = prepare(saved, catalogue);
  expect(runOnce(prepared, saved.explicit!.seed).digest).toBe(failure!.run.digest);
  return prepared.plan(saved.explicit!.seed).operations.map(({ op }) => op);
}

describe("an operation with arbitraries", () => {
  it("gets other values each time, and the same for the same seed", () => {
    const put: Put = (n) => ({ f: "put", id: n, row: { tags: ["a", fc.integer({ min: 100, max: 999 })] } });
    const ops = planOf(put).map(({ op }) => op);
    expect(ops[4]).toEqual({ f: "put", id: 5, row: { tags: ["a", expect.any(Number)] } });
    expect(new Set(ops.map((op) => JSON.stringify(op["row"]))).size).toBeGreaterThan(15);
    expect(planOf(put).map(({ op }) => op)).toEqual(ops);
    expect(planOf(put, 2).map(({ op }) => op)).not.toEqual(ops);
  });

  it("has its simplest values in the final requests", () => {
    const workload = workloadOf(() => ({ f: "put", text: fc.string(), size: fc.integer({ min: 5, max: 99 }) }));
    expect(workload.probes(settings, "c1", 0)).toEqual([{ f: "put", text: "", size: 5 }]);
  });

  it("is shrunk to its cause, also through map, and stays among the values of its arbitraries", () => {
    const text = fc.string({ maxLength: 39, size: "max" }).map((inner) => `<${inner}>`);
    const put: Put = () => ({ f: "put", text, size: fc.integer({ min: 100, max: 999 }) });
    expect(smallest(put, (op) => String(op["text"]).includes(","))).toEqual([{ f: "put", text: "<,>", size: 100 }]);
  });

  it("may be one arbitrary as a whole", () => {
    const put: Put = () => fc.nat({ max: 1_000 }).map((from) => ({ f: "put", from, to: from + 1 }));
    expect(smallest(put, (op) => Number(op["from"]) >= 500)).toEqual([{ f: "put", from: 500, to: 501 }]);
  });

  it.each([[""], ["a: b\n#"], ["\ud800"], ["null"], [" "], ["1e3"]])("keeps the text %j in a counterexample", (text) => {
    const put: Put = () => ({ f: "put", text: fc.constantFrom("plain", text) });
    expect(smallest(put, (op) => op["text"] === text)).toEqual([{ f: "put", text }]);
  });

  it.each([
    [fc.constant([Number.NaN]), "Number.NaN at op.value.0"],
    [fc.constant(1n), "1n at op.value"],
    [fc.constant(new Map()), "new Map([]) at op.value"],
  ])("is refused if a value is not JSON", (value, found) => {
    expect(() => planOf(() => ({ f: "put", value: value as never }))).toThrow(
      `the operation "put" of the workload "texts": expected JSON values (null, booleans, finite numbers, strings, arrays, plain objects), but an arbitrary generated ${found};`,
    );
  });

  it("is described so that an odd string is visible", () => {
    const { describe: words } = workloadOf(() => ({ f: "put" }));
    expect(["", ",", "a b"].map((text) => words({ f: "put", text }, undefined))).toEqual(['put ""', 'put ","', "put a b"]);
  });
});
