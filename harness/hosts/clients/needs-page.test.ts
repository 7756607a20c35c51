import { readFileSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { builtInClients } from "./index.ts";

const page = new URL("../../../docs/reference/connecting.md", import.meta.url);

function tableOfNeeds(): string {
  const rows = builtInClients.map(({ name, needs }) => {
    const drivers = Object.entries(needs.drivers).map(([driver, version]) => `\`${driver}\` ${version}`);
    const ofKind = (kind: string): string[] =>
      Object.values(needs.server).flatMap((need) => (need.kind === kind ? need.what : []));
    return `| ${[[name], drivers, ...["version", "right", "setting"].map(ofKind)].map((cell) => cell.join("; ")).join(" | ")} |\n`;
  });
  return `| client | oldest driver | server | rights | settings |\n|---|---|---|---|---|\n${rows.join("")}`;
}

it("the table of needs in docs/reference/connecting.md is current (SEEDQUAKE_UPDATE=1 rewrites it)", () => {
  const current = readFileSync(page, "utf8").replace(/^\| client \| oldest driver.*\n(?:\|.*\n)*/m, () => tableOfNeeds());
  if (process.env["SEEDQUAKE_UPDATE"] !== undefined) writeFileSync(page, current);
  expect(readFileSync(page, "utf8")).toBe(current);
  expect(current).toContain(tableOfNeeds());
});

it("the slow tests install the oldest driver of each client", () => {
  const { dependencies } = JSON.parse(readFileSync(new URL("testing/oldest-drivers/package.json", import.meta.url), "utf8"));
  expect(dependencies).toEqual(Object.assign({}, ...builtInClients.map(({ needs }) => needs.drivers)));
});
