/** Gives a rendering another `.Release.Revision`, for which `helm template` has no option, in a copy of the chart. */

import type { StartFiles } from "../../../machine/disk/image.ts";
import { unpacked } from "./lookups.ts";

/** Helm renders the deepest template first, and all templates share one map for the release. */
const firstTemplate = `chart/templates/${"z/".repeat(20)}seedquake-revision.yaml`;

/**
 * `chart`: its files, below "chart". `values`: the contents of the files of values, which `tpl` may render. Returns undefined if nothing
 * mentions the revision. @throws ImageError
 */
export function withRevision(chart: StartFiles, values: readonly Buffer[], revision: number): StartFiles | undefined {
  const files = unpacked(chart);
  if (![...files.map(([, bytes]) => bytes), ...values].some((bytes) => bytes.includes("Revision"))) return undefined;
  return [...files, [firstTemplate, Buffer.from(`{{- $_ := set .Release "Revision" ${revision} -}}`)]];
}
