/** The cause of a violation for a page: the steps, the correct code beside the mutant, and source excerpts. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import type { Cause } from "../cause/index.ts";
import { excerptsOf } from "../cause/index.ts";
import type { Setting } from "../reporter.ts";
import type { PageCause, SourceFile, StoryStep } from "./model.ts";
import { placesOf } from "./places.ts";

/** The maximum number of source lines in a page, which may be loaded over a slow link. */
const maxLines = 600;

export function causePart({ headline, steps, sections, departure, race, nearest, rows, remedy }: Cause): PageCause {
  return {
    headline,
    steps: steps.map(({ n, atUs, time, who, text, changes, details, weight, side, marks = [], site }): StoryStep => {
      const places = site === undefined || marks.some((mark) => mark.site === site) ? marks : [...marks, { site }];
      return {
        n,
        atUs,
        ...(time !== undefined && { time }),
        who,
        text,
        weight,
        ...(changes.length === 0 ? {} : { changes }),
        ...(details?.length ? { details } : {}),
        ...(side !== undefined && { side }),
        ...(places.length > 0 && { places }),
      };
    }),
    ...(sections && { sections }),
    ...(departure === undefined ? {} : { departure }),
    ...(race && { race }),
    ...(nearest !== undefined && { nearest }),
    ...(rows && { rows }),
    ...(remedy !== undefined && { remedy }),
  };
}

/** The lines around every place that the trace names, each file once; what the cause speaks of comes first, if not all fit. */
export function sourcePart(
  trace: readonly TraceRecord[],
  cause: Cause | undefined,
  source: NonNullable<Setting["source"]>,
): readonly SourceFile[] {
  const own =
    cause === undefined ? [] : [...excerptsOf(cause, source), ...causePart(cause).steps.flatMap(({ places = [] }) => places)];
  const sites = new Set([...own, ...trace.flatMap(placesOf)].map(({ site }) => site));
  const files = new Map<string, Map<number, string>>();
  let left = maxLines;
  for (const site of sites) {
    const found = source(site);
    if (found === undefined) continue;
    const file = site.replace(/:\d+.*$/, "");
    const lines = files.get(file) ?? new Map<number, string>();
    const fresh = found.lines.map((text, i) => [found.first + i, text] as const).filter(([line]) => !lines.has(line));
    left -= fresh.length;
    if (left < 0) break;
    for (const [line, text] of fresh) lines.set(line, text);
    files.set(file, lines);
  }
  return [...files].map(([file, lines]) => ({ file, lines: [...lines].sort(([a], [b]) => a - b) }));
}
