/** Asks MySQL, MariaDB and compatible servers for their roles. */

import type { ServerStatus, StatusContext } from "../../common/define.ts";
import type { StatusFunction, Target } from "../client.ts";
import { scoped } from "../primaries.ts";
import { type Address, type Greeting, type Identity, otherNodeTimeoutMs } from "../routes.ts";
import { type OpenQuery, type Query, textOf } from "../sql.ts";
import { firstServer, remembered, statusThrough } from "../status.ts";
import { durabilityOf, type Variables } from "./durability.ts";
import { acceptsWrites, type Channel, channelsOf, type Replication, roleOf } from "./roles.ts";

/** The server speaks first: after a length of three bytes come the sequence number 0 and the protocol's version 10. */
export const greeting: Greeting = { request: "", matches: (response) => response.slice(3, 5) === "\0\n", precedesTls: true };

/** These keep no data themselves. */
const frontEnds = /-(TiDB|Vitess)(?:-v(\S+))?/;
/** These replicate in ways of their own, which MySQL's statements do not show. */
const unknownProducts = /Dolt|OceanBase|SingleStore|MemSQL|StarRocks|Doris|MatrixOne/i;

const variablesQuery = `show global variables where variable_name like 'rpl\\_semi\\_sync%' or variable_name in ('version', 'version_comment',
  'server_uuid', 'wsrep_on', 'group_replication_group_name', 'group_replication_single_primary_mode', 'log_bin', 'sync_binlog',
  'innodb_flush_log_at_trx_commit')`;

/** Returns the result of SHOW VARIABLES or SHOW STATUS, with names in lower case. */
async function show(query: Query, sql: string): Promise<Variables> {
  const rows = (await query(sql)) ?? [];
  return Object.fromEntries(rows.map((row) => [String(row["Variable_name"]).toLowerCase(), textOf(row["Value"])]));
}

async function identify(query: Query): Promise<Identity> {
  const sql = "select @@hostname as host, @@port as port, @@server_id as id, user() as user";
  const { host, port, id, user } = (await query(sql))?.[0] ?? {};
  if (host === undefined) return {};
  return {
    hosts: [textOf(host)],
    port: Number(port) || undefined,
    clientHost: textOf(user)?.split("@").at(-1),
    id: `${host}/${id}`,
  };
}

function productOf({ version = "", version_comment: comment = "" }: Variables): Pick<ServerStatus, "product" | "version"> {
  const frontEnd = frontEnds.exec(version);
  if (frontEnd !== null) return { product: frontEnd[1], version: frontEnd[2] };
  const product = version.includes("MariaDB") ? "MariaDB" : comment.includes("Percona") ? "Percona Server" : "MySQL";
  return { product, version: version.split("-")[0] };
}

/** Returns "outside" for a server that has not joined its single-primary group, and may replicate like any other. */
async function roleInGroup(query: Query, variables: Variables): Promise<ServerStatus | "outside" | undefined> {
  const members = await query("select * from performance_schema.replication_group_members");
  if (members === undefined) return undefined;
  const own = members.find((member) => member["MEMBER_ID"] === variables["server_uuid"]);
  const isOnline = own?.["MEMBER_STATE"] === "ONLINE";
  if (variables["group_replication_single_primary_mode"] === "OFF") return { role: isOnline ? "peer" : "detached" };
  if (!isOnline) return "outside";
  // MySQL 5.7 has no such column.
  const isPrimary = "MEMBER_ROLE" in own ? own["MEMBER_ROLE"] === "PRIMARY" : await acceptsWrites(query);
  const primary = members.find((member) => member["MEMBER_ROLE"] === "PRIMARY");
  return isPrimary ? { role: "primary" } : { role: "replica", follows: textOf(primary?.["MEMBER_HOST"]) };
}

/** What following a server's sources, and theirs, has shown. */
interface Upstream {
  readonly writersInRing: number | undefined;
  readonly hasData: boolean;
}

/** What is known of a server for as long as a connection lasts, and so not beyond a restart. */
interface Session {
  readonly variables: Variables;
  wasReadOnly?: boolean;
  isInGroup?: boolean;
}

class MysqlRoles {
  private readonly target: Target;
  private readonly table: string;
  private readonly open: OpenQuery;
  private readonly sessions = new WeakMap<Query, Session>();
  private readonly upstreams = remembered<Upstream>();
  private readonly firstHasTable = remembered<boolean>();
  /** A server that loses the test's tables in a fault stays a member. */
  private readonly members = new Set<string>();

  constructor(target: Target, prefix: string, open: OpenQuery) {
    this.target = target;
    this.table = `${prefix}marks`;
    this.open = open;
  }

  async ask(query: Query, { host }: Address, asked: StatusContext): Promise<ServerStatus | undefined> {
    const session: Session = this.sessions.get(query) ?? { variables: await show(query, variablesQuery) };
    this.sessions.set(query, session);
    const { variables } = session;
    const { version, version_comment: comment } = variables;
    if (version === undefined || unknownProducts.test(`${version} ${comment}`)) return undefined;
    const product = asked.needsDetails && productOf(variables);
    if (frontEnds.test(version)) return (await query("select 1")) && { role: "none", ...product };
    const status = await this.roleOf(query, host, session, asked);
    if (status === undefined) return undefined;
    if (!this.members.has(host) && !asked.servers.includes(host) && !(await this.hasTable(query)))
      // An app's own `ready` does not create the tables.
      return (await this.tablesExist(asked)) ? { role: "none", ...product } : undefined;
    this.members.add(host);
    if (!product) return status;
    const state = await show(query, "show global status like 'rpl\\_semi\\_sync%'");
    return {
      ...status,
      ...product,
      ...durabilityOf({ ...(await show(query, variablesQuery)), ...state }, status.role, session.isInGroup === true),
    };
  }

  private async roleOf(query: Query, host: string, session: Session, asked: StatusContext): Promise<ServerStatus | undefined> {
    const { variables } = session;
    if (variables["wsrep_on"] === "ON") {
      const { wsrep_ready: isReady } = await show(query, "show global status like 'wsrep_ready'");
      return { role: isReady === "OFF" ? "detached" : "peer" };
    }
    const inGroup = variables["group_replication_group_name"] === undefined ? "outside" : await roleInGroup(query, variables);
    session.isInGroup = inGroup !== "outside";
    if (inGroup !== "outside") return inGroup;
    const isWritable = await acceptsWrites(query);
    // A lone server has no source, whether or not the user may see that.
    const channels = (await channelsOf(query)) ?? (asked.nodes().length === 1 ? [] : undefined);
    if (isWritable === undefined || channels === undefined) return undefined;
    const upstream = await this.upstreamOf(host, { isWritable, channels }, asked);
    // A replica may not have replayed the tables yet.
    if (upstream?.hasData) this.members.add(host);
    session.wasReadOnly ||= !isWritable;
    return roleOf({ isWritable, channels }, { writersInRing: upstream?.writersInRing, wasMadeWritable: session.wasReadOnly });
  }

  /** The sources are visited once for each source that the server has, and only while it is connected to it. */
  private async upstreamOf(host: string, own: Replication, asked: StatusContext): Promise<Upstream | undefined> {
    const [channel] = own.channels;
    if (channel === undefined) return undefined;
    const visit = async (): Promise<Upstream> => {
      if (!channel.isRunning) throw new Error("the source may be down");
      // Before the faults, all servers respond.
      const signal = this.members.has(host) ? AbortSignal.timeout(otherNodeTimeoutMs) : asked.signal;
      return scoped(signal, (until) => this.followSources(host, own, { ...asked, signal: until }));
    };
    return this.upstreams(`${host} ${channel.source}`, visit).catch(() => undefined);
  }

  private async followSources(host: string, own: Replication, asked: StatusContext): Promise<Upstream> {
    const visited = new Set<string>();
    let [writers, hasData] = [Number(own.isWritable), false];
    for (let next: Channel | undefined = own.channels[0]; next !== undefined;) {
      const node = asked.nodeOf(next.source);
      if (node === host) return { writersInRing: writers, hasData };
      if (node === undefined || visited.has(node)) break;
      visited.add(node);
      const query = await this.open({ host: node, port: next.port }, asked.signal);
      if (await acceptsWrites(query)) writers++;
      hasData ||= await this.hasTable(query);
      // A promoted server may have kept the channel to its former source.
      next = (await channelsOf(query))?.find(({ isStopped }) => !isStopped);
    }
    return { writersInRing: undefined, hasData };
  }

  private async hasTable(query: Query): Promise<boolean> {
    return (await query(`select id from ${this.table} limit 0`)) !== undefined;
  }

  private tablesExist(asked: StatusContext): Promise<boolean> {
    const look = async (signal: AbortSignal) => this.hasTable(await this.open(firstServer(this.target, asked), signal));
    return this.firstHasTable("", () => scoped(asked.signal, look));
  }
}

/** `prefix`: what the names of the client's tables begin with. */
export function mysqlStatus(target: Target, prefix: string, open: OpenQuery): StatusFunction {
  const roles = new MysqlRoles(target, prefix, open);
  const ask = (query: Query, address: Address, asked: StatusContext) => roles.ask(query, address, asked);
  return statusThrough({ greeting, open, identify, ask }, target);
}
