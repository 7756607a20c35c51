/** The roles, guarantees and advice of PostgreSQL and MySQL, from responses in the form that the real servers give. */

import { describe, expect, it, vi } from "vitest";
import { durabilityOf, type Variables } from "./mysql/durability.ts";
import { mysqlStatus } from "./mysql/status.ts";
import { postgresStatus } from "./postgres/status.ts";
import type { OpenQuery, Row } from "./sql.ts";
import { askerOf, clientAddress, rolesOf, targetWith } from "./testing/status.ts";

const network = vi.hoisted(() => ({ greeting: "" }));
vi.mock("node:net", async () => ({ connect: (await import("./testing/status.ts")).socketsThat(() => network.greeting) }));

/** The rows of each statement that contains the key. The server refuses all others. */
type Server = Record<string, readonly Row[] | undefined>;

const openOn =
  (servers: Record<string, Server>): OpenQuery =>
  async ({ host }) =>
  async (sql) =>
    Object.entries(servers[host]!).find(([part]) => sql.includes(part))?.[1];

describe("PostgreSQL", () => {
  const server = (state: Row = {}, more: Server = {}): Server => ({
    "version()": [{ version: "PostgreSQL 15.18 (Debian 15.18-0+deb12u1) on x86_64-pc-linux-gnu" }],
    inet_server_addr: [{ client: clientAddress }],
    is_standby: [{ is_standby: false, is_read_only: false, receiver: null, has_table: true, has_subscription: false, ...state }],
    system_identifier: [{ system: "1" }],
    has_table: [{ has_table: state["has_table"] ?? true }],
    ...more,
  });
  const standby = (receiver: object | null, state: Row = {}) =>
    server({ is_standby: true, is_read_only: true, receiver, ...state });
  const subscriber = (...rows: Row[]) => server({ has_subscription: true }, { is_applying: rows });
  function askerFor(servers: Record<string, Server>, level = "on") {
    network.greeting = "N";
    return askerOf(postgresStatus(targetWith(), level, openOn(servers)), Object.keys(servers));
  }

  it.each<[string, Server, string]>([
    ["a streaming standby", standby({ status: "streaming", sender_host: "a" }), "replica of a"],
    ["a standby, for a user who sees only the receiver's pid", standby({ status: null, sender_host: null }), "replica"],
    ["a standby that waits on another timeline", standby({ status: "waiting", sender_host: "a" }), "detached of a"],
    ["a standby whose replay is paused", standby({ status: "streaming" }, { is_paused: true }), "detached"],
    ["a standby without a receiver", standby(null), "detached"],
    ["a standby that lacks the tables so far", standby({ status: null }, { has_table: false }), "replica"],
    ["a primary that was made read-only", server({ is_read_only: true }), "detached"],
    ["a subscriber", subscriber({ is_applying: true }), "replica"],
    ["a subscriber without a worker", subscriber({ is_applying: false }), "detached"],
    ["a subscriber that publishes too", subscriber({ is_applying: true, publishes: true }), "peer"],
    ["a promoted subscriber", subscriber(), "primary"],
    ["another database from the same image", server({ has_table: false }), "none"],
    [
      "YugabyteDB",
      server({}, { "version()": [{ version: "PostgreSQL 11.2-YB-2.20.1.0-b0 on x86_64" }], "select 1": [{}] }),
      "peer",
    ],
    ["an unknown product", server({}, { "version()": [{ version: "CrateDB 5.6.2" }] }), "unknown"],
  ])("gives the role of %s", async (_name, b, role) => {
    expect(await rolesOf(askerFor({ a: server(), b }), ["a", "b"])).toBe(`a primary, b ${role}`);
  });

  it.each([
    ["on", "", "on", "a sync to the primary's disk, and no synchronous standby", ["failover"]],
    [
      "on",
      "ANY 2 (b, c)",
      "on",
      "a copy on 2 synchronous standbys (synchronous_commit = on) and a sync to the primary's disk",
      [],
    ],
    ["on", "b, c", "off", "a copy on 1 synchronous standby (synchronous_commit = on)", ["power-cut"]],
    ["default", "*", "on", "no sync to the primary's disk, and no synchronous standby", ["failover", "restart", "power-cut"]],
  ])("describes synchronous_commit=%s with the standbys '%s' and fsync=%s", async (level, standbys, fsync, guarantee, causes) => {
    const ask = askerFor({ a: server({}, { fsync: [{ level: level === "default" ? "off" : "on", fsync, standbys }] }) }, level);
    const status = await ask("a", { needsDetails: true });
    expect(status).toMatchObject({ product: "PostgreSQL", version: "15.18", guarantee });
    expect(Object.keys(status!.advice!)).toEqual(causes);
  });

  it.each([
    ["off", "on", /^a sync .* overrides the server's synchronous_commit = off/],
    ["on", "off", /^no sync .* standby$/],
  ])("names an overridden setting only if it is weaker: server %s, client %s", async (level, requested, guarantee) => {
    const ask = askerFor({ a: server({}, { fsync: [{ level, fsync: "on", standbys: "" }] }) }, requested);
    expect((await ask("a", { needsDetails: true }))!.guarantee).toMatch(guarantee);
  });
});

describe("MySQL", () => {
  const shown = (variables: Variables): Row[] =>
    Object.entries(variables).map(([Variable_name, Value]) => ({ Variable_name, Value }));
  const channel = (source: string, receiver = "Yes", applier = "Yes", error = 0): Row => ({
    ...{ Source_Host: source, Source_Port: 1, Last_IO_Errno: error },
    ...{ Replica_IO_Running: receiver, Replica_SQL_Running: applier },
  });
  const server = (readOnly: 0 | 1, channels: Row[] | undefined, variables: Variables = {}, more: Server = {}): Server => ({
    "@@hostname": [{ host: "x", user: `app@${clientAddress}` }],
    "show global variables": shown({ version: "9.6.0", server_uuid: "own", ...variables }),
    "@@read_only": [{ read_only: readOnly }],
    "show replica status": channels,
    seedquake_marks: [],
    "select 1": [{}],
    ...more,
  });
  const member = (state: string, role: string, isSingle = "ON") =>
    server(
      1,
      [],
      { group_replication_group_name: "g", group_replication_single_primary_mode: isSingle },
      {
        replication_group_members: [
          { MEMBER_ID: "own", MEMBER_STATE: state, MEMBER_ROLE: role },
          { MEMBER_HOST: "c", MEMBER_ROLE: "PRIMARY" },
        ],
      },
    );
  function askerFor(servers: Record<string, Server>) {
    network.greeting = "I\0\0\0\n9.6.0\0";
    return askerOf(mysqlStatus(targetWith(), "seedquake_", openOn(servers)), Object.keys(servers));
  }
  const source = server(0, []);

  it.each<[string, Server, Server, string]>([
    ["a writable replica", source, server(0, [channel("a")]), "a primary, b replica of a"],
    ["a replica that cannot connect", source, server(0, [channel("a", "Connecting", "Yes", 2003)]), "a primary, b detached of a"],
    ["a replica whose applier has failed", source, server(0, [channel("a", "Yes", "No")]), "a primary, b detached of a"],
    ["a replica that needs a purged log", source, server(0, [channel("a", "No", "Yes", 1236)]), "a primary, b detached of a"],
    [
      "a replica that lacks the tables so far",
      source,
      server(1, [channel("a")], {}, { seedquake_marks: undefined }),
      "a primary, b replica of a",
    ],
    ["a promotion that keeps the channel", server(1, []), server(0, [channel("a", "No", "No", 2003)]), "a detached, b primary"],
    [
      "a former source that follows it",
      server(0, [channel("b")]),
      server(0, [channel("a", "No", "No")]),
      "a replica of b, b primary",
    ],
    ["two sources", server(0, [channel("b")]), server(0, [channel("a")]), "a peer, b peer"],
    ["an active and a passive source", server(0, [channel("b")]), server(1, [channel("a")]), "a primary, b replica of a"],
    ["another database", source, server(0, [], {}, { seedquake_marks: undefined }), "a primary, b none"],
    ["a user who may not see the channels", server(0, undefined), server(1, undefined), "a unknown, b unknown"],
    ["a group", member("ONLINE", "PRIMARY"), member("ONLINE", "SECONDARY"), "a primary, b replica of c"],
    ["a group with several primaries", member("ONLINE", "PRIMARY", "OFF"), member("ERROR", "", "OFF"), "a peer, b detached"],
    ["a member that recovers", source, member("RECOVERING", "SECONDARY"), "a primary, b detached"],
    ["Galera and TiDB", server(0, [], { wsrep_on: "ON" }), server(0, [], { version: "8.0.11-TiDB-v8.5.0" }), "a peer, b none"],
  ])("gives the roles with %s", async (_name, a, b, expected) => {
    expect(await rolesOf(askerFor({ a, b }), ["a", "b"])).toBe(expected);
  });

  it("takes a replica for promoted if it is made writable while its source is down", async () => {
    const servers = { a: source, b: server(1, [channel("a")]) };
    const ask = askerFor(servers);
    expect(await rolesOf(ask, ["b"])).toBe("b replica of a");
    servers.b = server(0, [channel("a", "Connecting", "Yes", 2003)]);
    expect(await rolesOf(ask, ["b"])).toBe("b primary");
  });

  const safe = { version: "10.11.19-MariaDB", innodb_flush_log_at_trx_commit: "1", log_bin: "ON", sync_binlog: "1" };
  const semiSync = (status: string, timeout: string) =>
    Object.fromEntries(
      Object.entries({ enabled: status, status, clients: "1", timeout }).map(([name, value]) => [
        `rpl_semi_sync_master_${name}`,
        value,
      ]),
    );

  it.each<[Variables, RegExp, Record<string, RegExp>]>([
    [semiSync("ON", "86400000"), /^a copy on 1 replica \(semi-synchronous replication\), and a sync/, {}],
    [semiSync("ON", "1000"), /unless that takes 1000 ms/, { failover: /^Raise rpl_semi_sync_master_timeout/ }],
    [semiSync("OFF", "1000"), /no confirmed copy/, { failover: /^Set rpl_semi_sync_master_enabled/ }],
    [
      { version: "9.6.0", group_replication_group_name: "g" },
      /no confirmed copy/,
      { failover: /plugins.*rpl_semi_sync_source_enabled/ },
    ],
    [{ wsrep_on: "ON", sync_binlog: "0" }, /Galera/, { "power-cut": /^Set sync_binlog to 1/ }],
    [
      { wsrep_on: "ON", innodb_flush_log_at_trx_commit: "0" },
      /no sync/,
      { restart: /innodb_flush/, "power-cut": /innodb_flush/ },
    ],
  ])("describes %j", (variables, guarantee, advice) => {
    const matchers = Object.fromEntries(
      Object.entries(advice).map(([cause, pattern]) => [cause, expect.stringMatching(pattern)]),
    );
    expect(durabilityOf({ ...safe, ...variables }, "primary", false)).toEqual({
      guarantee: expect.stringMatching(guarantee),
      advice: matchers,
    });
  });
});
