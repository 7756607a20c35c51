import { expect, it } from "vitest";
import { type Finding, valid } from "../check/checkers/checker.ts";
import type { Recording } from "../check/checkers/recording.ts";
import { faults } from "../faults/index.ts";
import { loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { KnownViolations } from "./known-findings.ts";
import { prepare } from "./prepare.ts";
import { record } from "./simulate.ts";
import { handover } from "./testing/handover.ts";
import { decideVerdict } from "./verdict.ts";

/** Returns the check that a server violates which responds to so many requests, or the code of an unknown verdict. */
function outcomeOf(responses: number, safety: Finding, more: Partial<Recording> = {}): string | undefined {
  const protocol = {
    ...handover,
    name: "tiring",
    roles: [{ name: "server", default: 1, min: 1 }],
    orders: {},
    invariants: [],
    mutants: [],
    create: (ctx: Parameters<typeof handover.create>[0]) => ({
      onRequest: (request: never) => void (responses-- > 0 && ctx.reply(request, null)),
      onMessage: () => undefined,
    }),
  };
  const catalogue = { protocols: [protocol], workloads, faults };
  const text = "protocol: tiring\nworkload: { register: { operations: 4, within: 300ms } }\nfaults: []";
  const prepared = prepare(loadScenario(text, "tiring.yaml", catalogue), catalogue);
  const recording = { ...record(prepared, 1, {}), ...more };
  const recorded = { prepared, seed: 1, plan: prepared.plan(1), recording };
  const ask = ({ name }: { name: string }) => (name === "linearizable" ? safety : valid);
  const finding = decideVerdict(recorded, new KnownViolations(prepared.scenario, recording), ask);
  return finding.verdict === "invalid" ? finding.violation.check : Object(finding).code;
}

const unknown = (code: "not-answered" | "too-hard-to-check" | "cannot-host"): Finding => ({
  verdict: "unknown",
  sentence: "",
  code,
});

it.each(["not-answered", "too-hard-to-check"] as const)("judges liveness although safety is %s", (code) => {
  expect([outcomeOf(2, unknown(code)), outcomeOf(Infinity, unknown(code))]).toEqual(["liveness", code]);
});

it("does not blame liveness where the harness may be the cause", () => {
  expect(outcomeOf(2, unknown("cannot-host"))).toBe("cannot-host");
  expect(outcomeOf(2, unknown("not-answered"), { exceeded: "two disks were wiped" })).toBe("not-answered");
  expect(outcomeOf(2, valid, { stop: { check: "budget", sentence: "too long" } as never })).toBe("run-too-long");
});
