/**
 * Damages a file as a failing disk does, without an error: a flipped bit, a block of zeroes, or a lost end. These are the faults of Ganesan et
 * al., "Redundancy does not imply fault tolerance" (FAST 2017), and of Jepsen.
 */

import { DiskError } from "../../../protocol.ts";
import type { FileDamage } from "../../../sim/model/fault-target.ts";
import { blockBytes, blockStart, wholeFile } from "./extents.ts";
import { FileError } from "./file-error.ts";
import type { Files } from "./files.ts";
import type { Entry } from "./image.ts";

/** A number in 0..2^32-1 for each purpose. */
type Draw = (purpose: string) => number;

interface Candidate {
  readonly path: string;
  readonly entry: Entry;
}

const ways = ["flip", "flip", "zero", "truncate"] as const;
/** How often a byte is chosen again if it is zero. Pages and preallocated logs are mostly zeroes that nothing reads. */
const maxTries = 16;

/** Returns what it did, as in "has a bit of /data/log flipped, at byte 12 of 400". Undefined if no file fits, or another fault fails the disk. */
export function damageFile(files: Files, { how, record = "" }: FileDamage, draw: Draw): string | undefined {
  try {
    const candidates = writtenFiles(files, files.must("/"), "").filter(({ path }) => path.includes(record));
    if (candidates.length === 0) return undefined;
    const file = chooseFile(candidates, draw);
    const times = files.timesOf(file.entry);
    const said = damage(files, file, how ?? ways[draw("how") % ways.length]!, draw);
    makeDurable(files, file.entry);
    files.setTimes(file.entry, times);
    return said;
  } catch (error) {
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}

/** The files with data that programs have created, but for temporary ones. Those of the project, such as a configuration, have no time. */
function writtenFiles(files: Files, directory: Entry, prefix: string): Candidate[] {
  return Object.entries(files.names(directory)).flatMap(([name, entry]) => {
    const path = `${prefix}/${name}`;
    const isTemporary = path === "/tmp" || (name === "tmp" && files.image.stored?.attached?.[prefix.slice(1)] !== undefined);
    if (entry.kind === "directory") return isTemporary || files.isUntouched(entry) ? [] : writtenFiles(files, entry, path);
    return entry.kind === "file" && entry.ms !== undefined && files.writtenSize(entry) > 0 ? [{ path, entry }] : [];
  });
}

/** Each kind of file is as likely as any other, so that one snapshot is not lost among a hundred segments. A kind is a path without its numbers. */
function chooseFile(candidates: readonly Candidate[], draw: Draw): Candidate {
  const kindOf = ({ path }: Candidate): string => path.replace(/[0-9a-f]*\d[0-9a-f]*/gi, "#");
  const kinds = [...new Set(candidates.map(kindOf))].sort();
  const kind = kinds[draw("kind") % kinds.length];
  const ofKind = candidates.filter((one) => kindOf(one) === kind);
  return ofKind[draw("file") % ofKind.length]!;
}

function chooseOffset(files: Files, entry: Entry, draw: Draw): number {
  const ranges = files.dataRanges(entry, wholeFile);
  const total = ranges.reduce((sum, [from, to]) => sum + to - from, 0);
  const offsetOf = (nth: number): number => {
    for (const [from, to] of ranges) {
      if (nth < to - from) return from + nth;
      nth -= to - from;
    }
    return 0;
  };
  const offsets = Array.from({ length: maxTries }, (_, i) => offsetOf(draw(`offset ${i}`) % total));
  return offsets.find((at) => files.readAt(entry, at, 1)[0] !== 0) ?? offsets[0]!;
}

function damage(files: Files, { path, entry }: Candidate, how: (typeof ways)[number], draw: Draw): string {
  const size = files.size(entry);
  const at = chooseOffset(files, entry, draw);
  if (how === "truncate") {
    files.truncate(entry, at);
    return `has ${path} cut off, at byte ${at} of ${size}`;
  }
  if (how === "flip") {
    files.store(entry, at, Buffer.of(files.readAt(entry, at, 1)[0]! ^ (1 << (draw("bit") % 8))));
    return `has a bit of ${path} flipped, at byte ${at} of ${size}`;
  }
  const from = blockStart(at);
  const length = Math.min(blockBytes, size - from);
  files.store(entry, from, Buffer.alloc(length));
  return `has ${length} bytes of ${path} zeroed, from byte ${from} of ${size}`;
}

/** The damage must outlast a power cut. The kernel may write a file back at any time, so the program's own writes may become durable too. */
function makeDurable(files: Files, entry: Entry): void {
  try {
    files.sync(entry);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
}
