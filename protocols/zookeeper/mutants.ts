/** Mutants of ZooKeeper. Each changes one decision. Ids such as Z01 are rows of a catalogue of known bugs. */

import type { Mutant } from "../../harness/protocol.ts";
import { recipeMutants } from "./mutants/recipes.ts";
import { sessionMutants } from "./mutants/sessions.ts";
import { snapshotMutants } from "./mutants/snapshots.ts";
import { zabMutants } from "./mutants/zab.ts";

export const mutants: readonly Mutant[] = [...zabMutants, ...sessionMutants, ...recipeMutants, ...snapshotMutants];
