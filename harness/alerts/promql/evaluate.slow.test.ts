/** Prometheus itself confirms the results that evaluate.test.ts expects. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { queries, series } from "./testing/queries.ts";

const hasPromtool = spawnSync("promtool", ["--version"]).status === 0;
if (!hasPromtool) console.warn("promtool is not installed, so the expected results of queries are not compared with it.");

it.runIf(hasPromtool)("promtool gives the expected result of every query", () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-promtool-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const test = {
    interval: "1m",
    input_series: Object.entries(series).map(([labels, values]) => ({ series: labels, values })),
    promql_expr_test: Object.entries(queries).map(([expr, expected]) => ({
      expr,
      eval_time: "10m",
      exp_samples: Object.entries(expected).map(([labels, value]) => ({ labels, value })),
    })),
  };
  writeFileSync(join(folder, "test.yaml"), JSON.stringify({ tests: [test] }));
  const { status, stdout, stderr } = spawnSync("promtool", ["test", "rules", "test.yaml"], { cwd: folder, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
});
