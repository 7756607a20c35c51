import { describe, expect, it } from "vitest";
import { SilenceWatch } from "./silence-watch.ts";
import { ModelStack, services } from "./testing/stack.ts";

/** It calls `poll` every second, and watches after a disruption of each of these services. */
function watch(poll: (stack: ModelStack) => unknown, disrupted = ["db"]) {
  const stack = new ModelStack();
  const silence = new SilenceWatch(stack.stage, services, [{ from: "worker", to: "db", gapUs: 1_000_000 }]);
  stack.every(1_000, () => poll(stack));
  for (const [i, service] of disrupted.entries()) {
    const recoveredUs = stack.nowUs;
    stack.wait(15_000_000);
    const proceed = () => {
      stack.wait(500_000);
      return true;
    };
    silence.watch({ service, label: `row ${i + 1}`, recoveredUs }, { proceed, finish: () => true });
  }
  return { rows: stack.findings.silences!.map(({ after }) => after), tookMs: stack.nowMs };
}

const pollsAfter = (ms: number) => (stack: ModelStack) => stack.nowMs > ms && stack.exchange("worker-1", "db");

describe("a worker after a disruption", () => {
  it("costs no time if any of its replicas polls", () => {
    expect(watch((stack) => stack.exchange("worker-2", "db"))).toEqual({ rows: [], tookMs: 15_000 });
  });

  it("is reported once, with the row after which it has stopped", () => {
    const result = watch((stack) => stack.nowMs < 20_000 && stack.exchange("worker-1", "db"), ["db", "db", "db"]);
    expect(result).toEqual({ rows: ["row 2"], tookMs: 165_000 });
  });

  it("does not talk by refused connections, or by retransmissions", () => {
    const { rows } = watch((stack) => {
      stack.send("worker-1", "db", { kind: "connect", c: 1 });
      stack.send("db", "worker-1", { kind: "reset", c: -1 });
      stack.send("worker-1", "db", { kind: "data", c: 2, n: stack.nowMs, ack: 0, bytes: "lost" });
      stack.send("worker-1", "db", { kind: "data", c: 3, n: 0, ack: 0, bytes: "repeated" });
      stack.send("db", "worker-1", { kind: "ack", c: -3, ack: 1 });
    });
    expect(rows).toEqual(["row 1"]);
  });

  it("may back off, also until a later row, unless only its own restart ends that", () => {
    expect(watch(pollsAfter(100_000))).toEqual({ rows: [], tookMs: 101_000 });
    expect(watch(pollsAfter(140_000), ["db", "db"]).rows).toEqual([]);
    expect(watch(pollsAfter(140_000), ["db", "worker", "db"]).rows).toEqual(["row 1"]);
  });

  it("may wait for the back-off of its kubelet", () => {
    const { rows } = watch((stack) => {
      stack.orchestrator = { isReady: () => true, awaitsContainer: () => stack.nowMs < 300_000 };
      pollsAfter(305_000)(stack);
    });
    expect(rows).toEqual([]);
  });

  it("may leave its work to another service", () => {
    expect(watch((stack) => stack.exchange("web", "db")).rows).toEqual([]);
  });
});

/** Requests use the link too, and its worker polls every second without faults. */
function watchShared(background: (stack: ModelStack) => unknown, rows = 1) {
  const stack = new ModelStack();
  const silence = new SilenceWatch(stack.stage, services, [{ from: "web", to: "db", gapUs: 1_000_000, isShared: true }]);
  const proceed = () => {
    stack.exchange("web", "db");
    stack.wait(500_000);
    return true;
  };
  background(stack);
  for (let row = 1; row <= rows; row++) {
    const recoveredUs = stack.nowUs;
    for (let i = 0; i < 10; i++) proceed();
    silence.watch({ service: "db", label: `row ${row}`, recoveredUs }, { proceed, finish: () => true });
  }
  return { rows: stack.findings.silences!.map(({ after }) => after), tookMs: stack.nowMs };
}

describe("a worker inside a web server", () => {
  const pollsEvery =
    (ms: number, fromMs = 0) =>
    (stack: ModelStack) =>
      stack.every(ms, () => stack.nowMs > fromMs && stack.exchange("web", "db"));

  it("is not hidden by the queries of the requests, and is reported once", () => {
    expect(watchShared(() => {}, 3).rows).toEqual(["row 1"]);
  });

  it("costs a few of its periods if it polls, also at a slower pace", () => {
    expect(watchShared(pollsEvery(1_000))).toEqual({ rows: [], tookMs: 9_500 });
    expect(watchShared(pollsEvery(10_000)).rows).toEqual([]);
  });

  it("has resumed if it opens a connection", () => {
    const { rows } = watchShared((stack) => stack.after(50_000, () => stack.send("db", "web", { kind: "accept", c: -99 })));
    expect(rows).toEqual([]);
  });

  it("is not hidden by a pool that closes its idle connections", () => {
    const { rows } = watchShared((stack) => {
      for (const ms of [15_000, 15_200, 15_400]) stack.after(ms, () => stack.exchange("web", "db", "QUIT"));
    });
    expect(rows).toEqual(["row 1"]);
  });

  it("may back off until a later row", () => {
    expect(watchShared(pollsEvery(1_000, 130_000), 2).rows).toEqual([]);
  });

  it("may wait for its keep-alive", () => {
    const { rows } = watchShared((stack) => {
      Object.assign(stack, { timeoutsEndUs: () => 700_000_000 });
      pollsEvery(1_000, 710_000)(stack);
    });
    expect(rows).toEqual([]);
  });
});
