/** The key `format`, which marks an explicit scenario. Only `migrate` looks at its number. */

import { z } from "zod";

/** The format that is written. Raise it, and add a row in formats.ts, when the absence of a key gets another meaning. */
export const currentFormat = 12;

export const formatSchema = z.literal(
  Array.from({ length: currentFormat }, (_, i) => i + 1),
  {
    error: ({ input }) =>
      Number.isInteger(input) && Number(input) > currentFormat
        ? `a newer version of seedquake has written this file; upgrade seedquake to open it. Expected at most ${currentFormat}`
        : `expected a number from 1 to ${currentFormat}`,
  },
);

/** Whether the keys of a scenario mark it as explicit: a single run with its whole plan written out. */
export function isMarkedExplicit(keys: { readonly format?: unknown }): boolean {
  return keys.format !== undefined;
}
