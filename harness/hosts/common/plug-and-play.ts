/** Yarn's Plug'n'Play keeps packages in read-only archives. It patches node:fs to read those, and has no node_modules to search. */

import { createRequire } from "node:module";
import { join } from "node:path";

interface Api {
  readonly topLevel: object;
  getPackageInformation(locator: object): { readonly packageLocation: string };
  resolveToUnqualified(name: string, issuer: string): string | null;
}

const api = process.versions["pnp"] === undefined ? undefined : (createRequire(import.meta.url)("pnpapi") as Api);

/** The folder of the project. Undefined without Plug'n'Play. */
export const plugAndPlayProject = api?.getPackageInformation(api.topLevel).packageLocation;

/** The folder of a package, as the files in `folder` see it. Undefined without Plug'n'Play, or if they do not depend on it. */
export function plugAndPlayPackage(name: string, folder: string): string | undefined {
  try {
    return api?.resolveToUnqualified(name, join(folder, "/")) ?? undefined;
  } catch {
    return undefined;
  }
}
