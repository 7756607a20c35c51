/** Where a mutant first differs from the correct code, if the difference is a timer. */

import { expect, it } from "vitest";
import { faults } from "../../faults/index.ts";
import type { Context, Protocol } from "../../protocol.ts";
import { prepare } from "../../run/prepare.ts";
import { runTraced } from "../../run/simulate.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { departureSentence } from "./lines.ts";
import { findDeparture } from "./right-code.ts";

/** The heartbeat fires every 50 ms. The election timer is first set for 120 ms. */
const server =
  (onHeartbeat: (ctx: Context) => void): Protocol["create"] =>
  (ctx) => ({
    onStart() {
      ctx.setTimer("heartbeat", 50);
      ctx.setTimer("election", 120);
    },
    onTimer(name) {
      if (name !== "heartbeat") return;
      ctx.setTimer("heartbeat", 50);
      onHeartbeat(ctx);
    },
    onRequest: (request) => ctx.reply(request, Object(request.op).value),
    onMessage() {},
  });

const keeps = server(() => {});
const postpones = server((ctx) => ctx.setTimer("election", 120));
const postponesOnce = server((ctx) => ctx.elapsed() === 50 && ctx.setTimer("election", 120));

function describeDifference(right: Protocol["create"], wrong: Protocol["create"]): string {
  const protocol: Protocol = {
    name: "timers",
    description: "",
    transport: "datagram",
    roles: [{ name: "server", default: 1, min: 1 }],
    workloads: ["echo"],
    client: { target: "any", tryMs: 50, timeoutMs: 50, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [{ name: "wrong", breaks: "", create: wrong }],
    create: right,
  };
  const catalogue = { protocols: [protocol], workloads, faults };
  const run = (more: string) => {
    const text = `protocol: timers\nstrategy: random\nworkload: { echo: { operations: 1, within: 1s } }\n${more}`;
    return runTraced(prepare(loadScenario(text, "x.yaml", catalogue), catalogue), 1, { sites: false });
  };
  return departureSentence(findDeparture(run(""), run("mutant: wrong"))!);
}

it.each([
  ["never fires", postpones],
  ["fires later", postponesOnce],
])("names a timer that a later handler postpones so that it %s, and not the next timer of both runs", (_, wrong) => {
  expect(describeDifference(keeps, wrong)).toContain("at 120.000 ms: with it, n1 acts on its election timer; here it does not.");
});

it("names a timer that only the correct code postpones", () => {
  expect(describeDifference(postpones, keeps)).toContain(
    "at 120.000 ms: with it, n1 has no election timer due; here it acts on its election timer.",
  );
});
