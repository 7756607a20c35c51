/** Asks PostgreSQL and compatible servers for their roles. It needs no privilege. */

import type { ServerStatus, StatusContext } from "../../common/define.ts";
import type { StatusFunction, Target } from "../client.ts";
import { scoped } from "../primaries.ts";
import { type Address, type Greeting, hostIn, type Identity } from "../routes.ts";
import { type OpenQuery, type Query, type Row, textOf } from "../sql.ts";
import { adviceOf, counted, firstServer, remembered, statusThrough } from "../status.ts";

/** An SSLRequest, to which a server responds with one letter. */
export const greeting: Greeting = {
  request: "\0\0\0\x08\x04\xd2\x16\x2f",
  matches: (response) => /^[SN]$/.test(response),
  precedesTls: true,
};

/** These have no single primary. Each pattern finds the version in the result of version(). */
const distributed = { CockroachDB: /^CockroachDB \S+ v(\S+)/, YugabyteDB: /^PostgreSQL \S+-YB-([\d.]+)/ };

const table = "to_regclass('seedquake_marks')";
const subscriptions = `pg_subscription s join pg_subscription_rel r on r.srsubid = s.oid and s.subenabled and r.srrelid = ${table}`;

/**
 * A row of pg_stat_wal_receiver appears when the connection is made. Without pg_read_all_stats, all its columns but `pid` are null.
 * A standby goes on streaming while its replay is paused, as it is when a setting is lower than on the primary.
 */
const stateQuery = `select pg_is_in_recovery() as is_standby, current_setting('transaction_read_only') = 'on' as is_read_only,
  (select to_jsonb(w) - 'conninfo' from pg_stat_wal_receiver w) as receiver, ${table} is not null as has_table,
  exists (select from pg_subscription_rel where srrelid = ${table}) as has_subscription, case when pg_is_in_recovery() then pg_is_wal_replay_paused() end as is_paused`;

const subscriberQuery = `select exists (select from pg_stat_subscription w where w.subid = r.srsubid and w.relid is null and w.pid is not null) as is_applying,
  exists (select from pg_publication_tables where tablename = 'seedquake_marks') as publishes from ${subscriptions}`;

const settingsQuery = `select current_setting('synchronous_commit') as level, current_setting('fsync') as fsync,
  current_setting('synchronous_standby_names') as standbys`;

const rowOf = async (query: Query, sql: string): Promise<Row | undefined> => (await query(sql))?.[0];

interface Product extends Pick<ServerStatus, "product" | "version"> {
  readonly isDistributed: boolean;
}

/** Returns undefined for a product whose roles are not known. */
async function productOf(query: Query): Promise<Product | undefined> {
  const text = String((await rowOf(query, "select version()"))?.["version"]);
  for (const [product, pattern] of Object.entries(distributed))
    if (pattern.test(text)) return { product, version: pattern.exec(text)![1], isDistributed: true };
  const version = /^PostgreSQL (\d[\w.]*)/.exec(text)?.[1];
  return version === undefined ? undefined : { product: "PostgreSQL", version, isDistributed: false };
}

async function identify(query: Query): Promise<Identity> {
  if ((await productOf(query))?.product === "CockroachDB") {
    // Its inet_client_addr() is a stub.
    const sql = "select client_address from [show local sessions] where session_id = current_setting('session_id')";
    return { clientHost: hostIn(textOf((await rowOf(query, sql))?.["client_address"])) };
  }
  const sql = `select host(inet_server_addr()) as host, host(inet_client_addr()) as client, current_setting('port') as port,
    concat(pg_postmaster_start_time(), pg_is_in_recovery()) as id`;
  const { host, client, port, id } = (await rowOf(query, sql)) ?? {};
  return { hosts: [textOf(host)], clientHost: textOf(client), port: Number(port) || undefined, id: textOf(id) };
}

/** A standby that only replays an archive has no connection that could show that it follows, so it is detached. */
async function roleOf(query: Query, state: Row): Promise<ServerStatus | undefined> {
  if (state["is_standby"]) {
    const receiver = state["receiver"] as { readonly status: string | null; readonly sender_host?: string | null } | null;
    const isStreaming = receiver !== null && (receiver.status ?? "streaming") === "streaming";
    return { role: isStreaming && !state["is_paused"] ? "replica" : "detached", follows: textOf(receiver?.sender_host) };
  }
  const subscribed = state["has_subscription"] ? await query(subscriberQuery) : [];
  if (subscribed === undefined) return undefined;
  if (subscribed.length === 0) return { role: state["is_read_only"] ? "detached" : "primary" };
  // Logical replication may run in both directions.
  if (subscribed.some((row) => row["publishes"])) return { role: "peer" };
  return { role: subscribed.some((row) => row["is_applying"]) ? "replica" : "detached" };
}

/** An app that leaves the server's weaker setting alone does not get the guarantee that was tested. */
function describeOverride(own: string, level: string): string {
  const weakestFirst = ["off", "local", "remote_write", "on", "remote_apply"];
  const isWeaker = weakestFirst.slice(0, weakestFirst.indexOf(level)).includes(own);
  if (!isWeaker) return "";
  return `; the client overrides the server's synchronous_commit = ${own}, which ?synchronous_commit=default tests`;
}

/** `requested`: the synchronous_commit that the client sets, or "default". */
function durabilityOf(settings: Row, requested: string, role: string): Pick<ServerStatus, "guarantee" | "advice"> {
  const level = requested === "default" ? String(settings["level"]) : requested;
  const names = String(settings["standbys"]).trim();
  const waits = !["off", "local"].includes(level);
  const standbys = names === "" || !waits ? 0 : Number(/^(?:(?:any|first)\s+)?(\d+)\s*\(/i.exec(names)?.[1] ?? 1);
  const parts = [
    standbys > 0 && `a copy on ${counted(standbys, "synchronous standby")} (synchronous_commit = ${level})`,
    level !== "off" && settings["fsync"] === "on" && "a sync to the primary's disk",
  ].filter(Boolean);
  const local = standbys > 0 ? "" : ", and no synchronous standby";
  const set = (purpose: string, ...missing: (string | false)[]) =>
    missing.some(Boolean) && `Set ${missing.filter(Boolean).join(" and ")}, so that a commit waits ${purpose}.`;
  const override = describeOverride(String(settings["level"]), level);
  const commit = "synchronous_commit = on";
  return {
    ...(role === "primary" && { guarantee: (parts.join(" and ") || "no sync to the primary's disk") + local + override }),
    advice: adviceOf({
      // A standby's own list says nothing about its primary's.
      failover: role === "primary" && set("for a standby", names === "" && "synchronous_standby_names", !waits && commit),
      restart: set("until it is on disk", level === "off" && commit),
      "power-cut": set("until it is on disk", settings["fsync"] !== "on" && "fsync = on", level === "off" && commit),
    }),
  };
}

/** What shows whether two servers have the same data. */
async function originOf(query: Query): Promise<Row> {
  const system = await rowOf(query, "select system_identifier::text as system from pg_control_system()");
  return { ...system, ...(await rowOf(query, `select ${table} is not null as has_table`)) };
}

/** `requested`: the synchronous_commit that the client sets, or "default". */
export function postgresStatus(target: Target, requested: string, open: OpenQuery): StatusFunction {
  const products = remembered<Product | undefined>();
  const reference = remembered<Row>();
  /** A server that loses the test's tables in a fault stays a member. */
  const members = new Set<string>();

  /** A standby may not have replayed the tables yet, and an app's own `ready` does not create them. */
  async function isCopy(query: Query, state: Row, asked: StatusContext): Promise<boolean | undefined> {
    const first = await reference("", () =>
      scoped(asked.signal, async (signal) => originOf(await open(firstServer(target, asked), signal))),
    );
    if (first["has_table"] && !state["is_standby"]) return false;
    const { system } = await originOf(query);
    return system === undefined || first["system"] === undefined ? undefined : system === first["system"];
  }

  async function ask(query: Query, { host }: Address, asked: StatusContext): Promise<ServerStatus | undefined> {
    const found = await products(host, () => productOf(query));
    if (found === undefined) return undefined;
    const { isDistributed, ...named } = found;
    const product = asked.needsDetails && named;
    if (isDistributed) return (await query("select 1")) && { role: "peer", ...product };
    const state = await rowOf(query, stateQuery);
    if (state === undefined) return undefined;
    const isMember =
      members.has(host) || asked.servers.includes(host) || state["has_table"] || (await isCopy(query, state, asked));
    if (!isMember) return isMember === undefined ? undefined : { role: "none", ...product };
    members.add(host);
    const status = await roleOf(query, state);
    const settings = product && (await rowOf(query, settingsQuery));
    return status && { ...status, ...product, ...(settings && durabilityOf(settings, requested, status.role)) };
  }

  return statusThrough({ greeting, open, identify, ask }, target);
}
