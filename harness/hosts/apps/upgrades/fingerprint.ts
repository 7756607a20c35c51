/** Identifies what a setup program does, so that an upgrade runs it only if it has changed. */

import { createHash } from "node:crypto";
import { decodeFiles } from "../../machine/disk/image.ts";
import type { PackedProgram } from "../../nodejs/modules/bundle.ts";
import type { BundledRole } from "../../simulated-databases/service.ts";

/** A hash of its arguments, of the project's code that it names, and of the project's files on its disk other than the role's entry. */
export function fingerprintOfSetup({ program, disk, entry }: BundledRole, args: readonly string[] = []): string {
  const hash = createHash("sha256").update(JSON.stringify(args));
  const isOwn = (path: string): boolean => !/\/node_modules\/|^\/app\/package\.json$/.test(path);
  for (const [path, { code }] of Object.entries((JSON.parse(program.text) as PackedProgram).sources))
    if (isOwn(path)) hash.update(code);
  for (const [path, bytes] of decodeFiles(disk.text)) if (isOwn(path) && path !== entry) hash.update(bytes);
  return hash.digest("hex").slice(0, 16);
}
