import { describe, expect, it } from "vitest";
import { Chance } from "../../common/chance.ts";
import { measureService } from "./measure-service.ts";
import { ModelStack, services } from "./services/testing/stack.ts";

function measure(script: (stack: ModelStack) => void) {
  const stack = new ModelStack();
  script(stack);
  const facts = { clients: ["c1"], usesTcp: true, isRead: () => false, readsOfAll: () => [] };
  const traffic = measureService(stack.stage, facts, [{ f: "request" }], { services, asked: ["web"] })!.traffic!;
  return { ...traffic, names: traffic.unreached.map(({ service }) => service) };
}

describe("the services that requests reach", () => {
  it("do not include one without any traffic", () => {
    expect(measure(() => {}).unreached[0]).toMatchObject({ service: "db", evidence: { requests: 32, hasOtherTraffic: false } });
  });

  it.each([40, 400, 1_000, 5_000, 10_000, 15_000])("are told from the same query every %i ms", (periodMs) => {
    const run = (usesDb: boolean) =>
      measure((stack) => {
        stack.every(periodMs, () => stack.exchange("web", "db"));
        if (usesDb) stack.onRequest = () => stack.exchange("web", "db");
      });
    expect(run(false).unreached[0]).toMatchObject({ service: "db", evidence: { hasOtherTraffic: true } });
    expect(run(true).names).toEqual(["worker"]);
  });

  it("are not inferred from random sizes, a growing counter, or a long job of a timer", () => {
    const chance = new Chance("sizes");
    const scripts: ((stack: ModelStack) => void)[] = [
      (stack) => stack.every(700, () => stack.exchange("worker-1", "db", "INFO", "x".repeat(chance.between(1, 200)))),
      (stack) => stack.every(700, () => stack.exchange("worker-1", "db", "INCR", `${stack.nowMs * 4}`)),
      (stack) => stack.every(5, () => stack.nowMs > 13_000 && stack.nowMs < 16_000 && stack.exchange("worker-1", "db")),
    ];
    for (const script of scripts) expect(measure(script).names).toEqual(["db", "worker"]);
  });

  it.each([2_000, 60_000])("include one behind a cache whose entry lasts %i ms", (lifeMs) => {
    const { names } = measure((stack) => {
      let expiresMs = 0;
      stack.every(1_000, () => stack.exchange("web", "db"));
      stack.onRequest = () => {
        if (stack.nowMs < expiresMs) return;
        expiresMs = stack.nowMs + lifeMs;
        stack.exchange("web", "db", "SELECT items");
      };
    });
    expect(names).toEqual(["worker"]);
  });

  it.each([1_000, 7_000, 10_000])("include a worker that polls every %i ms only if it gets their jobs", (periodMs) => {
    const run = (hasJobs: boolean) =>
      measure((stack) => {
        const jobs = hasJobs ? ["a job"] : [];
        stack.every(periodMs, () => stack.exchange("worker-1", "db", "POP", jobs.splice(0)[0] ?? "nil"));
        stack.onRequest = () => {
          stack.exchange("web", "db");
          if (hasJobs) jobs.push("a job");
        };
      });
    expect([run(true).names, run(false).names]).toEqual([[], ["worker"]]);
  });
});

describe("regular traffic", () => {
  it.each([500, 10_000])("is seen with a period of %i ms", (periodMs) => {
    const { regular } = measure((stack) => stack.every(periodMs, () => stack.exchange("worker-2", "db")));
    expect(regular).toEqual([{ from: "worker", to: "db", gapUs: periodMs * 1_000 }]);
  });

  it("is measured without requests where they share its link, and an idle pool has none", () => {
    const run = (hasWorker: boolean) =>
      measure((stack) => {
        if (hasWorker) stack.every(2_000, () => stack.exchange("web", "db"));
        stack.onRequest = () => stack.exchange("web", "db");
      }).regular;
    expect(run(true)).toEqual([{ from: "web", to: "db", gapUs: 2_000_000, isShared: true }]);
    expect(run(false)[0]).not.toHaveProperty("isShared");
  });

  it("does not include the traffic of the start", () => {
    const { regular } = measure((stack) => stack.every(500, () => stack.nowMs < 7_000 && stack.exchange("web", "db")));
    expect(regular).toEqual([]);
  });
});
