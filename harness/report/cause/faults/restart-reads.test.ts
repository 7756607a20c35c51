import { expect, it } from "vitest";
import type { Protocol } from "../../../protocol.ts";
import { runTraced } from "../../../run/simulate.ts";
import { tiny } from "../../../run/testing/tiny.ts";
import { withRestartReads } from "./restart-reads.ts";

const create: Protocol["create"] = (ctx) => ({
  onStart() {
    ctx.disk.write("rewritten", 0);
    ctx.disk.read("rewritten");
    ctx.setTimer("save", 100);
  },
  onTimer(name) {
    if (name === "overwrite") return ctx.disk.write("state", { version: 2 });
    if (ctx.disk.read("state") !== undefined) throw new Error("restarted");
    ctx.disk.write("state", { version: 1 });
    ctx.disk.write("unread", 1);
    ctx.disk.sync();
    ctx.setTimer("overwrite", 100);
  },
  onMessage() {},
  onRequest() {},
});

it("names the write that has survived, of the records that the node reads", () => {
  const prepared = tiny({ create }, "nodes: 1\nstrategy: random\nfaults: [{ crash: n1, at: 1s, for: 1ms }]");
  const told = Array.from({ length: 10 }, (_, seed) => {
    const run = runTraced(prepared, seed, { sites: false });
    const { n, atUs, lost } = run.trace.find((one) => one.kind === "crash")!;
    const step = { n, atUs, who: "n1", text: "", changes: [], weight: "fault" } as const;
    return `${lost} lost: ${withRestartReads(run, step, run.trace.find(({ kind }) => kind === "restart")!).details}`;
  });
  expect([...new Set(told)].sort()).toEqual([
    "0 lost: reads state = {version: 2}, written at 200.000 ms",
    "1 lost: reads state = {version: 1}, written at 100.000 ms",
  ]);
});
