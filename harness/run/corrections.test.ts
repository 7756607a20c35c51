/** The repetition of a failing run reuses the results of its control runs. */

import { expect, it } from "vitest";
import { faults } from "../faults/index.ts";
import { summedRegister } from "../faults/testing/summed.ts";
import { type Catalogue, loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { prepare } from "./prepare.ts";
import type { Prepared } from "./prepared.ts";
import type { Corrections } from "./run.ts";
import { runOnce, runTraced } from "./simulate.ts";

const catalogue: Catalogue = { protocols: [summedRegister], workloads, faults };
const text = "protocol: summed\nworkload: { register: { operations: 5, within: 1s, mix: { read: 1, write: 1 } } }\nfaults: []";

it("makes the control runs again only for a run with another digest", () => {
  const usual = prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
  const controlled: number[] = [];
  const confirm: Prepared["kind"]["confirm"] = (_prepared, seed, recording) => {
    controlled.push(seed);
    return { ...recording, observations: [{ code: "possible-cause", text: `control of ${seed}` }] };
  };
  const prepared = { ...usual, kind: { ...usual.kind, confirm } };
  const made: Corrections[] = [];
  const { digest } = runOnce(prepared, 1, { onCorrections: (one) => made.push(one) });
  expect(made).toEqual([{ digest, observations: [{ code: "possible-cause", text: "control of 1" }] }]);

  const remarksOf = (seed: number) => runTraced(prepared, seed, { corrections: made[0] }).observations?.map((one) => one.text);
  expect([remarksOf(1), remarksOf(2)]).toEqual([["control of 1"], ["control of 2"]]);
  expect(controlled).toEqual([1, 2]);
});
