/** Mutants of membership changes. */

import type { Mutant, NodeId, Request } from "../../../harness/protocol.ts";
import type { Configuration } from "../configuration.ts";
import type { InstallSnapshot, PreVote, RequestVote } from "../messages.ts";
import { reachedBy } from "../quorum.ts";
import { defineMutant, MutantBase } from "./wrong.ts";

class SwitchesInOneStep extends MutantBase {
  protected override nextConfiguration(servers: readonly NodeId[], target: readonly NodeId[]): Configuration | undefined {
    return super.nextConfiguration(servers, target) === undefined ? undefined : { servers: target };
  }
}

class JointAsksNewOnly extends MutantBase {
  protected override electorates(): readonly (readonly NodeId[])[] {
    const { servers, next } = this.configurations.latest;
    return [next ?? servers];
  }
}

class ChangesBeforeOwnTerm extends MutantBase {
  protected override ownsItsTerm(): boolean {
    return true;
  }
}

class NewcomersCounted extends MutantBase {
  protected override electorates(): readonly (readonly NodeId[])[] {
    return super.electorates().map((servers) => [...servers, ...this.newServers.filter((id) => !servers.includes(id))]);
  }
}

class NeverFallsBack extends MutantBase {
  protected override fallBack(): void {
    // Uses a configuration although its entry was overwritten.
  }
}

/** As in openraft, a configuration carries the index of its entry. */
class MembersSurviveSnapshot extends MutantBase {
  protected override appendOwn(request: Request | null, configuration?: Configuration): void {
    const indexed = configuration && { ...configuration, index: this.log.lastIndex + 1 };
    super.appendOwn(request, indexed);
  }
  protected override onInstallSnapshot(from: NodeId, message: InstallSnapshot): void {
    const indexOf = (configuration: Configuration & { readonly index?: number }): number => configuration.index ?? 0;
    const { latest, latestIndex } = this.configurations;
    super.onInstallSnapshot(from, message);
    const { index } = this.log.base;
    if (latestIndex <= index && indexOf(latest) > indexOf(this.configurations.latest)) this.configurations.compact(index, latest);
  }
}

class UncommittedMembersInSnapshot extends MutantBase {
  protected override configurationAt(): Configuration {
    return this.configurations.latest;
  }
}

class NewcomersDoNotVote extends MutantBase {
  protected override onRequestVote(from: NodeId, request: RequestVote): void {
    if (this.mayStand()) super.onRequestVote(from, request);
  }
  protected override onPreVote(from: NodeId, request: PreVote): void {
    if (this.mayStand()) super.onPreVote(from, request);
  }
}

class InstallsWithoutMembers extends MutantBase {
  protected override onInstallSnapshot(from: NodeId, message: InstallSnapshot): void {
    const { lastApplied } = this;
    const known = this.configurations.at(lastApplied);
    super.onInstallSnapshot(from, message);
    if (this.lastApplied > lastApplied) this.configurations.compact(this.lastApplied, known);
  }
}

class RemovedLeaderCountsItself extends MutantBase {
  protected override storedByQuorum(): number {
    const stored = this.electorates().map((servers) => {
      const copies = this.followers.filter(({ id }) => servers.includes(id)).map(({ match }) => match);
      return reachedBy(this.quorum(servers.length), [this.log.lastIndex, ...copies]);
    });
    return Math.min(...stored);
  }
}

class TimerStopsOutsideTheCluster extends MutantBase {
  private isDue = false;

  protected override onElectionTimer(): void {
    this.isDue = true;
    super.onElectionTimer();
    this.isDue = false;
  }
  protected override resetElectionTimer(): void {
    if (!this.isDue || this.mayStand()) super.resetElectionTimer();
  }
}

class RestartsWithSnapshotMembers extends MutantBase {
  protected override restore(): void {
    super.restore();
    if (this.log.base.index > 0) this.configurations.truncate(this.log.base.index);
  }
  protected override applyCommitted(): void {
    for (let index = Math.max(this.lastApplied, this.configurations.latestIndex) + 1; index <= this.commitIndex; index++) {
      const configuration = this.log.at(index)?.configuration;
      if (configuration === undefined) continue;
      this.configurations.add(index, configuration);
      if (this.isLeader) this.updateFollowers();
    }
    super.applyCommitted();
  }
}

/** In etcd a server is started when it joins. Here that is when a leader first addresses it. */
class NewcomerElectsItself extends MutantBase {
  protected override mayStand(): boolean {
    const isJoining = this.leader !== undefined && this.log.lastIndex === 0 && !super.mayStand();
    if (isJoining) this.configurations.compact(0, { servers: [this.ctx.id] });
    return super.mayStand();
  }
}

const members = { scenario: "raft-membership-harsh.yaml", why: "only some runs of the general scenario change the members" };

export const membershipMutants: readonly Mutant[] = [
  defineMutant(
    "switches-in-one-step",
    "R18",
    "The cluster switches from the old members to the new ones in one step, so both can have a majority of their own for a while (Raft §6, Figure 10).",
    SwitchesInOneStep,
    members,
  ),
  defineMutant(
    "joint-asks-new-only",
    "R19",
    "In joint consensus only the new members are asked, so a majority of the old ones can decide without them (Raft §6; openraft on leaving the joint state).",
    JointAsksNewOnly,
    members,
  ),
  defineMutant(
    "changes-before-own-term",
    "R17",
    "With one-server changes, a new leader changes the members before an entry of its own term is committed. The change of an earlier leader can then come back, and the majorities need not overlap (Ongaro, raft-dev, 2015).",
    ChangesBeforeOwnTerm,
    {
      scenario: "mutants/raft-changes-before-own-term.yaml",
      why: "two leaders must each start a change that the other does not see, the second with a majority of its own, and then the first must return: this needs leaders that are cut off right after their election, an order at that moment, and no other fault",
    },
  ),
  defineMutant(
    "newcomers-counted",
    "R35",
    "Servers that are still catching up count towards a majority, so an entry is committed that too few members have (thesis §4.2.1: learners or non-voters).",
    NewcomersCounted,
    members,
  ),
  defineMutant(
    "never-falls-back",
    undefined,
    "A server keeps using a configuration whose log entry was overwritten (thesis §4.1: it must fall back to the previous configuration).",
    NeverFallsBack,
    {
      scenario: "mutants/raft-never-falls-back.yaml",
      why: "two servers must use overwritten configurations whose majorities do not overlap: this needs very few members and frequent changes",
    },
  ),
  defineMutant(
    "members-survive-snapshot",
    undefined,
    "A server keeps an uncommitted configuration that a snapshot has replaced, because its index is greater than that of the snapshot's configuration (openraft issue 1808).",
    MembersSurviveSnapshot,
    members,
  ),
  defineMutant(
    "uncommitted-members-in-snapshot",
    undefined,
    "A snapshot contains the latest configuration, committed or not, so a server that starts from it cannot fall back when that entry is overwritten (canonical/raft issue 250).",
    UncommittedMembersInSnapshot,
    members,
  ),
  defineMutant(
    "newcomers-do-not-vote",
    undefined,
    "A server that does not know yet that it is a member answers no candidate, so no leader is elected if its vote is needed (raft-rs issue 57).",
    NewcomersDoNotVote,
    members,
  ),
  defineMutant(
    "installs-without-members",
    undefined,
    "A follower installs a snapshot but ignores the members in it, so it counts majorities among former members (cubefs pull request 4039).",
    InstallsWithoutMembers,
    members,
  ),
  defineMutant(
    "removed-leader-counts-itself",
    undefined,
    "A leader counts its own copy even among members that it does not belong to, so it commits entries that a majority of them lacks (RedisLabs/raft pull request 13).",
    RemovedLeaderCountsItself,
    members,
  ),
  defineMutant(
    "timer-stops-outside-the-cluster",
    undefined,
    "A server whose election timeout passes while it is not a member does not set the timer again, so once it has been added it never stands for election (hashicorp/raft commit 4c81de3).",
    TimerStopsOutsideTheCluster,
  ),
  defineMutant(
    "restarts-with-snapshot-members",
    undefined,
    "At a restart the members in the snapshot replace later ones until their entries are applied again, so a majority of former members can elect a second leader (hashicorp/raft commit 677dd2c).",
    RestartsWithSnapshotMembers,
  ),
  defineMutant(
    "newcomer-elects-itself",
    undefined,
    "A joining server that has received no entry within an election timeout takes itself for the whole cluster, and commits a log of its own (etcd-io/raft commit 7c8872a).",
    NewcomerElectsItself,
  ),
];
