import { expect, it } from "vitest";
import type { Protocol, Tolerance } from "../../protocol.ts";
import { runOnce, runTraced } from "../../run/simulate.ts";
import { tiny } from "../../run/testing/tiny.ts";

const roles = ["device", "hub"].map((name) => ({ name, default: 2, min: 1 }));
const create: Protocol["create"] = (ctx) => ({
  onStart() {
    ctx.disk.write("data", 1);
    ctx.disk.sync();
  },
  onMessage() {},
  onRequest: (request) => ctx.reply(request, null),
});
const under = (fault: string, tolerance: object = { wiped: 1, role: "hub" }) =>
  tiny({ roles, create, tolerates: () => tolerance as Tolerance }, `faults: [${fault}]`);

it("aims the tolerated losses of data at the role", () => {
  const items = under("tolerated").scenario.faults.filter(({ fault, item }) => Object(item)[fault] === "hub");
  expect(items.map(({ fault }) => fault)).toEqual(["crash", "old-disk", "lost-sync", "bit-rot", "torn-write"]);
});

it("spares the other roles, unless a fault says `beyond`", () => {
  const { trace } = runTraced(under("{ crash: all, between: handlers, disk: wipe, at: 1s }"), 1);
  expect(trace.filter(({ kind }) => kind === "wipe").map(({ node }) => node)).toEqual(["hub1"]);
  const { exceeded } = runOnce(under("{ crash: device1, disk: wipe, at: 1s, beyond: true }"), 1);
  expect(exceeded).toContain("device1 with a wiped disk, which it tolerates only in the role hub");
});

it("refuses a fault that could strike only other roles", () => {
  for (const fault of ["crash: device, disk: wipe", "old-disk: device1", "bit-rot: device", "lost-sync: device"])
    expect(() => under(`{ ${fault}, at: 1s }`)).toThrow("outside the role hub");
});

it("refuses an unknown role, and numbers by role", () => {
  expect(() => under("", { wiped: 1, role: "hubs" })).toThrow('there is no such role; did you mean "hub"?');
  expect(() => under("", { wiped: { hub: 1 } })).toThrow('such as { wiped: 1, role: "device" }');
});
