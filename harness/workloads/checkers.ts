/** Which checkers a workload offers. */

import type { Checker } from "../check/checkers/checker.ts";
import { linearizable } from "../check/checkers/linearizable.ts";
import type { Workload } from "./workload.ts";

/** Linearizability if it has a model, and then those that it names. */
export function checkersOf({ model, checkers = [] }: Workload): readonly Checker[] {
  return model === undefined ? checkers : [linearizable(model), ...checkers];
}
