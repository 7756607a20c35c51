/** Writes the HTML pages that the browser tests open: counterexamples of many kinds, histories, a suite and a long run. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { protocols } from "../../../../protocols/index.ts";
import { runInProcess } from "../../../campaign/in-process.ts";
import { judgementOf } from "../../../check/checkers/linearizable.ts";
import { HistoryReader } from "../../../check/formats/index.ts";
import { unjudgedOperations } from "../../../check/formats/recording.ts";
import { checkLinearizable } from "../../../check/index.ts";
import { models } from "../../../check/models/registry.ts";
import { setting } from "../../../cli/setting.ts";
import { faults } from "../../../faults/index.ts";
import { historyHtml } from "../../../report/html/index.ts";
import type { RecordedHistory } from "../../../report/html/recorded-page.ts";
import { reportedRun } from "../../../report/index.ts";
import { writePage, writeReports, writeRun } from "../../../report/write.ts";
import { prepare } from "../../../run/prepare.ts";
import { runTraced } from "../../../run/simulate.ts";
import { type Catalogue, loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { disruptionPages } from "./disruption-pages.ts";
import { examples, folder, root } from "./examples.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const kept = join(root, "harness/dev/testing/released/counterexamples");

/** Returns the path of each page, by its name. */
export function writePages(): ReadonlyMap<string, string> {
  const pages = new Map<string, string>();
  const [script, style] = ["page.js", "page.css"].map((name) =>
    readFileSync(join(root, "dist", "harness", "report", "page", name), "utf8"),
  );
  const page = { script: script!, style: style! };
  const campaigns = examples.map((name) => {
    const scenario = loadScenario(readFileSync(join(kept, `${name}.yaml`), "utf8"), `scenarios/${name}.yaml`, catalogue);
    return runInProcess(scenario, catalogue, { bail: true, shrinkBudget: 0 });
  });
  const out = join(folder, "reports");
  writeReports(out, { campaigns, baseSeed: 1, interrupted: false }, { ...setting(catalogue, "reports", campaigns), page });
  pages.set("blank", writePage(join(folder, "blank.html"), "<!doctype html>"));
  pages.set("suite", join(out, "index.html"));
  for (const name of examples) {
    const own = readdirSync(out).find((entry) => entry.startsWith(name));
    pages.set(name, join(out, own!, "report.html"));
  }
  for (const [name, text] of Object.entries({ stale: staleRead, long: longRun, members })) {
    const scenario = loadScenario(text, `scenarios/${name}.yaml`, catalogue);
    const unshrunk = reportedRun(scenario, runTraced(prepare(scenario, catalogue), 1));
    pages.set(name, join(writeRun(out, unshrunk, { ...setting(catalogue, "reports"), page }), "report.html"));
  }
  for (const [name, text] of Object.entries({ recorded, failedWrite, farApart, crowded }))
    pages.set(name, writePage(join(out, `${name}.html`), historyHtml(judgeHistory(text), page)));
  for (const [name, html] of Object.entries(disruptionPages(page))) pages.set(name, writePage(join(out, `${name}.html`), html));
  return pages;
}

function judgeHistory(text: string): RecordedHistory {
  const reader = new HistoryReader({ format: "jsonl", model: "cas-register" });
  reader.feed(text);
  const history = reader.end();
  const { operations } = history;
  const model = models["cas-register"]!;
  const result = checkLinearizable(operations, model);
  return {
    file: "recorded.jsonl",
    model,
    operations,
    unjudged: unjudgedOperations(history),
    faults: history.faults,
    judgement: judgementOf(operations, model, result),
    engine: result.engine,
  };
}

const staleRead = `
protocol: raft
mutant: local-reads
nodes: 5
clients: 4
workload: { key-value: { operations: 60, within: 8s } }
faults:
  - { name: cut, partition: leader, with: one client, at: 1s..3s, for: 2s..4s }
check: [linearizable]
`;

const members = `
protocol: raft
options: { membership: single-server }
nodes: 3
spare: 1
clients: 1
workload: { key-value: { operations: 2, within: 3s } }
faults:
  - { add-server: n4, at: 1s }
  - { remove-server: n3, at: 1500ms }
  - { crash: n2, at: 2s, for: 300ms }
`;

/** An operation that takes 5 ms, as two lines of a history. */
const call = (process: number, f: string, value: number, type: string, ms: number): string =>
  `${JSON.stringify({ process, type: "invoke", f, value: f === "read" ? null : value, time: ms * 1e6 })}\n${JSON.stringify({ process, type, f, value, time: (ms + 5) * 1e6 })}\n`;

const failedWrite = call(0, "write", 1, "ok", 0) + call(1, "write", 2, "fail", 7) + call(0, "read", 2, "ok", 20);

/** A stale read by the last of 30 processes, 2,000 operations after the writes that it contradicts. */
const farApart = [
  call(28, "write", 1000001, "ok", 0),
  call(28, "write", 1000002, "ok", 10),
  ...Array.from({ length: 2000 }, (_, i) => call(i % 28, "write", 3, "fail", 20 + 10 * i)),
  call(29, "read", 1000001, "ok", 30_000),
].join("");

/** Three contradicting operations whose labels compete for the room below the name of a fault. */
const crowded = [
  `${JSON.stringify({ process: "nemesis", type: "info", f: "start-partition", value: "n1", time: 0 })}\n`,
  call(0, "write", 1000001, "ok", 1),
  call(0, "write", 1000002, "ok", 7),
  call(0, "read", 1000001, "ok", 13),
  ...Array.from({ length: 100 }, (_, i) => call(1, "write", 3, "fail", 20 + 10 * i)),
  `${JSON.stringify({ process: "nemesis", type: "info", f: "stop-partition", value: "n1", time: 2e9 })}\n`,
].join("");

const longRun = `
description: a long run with a few faults
protocol: raft
nodes: 5
clients: 3
workload: { key-value: { operations: 400, within: 8s, keys: 3 } }
faults:
  - { partition: leader, at: 2s..3s, for: 1s..2s }
  - { crash: any, at: 5s..6s, for: 500ms..1s }
settle: 3s
runs: 5
`;

const recorded = [
  { process: 0, type: "invoke", f: "write", value: 1, time: 1e6 },
  { process: 0, type: "ok", f: "write", value: 1, time: 3e6 },
  { process: "nemesis", type: "info", f: "start-partition", value: "n1", time: 4e6 },
  { process: 1, type: "invoke", f: "write", value: 2, time: 5e6 },
  { process: 1, type: "ok", f: "write", value: 2, time: 8e6 },
  { process: 0, type: "invoke", f: "read", value: null, time: 9e6 },
  { process: 0, type: "ok", f: "read", value: 1, time: 11e6 },
  { process: "nemesis", type: "info", f: "stop-partition", value: "n1", time: 12e6 },
  { process: 1, type: "invoke", f: "read", value: null, time: 13e6 },
  { process: 1, type: "ok", f: "read", value: 2, time: 14e6 },
]
  .map((event) => `${JSON.stringify(event)}\n`)
  .join("");
