/** The number of workers changes nothing in the report of an app's failure. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { processOf } from "../../dev/testing/command.ts";

const root = join(import.meta.dirname, "../../..");

it("shrinks the counter's failure to the same story on one worker and on three", () => {
  const out = mkdtempSync(join(tmpdir(), "seedquake-workers-"));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const [onOne, onThree] = ["1", "3"].map((workers) => {
    const line = "run scenarios/apps/counter --case not-synced --futures 4 --workers".split(" ");
    expect(processOf(root, [...line, workers, "--out", out])).toMatchObject({ status: 0, err: "" });
    return JSON.parse(readFileSync(join(out, "summary.json"), "utf8")).campaigns[0].failures as unknown;
  });
  expect(onOne).toMatchObject([{ minimal: true }]);
  expect(onThree).toEqual(onOne);
});
