/** The servers' logs, as invariants know them from facts. */

import type { FactSource, Monitor, NodeId } from "../../harness/protocol.ts";
import { sharedAmongMonitors } from "../monitoring/index.ts";
import { isMembersEntry } from "./configuration.ts";

/** An entry in a fact. */
export interface Fact {
  readonly index: number;
  readonly term: number;
  /** Undefined for the last entry in a snapshot, of which only index and term are known. */
  readonly request?: string | null;
}

/** The fact "recovered", stated at every start with data on disk. */
export interface Recovered {
  readonly snapshot?: Fact;
  readonly entries: readonly Fact[];
}

/** The fact "installed": the server has installed a snapshot that ends with this entry. */
export interface InstalledFact extends Fact {
  /** The log's last index afterwards. Greater than `index` if the entries after the snapshot were kept. */
  readonly length: number;
}

/**
 * A server's log as its facts describe it. Entries that the server compacts stay known here; those inside a snapshot that it
 * recovers or installs do not.
 */
export class Log {
  private base: Fact | undefined;
  private entries: Fact[] = [];
  /** For each entry, the request of the latest configuration up to it. */
  private members: (string | undefined)[] = [];

  get lastIndex(): number {
    return this.first - 1 + this.entries.length;
  }

  /** The first index whose entry is known completely. */
  get first(): number {
    return (this.base?.index ?? 0) + 1;
  }

  get lastTerm(): number {
    return (this.entries.at(-1) ?? this.base)?.term ?? 0;
  }

  /** Whether the log contains this entry, in full or inside its snapshot. */
  holds({ index, term }: Fact): boolean {
    return index < this.first || this.at(index)?.term === term;
  }

  at(index: number): Fact | undefined {
    return index === this.base?.index ? this.base : this.entries[index - this.first];
  }

  /** "members n1, n2": the latest configuration among the known entries up to this index. */
  latestMembers(upTo: number): string | undefined {
    const position = Math.min(upTo, this.lastIndex) - this.first;
    return position < 0 ? undefined : this.members[position];
  }

  append(entry: Fact): void {
    this.truncate(entry.index - 1);
    this.push(entry);
  }

  private push(entry: Fact): void {
    this.entries.push(entry);
    this.members.push(isMembersEntry(entry.request) ? entry.request! : this.members.at(-1));
  }

  truncate(length: number): void {
    const kept = Math.max(0, length - this.first + 1);
    if (this.entries.length <= kept) return;
    this.entries.length = kept;
    this.members.length = kept;
  }

  replace({ snapshot, entries }: Recovered): void {
    this.base = snapshot;
    this.entries = [];
    this.members = [];
    for (const entry of entries) this.push(entry);
  }

  install({ index, term, length }: InstalledFact): void {
    const behind = length > index ? this.entries.slice(index - this.first + 1) : [];
    this.replace({ snapshot: { index, term }, entries: behind });
  }

  copy(): Log {
    const copy = new Log();
    copy.base = this.base;
    copy.entries = [...this.entries];
    copy.members = [...this.members];
    return copy;
  }
}

/**
 * The logs of all servers. After a crash a log is unknown until the server states what it recovered; with `keep` it counts as unchanged until
 * then, as synced entries survive.
 */
export class Logs {
  private readonly logs = new Map<NodeId, Log>();
  private readonly keep: boolean;

  constructor(keep = false) {
    this.keep = keep;
  }

  of(node: NodeId): Log {
    let log = this.logs.get(node);
    if (log === undefined) {
      log = new Log();
      this.logs.set(node, log);
    }
    return log;
  }

  /** Follows the servers' facts about their logs. */
  follow() {
    return {
      facts: {
        appended: (entry: Fact, { node }: FactSource) => this.of(node).append(entry),
        truncated: ({ length }: { length: number }, { node }: FactSource) => this.of(node).truncate(length),
        recovered: (recovered: Recovered, { node }: FactSource) => this.of(node).replace(recovered),
        installed: (installed: InstalledFact, { node }: FactSource) => this.of(node).install(installed),
      },
      onCrash: (node: NodeId) => {
        if (!this.keep) this.logs.delete(node);
      },
    } satisfies Monitor;
  }
}

/** A monitor that knows the logs of the servers that are up. */
export const withLogs = sharedAmongMonitors(() => new Logs());

export function name(entry: Fact | undefined): string {
  if (entry === undefined) return "nothing";
  const { request, term } = entry;
  if (request === undefined) return `an entry of term ${term}`;
  if (request === null) return `the no-op of term ${term}`;
  return request.startsWith("members ") ? `${request} of term ${term}` : `request ${request} of term ${term}`;
}
