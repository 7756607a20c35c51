/** The manifest of saved disks: what the files themselves cannot show. */

import { stringify } from "yaml";
import { type Change, isWrite, rangeOf } from "../../../../hosts/machine/disk/changes.ts";
import { Extents } from "../../../../hosts/machine/disk/extents.ts";
import type { NodeId } from "../../../../protocol.ts";
import type { DiskWrite } from "../../../../sim/contract/write-order.ts";
import { formatUs } from "../../../../text/units.ts";
import type { DiskChanges } from "./changes.ts";
import type { Written } from "./folder.ts";

export interface SavedNode {
  readonly hasPower: boolean;
  readonly changes: DiskChanges;
  readonly unsynced: readonly DiskWrite[];
  readonly written: Written;
}

/** A name that no node has. */
export function manifestName(nodes: readonly NodeId[]): string {
  let name = "manifest.yaml";
  while (nodes.some((node) => node.toLowerCase() === name)) name = `_${name}`;
  return name;
}

/** As in "truncation to 0" and "bytes 0..4096". */
function describeChanges(changes: readonly Change[]): string[] {
  const bytes = new Extents();
  const others: string[] = [];
  for (const change of changes) {
    if ("size" in change) others.push(`truncation to ${change.size}`);
    else if (isWrite(change) || change.how !== "allocate") bytes.set(rangeOf(change));
    // The file system makes an empty allocation by itself, to order its journal.
    else if (change.length > 0) others.push(`allocation of ${change.at}..${change.at + change.length}`);
  }
  return [...others, ...bytes.ranges.map(([from, to]) => `bytes ${from}..${to}`)];
}

/** By path. */
export function unsyncedFilesOf({ changes, unsynced }: SavedNode): Map<string, string[]> {
  const byId = new Map<string, Change[]>();
  for (const write of unsynced) {
    if (write.kind !== "append") continue;
    if (!byId.has(write.name)) byId.set(write.name, []);
    byId.get(write.name)!.push(write.value as Change);
  }
  const files = new Map<string, string[]>();
  for (const [id, paths] of changes.paths) {
    const described = describeChanges(byId.get(id) ?? []);
    if (changes.unwritten.has(id)) described.push("data that a failed sync has left only in the page cache");
    if (described.length > 0) for (const path of paths) files.set(path, described);
  }
  return files;
}

/** In their order. */
export function unsyncedNamesOf({ unsynced }: SavedNode): string[] {
  const changes = unsynced.flatMap(({ stamp }) => stamp?.change ?? []);
  return changes.map(({ call, path, from }) => (from === undefined ? `${call} ${path}` : `${call} ${from} to ${path}`));
}

export function manifestOf(atUs: number, nodes: ReadonlyMap<NodeId, SavedNode>): string {
  const described = [...nodes].map(([id, node]) => {
    const lists = Object.entries({
      unsyncedFiles: unsyncedFilesOf(node),
      unsyncedNames: unsyncedNamesOf(node),
      deleted: node.changes.deleted,
      rewrittenLinks: node.written.links,
      notSaved: node.written.notSaved,
    });
    const filled = lists.filter(([, list]) => [...list].length > 0);
    return [id, { power: node.hasPower ? "on" : "off", ...Object.fromEntries(filled) }] as const;
  });
  const header = "# The files are not masked. A power cut may lose what is unsynced. A range of bytes excludes its end.";
  return `${header}\n${stringify({ at: formatUs(atUs), nodes: new Map(described) }, { lineWidth: 0, aliasDuplicateObjects: false })}`;
}
