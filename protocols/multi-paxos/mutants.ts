/** Mutants of Multi-Paxos. Each changes one decision. */

import type { Ms, Mutant } from "../../harness/protocol.ts";
import { Acceptor } from "./acceptor.ts";
import { Leader } from "./leader.ts";
import { type Ballot, type Command, compare, type Decided, type PValue, type Slot } from "./messages.ts";
import { Replica } from "./replica.ts";
import { type Parts, Server } from "./server.ts";
import { perform, type State } from "./state.ts";

class PromisesInMemory extends Acceptor {
  protected override persistPromise(): void {}
}

class AnswersBeforeSync extends Acceptor {
  protected override flush(): void {}
}

class AcceptanceIsNoPromise extends Acceptor {
  protected override raise(ballot: Ballot): void {
    if (compare(ballot, this.promised) > 0) this.promised = ballot;
  }
}

class AcceptsBelowItsPromise extends Acceptor {
  protected override mayAccept(): boolean {
    return true;
  }
}

class CollectsEverything extends Acceptor {
  protected override pvaluesToKeep(): PValue[] {
    return [];
  }
}

class CheckpointsWithoutSessions extends Acceptor {
  protected override stateToStore(state: State): State {
    return { ...state, sessions: {} };
  }
}

class DisloyalAfterRestart extends Acceptor {
  protected override initialContactAt(): Ms {
    return Number.NEGATIVE_INFINITY;
  }
}

class StartsAfresh extends Leader {
  protected override inherit(slot: Slot): void {
    super.inherit(slot, undefined);
  }
}

class TakesTheLowest extends Leader {
  protected override isHigher(a: PValue, b: PValue): boolean {
    return super.isHigher(b, a);
  }
}

class LeavesHoles extends Leader {
  protected override inherit(slot: Slot, pvalue: PValue | undefined): void {
    if (pvalue !== undefined) super.inherit(slot, pvalue);
  }
}

class AsksHalf extends Leader {
  protected override quorum(): number {
    return Math.floor(this.ctx.nodes().length / 2);
  }
}

class CountsMessages extends Leader {
  protected override isNew(): boolean {
    return true;
  }
}

class SkipsHoles extends Replica {
  protected override decisionAt(slot: Slot): Decided | undefined {
    const later = [...this.decisions.keys()].some((known) => known > slot);
    return super.decisionAt(slot) ?? (later ? { slot, command: null } : undefined);
  }
}

class ExecutesRetries extends Replica {
  protected override execute(command: Command): State {
    return perform(this.state, command, () => "new");
  }
}

class InstallsWhateverComes extends Replica {
  protected override isAhead(): boolean {
    return true;
  }
}

class ReadsAlone extends Server {
  protected override mayReadLocally(): boolean {
    return this.leader.hasCaughtUpWithPredecessors();
  }
}

class TrustsClocks extends Server {
  protected override lease(): Ms {
    return this.electionTimeout.min;
  }
}

class ReadsUnsettled extends Leader {
  override hasCaughtUpWithPredecessors(): boolean {
    return true;
  }
}

type Replacements = Partial<Parts> & { readonly server?: typeof Server };

function mutant(
  name: string,
  id: string | undefined,
  replacement: Replacements,
  breaks: string,
  needs?: Mutant["needs"],
): Mutant {
  const { server: One = Server, ...parts } = replacement;
  return {
    name,
    ...(id !== undefined && { id }),
    breaks,
    create: (ctx, options) => new One(ctx, options, parts),
    ...(needs !== undefined && { needs }),
  };
}

export const mutants: readonly Mutant[] = [
  mutant(
    "promise-not-persisted",
    "P01",
    { acceptor: PromisesInMemory },
    "An acceptor keeps its ballot in memory only, so after a restart it accepts pvalues that it had promised to refuse (Paxos Made Simple §2.2).",
  ),
  mutant(
    "tells-before-it-syncs",
    "P02",
    { acceptor: AnswersBeforeSync },
    "An acceptor does not sync an accepted pvalue before it acknowledges it, so a crash can remove what a leader has counted (Paxos Made Simple §2.2; etcd issues 14143, 14370 for Raft's log).",
  ),
  mutant(
    "acceptance-is-no-promise",
    undefined,
    { acceptor: AcceptanceIsNoPromise },
    "An acceptor that accepts a pvalue with a new ballot stores that ballot only with the pvalue. After garbage collection and a crash, the ballot is forgotten (found by the harsh scenario in the first version of this protocol).",
  ),
  mutant(
    "accepts-below-its-promise",
    undefined,
    { acceptor: AcceptsBelowItsPromise },
    "An acceptor accepts pvalues below its ballot, so a leader that was replaced continues to decide (P1a; A2 of Paxos Made Moderately Complex).",
  ),
  mutant(
    "starts-afresh",
    "P03",
    { leader: StartsAfresh },
    "A new leader fills all open slots with no-ops and ignores the pvalues accepted for them, some of which may be decided (P2c for every slot; pmax in Paxos Made Moderately Complex).",
  ),
  mutant(
    "takes-the-lowest",
    undefined,
    { leader: TakesTheLowest },
    "Among several pvalues accepted for a slot, a new leader proposes the one with the lowest ballot instead of the highest (pmax).",
  ),
  mutant(
    "leaves-holes",
    "P11",
    { leader: LeavesHoles },
    "A new leader proposes accepted commands again but nothing for the slots between them, so replicas stop at the first gap (DSLabs lab 3, handling of logs with holes).",
  ),
  mutant(
    "skips-holes",
    undefined,
    { replica: SkipsHoles },
    "A replica that knows the decision for a later slot treats missing earlier ones as no-ops, although they may only be late (R2 of Paxos Made Moderately Complex).",
  ),
  mutant("half-is-a-quorum", "P06", { leader: AsksHalf }, "A leader needs only floor(n/2) acceptors in both phases."),
  mutant(
    "counts-messages",
    "P10",
    { leader: CountsMessages },
    "A leader counts answers instead of acceptors, so a duplicated answer counts twice (as votes in akka-raft).",
  ),
  mutant(
    "executes-retries",
    "R23",
    { replica: ExecutesRetries },
    "A command that was decided in two slots, as a retried request can be, is executed twice, so the second compare-and-set finds its own value (as in Raft §8).",
  ),
  mutant(
    "checkpoint-without-sessions",
    "R24",
    { acceptor: CheckpointsWithoutSessions },
    "A checkpoint contains the keys but not the client sessions, so a server that starts from it executes old requests again (as with snapshots in Ongaro's thesis §6.3).",
  ),
  mutant(
    "collects-everything",
    undefined,
    { acceptor: CollectsEverything },
    "At a checkpoint, an acceptor also discards the pvalues of later slots, which may already be decided (A3 and garbage collection in Paxos Made Moderately Complex).",
  ),
  mutant(
    "installs-whatever-comes",
    "R25",
    { replica: InstallsWhateverComes },
    "A replica installs any state that it receives, so a late or duplicated one undoes what was executed since (as with a snapshot in camunda issue 6092).",
  ),
  mutant(
    "reads-alone",
    "R12",
    { server: ReadsAlone },
    "A leader answers reads from its own state without a valid lease (as in Raft, Xline issue 870).",
    {
      scenario: "multi-paxos-lease.yaml",
      why: "a leader that is cut off steps down soon, and until then its client must read while another client writes elsewhere: this needs many reads in a short time",
    },
  ),
  mutant(
    "reads-before-it-is-settled",
    "R13",
    { leader: ReadsUnsettled },
    "A new leader answers reads under its lease before it has executed what earlier leaders decided (as in Raft, TiKV issues 9239, 9351).",
  ),
  mutant(
    "disloyal-after-restart",
    undefined,
    { acceptor: DisloyalAfterRestart },
    "An acceptor that restarts forgets that it has acknowledged a heartbeat, and promises another ballot while the old leader relies on its lease (Paxos Made Live on master leases: replicas refuse other proposers while a lease is valid).",
    {
      scenario: "multi-paxos-restart-under-lease.yaml",
      why: "one server must miss the leader's heartbeats, another must restart just after receiving one, and neither may hear from the leader until the read: all within less than a lease",
    },
  ),
  mutant(
    "lease-without-clock-bound",
    "P13",
    { server: TrustsClocks },
    "A leader uses its lease for as long as acceptors refuse others by their own clocks, although its own clock may be slower (Paxos Made Live on master leases: the replicas' timeout is longer than the master's, to allow for clock drift).",
    {
      scenario: "multi-paxos-lease.yaml",
      why: "the two clocks must differ in speed, and a read must fall into the short gap between the two ends of the lease",
    },
  ),
];
