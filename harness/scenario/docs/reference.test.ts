/** docs/reference/scenarios.md matches the schema. SEEDQUAKE_UPDATE=1 rewrites it. */

import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { workloads } from "../../web/workloads.ts";
import { topLevelKeys } from "../keys.ts";
import { reference } from "./reference.ts";

const place = new URL("../../../docs/reference/scenarios.md", import.meta.url);

test("docs/reference/scenarios.md is current (SEEDQUAKE_UPDATE=1 rewrites it)", () => {
  const text = reference({ protocols, workloads, faults });
  if (process.env["SEEDQUAKE_UPDATE"] !== undefined) writeFileSync(place, text);
  expect(readFileSync(place, "utf8")).toBe(text);
});

test("the reference has every key, fault, workload and protocol", () => {
  const text = reference({ protocols, workloads, faults });
  const names = [
    topLevelKeys,
    faults.map(({ word }) => word),
    workloads.map(({ name }) => name),
    protocols.map(({ name }) => name),
  ].flat();
  for (const name of names) expect(text).toContain(`\`${name}\``);
  expect(text).not.toContain("undefined");
});

test("an option that several faults have is described once, and the others link to it", () => {
  const text = reference({ protocols, workloads, faults });
  const section = (name: string): string => text.split("### ").find((one) => one.startsWith(`\`${name}\``))!;
  expect(section("crash")).toContain("| `cut` |");
  expect(section("kill")).not.toContain("| `cut` |");
  expect(section("kill")).toMatch(/As for \[`crash`\]\(#crash\): .*`cut`/);
});
