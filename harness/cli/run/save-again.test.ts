import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parse } from "yaml";
import type { Campaign } from "../../campaign/campaign.ts";
import { valid } from "../../report/testing/sample.ts";
import { edition } from "../../scenario/stored/edition.ts";
import { saveAgain } from "./save-again.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-save-again-"));
afterAll(() => rmSync(folder, { recursive: true }));
const file = join(folder, "a.yaml");

function saved(text: string, verdicts: readonly Campaign["verdict"][] = ["as expected"], violated = "liveness"): string {
  writeFileSync(file, text);
  const explicit = { seed: 1, plan: { operations: [], faults: [], healAtUs: 0 } };
  saveAgain(verdicts.map((verdict) => ({ ...valid, verdict, scenario: { ...valid.scenario, file, explicit, violated } })));
  return readFileSync(file, "utf8");
}

it("adds two lines, and keeps the comments and line ends", () => {
  expect(saved("\ufeff# mine\r\nformat: 3 # old\r\nseed:   1\r\n")).toBe(
    `\ufeff# mine\r\nformat: 3 # old\r\nedition: ${edition}\r\nviolated: liveness\r\nseed:   1\r\n`,
  );
});

it.each([
  '{"format":3,"seed":1}',
  '{\n  "format": 3,\n  "seed": 1\n}',
  "---\n  format: 3\n  # why\n  seed: 1",
  "format: 3\nseed: 1\nedition: 99\nviolated: other",
])("sets both keys in %j, also for a check that needs quotes", (text) => {
  expect(parse(saved(text, undefined, "a: b, #c"))).toEqual({ format: 3, seed: 1, edition, violated: "a: b, #c" });
});

it("leaves a file as it is if its variations are stale", () => {
  expect(saved("format: 3\nseed: 1", ["as expected", "inconclusive"])).toBe("format: 3\nseed: 1");
});
