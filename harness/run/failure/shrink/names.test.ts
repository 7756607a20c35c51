import { expect, it } from "vitest";
import { faults } from "../../../faults/index.ts";
import type { Context, Protocol, Request } from "../../../protocol.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { prepare } from "../../prepare.ts";
import { runOnce } from "../../simulate.ts";
import { shrink } from "./shrink.ts";

/** Gives every resource the same id. */
const protocol: Protocol = {
  name: "ids",
  description: "ids",
  transport: "datagram",
  roles: [{ name: "server", default: 1, min: 1 }],
  workloads: ["resources"],
  client: { target: "sticky", tryMs: 200, timeoutMs: 500, retry: false },
  tolerates: () => ({ wiped: 0 }),
  invariants: [],
  mutants: [],
  create(ctx: Context) {
    const names: unknown[] = [];
    const onRequest = (request: Request) => {
      const { f, name } = request.op as { f: string; name?: string };
      if (f !== "create") return ctx.fail(request, "not supported");
      // A name that is used twice gets a new id, which the model would reject too.
      ctx.reply(request, names.includes(name) ? 2 : 1);
      names.push(name);
    };
    return { onStart() {}, onTimer() {}, onMessage() {}, onRequest };
  },
};

it("shrinking does not create a name twice if the workload never does", () => {
  const catalogue = { protocols: [protocol], workloads, faults };
  const text = "protocol: ids\nstrategy: random\nworkload: { resources: { operations: 6, within: 100ms } }";
  const prepared = prepare(loadScenario(text, "ids.yaml", catalogue), catalogue);
  const { operations } = shrink(prepared, catalogue, 1, runOnce(prepared, 1)).scenario.explicit!.plan;
  expect(new Set(operations.map(({ op }) => op["name"])).size).toBe(2);
});
