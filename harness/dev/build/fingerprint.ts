/** A hash of everything that the build reads. While it stays the same, there is nothing to build. */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

/** Tests are no part of the product, except those that `init` copies into a new project. */
const isBuilt = (path: string): boolean => !path.endsWith(".test.ts") || path.includes("template");

/** A change to one of these files can change the output of every source. */
export const settings: readonly string[] = ["package.json", "tsconfig.json", "package-lock.json"];

/** The hash of each file, by its path in the checkout. */
export type Hashes = Readonly<Record<string, string>>;

const hashOf = (data: string | Buffer): string => createHash("sha256").update(data).digest("hex");

/** Hashes the contents, because a checkout or a rebase gives new times to unchanged files. */
export function hashSources(root: string): Hashes {
  const sources = ["harness", "protocols"]
    .flatMap((folder) => readdirSync(join(root, folder), { withFileTypes: true, recursive: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)))
    .filter(isBuilt);
  const paths = [...settings, ...sources.sort()];
  return Object.fromEntries(paths.map((path) => [path.replaceAll("\\", "/"), hashOf(readFileSync(join(root, path)))]));
}

/** Combines the hashes of all sources into one. */
export function fingerprint(hashes: Hashes): string {
  return hashOf(JSON.stringify(hashes));
}
