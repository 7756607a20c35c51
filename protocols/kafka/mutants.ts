/** Mutants of Kafka. Each changes one decision. K01 is a row of a catalogue of known bugs. */

import type { ClientPolicy, Mutant, NodeId } from "../../harness/protocol.ts";
import { Broker } from "./broker.ts";
import { Client } from "./client.ts";
import { Consumer } from "./consumer.ts";
import { Controller } from "./controller.ts";
import { Follower } from "./follower.ts";
import { GroupCoordinator } from "./group-coordinator.ts";
import { type GroupEvents, GroupMember } from "./group-member.ts";
import { type GroupState, noGroup } from "./group-state.ts";
import { Leader } from "./leader.ts";
import type {
  Acks,
  AlterPartition,
  Assignment,
  EpochEnd,
  FetchFollower,
  LogEnd,
  MemberId,
  Message,
  Offsets,
  Partition,
  PartitionState,
} from "./messages.ts";
import { client, type Parts, server } from "./nodes.ts";
import { Producer } from "./producer.ts";
import { Replica } from "./replica.ts";
import type { Settings } from "./settings.ts";

// Replicas

class NeverFlushes extends Replica {
  protected override flush(): void {}
}

class ForgetsProducers extends Replica {
  override restore(): void {
    super.restore();
    this.producers.restore([]);
  }
}

class TruncatesToHighWatermark extends Follower {
  override begin(): void {
    this.replica.truncate(this.replica.highWatermark);
    super.begin();
  }
}

// Leaders

class ComparesNoEpochs extends Leader {
  protected override isShared({ offset }: { readonly offset: number }): boolean {
    return offset <= this.replica.log.end;
  }
}

class JoinsByHighWatermark extends Leader {
  protected override joinOffset(): number {
    return this.replica.highWatermark;
  }
}

class CountsConfirmedOnly extends Leader {
  protected override countedReplicas(): readonly NodeId[] {
    return this.state.isr;
  }
}

class ShrinksAtOnce extends Leader {
  protected override countedReplicas(): readonly NodeId[] {
    return super.countedReplicas().filter((id) => id === this.ctx.id || this.isInSync(id));
  }
}

class IgnoresMinInsyncReplicas extends Leader {
  protected override hasEnoughReplicas(): boolean {
    return true;
  }
}

class AcknowledgesAlone extends Leader {
  protected override isAcknowledgedAtOnce(): boolean {
    return true;
  }
}

class AcknowledgesDuplicatesAtOnce extends Leader {
  protected override isAcknowledgedAtOnce(acks: Acks, duplicate: boolean): boolean {
    return duplicate || acks === "1";
  }
}

class ShowsUncommitted extends Leader {
  protected override visibleEnd(): number {
    return this.replica.log.end;
  }
}

/** Trusts a follower that it has told where to truncate, as before the fetch itself was compared (KIP-595). */
class OmitsEpochs extends Leader {
  private readonly sentOffsets = new Map<NodeId, number>();
  private asks: NodeId = "";

  override onFetchFollower(from: NodeId, fetch: FetchFollower): void {
    this.asks = from;
    super.onFetchFollower(from, fetch);
  }
  protected override isShared(end: LogEnd): boolean {
    if (super.isShared(end) || end.offset <= (this.sentOffsets.get(this.asks) ?? -1)) return true;
    this.sentOffsets.set(this.asks, this.replica.log.endOfEpoch(end.lastEpoch).endOffset);
    return false;
  }
}

class TruncatesWithoutTheEpoch extends Follower {
  protected override truncate({ endOffset }: EpochEnd): void {
    this.replica.truncate(endOffset);
  }
}

// The controller

class ElectsAnybody extends Controller {
  protected override remainingIsr(isr: readonly NodeId[]): readonly NodeId[] {
    const up = this.ctx.nodes("broker").filter((id) => this.isUp(id));
    return isr.some((id) => this.isUp(id)) || up.length === 0 ? super.remainingIsr(isr) : up;
  }
}

class TakesOldProposals extends Controller {
  protected override isCurrent({ leaderEpoch }: AlterPartition, state: PartitionState): boolean {
    return leaderEpoch === state.leaderEpoch;
  }
}

// The group coordinator

class TakesAnyGeneration extends GroupCoordinator {
  protected override isOfGroup(): boolean {
    return true;
  }
}

class TakesLateCommits extends GroupCoordinator {
  protected override isNewer(): boolean {
    return true;
  }
}

class AcknowledgesCommitsAtOnce extends GroupCoordinator {
  protected override whenRecorded(_offset: number, respond: () => void): void {
    respond();
  }
}

class BeginsGenerationsAgain extends GroupCoordinator {
  protected override load(): GroupState {
    return { ...noGroup, offsets: super.load().offsets };
  }
}

class LoadsNoOffsets extends GroupCoordinator {
  protected override load(): GroupState {
    return { ...super.load(), offsets: {} };
  }
}

class BelievesOldClaims extends GroupCoordinator {
  protected override divide(members: readonly MemberId[]): Assignment {
    const claims = this.state.assignment;
    const fair = super.divide(members);
    return Object.fromEntries(
      members.map((member) => [member, [...new Set([...(fair[member] ?? []), ...(claims[member] ?? [])])]]),
    );
  }
}

// Clients

class ReadsOnWhereItWas extends GroupMember {
  private readonly known = new Map<Partition, number>();

  override join(): void {
    for (const [partition, position] of this.positions ?? []) this.known.set(partition, position);
    super.join();
  }
  protected override startAt(positions: Offsets): Map<Partition, number> {
    return new Map(Object.entries(positions).map(([partition, offset]) => [partition, this.known.get(partition) ?? offset]));
  }
}

class RetriesUnderANewNumber extends Producer {
  override onTimer(): void {
    this.beginEpoch();
    super.onTimer();
  }
}

class KeepsItsEpoch extends Producer {
  protected override beginEpoch(): void {}
}

const withReplica = (MutantClass: typeof Replica): Parts => ({
  broker: class extends Broker {
    protected override newReplica(partition: Partition): Replica {
      return new MutantClass(this.ctx, partition, this.settings.flushMs > 0);
    }
  },
});

const withFollower = (MutantClass: typeof Follower): Parts => ({
  broker: class extends Broker {
    protected override newFollower(replica: Replica, state: PartitionState): Follower {
      return new MutantClass(this.ctx, replica, state, this.settings);
    }
  },
});

const withLeader = (MutantClass: typeof Leader): Parts => ({
  broker: class extends Broker {
    protected override newLeader(replica: Replica, state: PartitionState): Leader {
      return new MutantClass(this.ctx, replica, state, this.settings);
    }
  },
});

const withCoordinator = (MutantClass: typeof GroupCoordinator): Parts => ({
  broker: class extends Broker {
    protected override newCoordinator(leader: Leader, replica: Replica): GroupCoordinator {
      return new MutantClass(this.ctx, leader, replica, this.settings);
    }
  },
});

/** The coordinator is unloaded too late: the high watermark of its successor's log completes the commits that wait. */
class AcknowledgesAfterItWasReplaced extends Broker {
  private waiting: { readonly offset: number; readonly respond: () => void }[] = [];
  private offsets: Replica | undefined;
  private follows = false;

  protected override newCoordinator(leader: Leader, replica: Replica): GroupCoordinator {
    const waiting: typeof this.waiting = [];
    this.waiting = waiting;
    this.offsets = replica;
    this.follows = false;
    return new (class extends GroupCoordinator {
      protected override whenRecorded(offset: number, respond: () => void): void {
        waiting.push({ offset, respond });
        super.whenRecorded(offset, () => {
          waiting.splice(0, waiting.length, ...waiting.filter((one) => one.respond !== respond));
          respond();
        });
      }
    })(this.ctx, leader, replica, this.settings);
  }
  protected override newFollower(replica: Replica, state: PartitionState): Follower {
    if (replica === this.offsets) this.follows = true;
    return super.newFollower(replica, state);
  }
  override onMessage(from: NodeId, message: Message): void {
    super.onMessage(from, message);
    const end = this.offsets?.highWatermark ?? 0;
    if (!this.follows || this.waiting.every(({ offset }) => offset >= end)) return;
    const recorded = this.waiting.filter(({ offset }) => offset < end);
    this.waiting = this.waiting.filter(({ offset }) => offset >= end);
    for (const { respond } of recorded) respond();
  }
}

const withConsumer = (MutantClass: typeof Consumer, more: Partial<Settings> = {}): Parts => ({
  client: class extends Client {
    protected override newConsumer(settings: Settings, policy: ClientPolicy): Consumer {
      return new MutantClass(this.ctx, this.metadata, { ...settings, ...more }, policy);
    }
  },
});

const withMember = (MutantClass: typeof GroupMember): Parts =>
  withConsumer(
    class extends Consumer {
      protected override newMember(events: GroupEvents): GroupMember {
        return new MutantClass(this.ctx, this.metadata, this.settings, this.policy, events);
      }
    },
  );

const withProducer = (MutantClass: typeof Producer): Parts => ({
  client: class extends Client {
    protected override newProducer(settings: Settings, policy: ClientPolicy): Producer {
      return new MutantClass(this.ctx, this.metadata, settings, policy);
    }
  },
});

function mutant(name: string, parts: Parts, breaks: string): Mutant {
  return {
    name,
    breaks,
    create: (ctx, options) => server(ctx, options, parts),
    ...(parts.client !== undefined && {
      createClient: (ctx, options, _settings, policy) => client(ctx, options, policy, parts),
    }),
  };
}

export const mutants: readonly Mutant[] = [
  {
    ...mutant(
      "truncates-to-high-watermark",
      withFollower(TruncatesToHighWatermark),
      "A follower removes everything above its own high watermark, which lags behind the leader's. If it then leads, committed records are gone (Kafka before 0.11, KIP-101, scenario 1).",
    ),
    id: "K01",
  },
  mutant(
    "compares-no-epochs",
    withLeader(ComparesNoEpochs),
    "A leader sends records from the follower's log end on without comparing what lies before it, so two replicas keep different records at one offset (KIP-101, scenario 2).",
  ),
  {
    ...mutant(
      "joins-by-high-watermark",
      withLeader(JoinsByHighWatermark),
      "A follower joins the in-sync replicas when it reaches the leader's high watermark. Right after an election, that watermark lags behind what the former leader had committed (KAFKA-7128).",
    ),
    needs: {
      scenario: "mutants/kafka-joins-too-early.yaml",
      why: "it takes four brokers: one that led, the next leader, one in sync that is slow, and one that comes back",
    },
  },
  mutant(
    "truncates-without-the-epoch",
    {
      broker: class extends Broker {
        protected override newLeader(replica: Replica, state: PartitionState): Leader {
          return new OmitsEpochs(this.ctx, replica, state, this.settings);
        }
        protected override newFollower(replica: Replica, state: PartitionState): Follower {
          return new TruncatesWithoutTheEpoch(this.ctx, replica, state, this.settings);
        }
      },
    },
    "A leader tells a follower the offset where their logs diverge, but not the epoch that ends there. If the leader never had the follower's last epoch, the follower keeps records that the leader does not have (KAFKA-6361, KIP-279).",
  ),
  mutant(
    "counts-confirmed-only",
    withLeader(CountsConfirmedOnly),
    "The leader does not wait for a replica that it has proposed as in-sync until the controller answers. The controller may already have accepted that replica, and may elect it (KIP-497).",
  ),
  mutant(
    "shrinks-at-once",
    withLeader(ShrinksAtOnce),
    "The leader stops waiting for a slow replica before the controller has removed it from the in-sync replicas, and the controller may still elect it (KIP-497).",
  ),
  mutant(
    "takes-old-proposals",
    { controller: TakesOldProposals },
    "The controller accepts in-sync replicas that were proposed before its latest change, so a replica that has been removed since comes back without the records that it has missed (KIP-497).",
  ),
  mutant(
    "elects-anybody",
    { controller: ElectsAnybody },
    "If no in-sync replica is up, another one leads, without the records that it has missed (unclean leader election, the default before Kafka 0.11, KIP-106).",
  ),
  mutant(
    "acknowledges-alone",
    withLeader(AcknowledgesAlone),
    "The leader acknowledges a record that no follower has yet (acks=1, the default of producers before Kafka 3.0, KIP-679).",
  ),
  mutant(
    "acknowledges-duplicates-at-once",
    withLeader(AcknowledgesDuplicatesAtOnce),
    "The leader acknowledges a retry at once because the record is already in its log, although its first copy is not committed yet.",
  ),
  mutant(
    "ignores-min-insync-replicas",
    withLeader(IgnoresMinInsyncReplicas),
    "The leader acknowledges records while it is the only in-sync replica, so that one disk holds them (min.insync.replicas=1, Kafka's default).",
  ),
  mutant(
    "never-flushes",
    withReplica(NeverFlushes),
    "Replicas leave it to the operating system to write records to disk, as Kafka does by default. If the machines lose power, acknowledged records are lost.",
  ),
  mutant(
    "shows-uncommitted",
    withLeader(ShowsUncommitted),
    "Consumers read up to the end of the leader's log, not up to the high watermark, and see records that the next leader does not have.",
  ),
  mutant(
    "forgets-producers",
    withReplica(ForgetsProducers),
    "A broker that restarts does not rebuild the producers' sequence numbers from its log. It refuses a retry as out of order, and the producer sends it again in a new epoch (redpanda #3039).",
  ),
  mutant(
    "retries-under-a-new-number",
    withProducer(RetriesUnderANewNumber),
    "The producer begins a new epoch for a retry, so the broker cannot recognise it (librdkafka #4953).",
  ),
  mutant(
    "keeps-its-epoch",
    withProducer(KeepsItsEpoch),
    "The producer abandons a record and uses its sequence number for the next one. If the first has arrived after all, the next one is mistaken for a retry and lost (KIP-360).",
  ),
  mutant(
    "commits-before-processing",
    withConsumer(Consumer, { commitsFirst: true }),
    "The consumer commits the offsets of records before it has processed them. If it dies in between, they are never processed (automatic commits while another thread does the work).",
  ),
  mutant(
    "takes-any-generation",
    withCoordinator(TakesAnyGeneration),
    "The coordinator accepts offsets from a consumer that has lost its partitions, in addition to those of its successor (discussed in the review of KAFKA-2555).",
  ),
  {
    ...mutant(
      "takes-late-commits",
      withCoordinator(TakesLateCommits),
      "A commit that arrives late overwrites a later one. Kafka's asynchronous commits are not retried for this reason.",
    ),
    needs: {
      scenario: "mutants/kafka-late-commits.yaml",
      why: "a consumer must commit twice while its first commit is on its way; in the general scenario it rarely polls so soon again",
    },
  },
  mutant(
    "acknowledges-commits-at-once",
    withCoordinator(AcknowledgesCommitsAtOnce),
    "The coordinator acknowledges offsets that no other replica has yet, so its successor does not know them (offsets.commit.required.acks=1).",
  ),
  mutant(
    "acknowledges-after-it-was-replaced",
    { broker: AcknowledgesAfterItWasReplaced },
    "A coordinator that has lost the offsets topic acknowledges its waiting commits when the high watermark passes their offsets, although its successor has written other records there (KAFKA-20634).",
  ),
  mutant(
    "begins-generations-again",
    withCoordinator(BeginsGenerationsAgain),
    "A new coordinator reads the offsets but not the generation, and counts from 1 again, so generations have the same number and different consumers.",
  ),
  mutant(
    "loads-no-offsets",
    withCoordinator(LoadsNoOffsets),
    "A new coordinator does not read the offsets that its predecessor recorded, so consumers begin at the first record again (as in KAFKA-8069, where they were removed right after loading).",
  ),
  mutant(
    "believes-old-claims",
    withCoordinator(BelievesOldClaims),
    "Members keep the partitions that they had, although some are given to others, so that two consumers read one partition (sticky assignment without a check of claims).",
  ),
  mutant(
    "reads-on-where-it-was",
    withMember(ReadsOnWhereItWas),
    "A consumer that gets a partition back reads on from its own old position, not from what the group has committed since.",
  ),
];
