/** What an upgrade makes of the values that a chart generates at each rendering. */

import { isDeepStrictEqual } from "node:util";
import type { Fields } from "./documents.ts";
import { storedDataOf } from "./lookups.ts";
import { valueAt } from "./problems.ts";

function counterpartOf(object: Fields, others: readonly Fields[]): Fields | undefined {
  const paths = [["kind"], ["metadata", "name"], ["metadata", "namespace"]];
  return others.find((other) => paths.every((path) => valueAt(other, path) === valueAt(object, path)));
}

/**
 * Changes `rendered`: a generated value of a Secret stays as it is installed, and a pod template with a generated value counts as
 * changed. `other`: a second rendering, which shows what is generated.
 */
export function settleGenerated(rendered: readonly Fields[], other: readonly Fields[], installed: readonly Fields[]): void {
  for (const object of rendered) {
    const [twin, old] = [counterpartOf(object, other), counterpartOf(object, installed)];
    if (twin === undefined || old === undefined) continue;
    if (object["kind"] === "Secret") {
      const [own, second] = [storedDataOf(object), storedDataOf(twin)];
      const kept = Object.entries(storedDataOf(old)).filter(([key]) => own[key] !== second[key]);
      object["data"] = { ...own, ...Object.fromEntries(kept) };
      delete object["stringData"];
    }
    const template = valueAt(object, ["spec", "template"]);
    if (object["kind"] === "Job" || isDeepStrictEqual(template, valueAt(twin, ["spec", "template"]))) continue;
    // The simulated Helm draws the same numbers for both versions.
    const metadata = Object(Object(template).metadata);
    metadata.annotations = { ...metadata.annotations, "seedquake/revision": "2" };
  }
}
