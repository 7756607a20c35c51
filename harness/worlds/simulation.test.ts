/** A failed assertion of the simulator never becomes a verdict. */

import { expect, it } from "vitest";
import { faults } from "../faults/index.ts";
import type { Protocol } from "../protocol.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce } from "../run/simulate.ts";
import { loadScenario } from "../scenario/index.ts";
import { assertInvariant, InternalError } from "../sim/core/assert.ts";
import { workloads } from "../workloads/index.ts";

/** Runs a node that calls `work` for each request. */
function runWith(work: () => void) {
  const protocol: Protocol = {
    name: "toy",
    description: "a register",
    transport: "datagram",
    roles: [{ name: "server", default: 1, min: 1 }],
    workloads: ["register"],
    client: { target: "any", tryMs: 100, timeoutMs: 500, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [],
    create(ctx) {
      let value = null;
      return {
        onMessage() {},
        onRequest(request) {
          work();
          if (request.op.f === "write") value = request.op.value;
          ctx.reply(request, value);
        },
      };
    },
  };
  const catalogue = { protocols: [protocol], workloads, faults };
  const text =
    "protocol: toy\nstrategy: random\nworkload: { register: { operations: 2, within: 1s, mix: { read: 1, write: 1 } } }\n";
  return runOnce(prepare(loadScenario(text, "toy.yaml", catalogue), catalogue), 1);
}

const failAssertion = (): void => assertInvariant(false, "this never happens");

it("a run has no verdict if an assertion fails in a handler", () => {
  expect(runWith(failAssertion).verdict).toBe("unknown");
});

it("a run throws the error of an assertion that the program has caught, and the next run is not affected", () => {
  const catchAssertion = (): void => {
    try {
      failAssertion();
    } catch {}
  };
  expect(() => runWith(catchAssertion)).toThrow(InternalError);
  expect(runWith(() => {}).verdict).toBe("valid");
});
