/** Defines a mutant by the classes that it replaces. */

import type { Mutant } from "../../../harness/protocol.ts";
import { mutantOf } from "../../locking/index.ts";
import { correctParts } from "../nodes.ts";
import type { Server } from "../server.ts";

export const withParts = mutantOf(correctParts);

export function mutant(name: string, server: typeof Server, breaks: string, id?: string): Mutant {
  return withParts(name, { server }, breaks, id);
}
