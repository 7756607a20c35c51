/** The executables with which the runs of a journal were made. Runs of different builds must not be added up. */

import { changedFiles, isSetting, listFiles, movedPrograms, type RunInputs } from "../../../sim/servers/inputs.ts";

/** Lets a journal list each file once. */
export class NewInputs {
  private readonly listed = new Set<string>();

  /** `inputs` without the files that earlier calls have returned; undefined if none is left. */
  of(inputs: RunInputs | undefined): RunInputs | undefined {
    const files = Object.entries(inputs?.files ?? {}).filter((file) => !this.listed.has(file.join()));
    for (const file of files) this.listed.add(file.join());
    return files.length === 0 ? undefined : { ...inputs!, files: Object.fromEntries(files) };
  }
}

export function mergeInputs(one: RunInputs | undefined, other: RunInputs | undefined): RunInputs | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return { ...one, files: { ...one.files, ...other.files } };
}

/** The programs and files in which any two of these runs differ, as a phrase. Other processors and settings are left to the digests. */
export function conflictOf(all: readonly (RunInputs | undefined)[]): string | undefined {
  let known: RunInputs | undefined;
  for (const inputs of all) {
    if (known !== undefined && inputs !== undefined) {
      // The hash of a folder also depends on which of its files a run has read.
      const files = changedFiles(known, inputs).filter((path) => !isSetting(path) && !path.endsWith("/"));
      const parts = [...movedPrograms(known, inputs), ...(files.length > 0 ? [listFiles(files)] : [])];
      if (parts.length > 0) return parts.join("; ");
    }
    known = mergeInputs(known, inputs);
  }
  return undefined;
}
