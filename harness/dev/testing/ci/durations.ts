/** A vitest reporter that appends each test file's duration to the file that SEEDQUAKE_DURATIONS names. */

import { appendFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";

/** Writes lines of seconds, a tab and a path. Unlike vitest's own figure, the time includes imports and the bodies of `describe`. */
export default class DurationReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    const { collectDuration, duration } = module.diagnostic();
    const line = `${((collectDuration + duration) / 1_000).toFixed(1)}\t${module.relativeModuleId}\n`;
    appendFileSync(process.env["SEEDQUAKE_DURATIONS"] ?? "reports/test-durations.tsv", line);
  }
}
