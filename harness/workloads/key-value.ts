/** key-value and cells: clients read and write the values of a few keys, and compare-and-set or delete them. */

import * as fc from "fast-check";
import { z } from "zod";
import { onRequest, registerCheckers, replicaCheckers, staleness } from "../check/checkers/weak.ts";
import type { Model } from "../check/model.ts";
import { keyValue as model } from "../check/models.ts";
import { lostMarkers } from "./lost-writes.ts";
import { markerReads, markerWrite } from "./markers.ts";
import { common, finalRequestOps, generatePlan, type Settings as Shared, settings } from "./read-write-cas.ts";
import { checkTimed, generateTimed, type Timed, timed, withinUs } from "./timed.ts";
import type { Op, Workload } from "./workload.ts";

interface Settings extends Shared {
  readonly keys: number;
}

const keys = z
  .int({ error: "expected a count of keys such as 3" })
  .min(1)
  .max(1_000)
  .default(3)
  .describe("how many keys: x, y, z, k4 and so on (default 3)");

const readAll = (settings: unknown): readonly Op[] => keyNames((settings as Settings).keys).map((key) => ({ f: "read", key }));

export const keyValue: Workload<Settings> = {
  ...common,
  name: "key-value",
  doc: "Clients read, write and compare-and-set the values of a few keys, each of which holds null at first.",
  schema: z.strictObject({ ...settings, keys }),
  draw: (settings, clients) => generatePlan(settings, clients, keyNames(settings.keys)),
  probes: (settings, client, round) => finalRequestOps(client, round, keyNames(settings.keys)),
  finalReads({ keys }, nth, run) {
    const names = keyNames(keys);
    // Few, as they must fit into the time that a run has to settle.
    const count = Math.min(keys, 8);
    const reads = Array.from({ length: count }, (_, i) => ({ f: "read", key: names[(nth * count + i) % keys]! }));
    return [...reads, ...markerReads(nth, run)];
  },
  markerWrite,
  findLostWrites: lostMarkers,
  model,
  checkers: registerCheckers(model as Model, common.describe, readAll),
};

const describeCell = (op: Op, result: unknown): string =>
  op.f === "write" && op["value"] === null
    ? `delete ${String(op["key"])}${result === undefined ? "" : " -> ok"}`
    : common.describe(op, result);

/** For stores without compare-and-set. A delete is a write of null, so the checkers of registers notice a value that comes back. */
export const cells: Workload<Timed & Pick<Settings, "keys">> = {
  name: "cells",
  doc: "Clients read, write and delete the values of a few keys. A delete is a write of null, which each key holds at first.",
  schema: z.strictObject({ ...timed, keys }),
  withinUs,
  check: checkTimed,
  draw(settings, clients) {
    const arbitrary = fc.record({ kind: fc.nat({ max: 9 }), key: fc.constantFrom(...keyNames(settings.keys)) });
    return generateTimed(settings, clients, arbitrary, (number, { kind, key }) =>
      kind < 5 ? { f: "read", key } : { f: "write", key, value: kind < 8 ? number : null },
    );
  },
  probes: (settings, client, round) => finalRequestOps(client, round, keyNames(settings.keys)),
  model,
  checkers: [...replicaCheckers("register", describeCell, readAll), staleness(model as Model, describeCell)].map(onRequest),
  simpler: () => [],
  history: common.history,
  describe: describeCell,
};

function keyNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) => ["x", "y", "z"][i] ?? `k${i + 1}`);
}
