import { expect, it } from "vitest";
import type { Protocol } from "../../protocol.ts";
import { prepare } from "../../run/prepare.ts";
import type { Prepared } from "../../run/prepared.ts";
import { runOnce } from "../../run/simulate.ts";
import { tiny } from "../../run/testing/tiny.ts";
import { asExplicit, loadScenario, writeExplicit } from "../../scenario/index.ts";
import type { Plan } from "../../worlds/scenario.ts";

const general = "clients: 2\nfaults: [tolerated]\n";
const seeds = Array.from({ length: 30 }, (_, i) => 9 * (i + 1)).filter((seed) => seed % 7 !== 0);
const plansOf = (prepared: Prepared): Plan[] => seeds.map((seed) => prepared.plan(seed));

/** The time from the end of the last fault to the next operation. */
function waitUsOf({ faults, operations }: Plan): number {
  const endUs = Math.max(...faults.map(({ atUs, forUs = 0 }) => atUs + forUs));
  return Math.min(...operations.map(({ atUs }) => atUs).filter((us) => us > endUs)) - endUs;
}

/** Each server needs a lease of 100 s for its requests, and renews it every 80 s. With the bug, only its first process does. */
function leasing(hasBug: boolean): Partial<Protocol> {
  return {
    create(ctx) {
      const renew = (): void => {
        renewedMs = ctx.elapsed();
        ctx.setTimer("renew", 80_000);
      };
      let renewedMs = 0;
      return {
        onStart() {
          if (!hasBug || ctx.disk.read("started") === undefined) renew();
          ctx.disk.write("started", true);
          ctx.disk.sync();
        },
        onTimer: renew,
        onMessage() {},
        onRequest(request) {
          if (ctx.elapsed() - renewedMs > 100_000) throw new Error("the lease has expired");
          ctx.reply(request, null);
        },
      };
    },
  };
}

it("finds a lease that is not renewed after a listed crash, and saves a run that repeats", () => {
  const listed = "clients: 2\nfaults: [{ crash: any, every: 500ms, for: 100ms }]";
  const failing = (prepared: Prepared, among = seeds): number[] =>
    among.filter((seed) => runOnce(prepared, seed).verdict !== "valid");
  const prepared = tiny(leasing(true), listed);
  const { scenario, catalogue } = prepared;
  expect(failing(prepared).length).toBeGreaterThan(seeds.length / 2);
  expect(failing(prepared, [1, 2, 3, 4, 5, 6, 7, 8])).toEqual([]);
  expect(failing(tiny(leasing(false), listed))).toEqual([]);

  const [seed] = failing(prepared) as [number];
  const saved = writeExplicit(asExplicit(scenario, seed, prepared.plan(seed), catalogue), catalogue);
  const { digest, violation } = runOnce(prepared, seed);
  expect(runOnce(prepare(loadScenario(saved, "b.yaml", catalogue), catalogue), seed)).toMatchObject({ digest, violation });
});

it("has operations before and after its fault, none during it, and only tolerated faults", () => {
  for (const plan of plansOf(tiny({ doesNotTolerate: ["crash"] }, general))) {
    const { atUs, forUs = 0 } = plan.faults.at(-1)!;
    const timesUs = plan.operations.map((one) => one.atUs);
    expect(timesUs.some((us) => us < atUs)).toBe(true);
    expect(timesUs.filter((us) => us >= atUs && us < atUs + forUs + 3e6)).toEqual([]);
    expect(Math.max(...timesUs)).toBeGreaterThan(atUs);
    expect(Math.max(...timesUs)).toBeLessThanOrEqual(plan.healAtUs);
    expect(plan.faults.map(({ fault }) => fault)).not.toContain("crash");
  }
});

it("waits for less if the servers are busy when idle", () => {
  const create: Protocol["create"] = (ctx) => ({
    onStart() {
      ctx.setTimer("beat", 20);
      ctx.setTimer("repair", 300_000);
    },
    onTimer: (name) => ctx.setTimer(name, 20),
    onMessage() {},
    onRequest: (request) => ctx.reply(request, null),
  });
  expect(Math.max(...plansOf(tiny({ create }, general)).map(waitUsOf))).toBeLessThan(10e6);
  expect(Math.max(...plansOf(tiny({}, general)).map(waitUsOf))).toBeGreaterThanOrEqual(70e6);
});

it("pauses only after a fault with a stated time", () => {
  const plans = plansOf(tiny({}, "clients: 2\nfaults: [tolerated, { name: timed, pause: n1, at: 300ms, for: 100ms }]"));
  const quiet = plans.filter(({ hasQuietPhase }) => hasQuietPhase);
  expect(quiet.length).toBeGreaterThan(0);
  for (const { faults } of quiet) expect(faults.at(-1)!.atUs).toBeGreaterThan(400_000);
});

it.each([
  "faults: [tolerated, { crash: n1, at: 2s, for: 10ms }]",
  "faults: [tolerated, { partition: n1, at: 1s }]",
  "faults: [{ pause: n1, at: 1s, for: 10ms }]",
  "faults: [tolerated]\nstrategy: mixture\nlimits: { unavailable: 3s }",
])("does not stretch a scenario with %s", (keys) => {
  expect(plansOf(tiny({}, `clients: 2\n${keys}`)).filter(({ healAtUs }) => healAtUs > 3e6)).toEqual([]);
});
