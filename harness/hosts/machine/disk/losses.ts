/** Finds what a power cut did to each path, by comparing the disk before it with the disk after it. Only reports need this. */

import type { DiskWrite } from "../../../sim/contract/write-order.ts";
import type { PathLoss } from "../../../sim/servers/activity.ts";
import type { DiskContents } from "../../../sim/servers/machine.ts";
import { type Change, endOf, isAppend, isWrite, originOf } from "./changes.ts";
import { changeOf } from "./dependencies.ts";
import { type Names, namesIn, recordOf, withAttached } from "./directories.ts";
import type { Image } from "./image.ts";

type FileLoss = Omit<PathLoss, "path" | "record">;

/** Of a directory that is missing, only its own path is listed. `unsynced`: the writes that were not durable before the power cut. */
export function findLosses(before: DiskContents, after: DiskContents, image: Image, unsynced: readonly DiskWrite[]): PathLoss[] {
  const recordsOfChanges = new Map(unsynced.map((write) => [changeOf(write), write.stamp?.record]));
  function lossesBelow(id: string, prefix: string): PathLoss[] {
    const record = recordOf({ id });
    if (image.divergence?.hasDirectory(id) === false) return [];
    const first = image.names.get(id) ?? image.stored?.names(id) ?? {};
    const [old, now] = [before, after].map((disk) => withAttached(id, namesIn(disk.read(record) ?? first), image)) as [
      Names,
      Names,
    ];
    return [...new Set([...Object.keys(old), ...Object.keys(now)])].flatMap((name): PathLoss[] => {
      const [was, is] = [old, now].map((names) => (Object.hasOwn(names, name) ? names[name] : undefined));
      const path = `${prefix}${name}${(was ?? is)!.kind === "directory" ? "/" : ""}`;
      const lostName = (what: PathLoss["what"]): PathLoss[] => {
        const last = unsynced.findLast((write) => changesName(write, record, name))?.stamp?.record;
        return [{ path, what, record, records: last === undefined ? [] : [last] }];
      };
      if (was === undefined) return lostName("back");
      if (is === undefined) return lostName("missing");
      if (is.id !== was.id) return lostName("replaced");
      if (is.kind === "directory") return lossesBelow(is.id, path);
      const changes = before.log(is.id) as Change[];
      const loss = lostWrites(changes, after.log(is.id) as Change[]);
      if (loss === undefined) return [];
      const records = loss.writes!.flatMap((index) => recordsOfChanges.get(changes[index]) ?? []);
      const lost = new Set(loss.writes);
      const keptWrites = changes.filter((change, i) => isWrite(change) && recordsOfChanges.has(change) && !lost.has(i)).length;
      return [{ path, record: is.id, ...loss, records, ...(keptWrites > 0 && { keptWrites }) }];
    });
  }
  return lossesBelow("/", "/");
}

function changesName(write: DiskWrite, directory: string, name: string): boolean {
  const change = write.stamp?.change;
  if (change === undefined || change.call === "chmod") return false;
  if (write.name === directory && change.path.endsWith(`/${name}`)) return true;
  return (write.also ?? write).name === directory && change.from?.endsWith(`/${name}`) === true;
}

const lengthOf = (change: Change): number => (isWrite(change) ? endOf(change) - change.at : 0);

/** A write that survives may have been split into sectors. So it counts as kept if its pieces add up to its length. */
function lostWrites(before: readonly Change[], after: readonly Change[]): FileLoss | undefined {
  let common = 0;
  while (common < before.length && before[common] === after[common]) common++;
  const kept = new Map<Change, number>();
  let keptEnd = 0;
  for (const piece of after.slice(common)) {
    kept.set(originOf(piece), (kept.get(originOf(piece)) ?? 0) + lengthOf(piece));
    if (isWrite(piece)) keptEnd = Math.max(keptEnd, endOf(piece));
  }
  const writes: number[] = [];
  let [bytes, keptBytes, hasGrown] = [0, 0, false];
  for (let index = common; index < before.length; index++) {
    const change = before[index]!;
    // The file system makes an empty allocation by itself, to order its journal.
    if (kept.get(change) === lengthOf(change) || ("how" in change && change.length === 0)) continue;
    writes.push(index);
    bytes += lengthOf(change);
    keptBytes += kept.get(change) ?? 0;
    hasGrown ||= isAppend(change) && keptEnd > change.oldSize;
  }
  return writes.length === 0 ? undefined : { what: keptBytes > 0 || hasGrown ? "torn" : "lost", writes, bytes, keptBytes };
}
