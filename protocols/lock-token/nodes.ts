/** The class for each role. Mutants replace one of them. */

import { Resource } from "../locking/index.ts";
import { TokenClient } from "./client.ts";
import { TokenServer } from "./server.ts";

export const correctParts = { server: TokenServer, resource: Resource, client: TokenClient } as const;
