/** The members of the cluster as each server knows them, as invariants learn them from facts. */

import type { FactSource, Monitor, NodeId } from "../../harness/protocol.ts";
import { sharedAmongMonitors } from "../monitoring/index.ts";
import { type Configuration, electorates, isMembersEntry, parseMembers } from "./configuration.ts";
import { type Fact, Logs, type Recovered } from "./logs-of-facts.ts";
import { majority } from "./quorum.ts";

/** The logs with the configuration that each server uses: the latest in its log, committed or not (§6). */
export class Members {
  /** Synced entries survive a crash, so a server still counts for what it had stored. */
  readonly logs = new Logs(true);
  private readonly parsed = new Map<string, Configuration | undefined>();
  private readonly initial: Configuration;
  private changed = false;
  /** The configurations that were applied anywhere, by index: they replace those inside a snapshot. */
  private readonly applied: { readonly index: number; readonly configuration: Configuration }[] = [];

  constructor(servers: readonly NodeId[]) {
    this.initial = { servers };
  }

  /** Whether any server has used another configuration than the first. */
  get haveChanged(): boolean {
    return this.changed;
  }

  /** The latest configuration that is known to be committed. */
  get committed(): Configuration {
    return this.applied.at(-1)?.configuration ?? this.initial;
  }

  /** `upTo`: only entries up to this index count. */
  of(node: NodeId, upTo = Number.POSITIVE_INFINITY): Configuration {
    if (!this.changed) return this.initial;
    const log = this.logs.of(node);
    return this.configurationIn(log.latestMembers(upTo)) ?? this.at(log.first - 1);
  }

  /** Parses each text once: checks ask for a server's configuration at most of its messages. */
  configurationIn(request: string | null | undefined): Configuration | undefined {
    if (!isMembersEntry(request)) return undefined;
    return this.parsed.get(request!) ?? this.parsed.set(request!, parseMembers(request)).get(request!);
  }

  /** The configuration in force at an entry that was applied. */
  at(entry: number): Configuration {
    return this.applied.findLast(({ index }) => index <= entry)?.configuration ?? this.initial;
  }

  /** "2 of 5 servers", for the first electorate of `node` without a majority; undefined if all have one. */
  lacking(node: NodeId, counts: (server: NodeId) => boolean): string | undefined {
    for (const servers of electorates(this.of(node))) {
      let count = 0;
      for (let i = 0; i < servers.length; i++) if (counts(servers[i]!)) count += 1;
      if (count < majority(servers.length)) return `${count} of ${servers.length} servers`;
    }
    return undefined;
  }

  follow(): Monitor {
    const { facts } = this.logs.follow();
    const look = ({ request }: Fact): void => {
      this.changed ||= isMembersEntry(request);
    };
    const own = {
      ...facts,
      // A crash may fall between an entry and the fact "configured", so the entries themselves count.
      appended: (entry: Fact, source: FactSource): void => {
        look(entry);
        facts.appended(entry, source);
      },
      recovered: (recovered: Recovered, source: FactSource): void => {
        for (const entry of recovered.entries) look(entry);
        facts.recovered(recovered, source);
      },
      configured: (): void => {
        this.changed = true;
      },
      applied: ({ index, request }: Fact): void => {
        const configuration = this.configurationIn(request);
        if (configuration !== undefined && index > (this.applied.at(-1)?.index ?? 0)) this.applied.push({ index, configuration });
      },
    };
    return { facts: own };
  }
}

/** A monitor that knows members and logs. */
export const withMembers = sharedAmongMonitors((cluster) => new Members(cluster.nodes));
