/**
 * Puts the data files of a package on the simulated disk when a process first looks into that package. Bundling (shown.ts) cannot foresee
 * a package that is imported by a computed name, or a file that is found with `require.resolve`. Only what the process itself has
 * resolved counts, so a run does not depend on earlier ones.
 */

import type { Files } from "../../machine/disk/files.ts";
import type { AppProcess } from "../app-process.ts";
import type { Code } from "./code.ts";
import { isInPackage } from "./resolve.ts";

export function watchDataFiles(proc: AppProcess, code: Code): DataFiles {
  const dataFiles = new DataFiles(code, proc.host.files);
  proc.beforeFileCall = (path) => dataFiles.showFor(path);
  if (isInPackage(code.packed.entry)) dataFiles.onResolved(code.packed.entry);
  return dataFiles;
}

class DataFiles {
  private readonly code: Code;
  private readonly files: Files;
  /** Modules whose packages are not in `folders` yet. Most processes never open a file, so that is left until one does. */
  private readonly resolved = new Set<string>();
  private readonly folders = new Set<string>();

  constructor(code: Code, files: Files) {
    this.code = code;
    this.files = files;
  }

  /** The name of a package has led to this module. */
  onResolved(path: string): void {
    this.resolved.add(path);
  }

  /** The process is about to look up this path. */
  showFor(given: string): void {
    const names = this.files.split(given);
    if (names[0] !== "app") return;
    for (const path of this.resolved) {
      const folder = this.code.packageOf(path);
      if (folder !== undefined) this.folders.add(folder);
    }
    this.resolved.clear();
    let folder = "";
    for (const name of names) {
      folder += `/${name}`;
      if (this.folders.has(folder)) this.files.add(this.code.dataOf(folder));
    }
  }
}
