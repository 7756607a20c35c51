/** What all runners share: reporting tests, and selecting those of `only`. */

import type { Test } from "../../../protocol.ts";
import { forgetOpenedDatabases } from "../guards/sqlite.ts";
import { loadBuiltin } from "../hooks.ts";
import { send, settings } from "../link.ts";
import { projectPathOf } from "../sites.ts";

const separator = " > ";
/** By the runner's own object. Subtests and concurrent tests make it more than one. */
const running = new Map<object, Test>();

export const testOf = (path: string | undefined, titles: readonly string[] = []): Test => ({
  file: path === undefined ? "" : projectPathOf(path),
  name: titles.join(separator),
});

function hasFile(file: string): boolean {
  const { files, shard } = settings.only ?? {};
  if (shard === undefined) return files?.includes(file) ?? true;
  return loadBuiltin<{ crc32(text: string): number }>("node:zlib").crc32(file) % shard.of === shard.index - 1;
}

export const isFileSelected = (path: string): boolean => hasFile(projectPathOf(path));

/** A test is also needed for a selected subtest, and needs its own subtests. */
export function isSelected({ file, name }: Test): boolean {
  const { only } = settings;
  if (only === undefined) return true;
  const isRelated = (other: string): boolean =>
    other === name || other.startsWith(name + separator) || name.startsWith(other + separator);
  return hasFile(file) && (only.names?.some(isRelated) ?? true);
}

/** Called before a file is loaded, by runners that give each file its own modules. */
export const fileLoading = forgetOpenedDatabases;

/** Tells the supervisor to which file the requests of hooks belong, or that the file has failed outside its tests. */
export function reportFile(path: string | undefined, hasFailed = false): void {
  const test = testOf(path);
  send({ kind: "test-began", test });
  send({ kind: "test-ended", test, hasFailed });
}

export function testBegan(key: object, test: Test): void {
  running.set(key, test);
  send({ kind: "test-began", test });
}

export function testEnded(key: object, hasFailed: boolean): void {
  const test = running.get(key);
  if (test === undefined) return;
  running.delete(key);
  send({ kind: "test-ended", test, hasFailed });
  const outer = [...running.values()].at(-1);
  if (outer !== undefined) send({ kind: "test-began", test: outer });
}
