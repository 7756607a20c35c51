import { describe, expect, it } from "vitest";
import type { Monitor, Receiving } from "../../protocol.ts";
import { at, boot, ms } from "../testing/world.ts";

/** n1 asks n2 at 10 ms, and n2 sends two responses. */
function ask(monitor: Monitor) {
  return boot(
    {
      n1: { onStart: (ctx) => ctx.setTimer("ask", 10), onTimer: (ctx) => ctx.send("n2", { type: "ask" }), onMessage: () => {} },
      n2: { onMessage: (ctx) => void [ctx.send("n1", { type: "answer" }), ctx.send("n1", { type: "answer" })] },
    },
    { invariants: [{ name: "answers", states: "", monitor: () => monitor }] },
  );
}

function observe() {
  const lines: string[] = [];
  const receipts: Receiving[] = [];
  const cluster = ask({
    messages: { answer: () => void lines.push("answer") },
    receives: {
      ask(_, receiving) {
        lines.push("before");
        receipts.push(receiving);
        return () => lines.push("after");
      },
    },
  });
  return { cluster, lines, receipts };
}

describe("a monitor of received messages", () => {
  it("is called before the handler and after its last effect, and changes no digest", () => {
    const { cluster, lines } = observe();
    const unobserved = ask({});
    for (const one of [cluster, unobserved]) one.runUntil(ms(100));
    expect(lines).toEqual(["before", "answer", "answer", "after"]);
    expect(cluster.digestText()).toBe(unobserved.digestText());
  });

  it("demands nothing of a handler that a crash has interrupted", () => {
    const { cluster, lines } = observe();
    at(cluster, 1, () => cluster.armCrash("f", "n2", "sends", () => {}));
    cluster.runUntil(ms(100));
    expect(lines).toEqual(["before", "answer"]);
  });

  it("knows the receiver's clock, and since when it has been running", () => {
    const { cluster, receipts } = observe();
    at(cluster, 1, () => cluster.crash("f", "n2"));
    at(cluster, 2, () => cluster.restart("f", "n2"));
    at(cluster, 3, () => cluster.pause("f", "n2"));
    at(cluster, 7, () => cluster.resume("f", "n2"));
    cluster.runUntil(ms(100));
    const { atMs } = receipts[0]!;
    expect(receipts).toEqual([{ from: "n1", to: "n2", atMs, elapsedMs: atMs - 2, punctualMs: atMs - 7 }]);
  });

  it("is blamed itself when its check throws", () => {
    const cluster = ask({ receives: { ask: () => () => JSON.parse("{") } });
    cluster.runUntil(ms(100));
    expect(cluster.stop?.code).toBe("monitor-threw");
  });
});
