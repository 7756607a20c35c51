/** The simulated SQLite, in the form in which the Node.js host offers it to a program. */

import type { EmbeddedSqlite } from "../../nodejs/app-process.ts";
import { makeBetterSqlite3 } from "./better-sqlite3.ts";
import { makeLibsql } from "./libsql.ts";
import { makeNodeSqlite } from "./node-sqlite.ts";
import { handleSqlRequest } from "./sql-request.ts";
import { makeSqlite3 } from "./sqlite3.ts";

const drivers = { "node:sqlite": makeNodeSqlite, "better-sqlite3": makeBetterSqlite3, sqlite3: makeSqlite3, libsql: makeLibsql };

export const embeddedSqlite: EmbeddedSqlite = {
  makeDriver: (proc, driver) => drivers[driver](proc),
  handleRequest: handleSqlRequest,
};
