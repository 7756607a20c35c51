/**
 * The packages that have drawn random bytes in a handler. Many keep a pool of them, or the last id, in a variable of their module, which
 * outlives the run. A later run may use that pool without drawing, so the list is kept for the whole thread, as the modules are.
 */

import { callingPackage } from "./sites.ts";

const packages = new Set<string>();

export function noteRandomBytes(): void {
  const name = callingPackage();
  if (name !== undefined) packages.add(name);
}

export const packagesWithRandomBytes = (): readonly string[] => [...packages].sort();
