/** Runs the tests for `race` and for `replay`: shows the progress, and keeps the tests' output in a log. */

import { appendFileSync, readFileSync } from "node:fs";
import { logHeader } from "../../report/own-files.ts";
import { writePage } from "../../report/write.ts";
import { countOf } from "../../text/count.ts";
import { visible } from "../../text/data.ts";
import { groupByCause } from "../../web/test-suites/causes.ts";
import { type RaceOptions, raceTests } from "../../web/test-suites/race-tests.ts";
import type { SuiteFinding, SuiteListener, SuiteResult } from "../../web/test-suites/result.ts";
import { catchInterrupts } from "../run/interrupts.ts";
import { Status } from "../run/status.ts";
import { complain } from "../terminal.ts";
import { type Invocation, suiteOptionsOf } from "./flags.ts";
import { maskingLines, type RaceSecrets } from "./secrets.ts";
import { fails } from "./summary.ts";

const logEveryMs = 30_000;

function hasStartScript(): boolean {
  try {
    return typeof JSON.parse(readFileSync("package.json", "utf8")).scripts?.start === "string";
  } catch {
    // The tests may be in another language.
    return false;
  }
}

function appendingTo(log: string): (text: string) => void {
  let hasLog = true;
  return (text) => {
    try {
      if (hasLog) appendFileSync(log, text);
    } catch (error) {
      hasLog = false;
      complain(`${log} is incomplete: ${(error as Error).message}`);
    }
  };
}

/** Its result and its output have no secrets. `invocation` has its real values. `log`: the file for the output of the tests, which is replaced. */
export async function runTests(
  invocation: Invocation,
  secrets: RaceSecrets,
  search: Pick<RaceOptions, "saved" | "isReplay" | "timeMs" | "bail" | "shard" | "consent">,
  log: string,
): Promise<{ readonly result: SuiteResult; readonly wallMs: number }> {
  writePage(log, logHeader);
  const start = invocation.start ?? (hasStartScript() ? "npm start" : undefined);
  const options = {
    ...suiteOptionsOf(invocation),
    start,
    ...search,
    saved: search.saved.map((race) => secrets.resolveRace(race)),
    folder: process.cwd(),
  };
  // The number of tests is unknown until they end, so there is no bar.
  const [status, abort, beganMs] = [new Status("{what}"), new AbortController(), performance.now()];
  let latest = "waiting for the first test";
  const output = maskingLines(secrets.mask, appendingTo(log));
  const announced: SuiteFinding[] = [];
  const listener: SuiteListener = {
    output: output.add,
    progress({ tests, attempts, current }) {
      latest = `${countOf(tests, "test")} finished, ${countOf(attempts, "attempt")} so far${current ? `; racing ${visible(secrets.mask(current))}` : ""}`;
      status.show("", 0, 1, undefined, () => latest);
    },
    finding(finding) {
      if (search.isReplay || !fails(invocation, finding)) return;
      if (groupByCause([...announced, finding], (one) => one).length === announced.length) return;
      announced.push(finding);
      status.clear();
      complain(`found: ${visible(secrets.maskFinding(finding).violation.sentence)}`);
    },
  };
  const timer = setInterval(() => {
    if (!status.isShown) complain(`after ${Math.round((performance.now() - beganMs) / 1_000)} s: ${latest}`);
  }, logEveryMs).unref();
  const interrupts = catchInterrupts("stopping the tests and writing the reports", () => abort.abort());
  try {
    return { result: secrets.maskResult(await raceTests(options, listener, abort.signal)), wallMs: performance.now() - beganMs };
  } finally {
    output.end();
    clearInterval(timer);
    status.clear();
    interrupts.release();
  }
}
