/** What `--suggest` must leave out although the scenario's own runs keep it. */

import { expect, it } from "vitest";
import { invariantName } from "../../../check/invariants/shapes.ts";
import { faults } from "../../../faults/index.ts";
import type { Context, Protocol } from "../../../protocol.ts";
import { prepare } from "../../../run/prepare.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { suggest } from "./suggest.ts";

function suggested(create: Protocol["create"], lines: string): readonly string[] {
  const protocol: Protocol = {
    name: "counting",
    description: "counts its requests",
    transport: "datagram",
    roles: [{ name: "server", default: 1, min: 1 }],
    workloads: ["requests"],
    client: { target: "any", tryMs: 100, timeoutMs: 200, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [],
    create,
  };
  const catalogue = { protocols: [protocol], workloads, faults };
  const text = `protocol: counting\nworkload: { requests: { operations: 20, within: 1s } }\nstrategy: random\n${lines}`;
  const search = suggest(prepare(loadScenario(text, "counting.yaml", catalogue), catalogue), 1, 16, 8);
  let step = search.next();
  while (step.done !== true) step = search.next();
  return step.value.suggestions.map(({ shape }) => invariantName(shape));
}

const counting =
  (syncs: boolean): Protocol["create"] =>
  (ctx) => ({
    onMessage() {},
    onRequest(request) {
      const number = (ctx.disk.read<number>("number") ?? 0) + 1;
      ctx.disk.write("number", number);
      if (syncs) ctx.disk.sync();
      ctx.fact("counted", { number });
      ctx.reply(request, null);
    },
  });

it("suggests that a number grows across restarts only if it is synced", () => {
  const grows = (syncs: boolean) => suggested(counting(syncs), "").filter((name) => name.startsWith("only-grows"));
  expect(grows(true)).toEqual(["only-grows counted.number within cluster strictly"]);
  expect(grows(false)).toEqual(["only-grows counted.number within incarnation strictly"]);
});

/** Counts requests on its disk. The 15th is handled by `storeOnce`, which a crash rarely interrupts. */
const storing =
  (storeOnce: (ctx: Context, count: number, reply: () => void) => void): Protocol["create"] =>
  (ctx) => {
    let count = 0;
    return {
      onStart() {
        count = ctx.disk.read<number>("count") ?? 0;
      },
      onMessage() {},
      onRequest(request) {
        const reply = (): void => ctx.reply(request, null);
        if (++count === 15) return storeOnce(ctx, count, reply);
        ctx.disk.write("count", count);
        ctx.disk.sync();
        reply();
      },
      inspect: () => ({ count }),
    };
  };

it.each([
  ["write sync reply", true],
  ["write reply sync", false],
  ["reply write sync", false],
  ["write write sync reply", false],
  ["write-elsewhere sync reply", false],
])("after a handler that does %s, suggests that the state grows across restarts: %s", (steps, isSuggested) => {
  const create = storing((ctx, count, reply) => {
    for (const step of steps.split(" ")) {
      if (step === "reply") reply();
      else if (step === "sync") ctx.disk.sync();
      else ctx.disk.write(step === "write" ? "count" : "elsewhere", count);
    }
  });
  expect(suggested(create, "").filter((name) => name.startsWith("only-grows"))).toEqual([
    isSuggested ? "only-grows count" : "only-grows count within incarnation",
  ]);
});

it("does not suggest that something happens eventually if only the final requests bring it about", () => {
  const handingOn =
    (hasTimer: boolean): Protocol["create"] =>
    (ctx) => {
      const open: string[] = [];
      const finish = (): void => {
        for (const id of open.splice(0)) ctx.fact("finished", { id });
      };
      return {
        onTimer: finish,
        onMessage() {},
        onRequest(request) {
          finish();
          open.push(request.id);
          ctx.fact("begun", { id: request.id });
          if (hasTimer) ctx.setTimer("finish", 50);
          ctx.reply(request, null);
        },
      };
    };
  const isSuggested = (hasTimer: boolean) => suggested(handingOn(hasTimer), "").some((name) => name.startsWith("after begun"));
  expect([isSuggested(true), isSuggested(false)]).toEqual([true, false]);
});
