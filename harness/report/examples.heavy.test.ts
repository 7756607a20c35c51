/**
 * The reports in reports/examples/, compared byte by byte except for `timing`, `platform` and source line numbers. SEEDQUAKE_UPDATE=1 rewrites them: read the
 * difference before you commit it. The pages are not kept: their data has a golden file of its own, html/testing/page.golden.
 */

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import type { Campaign, Suite } from "../campaign/campaign.ts";
import { runInProcess } from "../campaign/in-process.ts";
import { faults } from "../faults/index.ts";
import { prepare } from "../run/prepare.ts";
import { runTraced } from "../run/simulate.ts";
import { type Catalogue, loadScenario, writeExplicit } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { checksumsName } from "./edited-folders.ts";
import { noPage, noPaint, reportedRun, type Setting } from "./index.ts";
import { writeReports, writeRun } from "./write.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const kept = join(import.meta.dirname, "..", "..", "reports", "examples");
const temporary = mkdtempSync(join(tmpdir(), "seedquake-examples-"));
afterAll(() => rmSync(temporary, { recursive: true }));

/** The checksums would change with the source line numbers in a story. */
const isKept = (path: string): boolean => !path.endsWith(".html") && !path.endsWith(checksumsName);

const valid = `
description: three ABD servers, one of which crashes
protocol: abd-register
nodes: 3
clients: 2
workload: { register: { operations: 8, within: 1s, mix: { read: 1, write: 1 } } }
faults:
  - { name: short-death, crash: any, at: 200ms..600ms, for: 100ms..200ms }
settle: 2s
strategy: random
runs: 20
`;
const violating = `
description: an old leader, cut off with one of its clients, answers from what it last knew
protocol: raft
mutant: local-reads
nodes: 5
clients: 3
workload: { key-value: { operations: 40, within: 5s, keys: 2 } }
faults:
  - { name: lonely-leader, partition: leader, with: one client, at: 1s..2s, for: 2s..3s }
check: [linearizable]
strategy: random
runs: 200
expect: { violation: linearizable }
`;

function setting(campaigns: readonly Campaign[]): Setting {
  const failures = campaigns.flatMap((campaign) => campaign.failures);
  return {
    words: (name) => workloads.find((workload) => workload.name === name)!,
    yaml: (scenario) => {
      const violation = failures.find((failure) => failure.scenario === scenario)?.violation;
      return writeExplicit(
        scenario,
        catalogue,
        violation === undefined ? [] : [`${violation.check} is violated: ${violation.sentence}`],
      );
    },
    demands: () => undefined,
    breaks: () => undefined,
    page: noPage,
    out: "reports",
    paint: noPaint,
  };
}

function files(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && isKept(entry.name))
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .sort();
}

function lessTiming(text: string): string {
  return text
    .replace(/\n *"platform": \{[^}]*\},/, "")
    .replace(/"timing": \{[^}]*\}/g, '"timing": {}')
    .replace(/(\.ts):\d+/g, "$1");
}

function report(name: string, text: string): string {
  const folder = join(temporary, name);
  const scenario = loadScenario(text, `scenarios/${name}.yaml`, catalogue);
  const campaign = runInProcess(scenario, catalogue);
  const suite: Suite = { campaigns: [campaign], baseSeed: 1, interrupted: false };
  const how = setting([campaign]);
  writeReports(folder, suite, how);
  // A valid campaign has no failure, so its first run is kept, as `replay` writes it.
  if (campaign.failures.length === 0) writeRun(folder, reportedRun(scenario, runTraced(prepare(scenario, catalogue), 1)), how);
  return folder;
}

describe("the kept reports", () => {
  it.each([
    ["example-valid", valid],
    ["example-violation", violating],
  ])("%s is what this version writes", (name, text) => {
    const folder = report(name, text);
    const home = join(kept, name);
    if (process.env["SEEDQUAKE_UPDATE"] !== undefined) {
      rmSync(home, { recursive: true, force: true });
      cpSync(folder, home, { recursive: true, filter: isKept });
    }
    expect(files(folder)).toEqual(files(home));
    for (const file of files(folder)) {
      expect([file, lessTiming(readFileSync(join(folder, file), "utf8"))]).toEqual([
        file,
        lessTiming(readFileSync(join(home, file), "utf8")),
      ]);
    }
  });
});
