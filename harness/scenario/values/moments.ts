/** Named moments such as "before the second send of commit": reading and writing them. */

import { z } from "zod";
import type { Cluster, PlannedMoment } from "../../faults/fault.ts";
import { rareStep } from "../../sim/trace/moments.ts";
import { didYouMean } from "../../text/suggest.ts";
import { formatUs, parseDuration } from "../../text/units.ts";
import { duration } from "../../text/units-schema.ts";
import type { MomentRange } from "../../worlds/scenario.ts";
import { doc } from "../fields.ts";
import { describeValue, type Path, type Report } from "../problems/problems.ts";
import { anyName, everyEffect, type MomentWord, momentWords, nameless, type places } from "../words.ts";

const words = Object.keys(momentWords) as MomentWord[];
const example = "{ send: commit, nth: 2 }";
const someNth = { error: "expected a number such as 2, or a range such as 1..5" };

const named = Object.fromEntries(
  words.map((word) => [
    word,
    z.string({ error: "expected its name, or any" }).describe(`The moment at which ${momentWords[word]}.`).optional(),
  ]),
) as Record<MomentWord, z.ZodOptional<z.ZodString>>;

const keys = z.strictObject({
  ...named,
  by: doc(
    z.string(),
    "Counts only moments at this node, role or selector (default: the fault's target for `before` and `after`, all nodes for `when`).",
    "leader",
  ).optional(),
  nth: doc(
    z.union([z.int().min(1), z.string().regex(/^\d{1,6}\.\.\d{1,6}$/, someNth)], someNth),
    "Which occurrence of the moment, counted from 1 (default: 1), or a range to pick from at random.",
    2,
    "1..5",
  ).optional(),
  quiet: doc(duration, "Counts a moment only if its node has had none of the same name for this long.", "200ms").optional(),
  from: doc(duration, "Counts only the moments from this time on.", "2s").optional(),
  delay: doc(duration, "The fault begins this long after the moment (default: at once).", "5ms").optional(),
});

const either = { oneOf: words.map((word) => ({ required: [word] })) };

/** One named moment. */
export const moment = keys.meta(either);
/** One named moment, or every effect in turn. */
const expected = `expected a moment such as ${example}, or ${everyEffect}`;
export const everyMoment = z.union([z.literal(everyEffect, { error: expected }), moment], { error: expected });

export type WrittenMoment = z.output<typeof keys>;

export function compileMoment(
  place: (typeof places)[number],
  written: WrittenMoment,
  path: Path,
  cluster: Cluster,
  explicit: boolean,
  report: Report,
): MomentRange {
  const here = words.filter((word) => written[word] !== undefined);
  const what = here[0] ?? "send";
  if (here.length === 0)
    report(path, "moment", `expected a moment (one of ${words.join(", ")}) with a name, such as ${example}, found none`);
  if (here.length > 1)
    report([...path, here[1]!], "either-or", `expected one moment, found ${here.join(" and ")}; remove one of them`, "key");
  const given = written[what] ?? anyName;
  // Databases take these words in any case, and state them in capitals.
  const name = (what === "sql" || what === "command") && given !== anyName ? given.toUpperCase() : given;
  if (nameless.includes(what) && name !== anyName) {
    report(
      [...path, what],
      "moment",
      `expected any, because ${what === "effect" ? "an" : "a"} ${what} has no name; found ${describeValue(name)}`,
    );
  }
  const nth = nthOf(written.nth ?? 1, [...path, "nth"], report);
  if (explicit && nth.min !== nth.max) {
    report([...path, "nth"], "explicit", `an explicit scenario cannot have random values; write one number such as ${nth.min}`);
  }
  if (what === "start" && nth.max > 1) report([...path, "nth"], "moment", 'a run has only one start; remove "nth"');
  const { by, quiet, delay, from } = written;
  const onlyAfter = ["order", "restart", "start", "transfer"].includes(what) ? what : delay === undefined ? undefined : "delay";
  if (place === "before" && onlyAfter !== undefined)
    report([...path, onlyAfter], "moment", `"${onlyAfter}" cannot be used with "before"; write "after" or "when"`, "key");
  if (what === "step" && (place !== "before" || quiet !== undefined))
    report([...path, what], "moment", 'a step can only be used with "before", and without "quiet"', "key");
  if (what === "step" && name === rareStep && nth.max > 1)
    report([...path, "nth"], "moment", 'the seed chooses a rare step; remove "nth"');
  if (what === "start" && from !== undefined) report([...path, "from"], "moment", 'a run has only one start; remove "from"');
  if (by !== undefined && by !== anyName) checkBy(by, [...path, "by"], cluster, report);
  return {
    place,
    what,
    nth,
    ...(name === anyName ? {} : { name }),
    ...(by === undefined || by === anyName ? {} : { by }),
    ...(quiet !== undefined && { quietUs: parseDuration(quiet)! }),
    ...(from !== undefined && { fromUs: parseDuration(from)! }),
    ...(delay !== undefined && { delayUs: parseDuration(delay)! }),
  };
}

function nthOf(nth: number | string, path: Path, report: Report): MomentRange["nth"] {
  if (typeof nth === "number") return { min: nth, max: nth };
  const [min, max] = nth.split("..").map(Number) as [number, number];
  if (min === 0) report(path, "moment", `moments are counted from 1, found ${nth}`);
  if (min <= max) return { min, max };
  report(path, "wrong-range", `the range ${nth} is reversed; did you mean ${max}..${min}?`);
  return { min: max, max: min };
}

function checkBy(by: string, path: Path, { servers, clients, selectors }: Cluster, report: Report): void {
  const known = [...new Set([...servers.flatMap(({ id, role }) => [id, role]), ...clients, ...selectors])];
  if (!known.includes(by))
    report(
      path,
      "unknown-name",
      `there is no node, role or selector "${by}" in this cluster; ${didYouMean(by, [...known, anyName])}`,
    );
}

/** The moment as an explicit scenario writes it: `{ before: { send: commit, nth: 2 } }`. */
export function explicitMoment({ place, what, name, by, nth, quietUs, delayUs, fromUs }: PlannedMoment): object {
  const times = {
    ...(fromUs !== undefined && { from: formatUs(fromUs) }),
    ...(quietUs !== undefined && { quiet: formatUs(quietUs) }),
    ...(delayUs !== undefined && { delay: formatUs(delayUs) }),
  };
  return { [place]: { [what]: name ?? anyName, ...(by === undefined ? {} : { by }), nth, ...times } };
}
