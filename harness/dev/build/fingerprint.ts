/** A hash of everything that the build reads. While it stays the same, there is nothing to build. */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

/** Tests are no part of the product, except those that `init` copies into a new project. */
const isBuilt = (path: string): boolean => !path.endsWith(".test.ts") || path.includes("template");

/** Of the contents, as a checkout or a rebase gives new times to files that have not changed. */
export function fingerprint(root: string): string {
  const sources = ["harness", "protocols"]
    .flatMap((folder) => readdirSync(join(root, folder), { withFileTypes: true, recursive: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)))
    .filter(isBuilt);
  const hash = createHash("sha256");
  for (const path of ["package.json", "tsconfig.json", "package-lock.json", ...sources.sort()])
    hash
      .update(`${path}\0`)
      .update(readFileSync(join(root, path)))
      .update("\0");
  return hash.digest("hex");
}
