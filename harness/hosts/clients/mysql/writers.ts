/** Which of several MySQL servers that accept writes gets the client's. A replica accepts them too, and they would reach no other server. */

import { scoped } from "../primaries.ts";
import type { OpenQuery, Query } from "../sql.ts";
import { acceptsWrites, type Channel, channelsOf } from "./roles.ts";

/** Describes the connections through which replicas read a server's log, as far as the user may see them. */
export async function readersOf(query: Query): Promise<string[]> {
  const threads = (await query("show processlist")) ?? [];
  return threads.filter((row) => String(row["Command"]).startsWith("Binlog Dump")).map((row) => String(row["Host"]));
}

const idOf = async (query: Query): Promise<number> => Number((await query("select @@server_id as id"))?.[0]?.["id"]);

export class Writers {
  private readonly open: OpenQuery;
  /** The servers that this client has seen read-only, since it last saw them follow a source. */
  readonly wereReadOnly = new Set<string>();
  /** The servers that were the writer of a ring when that was last whole. */
  private readonly ringWriters = new Set<string>();

  constructor(open: OpenQuery) {
    this.open = open;
  }

  /** A server with a channel is a replica, unless it has been promoted or its own writes go round a ring. */
  async isReplica(server: string, query: Query, channels: readonly Channel[], signal: AbortSignal): Promise<boolean> {
    if (channels.length === 0) return false;
    const running = channels.find(({ isRunning }) => isRunning);
    if (running === undefined) {
      if (this.ringWriters.has(server)) return false;
      // A channel may also have stopped by accident, so only another sign shows a promotion.
      if (!channels.every(({ isStopped, isBroken }) => isStopped && !isBroken)) return true;
      return !this.wereReadOnly.has(server) && (await readersOf(query)).length === 0;
    }
    this.wereReadOnly.delete(server);
    const hasReaders = (await readersOf(query)).length > 0;
    const isWriter = hasReaders && (await scoped(signal, async (until) => this.leadsRing(await idOf(query), running, until)));
    this.ringWriters[isWriter ? "add" : "delete"](server);
    return !isWriter;
  }

  /** Writes on two servers of a ring have no order, so all clients choose the writable one with the lowest ID. */
  private async leadsRing(ownId: number, first: Channel, signal: AbortSignal): Promise<boolean> {
    const visited = new Set<number>();
    for (let next: Channel | undefined = first; next !== undefined;) {
      const query = await this.open({ host: next.source, port: next.port }, signal);
      const id = await idOf(query);
      if (id === ownId) return true;
      if (visited.has(id) || (id < ownId && (await acceptsWrites(query)))) return false;
      visited.add(id);
      next = (await channelsOf(query))?.find(({ isRunning }) => isRunning);
    }
    return false;
  }
}
