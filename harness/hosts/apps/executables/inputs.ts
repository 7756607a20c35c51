/** Records the real files and programs that the executables of one run depend on. */

import { createHash } from "node:crypto";
import type { Recording } from "../../../check/checkers/recording.ts";
import type { RunInputs } from "../../../sim/servers/inputs.ts";
import { isWithin } from "../../common/paths.ts";
import { findChange } from "../../common/real-files.ts";
import { hashOfContents } from "../../executables/files/hashes.ts";
import { realProcessorName } from "../../executables/limits.ts";
import { home } from "../../machine/disk/folders.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import type { RealVolume } from "../../syscalls/tree/real-volume.ts";

/** The hashes of files, by their paths on the simulated machine. */
export type FileHashes = Readonly<Record<string, string>>;

/** A counterexample with many more would be too long to be loaded. */
const maxFiles = 2_000;

interface Recorded {
  /** The real folder of the project under test. */
  readonly root: string | undefined;
  readonly files: Map<string, string>;
  readonly programs: Map<string, string>;
  /** Most nodes share their disk with others. */
  readonly disks: Set<FileHashes>;
}

let current: Recorded | undefined;
let processor: string | undefined;

/** `root`: the real folder of the project whose program reads the file. An old version from git has its own files at the same paths. */
function noteFile(root: string, path: string, hash: string): void {
  current?.files.set(root !== current.root && isWithin(path, home) ? `old:${path}` : path, hash);
}

/** For an input that is no file of an executable, such as an image. */
export function noteInput(name: string, hash: string): void {
  current?.files.set(name, hash);
}

/** The open watcher for the volumes of a project. */
export function openWatcherOf(root: string): (path: string, contents: Contents) => void {
  return (path, contents) => noteFile(root, path, hashOfContents(contents));
}

/** For files that were read before the run, to make a node's first disk. */
export function noteFiles(root: string, files: FileHashes): void {
  if (current === undefined || current.disks.has(files)) return;
  current.disks.add(files);
  for (const [path, hash] of Object.entries(files)) noteFile(root, path, hash);
}

/** `executables`: their paths on the simulated machine, by their names in the app file. */
export function notePrograms(executables: ReadonlyMap<string, string>): void {
  for (const [name, path] of executables) if (!isWithin(path, home)) current?.programs.set(name, path);
}

/** The result of `work`, and the files that were opened in these volumes meanwhile. */
export function withOpenedFiles<T>(volumes: readonly RealVolume[], work: () => T): [T, FileHashes] {
  const files: Record<string, string> = {};
  function record(path: string, contents: Contents): void {
    files[path] = hashOfContents(contents);
  }
  for (const { openWatchers } of volumes) openWatchers.add(record);
  try {
    return [work(), files];
  } finally {
    for (const { openWatchers } of volumes) openWatchers.delete(record);
  }
}

/** Replaces the files of the fullest folders by one entry each, deeper folders first, until at most `max` entries are left. */
export function condensed(files: FileHashes, max = maxFiles): FileHashes {
  let left = Object.entries(files);
  while (left.length > max) {
    const counts = new Map<string, number>();
    for (const [path] of left)
      for (let end = path.indexOf("/"); end >= 0; end = path.indexOf("/", end + 1))
        counts.set(path.slice(0, end + 1), (counts.get(path.slice(0, end + 1)) ?? 0) + 1);
    const isLarge = ([, count]: [string, number]): boolean => count > Math.max(1, max / 10);
    const [folder] = [...counts].filter(isLarge).sort(([a], [b]) => b.length - a.length)[0]!;
    const inside = left.filter(([path]) => path.startsWith(folder));
    const hash = createHash("sha256").update(JSON.stringify(inside)).digest("hex").slice(0, 16);
    left = [...left.filter(([path]) => !path.startsWith(folder)), [folder, hash]];
  }
  return Object.fromEntries(left);
}

const sorted = (map: ReadonlyMap<string, string>): Record<string, string> => Object.fromEntries([...map].sort());

/** A run that may have mixed two builds has no verdict. */
function unlessChanged<T extends Recording>(recording: T): T {
  const sentence = findChange(recording.stop !== undefined);
  if (sentence === undefined) return recording;
  const stop = { family: "budget", check: "cannot-host", sentence, atUs: recording.endUs } as const;
  return { ...recording, stop, hostLimit: sentence };
}

/** The result of a run of the project in `root`, with its inputs if it had executables. */
export function withInputs<T extends Recording>(root: string | undefined, run: () => T): T & { readonly inputs?: RunInputs } {
  const outer = current;
  current = { root, files: new Map(), programs: new Map(), disks: new Set() };
  const { files, programs } = current;
  try {
    const result = unlessChanged(run());
    if (files.size === 0) return result;
    // No other system has /proc/cpuinfo, or runs an executable.
    processor ??= process.platform === "linux" ? realProcessorName() : "unknown";
    const inputs = { processor, ...(programs.size > 0 && { programs: sorted(programs) }), files: condensed(sorted(files)) };
    return { ...result, inputs };
  } finally {
    current = outer;
  }
}
