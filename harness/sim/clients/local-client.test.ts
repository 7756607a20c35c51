import { describe, expect, it } from "vitest";
import type { MachineContext } from "../servers/machine.ts";
import { at, boot, type Handlers, ms, records } from "../testing/world.ts";

const responds: Handlers = { onRequest: (ctx, request) => ctx.reply(request, ctx.id) };
const local = { clients: 1, hasLocalRequests: true };

describe("local requests", () => {
  it("reach the named server at once, although the network is cut and loses everything", () => {
    const cluster = boot({ n1: responds, n2: responds }, { ...local, conditions: { lossPpm: 1_000_000 } });
    cluster.cut("f", { from: "c1", to: "n2" });
    cluster.hold("f", { from: "n2", to: "c1" });
    cluster.offer(ms(5), "c1", "o1", { replica: "n2" });
    cluster.runUntil(ms(1_000));
    expect(cluster.operations).toMatchObject([{ outcome: "ok", output: "n2", returnedAtUs: ms(5) + 2 }]);
  });

  it("fail without a delivery if that server is down or takes no requests, and otherwise choose one that runs", () => {
    const cluster = boot({ n1: responds, n2: responds, n3: responds }, local);
    cluster.crash("f", "n1");
    cluster.takesRequests = (node) => node !== "n2";
    for (const [i, op] of [{ replica: "n1" }, { replica: "n2" }, {}].entries()) cluster.offer(ms(5), "c1", `o${i}`, op);
    cluster.runUntil(ms(1_000));
    expect(cluster.operations.map(({ reason, output }) => reason ?? output)).toEqual([
      "n1 was not running",
      "n2 was not running",
      "n3",
    ]);
    expect(records(cluster, "deliver", "n2")).toEqual([]);
  });

  it("are never retried or redirected", () => {
    const nodes: Record<string, Handlers> = {
      n1: { onRequest: () => {} },
      n2: { onRequest: (ctx, request) => ctx.redirect(request, "n3") },
      n3: responds,
    };
    const cluster = boot(nodes, { ...local, policy: { retry: true } });
    cluster.offer(ms(5), "c1", "o1", { replica: "n1" });
    cluster.offer(ms(5), "c1", "o2", { replica: "n2" });
    cluster.runUntil(ms(2_000));
    expect(cluster.operations.map(({ outcome }) => outcome)).toEqual(["info", "fail"]);
    expect(records(cluster, "send", "c1").map(({ to }) => to)).toEqual(["n1", "n2"]);
  });
});

describe("the lives of servers", () => {
  it("have what faults did and what a machine notes, with overlapping reasons for throttling merged", () => {
    const hides: Handlers = { onOrder: (ctx, order) => (ctx as MachineContext).noteLife(order as "hidden") };
    const cluster = boot({ n1: hides }, local);
    const steps = [
      () => cluster.operate("f", "n1", "hidden"),
      () => cluster.freeze("f", "n1", "both"),
      () => cluster.operate("f", "n1", "shown"),
      () => cluster.thaw("f", "n1"),
      () => cluster.operate("f", "n1", "left"),
      () => cluster.pause("f", "n1"),
      () => cluster.crash("f", "n1"),
    ];
    for (const [i, step] of steps.entries()) at(cluster, i + 1, step);
    cluster.runUntil(ms(100));
    expect(cluster.lives!.events.map(({ change, atUs }) => `${change} ${atUs / 1_000}`)).toEqual([
      "throttled 1",
      "unthrottled 4",
      "left 5",
      "stopped 6",
      "killed 7",
      "resumed 7",
    ]);
  });
});
