/** Finds what a power cut did to each path, by comparing the disk before it with the disk after it. Only reports need this. */

import type { DiskContents } from "../../../sim/contract/machine.ts";
import type { PathLoss } from "../../../sim/model/servers.ts";
import type { Entry, Image } from "./image.ts";

type Names = Readonly<Record<string, Entry>>;

/** The fields of a change to a file that matter here. A truncation has none of them. */
interface Change {
  readonly at?: number;
  readonly bytes?: string;
  readonly size?: number;
  readonly oldSize?: number;
}

/** Of a directory that is missing, only its own path is listed. */
export function findLosses(before: DiskContents, after: DiskContents, image: Image): PathLoss[] {
  function lossesBelow(id: string, prefix: string): PathLoss[] {
    const record = id === "/" ? id : `${id}/`;
    if (image.divergence?.hasDirectory(id) === false) return [];
    const first = image.names.get(id) ?? image.stored?.names(id) ?? {};
    const [old, now] = [before, after].map((disk) => (disk.read(record) ?? first) as Names) as [Names, Names];
    return [...new Set([...Object.keys(old), ...Object.keys(now)])].flatMap((name): PathLoss[] => {
      const [was, is] = [old, now].map((names) => (Object.hasOwn(names, name) ? names[name] : undefined));
      const path = `${prefix}${name}${(was ?? is)!.kind === "directory" ? "/" : ""}`;
      if (was === undefined) return [{ path, what: "back", record }];
      if (is === undefined) return [{ path, what: "missing", record }];
      if (is.id !== was.id) return [{ path, what: "replaced", record }];
      if (is.kind === "directory") return lossesBelow(is.id, path);
      return lostWrites(path, is.id, before.log(is.id) as Change[], after.log(is.id) as Change[]);
    });
  }
  return lossesBelow("/", "/");
}

/** A write that survives may have been split into sectors. So it counts as kept if pieces with its bytes add up to its length. */
function lostWrites(path: string, record: string, before: readonly Change[], after: readonly Change[]): PathLoss[] {
  let common = 0;
  while (common < before.length && before[common] === after[common]) common++;
  const writes: number[] = [];
  let [next, bytes, isTorn] = [common, 0, false];
  for (let index = common; index < before.length; index++) {
    const change = before[index]!;
    if (change.bytes === undefined) {
      if (next < after.length && after[next]!.size === change.size) next++;
      else writes.push(index);
      continue;
    }
    const firstPiece = next;
    let kept = 0;
    while (next < after.length && isPieceOf(after[next]!, change, kept)) kept += after[next++]!.bytes!.length;
    if (kept === change.bytes.length) continue;
    writes.push(index);
    bytes += change.bytes.length;
    // An empty piece leaves the file's new size, so the append reads as zeroes.
    isTorn ||= kept > 0 || (next > firstPiece && change.at! + change.bytes.length > change.oldSize!);
  }
  return writes.length === 0 ? [] : [{ path, what: isTorn ? "torn" : "lost", record, writes, bytes }];
}

/** `kept`: how many bytes of the write earlier pieces have. */
function isPieceOf(piece: Change, write: Change, kept: number): boolean {
  if (piece.bytes === undefined || kept === write.bytes!.length) return false;
  const offset = piece.at! - write.at!;
  return offset >= kept && offset <= write.bytes!.length && write.bytes!.startsWith(piece.bytes, offset);
}
