/** Tells the files that any release of seedquake has written from the user's files of the same name, by their contents. */

import { closeSync, lstatSync, openSync, readSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/** The subfolder that takes the reports when a file of the user is in their way. */
const subfolderName = "seedquake";
/** The first line of the logs of `seedquake race`. */
export const logHeader = "seedquake race: the output of the set-up command and the tests\n";

/** The result of one shard of `seedquake race`. */
export const raceShardName = "race-shard.json";

const headBytes = 4_096;

/** Undefined for a folder, and for a file that cannot be read. */
function headOf(path: string): string | undefined {
  try {
    if (!statSync(path).isFile()) return undefined;
    const [handle, bytes] = [openSync(path, "r"), Buffer.alloc(headBytes)];
    try {
      return bytes.toString("utf8", 0, readSync(handle, bytes));
    } finally {
      closeSync(handle);
    }
  } catch {
    return undefined;
  }
}

type Recognizer = (path: string) => boolean;

function beginsLike(pattern: RegExp): Recognizer {
  return (path) => {
    const head = headOf(path);
    return head !== undefined && pattern.test(head);
  };
}

/** For a file whose contents do not show its author. */
function writtenWith(name: string): Recognizer {
  return (path) => isOwn(join(dirname(path), name));
}

const hasLogHeader: Recognizer = (path) => headOf(path)?.startsWith(logHeader) === true;

const trace = beginsLike(/^\{"n":\d+,"atUs":/);

/** The files with fixed names, by the kind of folder that has them. */
const recognizers = {
  reports: {
    "index.html": beginsLike(/^<!doctype html>.*<title>[^<]* - seedquake<\/title>\n<link rel="icon" href="data:,">/s),
    "junit.xml": beginsLike(/^<\?xml [^>]*>\s*<testsuites name="seedquake"/),
    "summary.json": beginsLike(/^\{\s*"schemaVersion":\s*\d+,\s*"baseSeed":/),
    "summary.md": beginsLike(/^## seedquake(?: race)?: /),
    "journal.jsonl": beginsLike(/^$|^\{"journal":\d+,"paths":/),
    "ledger.jsonl": beginsLike(/^\s*$|^\{"campaign":".*","version":"/),
    "mutants.json": beginsLike(/^\{\s*"schemaVersion":\s*\d+,\s*"protocols":/),
  },
  logs: {
    "tests.log": hasLogHeader,
    "tests.replay.log": hasLogHeader,
  },
  coverage: {
    "coverage.html": beginsLike(/^<!doctype html>\n.*<title>Coverage of [^<]* - seedquake<\/title>/),
    "coverage.out": writtenWith("coverage.html"),
  },
  raceShard: { [raceShardName]: beginsLike(/^\{"raceShard":\d+,/) },
  compare: {
    "cells.jsonl": beginsLike(/^\s*$|^\s*\{"mutant":/),
    "table.md": beginsLike(/^Runs until a mutant is found: /),
    "plot.svg": writtenWith("table.md"),
  },
  diff: { "left.trace.jsonl": trace, "right.trace.jsonl": trace, "diff.txt": writtenWith("left.trace.jsonl") },
  mutate: {
    "outcomes.jsonl": beginsLike(/^\s*$|^\s*\{.*"under":"/),
    "score.json": beginsLike(/^\{\s*"scoreVersion":/),
    "score.md": writtenWith("score.json"),
  },
  threshold: {
    "threshold.json": beginsLike(/^\{\s*"schemaVersion":\s*\d+,\s*"over":/),
    "threshold.txt": writtenWith("threshold.json"),
    "fails.yaml": writtenWith("threshold.json"),
  },
} satisfies Record<string, Record<string, Recognizer>>;

/** A group of files that a command writes into one folder. */
export type FileGroup = keyof typeof recognizers;

const byName: Readonly<Record<string, Recognizer>> = Object.assign({}, ...Object.values(recognizers));

function isOwn(path: string): boolean {
  return byName[basename(path)]?.(path) === true;
}

/** Whether something that seedquake did not write is at this path, which must end in one of the fixed names. */
export function isForeign(path: string): boolean {
  try {
    lstatSync(path);
  } catch {
    return false;
  }
  return !isOwn(path);
}

/** Where files are written. */
export interface FolderChoice {
  readonly folder: string;
  /** The user's file that was in the way, if `folder` is a subfolder of the one that was asked for. */
  readonly obstacle: string | undefined;
}

/** The folder itself, or a subfolder if writing these files would replace something of the user's. It creates nothing. */
export function chooseFolder(folder: string, groups: readonly FileGroup[]): FolderChoice {
  const names = groups.flatMap((group) => Object.keys(recognizers[group]));
  const obstacleIn = (place: string): string | undefined => names.map((name) => join(place, name)).find(isForeign);
  const obstacle = obstacleIn(folder);
  if (obstacle === undefined) return { folder, obstacle };
  for (let i = 1; ; i++) {
    const subfolder = join(folder, i === 1 ? subfolderName : `${subfolderName}-${i}`);
    const isUsable = statSync(subfolder, { throwIfNoEntry: false })?.isDirectory() !== false;
    if (isUsable && obstacleIn(subfolder) === undefined) return { folder: subfolder, obstacle };
  }
}
