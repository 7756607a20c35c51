import { expect, it } from "vitest";
import { rowWith, searchWith } from "../../../campaign/testing/store.ts";
import type { Disruption } from "../../../check/servers/disruptions.ts";
import { scenario, setting } from "../../../report/testing/sample.ts";
import { EarlyRows } from "./early-rows.ts";

const cutOff = (seed: number, afterUs: number) => rowWith({ seed, resumption: { kind: "resumed", afterUs } });
const paused = rowWith({ name: "pause", label: "primary is paused", seed: 2 });

function printed(runs: readonly Disruption[][], table?: readonly Disruption[]): string[] {
  const texts: string[] = [];
  const rows = new EarlyRows((text) => texts.push(text), setting);
  for (const disruptions of runs) rows.addRun(scenario, disruptions[0]!.seed!, searchWith({ disruptions }));
  if (table !== undefined) rows.printTable(scenario, table);
  return texts;
}

it("prints rows in the order in which their runs end, and a later sample only if it is worse", () => {
  const texts = printed([[paused], [cutOff(1, 3e6)], [cutOff(8, 2e6)], [cutOff(9, 5e6)]]);
  expect(texts.map((text) => /seed (\d) has ended/.exec(text)![1])).toEqual(["2", "1", "9"]);
  expect(texts[1]).toMatch(/primary is cut off +3\.0 s/);
  expect(texts[1]).not.toContain("paused");
});

it("leaves a row that was not tested to the table, since another run may make up for it", () => {
  const skipped = { ...paused, seed: 1, resumption: { kind: "untested", reason: "no time" } } as const;
  const rows = [cutOff(1, 3e6), skipped];
  expect(printed([rows], rows).map((text) => text.includes("no time"))).toEqual([false, true]);
});

it("does not repeat the table of a single run", () => {
  expect(printed([[paused]], [paused])).toHaveLength(1);
});

it("prints each row of a service once, and again only when it first turns bad", () => {
  const texts: string[] = [];
  const rows = new EarlyRows((text) => texts.push(text.replace(/^\S+ /, "")), setting);
  const ofService = { ...scenario, services: [] };
  const row = {
    ...cutOff(1, 3e6),
    name: "db:kill",
    label: "db: is killed",
    service: "db",
    requests: { sent: 9, failed: 2 },
  } as const;
  for (const missingValues of [0, 0, 4, 5]) {
    rows.addProgress(ofService, { servicesBySeed: [["db"], ["web"]] });
    rows.addProgress(ofService, { row: { ...row, missingValues } });
    rows.addRun(ofService, 1, searchWith({ disruptions: [row] }));
  }
  expect(texts).toEqual([
    "seed 1 disrupts db, seed 2 disrupts web",
    "seed 1: db: is killed; requests resume: 3.0 s; failed: 2 of 9",
    "seed 1: db: is killed; requests resume: 3.0 s; failed: 2 of 9; missing values: 4",
  ]);
});
