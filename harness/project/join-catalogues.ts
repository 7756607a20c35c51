/** Combines the catalogues of separately prepared scenarios, for the reports and the journal. */

import { createHash } from "node:crypto";
import type { Catalogue, OwnFiles } from "../scenario/index.ts";

/** The result describes all their scenarios. Workers cannot load it, as it has no single bundle. */
export function joinCatalogues(all: readonly Catalogue[]): Catalogue {
  if (all.length === 1) return all[0]!;
  const owns = all.flatMap(({ own }) => own ?? []);
  const byName = ({ name }: { readonly name: string }): string => name;
  return {
    ...all[0]!,
    protocols: distinct(
      all.flatMap(({ protocols }) => protocols),
      byName,
    ),
    workloads: distinct(
      all.flatMap(({ workloads }) => workloads),
      byName,
    ),
    invariants: distinct(
      all.flatMap(({ invariants = [] }) => invariants),
      byName,
    ),
    faults: distinct(
      all.flatMap(({ faults }) => faults),
      ({ word }) => word,
    ),
    documents: Object.assign({}, ...all.map(({ documents }) => documents)),
    ...(owns.length > 0 && { own: joinOwnFiles(owns) }),
  };
}

function joinOwnFiles(all: readonly OwnFiles[]): OwnFiles {
  if (all.length === 1) return all[0]!;
  const hashes = all.map(({ sha256 }) => sha256).sort();
  return {
    ...all[0]!,
    sha256: createHash("sha256").update(hashes.join()).digest("hex"),
    sourceHashes: all.flatMap(({ sourceHashes = [] }) => sourceHashes),
    names: Object.assign({}, ...all.map(({ names }) => names)),
    platformApps: Object.assign({}, ...all.map(({ platformApps }) => platformApps)),
    inputs: Object.assign({}, ...all.map(({ inputs }) => inputs)),
    exported: Object.assign({}, ...all.map(({ exported }) => exported)),
    images: all.flatMap(({ images = [] }) => images),
  };
}

/** The hash of the user's code in reports. It is the same whether the files were bundled together or apart. */
export function reportedHash({ sha256, sourceHashes }: OwnFiles): string {
  if (sourceHashes === undefined) return sha256;
  const sorted = [...new Set(sourceHashes)].sort();
  return createHash("sha256").update(sorted.join()).digest("hex");
}

function distinct<T>(items: readonly T[], nameOf: (item: T) => string): T[] {
  const first = new Map<string, T>();
  for (const item of items) if (!first.has(nameOf(item))) first.set(nameOf(item), item);
  return [...first.values()];
}
