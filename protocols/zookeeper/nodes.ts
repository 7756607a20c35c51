/** The class for each role, and how mutants replace one of them. */

import { Resource } from "../locking/index.ts";
import { Client } from "./client.ts";
import { Server } from "./server.ts";

export const correctParts = { server: Server, resource: Resource, client: Client };
