/** The class for each role. Mutants replace one of them. */

import { ConsensusLockClient } from "./client.ts";
import { FencedResource } from "./resource.ts";
import { LockServer } from "./server.ts";

export const correctParts = { server: LockServer, resource: FencedResource, client: ConsensusLockClient } as const;
