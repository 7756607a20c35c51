import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-time-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("says in the result line and in the summary that --time cut a scenario short", async () => {
  writeFileSync(
    join(folder, "a.yaml"),
    "protocol: abd-register\nworkload: { register: { operations: 4, within: 1s } }\nruns: 1000000",
  );
  const { out } = await type(folder, "run", "a.yaml", "--workers", "1", "--time", "1ms");
  expect(out).toMatch(/as expected +a +(\d+) runs?, cut short by --time \(\1 of 1000000 planned\)/);
  expect(readFileSync(join(folder, "reports/summary.json"), "utf8")).toContain("cut short by --time");
  expect((await type(folder, "run", "a.yaml", "--workers", "1", "--time", "1h", "--runs", "2")).out).not.toContain("cut short");
});
