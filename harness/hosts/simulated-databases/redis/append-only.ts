/** The append-only file: a line of JSON for each entry of the log, so that a transaction or a script is recovered whole or not at all. */

import type { Files } from "../../machine/disk/files.ts";
import type { Entry } from "../../machine/disk/image.ts";
import type { LogEntry } from "./server.ts";

const [folder, path, nextPath] = ["/data", "/data/appendonly.aof", "/data/temp-rewrite.aof"];

/** How long a write stays unsynced, by `appendfsync`. Under "no" it is Linux that writes it back. */
export const syncAfterMs = { always: 0, everysec: 1_000, no: 30_000 };

const bytesOf = (log: readonly LogEntry[]): Buffer =>
  Buffer.from(log.map((entry) => `${JSON.stringify(entry)}\n`).join(""), "latin1");

const open = (files: Files, name: string): Entry => files.find(files.split(name)) ?? files.create(name, "file", 0o600);

/** Returns the entries before the first torn one, and cuts off the rest. A sector that a power cut has lost reads as zeroes. */
export function recover(files: Files): LogEntry[] {
  const file = open(files, path);
  const bytes = files.read(file);
  const hole = bytes.indexOf(0);
  const length = bytes.subarray(0, hole < 0 ? bytes.length : hole).lastIndexOf("\n") + 1;
  const lines = bytes.toString("latin1", 0, length).split("\n").slice(0, -1);
  files.truncate(file, length);
  files.sync(file);
  files.sync(files.must(folder));
  return lines.map((line) => JSON.parse(line) as LogEntry);
}

/** Replaces the file in one step. */
export function rewrite(files: Files, log: readonly LogEntry[]): void {
  const file = open(files, nextPath);
  files.truncate(file, 0);
  files.write(file, 0, bytesOf(log));
  files.sync(file);
  files.move(nextPath, path);
  files.sync(files.must(folder));
}

export function append(files: Files, entry: LogEntry): void {
  const file = files.must(path);
  files.write(file, files.size(file), bytesOf([entry]));
}

export function sync(files: Files): void {
  files.sync(files.must(path));
}
