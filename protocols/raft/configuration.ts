/** The members of the cluster (§6). A server uses the latest configuration in its log, committed or not. */

import type { NodeId } from "../../harness/protocol.ts";

/**
 * In joint consensus (C_old,new), `servers` are the old members and `next` the new ones; decisions then need a majority of both.
 */
export interface Configuration {
  readonly servers: readonly NodeId[];
  readonly next?: readonly NodeId[];
}

/** The sets of servers of which each must agree by a majority of its own. */
export function electorates({ servers, next }: Configuration): readonly (readonly NodeId[])[] {
  return next === undefined ? [servers] : [servers, next];
}

export function allMembers({ servers, next }: Configuration): readonly NodeId[] {
  return next === undefined ? servers : [...servers, ...next.filter((id) => !servers.includes(id))];
}

export function isMember(id: NodeId, { servers, next }: Configuration): boolean {
  return servers.includes(id) || next?.includes(id) === true;
}

/** "n1, n2, n3", or "n1, n2 and n2, n3" while it changes. */
export function formatMembers({ servers, next }: Configuration): string {
  return next === undefined ? servers.join(", ") : `${servers.join(", ")} and ${next.join(", ")}`;
}

/** Whether this summary in a fact is that of a configuration. */
export function isMembersEntry(summary: string | null | undefined): boolean {
  return summary?.startsWith("members ") === true;
}

/** The configuration of an entry, from its summary in a fact ("members n1, n2"); undefined for other entries. */
export function parseMembers(summary: string | null | undefined): Configuration | undefined {
  if (!isMembersEntry(summary)) return undefined;
  const [servers = [], next] = summary!
    .slice("members ".length)
    .split(" and ")
    .map((list) => list.split(", "));
  return next === undefined ? { servers } : { servers, next };
}

interface Change {
  readonly index: number;
  readonly configuration: Configuration;
}

/** The configurations in one server's log, oldest first. The first comes from the snapshot or is the initial one. */
export class Configurations {
  private changes: Change[] = [{ index: 0, configuration: { servers: [] } }];

  /** The one in force (§6: "a server always uses the latest configuration in its log"). */
  get latest(): Configuration {
    return this.changes.at(-1)!.configuration;
  }

  /** Its index in the log; 0 or the snapshot's index if it is not in the log. */
  get latestIndex(): number {
    return this.changes.at(-1)!.index;
  }

  /** The configuration before the latest one. */
  get previous(): Configuration {
    return (this.changes.at(-2) ?? this.changes[0]!).configuration;
  }

  /** The configuration in force for a log that ends at `index`. */
  at(index: number): Configuration {
    return this.changes.findLast((change) => change.index <= index)?.configuration ?? this.changes[0]!.configuration;
  }

  add(index: number, configuration: Configuration): void {
    this.changes.push({ index, configuration });
  }

  /** The log was truncated, so the server falls back to the configuration before (thesis §4.1). */
  truncate(length: number): void {
    while (this.changes.length > 1 && this.latestIndex > length) this.changes.pop();
  }

  /** Replaces all configurations up to `index` by this one: they are in a snapshot, or the cluster starts. */
  compact(index: number, configuration: Configuration): void {
    this.changes = [{ index, configuration }, ...this.changes.filter((change) => change.index > index)];
  }
}
