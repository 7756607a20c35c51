/** Where the outside data for observation lies: Prometheus' test files, public rules and examples of OTLP. */

import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";

export const outside = resolve(
  import.meta.dirname,
  "../../../..",
  process.env["SEEDQUAKE_OBSERVATION"] ?? "../shared/observation",
);

export const hasOutside = existsSync(outside);
if (!hasOutside) console.warn(`${outside} is not here, so the tests with Prometheus' own files are skipped.`);

export const readOutside = (path: string): string => readFileSync(resolve(outside, path), "utf8");
