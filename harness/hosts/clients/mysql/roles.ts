/** The role of a MySQL server with asynchronous replication, from its channels and whether it accepts writes. */

import type { ServerStatus } from "../../common/define.ts";
import { type Query, type Row, textOf } from "../sql.ts";

/** A server's link to a source. */
export interface Channel {
  readonly source: string;
  readonly port: number;
  readonly isRunning: boolean;
  /** Whether it was stopped by a command, and not by an error. */
  readonly isStopped: boolean;
  /** Whether applying a change has failed. */
  readonly isBroken: boolean;
}

export interface Replication {
  readonly isWritable: boolean;
  readonly channels: readonly Channel[];
}

/** Only the first shows MariaDB's named connections. MySQL 8.4 has only the second, and 5.7 only the third. */
const statements = ["show all slaves status", "show replica status", "show slave status"];
const statementOf = new WeakMap<Query, string>();

function channelOf(row: Row): Channel {
  const [receiver, applier] = ["IO", "SQL"].map((thread) => row[`Replica_${thread}_Running`] ?? row[`Slave_${thread}_Running`]);
  // The errors from 2000 to 2999 are those of a connection. They are retried, and remain after STOP REPLICA.
  const hasFailed = !/^(?:0|2\d{3})$/.test(String(row["Last_IO_Errno"]));
  return {
    source: String(row["Source_Host"] ?? row["Master_Host"]),
    port: Number(row["Source_Port"] ?? row["Master_Port"]),
    isRunning: receiver === "Yes" && applier === "Yes",
    isStopped: receiver === "No" && (applier === "No" || !hasFailed),
    isBroken: Number(row["Last_SQL_Errno"]) > 0,
  };
}

/** Returns undefined if the user may not see them. */
export async function channelsOf(query: Query): Promise<Channel[] | undefined> {
  const known = statementOf.get(query);
  for (const sql of known === undefined ? statements : [known]) {
    const rows = await query(sql);
    if (rows === undefined) continue;
    statementOf.set(query, sql);
    return rows.map(channelOf);
  }
  return undefined;
}

/** Returns undefined if the server cannot tell. */
export async function acceptsWrites(query: Query): Promise<boolean | undefined> {
  const value = textOf((await query("select @@read_only as read_only"))?.[0]?.["read_only"]);
  return value === undefined ? undefined : ["0", "OFF"].includes(value);
}

/** What a server's own state does not show. */
export interface Surroundings {
  /** If its sources lead back to it: how many servers of that ring accepted writes when it was first seen. */
  readonly writersInRing: number | undefined;
  /** Whether it was read-only, and was made writable without a restart. */
  readonly wasMadeWritable: boolean;
}

/** A replica accepts writes unless it was made read-only, and a promoted one may keep its old channel. So neither fact decides alone. */
export function roleOf({ isWritable, channels }: Replication, { writersInRing, wasMadeWritable }: Surroundings): ServerStatus {
  const running = channels.find(({ isRunning }) => isRunning);
  const follows = (running ?? channels[0])?.source;
  if (isWritable && writersInRing !== undefined) return { role: writersInRing > 1 ? "peer" : "primary" };
  if (running !== undefined) return { role: "replica", follows };
  if (isWritable && (wasMadeWritable || channels.every(({ isStopped }) => isStopped))) return { role: "primary" };
  return { role: "detached", follows };
}
