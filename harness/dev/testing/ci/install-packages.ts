/**
 * Installs the packages of tests in advance, so that no test has to wait for a registry. The arguments are the folder for
 * SEEDQUAKE_PACKAGES and the names of sets; without names, all sets are installed. A failed installation ends the process with an error.
 */

import { type PackageSet, packageSets, storeSet } from "../packages.ts";

const [, , store, ...names] = process.argv;
if (store === undefined) throw new Error("expected the folder for SEEDQUAKE_PACKAGES as the first argument");

function setNamed(name: string): PackageSet {
  const set = (packageSets as Readonly<Record<string, PackageSet>>)[name];
  if (set === undefined) throw new Error(`expected one of ${Object.keys(packageSets).join(", ")}, found ${name}`);
  return set;
}

for (const set of names.length === 0 ? Object.values(packageSets) : names.map(setNamed)) storeSet(set, store);
