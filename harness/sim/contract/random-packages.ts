/**
 * The packages that have generated random bytes in a handler. Many packages keep a pool of random bytes, or the last id, in a
 * module variable, which outlives the run. A later run may use that pool without generating bytes, so this list is kept for the
 * life of the thread, as the modules are.
 */

import { callingPackage } from "./sites.ts";

const packages = new Set<string>();

export function noteRandomBytes(): void {
  const name = callingPackage();
  if (name !== undefined) packages.add(name);
}

export const packagesWithRandomBytes = (): readonly string[] => [...packages].sort();
