/** The databases whose statements can be held and whose contents can be restored, by the name of their service. */

import type { LiveDatabase } from "./database.ts";

export const liveDatabases: Readonly<Record<string, LiveDatabase>> = {};
