/** The key `date`. */

import { z } from "zod";
import { parseIsoMs } from "../../check/formats/times.ts";
import { wallClockAtStartUs } from "../../sim/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { System, World } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { isMarkedExplicit } from "../stored/format.ts";

/** Clocks count µs since 1970 in doubles, which are exact until the year 2255. */
const years = { min: 1980, max: 2199 } as const;

const dayOrTime = z.union([z.iso.date(), z.iso.datetime({ precision: 0 })]);

/** A counterexample has its date written, if that is not the usual one. */
function dateOfCertificates(file: ScenarioFile, { defaultDate }: System): string | undefined {
  const { date } = file;
  const year = Number(defaultDate?.slice(0, 4));
  return date === undefined && !isMarkedExplicit(file) && year >= years.min && year <= years.max ? defaultDate : undefined;
}

export function dateNotes(file: ScenarioFile, system: System): string[] {
  const date = dateOfCertificates(file, system);
  return date === undefined
    ? []
    : [`the simulated date is ${date}, since a certificate is not valid on the usual one; \`date\` sets another`];
}

export function compileDate(file: ScenarioFile, system: System, world: World, report: Report): Pick<Scenario, "date"> {
  const date = file.date ?? dateOfCertificates(file, system);
  if (date === undefined) return {};
  if (world.runs === "protocol") {
    report(["date"], "does-not-go-together", "the clock of a protocol has no date; remove the key", "key");
    return {};
  }
  const year = Number(date.slice(0, 4));
  if (!dayOrTime.safeParse(date).success || year < years.min || year > years.max) {
    const expected = `a date from ${years.min} to ${years.max}, such as 2027-03-01 or 2027-03-01T12:00:00Z`;
    report(["date"], "wrong-range", `expected ${expected}, found ${JSON.stringify(date)}`);
    return {};
  }
  const ms = parseIsoMs(date.includes("T") ? date : `${date}T00:00:00Z`)!;
  return { date: { written: date, epochMs: ms - wallClockAtStartUs / 1_000 } };
}
