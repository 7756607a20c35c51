/** The supervisor's view of a PostgreSQL server: the names of its tables, its lock waits, and the queries of the store. */

import type { Conversation, Inspector } from "../database.ts";
import { type PostgresClient, postgresClient, type Results } from "./client.ts";
import { PostgresConversation } from "./conversation.ts";
import { type Catalog, tablesOf, withoutLiterals } from "./tables.ts";

/** Tables come last, so that their names win. */
const catalogQuery = `SELECT proname, CASE prosrc WHEN '' THEN pg_get_functiondef(oid) ELSE prosrc END FROM pg_proc WHERE oid >= 16384;
  SELECT 'on write ' || relname, string_agg(quote_ident(proname) || '()', ' ') FROM pg_trigger
    JOIN pg_class c ON c.oid = tgrelid JOIN pg_proc p ON p.oid = tgfoid WHERE NOT tgisinternal GROUP BY relname;
  SELECT 'on delete ' || relname, string_agg('DELETE FROM ' || conrelid::regclass, '; ') FROM pg_constraint
    JOIN pg_class c ON c.oid = confrelid WHERE confdeltype IN ('c', 'n', 'd') GROUP BY relname;
  SELECT relname, coalesce(pg_get_viewdef(oid), '') FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm')`;
const blockedQuery = "SELECT pid FROM pg_locks WHERE NOT granted AND cardinality(pg_blocking_pids(pid)) > 0";

export class PostgresInspector implements Inspector<string, Results> {
  private readonly client: PostgresClient;
  private catalog: Catalog = new Map();
  private isCatalogStale = true;

  constructor(port: number) {
    this.client = postgresClient(port);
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

  query(sql: string): Promise<Results> {
    return this.client.query(sql);
  }
}
