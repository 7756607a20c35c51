/** The class for each role. Mutants replace one of them. */

import { Resource } from "../locking/index.ts";
import { TicketClient } from "./client.ts";
import { TicketServer } from "./server.ts";

export const correctParts = { server: TicketServer, resource: Resource, client: TicketClient } as const;
