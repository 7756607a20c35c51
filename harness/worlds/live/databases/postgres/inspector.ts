/** The supervisor's view of a PostgreSQL server: the names of its tables, its lock waits, and the queries of the store. */

import { letterOf, problemOf, query, startup, valuesAt } from "../../../app/databases/postgres/wire.ts";
import { type Line, OwnConnection } from "../connection.ts";
import type { Conversation, Inspector } from "../database.ts";
import { PostgresConversation } from "./conversation.ts";
import { type Catalog, tablesOf, withoutLiterals } from "./tables.ts";

/** The rows of each statement. */
export type Results = (string | null)[][][];

/** Tables come last, so that their names win. */
const catalogQuery = `SELECT proname, CASE prosrc WHEN '' THEN pg_get_functiondef(oid) ELSE prosrc END FROM pg_proc WHERE oid >= 16384;
  SELECT 'on write ' || relname, string_agg(quote_ident(proname) || '()', ' ') FROM pg_trigger
    JOIN pg_class c ON c.oid = tgrelid JOIN pg_proc p ON p.oid = tgfoid WHERE NOT tgisinternal GROUP BY relname;
  SELECT 'on delete ' || relname, string_agg('DELETE FROM ' || conrelid::regclass, '; ') FROM pg_constraint
    JOIN pg_class c ON c.oid = confrelid WHERE confdeltype IN ('c', 'n', 'd') GROUP BY relname;
  SELECT relname, coalesce(pg_get_viewdef(oid), '') FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm')`;
const blockedQuery = "SELECT pid FROM pg_locks WHERE NOT granted AND cardinality(pg_blocking_pids(pid)) > 0";
const settings = { user: "postgres", application_name: "seedquake", lock_timeout: "1s", statement_timeout: "0", jit: "off" };

const messageLength = (bytes: Buffer): number | undefined =>
  bytes.length >= 5 && bytes.length > bytes.readInt32BE(1) ? 1 + bytes.readInt32BE(1) : undefined;

/** Returns the server's messages up to ReadyForQuery. */
async function exchange({ send, receive }: Line, request: Buffer): Promise<Buffer[]> {
  const messages: Buffer[] = [];
  send(request);
  for (let one = await receive(); letterOf(one) !== "Z"; one = await receive()) messages.push(one);
  return messages;
}

export class PostgresInspector implements Inspector<string, Results> {
  private readonly connection: OwnConnection;
  private catalog: Catalog = new Map();
  private isCatalogStale = true;

  constructor(port: number) {
    this.connection = new OwnConnection(port, messageLength, async (line) => void (await exchange(line, startup(settings))));
  }

  converse(): Conversation {
    return new PostgresConversation((text) => {
      this.isCatalogStale ||= /\b(?:CREATE|ALTER|DROP) /i.test(text);
      return tablesOf(text, this.catalog);
    });
  }

  async refresh(): Promise<void> {
    if (!this.isCatalogStale) return;
    const rows = (await this.query(catalogQuery)).flat();
    this.catalog = new Map(rows.map(([name, definition]) => [name!, withoutLiterals(definition!)]));
    this.isCatalogStale = false;
  }

  async blockedSessions(): Promise<readonly number[]> {
    return (await this.query(blockedQuery)).flat(2).map(Number);
  }

  async query(sql: string): Promise<Results> {
    const results: Results = [[]];
    for (const one of await this.connection.inTurn((line) => exchange(line, query(sql)))) {
      if (letterOf(one) === "E") throw new Error(problemOf(one).text);
      if (letterOf(one) === "C") results.push([]);
      if (letterOf(one) === "D") results.at(-1)!.push(valuesAt(one, 5).map((value) => value?.toString() ?? null));
    }
    return results;
  }
}
