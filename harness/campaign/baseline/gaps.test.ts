/** A known failure does not hide that a scenario has become inconclusive. */

import { expect, it } from "vitest";
import type { Protocol } from "../../protocol.ts";
import { tiny } from "../../run/testing/tiny.ts";
import type { Campaign } from "../campaign.ts";
import { ThisThread } from "../executors/this-thread.ts";
import { runInProcess } from "../in-process.ts";
import { examineCampaign } from "./collect/index.ts";
import { withRemeasured } from "./collect/remeasure.ts";
import { runnerOn } from "./collect/runner.ts";
import { figuresEntryOf } from "./entries.ts";
import { type BaselineEntry, baselineText, compareWithBaseline, isKnown, readBaseline, updateBaseline } from "./index.ts";

/** Its server is always too slow, and ignores the first requests of ten. */
function run(ignored: number, baseSeed = 1) {
  const { scenario, catalogue } = tiny(
    {
      roles: [{ name: "server", default: 1, min: 1 }],
      client: { target: "any", tryMs: 50, timeoutMs: 50, retry: false },
      create(ctx) {
        let requests = 0;
        return { onMessage() {}, onRequest: (request) => void (++requests > ignored && ctx.reply(request, null)) };
      },
    },
    "network: { latency: 2ms }\nlimits: { latency: 1ms }\nrequire: { answered: 90% }\nruns: 2",
  );
  return { catalogue, campaign: runInProcess(scenario, catalogue, { baseSeed }) };
}

it.each([
  [0, 0, []],
  [0, 3, ["not-answered"]],
  [3, 4, []],
  [3, 8, ["successes"]],
])("with %d ignored requests then and %d now, %j is new at any seeds", async (before, now, checks) => {
  const entries = readBaseline(baselineText(updateBaseline([], [run(before).campaign])), "known.json");
  for (const { catalogue, campaign } of [run(now), run(now, 50)]) {
    const figures = figuresEntryOf(campaign, entries)!.figures!;
    const whole = await withRemeasured(runnerOn(new ThisThread(catalogue), catalogue), campaign, figures);
    const { known, newFigures } = compareWithBaseline("known.json", [whole], entries, false);
    expect(newFigures?.get(whole)?.map(({ check }) => check) ?? []).toEqual(checks);
    expect(known.has(whole)).toBe(checks.length === 0);
  }
});

const crashAfter = (fact: string): string => `{ name: ${fact}, crash: n1, after: { fact: ${fact} }, for: 1ms }`;

it.each(["reach: [a, b]", `faults: [${crashAfter("a")}, ${crashAfter("b")}]`])("accepts each item of `%s` separately", (keys) => {
  function reaching(...names: string[]) {
    const create: Protocol["create"] = (ctx) => ({
      onMessage() {},
      onRequest(request) {
        ctx.reply(request, null);
        for (const name of names) {
          ctx.sometimes(name);
          ctx.fact(name, {});
        }
      },
    });
    const roles = [{ name: "server", default: 1, min: 1 }];
    const { scenario, catalogue } = tiny({ roles, goals: ["a", "b"], create }, `${keys}\nruns: 2`);
    return runInProcess(scenario, catalogue, {});
  }
  const [one, none] = [reaching("b"), reaching()];
  expect(isKnown(one, updateBaseline([], [none]))).toBe(true);
  expect(isKnown(none, updateBaseline([], [one]))).toBe(false);
});

it("does not blame a fault whose turn only comes after the known violation", async () => {
  async function examined(violatesAtMs: number, crashAt: string, entries: readonly BaselineEntry[]) {
    const create: Protocol["create"] = (ctx) => ({
      onMessage() {},
      onRequest: (request) => ctx.reply(request, null),
      onStart: () => ctx.setTimer("lead", violatesAtMs),
      onTimer: () => ctx.fact("leader", { term: 1 }),
    });
    const { scenario, catalogue } = tiny(
      { roles: [{ name: "server", default: 2, min: 2 }], create },
      `invariants: [{ at-most-one: leader, per: term }]\nfaults: [{ crash: n1, ${crashAt}, for: 1ms }]\nruns: 2`,
    );
    const campaign = runInProcess(scenario, catalogue, {});
    return examineCampaign(runnerOn(new ThisThread(catalogue), catalogue), campaign, entries, entries.length === 0);
  }
  const entries = updateBaseline([], [await examined(22, "at: 21ms", [])]);
  const gapsOf = (campaign: Campaign) => compareWithBaseline("known.json", [campaign], entries, false).newFigures?.get(campaign);
  const later = await examined(20, "at: 21ms", entries);
  expect([later.shortfalls?.[0]?.code, gapsOf(later)]).toEqual(["no-effect", undefined]);
  expect(gapsOf(await examined(20, "after: { fact: none }", entries))).toMatchObject([{ check: "no-effect" }]);
});
