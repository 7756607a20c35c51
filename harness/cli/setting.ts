/** What reports need from the command line: the catalogue, the output folder, colours. */

import type { Suite } from "../campaign/campaign.ts";
import { holders } from "../observe/holders.ts";
import type { Setting } from "../report/index.ts";
import { prepare } from "../run/prepare.ts";
import type { TracedRun } from "../run/run.ts";
import { runTraced } from "../run/simulate.ts";
import { type Catalogue, type Scenario, writeExplicit } from "../scenario/index.ts";
import { pageParts } from "./page-parts.ts";
import { sourceLines } from "./source-lines.ts";
import { missingParts, paint } from "./terminal.ts";

/** Longer lines are hard to read. */
const widest = 120;

/** The scenario's run without what was planted in it. */
function runCorrectProtocol(scenario: Scenario, seed: number, catalogue: Catalogue): TracedRun | undefined {
  const { mutant, mutation, ...right } = scenario;
  if (mutant === undefined && mutation === undefined) return undefined;
  return runTraced(prepare(right, catalogue), seed);
}

export function setting(catalogue: Catalogue, outDir: string, failures: Suite["campaigns"] = []): Setting {
  const violations = new Map(
    failures.flatMap((campaign) => campaign.failures.map((failure) => [failure.scenario, failure.violation])),
  );
  const own = Object.values(catalogue.own?.names ?? {}).flatMap((modules) => Object.values(modules));
  return {
    words: (name) => catalogue.workloads.find((workload) => workload.name === name)!,
    yaml: (scenario) => {
      const violation = violations.get(scenario);
      return writeExplicit(
        scenario,
        catalogue,
        violation === undefined ? [] : [`${violation.check} is violated: ${violation.sentence}`],
      );
    },
    demands: ({ protocol }, check) =>
      [...(catalogue.protocols.find(({ name }) => name === protocol)?.invariants ?? []), ...(catalogue.invariants ?? [])].find(
        ({ name }) => name === check,
      )?.states,
    breaks: ({ protocol, mutant }) =>
      catalogue.protocols.find(({ name }) => name === protocol)?.mutants.find(({ name }) => name === mutant)?.breaks,
    holders: (scenario, trace, endUs) => {
      const protocol = catalogue.protocols.find(({ name }) => name === scenario.protocol);
      return protocol === undefined ? [] : holders(protocol, scenario, trace, endUs);
    },
    right: (scenario, seed) => runCorrectProtocol(scenario, seed, catalogue),
    source: (site) => sourceLines(site, own),
    ...(process.stdout.columns === undefined ? {} : { width: Math.min(process.stdout.columns, widest) }),
    missing: missingParts,
    page: pageParts(),
    out: outDir.replaceAll("\\", "/"),
    paint,
  };
}
