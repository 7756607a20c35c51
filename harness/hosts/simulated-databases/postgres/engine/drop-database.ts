/**
 * Makes DROP DATABASE fail at once. It would wait forever for the server's first process, which does not run after the start. Nor could
 * it remove a client's tables, because every client gets the same database.
 */

import type { Binary } from "./pglite.ts";

/** OAT_DROP, and the oid of pg_database. */
const [dropAccess, databaseCatalog] = [1, 1262];
/** ERROR, and the SQLSTATE 0A000 as PostgreSQL packs it. */
const [errorLevel, featureNotSupported] = [21, 1088];
const refusal =
  "DROP DATABASE is not supported by seedquake's simulated PostgreSQL, which has one database for all names; drop the schema or its tables instead";

/** Returns a pointer for `object_access_hook`. PostgreSQL calls that before it removes anything, and only if the database exists. */
export function refuseDropDatabase({ exports, pointerTo }: Binary, newText: (text: string) => number): number {
  return pointerTo((access: number, catalog: number) => {
    if (access !== dropAccess || catalog !== databaseCatalog) return;
    exports.errstart(errorLevel, 0);
    exports.errcode(featureNotSupported);
    exports.errmsg_internal(newText(refusal), 0);
    exports.errfinish(0, 0, 0);
  }, "viiiii");
}
