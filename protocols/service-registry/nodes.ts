/** The class for each role, and how mutants replace one of them. */

import { Client } from "./client.ts";
import { Instance } from "./instance.ts";
import { Registry } from "./registry.ts";

export const correctParts = { registry: Registry, instance: Instance, client: Client };
