/** Unrepeatable runs: the report shows where they diverge, and what they read outside the run. */

import { generateKeySync } from "node:crypto";
import { describe, expect, it } from "vitest";
import { faults } from "../../faults/index.ts";
import type { Context, Node, Protocol, Request } from "../../protocol.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { prepare } from "../prepare.ts";
import { describeDivergence } from "./forensics.ts";

let runs = 5;

/** Responds to a read with a number that it gets from somewhere. */
function responder(number: (ctx: Context) => number): Protocol {
  const create = (ctx: Context): Node => {
    let last = 0;
    return {
      onRequest(request: Request): void {
        last = number(ctx);
        ctx.reply(request, last);
      },
      onMessage: () => undefined,
      inspect: () => ({ last }),
    };
  };
  return {
    name: "answering",
    description: "answers",
    paper: "none",
    transport: "datagram",
    roles: [{ name: "server", default: 1, min: 1 }],
    workloads: ["register"],
    client: { target: "any", tryMs: 300, timeoutMs: 1_500, retry: true },
    tolerates: () => ({ wiped: 0 }),
    create,
    invariants: [],
    mutants: [],
  } as unknown as Protocol;
}

function diagnose(number: (ctx: Context) => number): string | undefined {
  const catalogue = { protocols: [responder(number)], workloads, faults };
  const text =
    "protocol: answering\nnodes: 1\nclients: 1\nworkload: { register: { operations: 2, within: 1s, mix: { read: 1 } } }\nstrategy: random\n";
  return describeDivergence(prepare(loadScenario(text, "x.yaml", catalogue), catalogue), 1);
}

describe("a seed that does not repeat", () => {
  it("is reported with the first differing event, its cause and the differing field", () => {
    expect(diagnose(() => runs++)).toMatch(
      /^The first difference is event \d+: send at n1 .*\. It was caused by deliver at n1 .*\. The first field that differs is n1's "last": \d+, the second time \d+\. No read of anything outside the run was detected, so look for a variable at module level\.$/,
    );
  });

  it("is reported with the outside source that it read, however imported, and the line", () => {
    expect(diagnose(() => generateKeySync("hmac", { length: 32 }).export().readUInt32LE())).toMatch(
      / The code reads something outside the run: crypto\.generateKeySync at forensics\.test\.ts:\d+\.$/,
    );
    expect(diagnose(() => process.memoryUsage().heapUsed)).toMatch(
      / The code reads something outside the run: process\.memoryUsage at forensics\.test\.ts:\d+\.$/,
    );
    expect(diagnose(() => process.env["PATH"]!.length + runs++)).toContain("process.env.PATH at forensics.test.ts:");
  });

  it("is reported even if it differs only after another seed has run", () => {
    // Whoever was there last, kept at module level.
    let last: number | undefined;
    const names = new Map<Context, number>();
    expect(
      diagnose((ctx) => {
        const name = names.get(ctx) ?? ctx.random.integer(1, 1_000_000);
        names.set(ctx, name);
        const strange = last !== undefined && last !== name;
        last = name;
        return strange ? 1 : 0;
      }),
    ).toMatch(/^It differs when seed \d+ has run before it\. The first difference is event \d+: send at n1/);
  });

  it("leaves everything outside as it was", () => {
    const { env, memoryUsage } = process;
    diagnose(() => 7);
    expect([process.env === env, process.memoryUsage === memoryUsage]).toEqual([true, true]);
    expect(diagnose(() => 7)).toBeUndefined();
  });
});
