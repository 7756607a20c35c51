/**
 * Handles `POST /.seedquake/sql`, by which `login` and flows run SQL on an app's SQLite database. The server itself has to run
 * the statement, because no other process can open its database.
 */

import type { IncomingMessage, ServerResponse } from "node:http";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { engineOf } from "./engine.ts";
import { makeNodeSqlite } from "./node-sqlite.ts";

export const sqlPath = "/.seedquake/sql";

interface Database {
  prepare(sql: string): { all(): object[] };
  close(): void;
}

/** Of several databases, the first in which the statement returns rows counts, or else one in which it succeeds. */
function run(proc: AppProcess, sql: string): readonly [status: number, body: object] {
  const { DatabaseSync } = makeNodeSqlite(proc) as { readonly DatabaseSync: new (path: string) => Database };
  let result: ReturnType<typeof run> = [400, { error: "the server has opened no SQLite file" }];
  for (const path of [...engineOf(proc).vfs.databases]) {
    const database = new DatabaseSync(path);
    try {
      const rows = database.prepare(sql).all();
      result = [200, { rows: rows.map((row) => Object.values(row).map((value) => (value === null ? null : String(value)))) }];
      if (rows.length > 0) break;
    } catch (error) {
      if (result[0] !== 200) result = [400, { error: (error as Error).message }];
    } finally {
      database.close();
    }
  }
  return result;
}

/** Returns false, and leaves the request alone, if it has another path. */
export function handleSqlRequest(proc: AppProcess, request: IncomingMessage, response: ServerResponse): boolean {
  if (request.url !== sqlPath) return false;
  let sql = "";
  request.setEncoding("utf8").on("data", (part: string) => {
    sql += part;
  });
  request.on("end", () => {
    const [status, body] = run(proc, sql);
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  return true;
}
