/** Installs the packages of all tests into the folder that its argument names, so that no test has to wait for a registry. */

import { allPackageSets, storeSet } from "../packages.ts";

const [, , store] = process.argv;
if (store === undefined) throw new Error("expected the folder for SEEDQUAKE_PACKAGES as the argument");

for (const set of allPackageSets()) {
  try {
    storeSet(set, store);
  } catch (error) {
    // The test that needs this set tries again, and fails if that does.
    console.warn(`not installed in advance: ${(error as Error).message}`);
  }
}
