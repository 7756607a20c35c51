/** Loaders report here what they read, which gives each scenario its list of inputs. */

import { resolve } from "node:path";
import { type InputPath, type Inputs, joinInputs } from "../../scenario/inputs.ts";
import { isWithin, realPathOf } from "./paths.ts";

/** Recordings that overlap in time get each other's inputs, which is safe. */
const recordings = new Set<Partial<Inputs>[]>();

/** Adds to `record` what is reported until `load` returns or throws. */
export async function recordInputs<Result>(record: Partial<Inputs>[], load: () => Promise<Result>): Promise<Result> {
  recordings.add(record);
  try {
    return await load();
  } finally {
    recordings.delete(record);
  }
}

/** The inputs of several modules. */
export class InputRecords {
  readonly byName: Record<string, Inputs> = {};

  async add<Result>(name: string, load: () => Promise<Result>): Promise<Result> {
    const record: Partial<Inputs>[] = [];
    const result = await recordInputs(record, load);
    this.byName[name] = joinInputs(record);
    return result;
  }
}

export function reportInputs(inputs: Partial<Inputs>): void {
  for (const record of recordings) record.push(inputs);
}

/** Reports files or folders. A relative path counts from the working directory. */
export function reportPaths(paths: readonly string[], how: Omit<InputPath, "path"> = {}): void {
  reportInputs({ paths: paths.map((path) => ({ path: resolve(path), ...how })) });
}

/** Takes back what was reported of a temporary folder, whose files seedquake has generated. */
export function forgetPathsIn(folder: string): void {
  const real = realPathOf(folder) ?? folder;
  for (const record of recordings)
    for (const [i, { paths = [], ...rest }] of record.entries())
      record[i] = { ...rest, paths: paths.filter(({ path }) => !isWithin(path, real)) };
}

/** Reports images that have no build context. A digest pins an image, so such a name is left out. */
export function reportImages(names: readonly string[]): void {
  reportInputs({ images: names.filter((name) => !name.includes("@")) });
}

/** Reports variables whose values may come from the environment, which git does not record. */
export function reportVariables(names: readonly string[]): void {
  reportInputs({ unknown: names.map((name) => `it reads the variable ${name}, which the environment may have changed`) });
}

/** A workload or an invariant that can read files or the environment depends on more than its own text. */
export const readsOutside = /["'](?:node:)?(?:fs|fs\/promises|child_process|process)["']|\bprocess\.env\b/;
