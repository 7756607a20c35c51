/** A run in which no check observed anything proves nothing, and is reported as such. */

import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import type { Campaign } from "../campaign/campaign.ts";
import { runInProcess } from "../campaign/in-process.ts";
import { faults } from "../faults/index.ts";
import type { Invariant } from "../protocol.ts";
import { type Catalogue, loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";

const register = protocols.find(({ name }) => name === "abd-register")!;
const waitsFor = (name: string, fact: string): Invariant => ({
  name,
  states: "Nothing in particular.",
  monitor: () => ({ facts: { [fact]: () => undefined } }),
});

function campaign(invariants: readonly Invariant[], check: string): Campaign {
  const catalogue: Catalogue = { protocols: [{ ...register, invariants }], workloads, faults };
  const text = `protocol: abd-register\nworkload: { register: { operations: 5, within: 1s } }\nruns: 2\ncheck: ${check}\n`;
  return runInProcess(loadScenario(text, "silent.yaml", catalogue), catalogue);
}

describe("a check that observed nothing", () => {
  it("makes the campaign inconclusive where the scenario names it, with the fact that may be meant", () => {
    const { verdict, code, reason } = campaign([waitsFor("copies only grow", "acknowleged")], "[linearizable, copies only grow]");
    expect([verdict, code]).toEqual(["inconclusive", "nothing-checked"]);
    expect(reason).toContain(
      'the check "copies only grow" observed nothing in 2 runs: it waits for "acknowleged"; did you mean "acknowledged"?',
    );
  });

  it("is listed where other checks judged", () => {
    const invariants = [waitsFor("copies only grow", "acknowleged"), waitsFor("copies are held", "acknowledged")];
    const { verdict, silent } = campaign(invariants, "invariants");
    expect([verdict, silent]).toEqual(["as expected", ["copies only grow"]]);
  });

  it("makes the campaign inconclusive where nothing else judged", () => {
    expect(campaign([waitsFor("copies only grow", "acknowleged")], "invariants").verdict).toBe("inconclusive");
  });

  it("does not count as silent when it only follows crashes and restarts", () => {
    const crashes: Invariant = { name: "no crash", states: "No node crashes.", monitor: () => ({ onCrash: () => undefined }) };
    const { verdict, silent } = campaign([crashes], "no crash");
    expect([verdict, silent]).toEqual(["as expected", undefined]);
  });
});
