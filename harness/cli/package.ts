/** The package.json of seedquake, found from the sources and from the build. */

import { readFileSync } from "node:fs";

/** The folder with our package.json. */
export const packageFolder = new URL(import.meta.url.endsWith(".ts") ? "../../" : "../../../", import.meta.url);

export interface Package {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly engines: { readonly node: string };
  readonly devDependencies: Readonly<Record<string, string>>;
}

export const ourPackage = JSON.parse(readFileSync(new URL("package.json", packageFolder), "utf8")) as Package;
