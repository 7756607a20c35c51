/** A driver replaces only the hooks that it has, and can build on those of the drivers below it. */

import { expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { isFinalRequest } from "../../check/final-requests.ts";
import { faults } from "../../faults/index.ts";
import { prepare } from "../../run/prepare.ts";
import { record } from "../../run/simulate.ts";
import { loadScenario } from "../../scenario/index.ts";
import { gossipCatalogue } from "../../workloads/edits/testing/gossip.ts";
import { workloads } from "../../workloads/index.ts";
import type { DriverFactory } from "../world.ts";

function runWith(create?: DriverFactory["create"], workload = "register", catalogue = { protocols, workloads, faults }) {
  const protocol = workload === "register" ? "abd-register" : catalogue.protocols[0].name;
  const text = `protocol: ${protocol}\nstrategy: random\nworkload: { ${workload}: { operations: 4, within: 1s } }\n`;
  return record(prepare(loadScenario(text, "a.yaml", catalogue), catalogue), 1, { driver: create && { create } });
}

it("a driver that passes each hook on changes nothing, and sees the phases in order", () => {
  const calls: string[] = [];
  const noting =
    (name: string, hook) =>
    (...args) => {
      calls.push(name);
      return hook(...args);
    };
  const { digest } = runWith((_setup, _run, inner) => ({
    offer: noting("offer", inner.offer),
    runFaultPhase: noting("fault phase", inner.runFaultPhase),
    settle: noting("settle", inner.settle),
  }));
  expect(calls).toEqual(["fault phase", "offer", "offer", "offer", "offer", "settle"]);
  expect(digest).toBe(runWith().digest);
});

it("a driver can add a wait and an operation to the fault phase", () => {
  const { history, settled } = runWith((setup, run, inner) => ({
    runFaultPhase() {
      const end = inner.runFaultPhase();
      run.offer({ id: "late", client: setup.scenario.clients[0], atUs: 60_000_000, op: { f: "read" } });
      run.cluster.runUntil(61_000_000);
      return end;
    },
  }));
  expect(history.find(({ id }) => id === "late")).toMatchObject({ outcome: "ok", invokedAtUs: 60_000_000 });
  expect(settled?.waitingClients).toEqual([]);
});

it("a driver that settles the system itself gets no final requests", () => {
  const settled = { tookUs: 7, waitingClients: [] };
  expect(runWith(() => ({ runFaultPhase: () => ({ kind: "settled", settled }) }))).toMatchObject({ settled, history: [] });
});

it("the hooks of a workload stay in place below the caller's driver", () => {
  const { edits, history } = runWith(
    (_setup, run) => ({
      runFaultPhase() {
        run.offer(run.plan.operations.find(({ op }) => op.f === "add")!);
        run.cluster.runUntil(run.plan.healAtUs);
        return { kind: "heal" };
      },
    }),
    "edits",
    gossipCatalogue(),
  );
  expect(history.filter((one) => one.input.f === "add" && !isFinalRequest(one))).toHaveLength(1);
  expect(edits?.comparison).toBeDefined();
});

it("listeners of the cluster do not replace each other, and stop when they are removed", () => {
  const heard = { first: 0, second: 0 };
  const { history } = runWith((_setup, { cluster }) => {
    const stop = cluster.addListener({
      onReturn() {
        heard.first++;
        stop();
      },
    });
    cluster.addListener({ onReturn: () => void heard.second++ });
    return {};
  });
  expect(heard).toEqual({ first: 1, second: history.length });
});
