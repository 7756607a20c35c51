/**
 * Mutants of the token lock. Each changes one decision, except for the one taken from an article, which omits failure handling.
 */

import type { Context, Ms, Mutant, NodeId, Options } from "../../harness/protocol.ts";
import { type CurrentOperation, ForgetsItsToken, mutantOf, type Terms } from "../locking/index.ts";
import { TokenClient } from "./client.ts";
import { type Candidacy, Election } from "./election.ts";
import type { AmongServers } from "./messages.ts";
import { correctParts } from "./nodes.ts";
import { type Holder, TokenServer, type Waiting } from "./server.ts";

/**
 * "A coordinator node is elected to manage the distribution of tokens. If the coordinator has a token available, it grants the lock and
 * gives it the token. The node then releases the lock by returning the token." The loss of a node is not handled, so a token never expires,
 * and a new coordinator creates another one.
 */
class ArticleServer extends TokenServer {
  protected override expire(holder: Holder): void {
    holder.untilMs = Number.MAX_SAFE_INTEGER;
  }
  protected override initialWaitMs(): Ms {
    return 0;
  }
}

class HandsOutAtOnce extends TokenServer {
  protected override initialWaitMs(): Ms {
    return 0;
  }
}

class ReignsForGood extends TokenServer {
  protected override mayServe(): boolean {
    return this.election.coordinator === this.ctx.id;
  }
}

class CountsWithoutEpochs extends TokenServer {
  protected override token(count: number): number {
    return count;
  }
}

class LastComeFirstServed extends TokenServer {
  protected override enqueue(waiting: Waiting): void {
    this.queue.unshift(waiting);
  }
}

class TakesFromAnybody extends TokenServer {
  protected override mayReturn(): boolean {
    return true;
  }
}

function withElection(
  MutantClass: new (ctx: Context<AmongServers>, options: Options, candidacy: Candidacy) => Election,
): Partial<typeof correctParts> {
  class ServerElecting extends TokenServer {
    protected override elections(ctx: Context<AmongServers>, options: Options): Election {
      return new MutantClass(ctx, options, this);
    }
  }
  return { server: ServerElecting };
}

class Bully extends Election {
  protected override isMajority(): boolean {
    return true;
  }
}

class VotesInMemory extends Election {
  protected override persist(): void {}
}

class VotesBeforeItSyncs extends Election {
  protected override persist(promise: unknown): void {
    this.ctx.disk.write("promise", promise);
  }
}

class CountsMessages extends Election {
  protected override count(votes: NodeId[], from: NodeId): void {
    votes.push(from);
  }
}

class VotesAtOnce extends Election {
  protected override boundAtStartMs(): Ms {
    return 0;
  }
}

class CountsFromTheAnswer extends TokenClient {
  protected override handleGranted(current: CurrentOperation, terms: Terms): void {
    current.asked[terms.nth ?? 0] = this.ctx.elapsed();
    super.handleGranted(current, terms);
  }
}

const mutant = mutantOf(correctParts);

export const mutants: readonly Mutant[] = [
  {
    ...mutant(
      "token-never-expires",
      { server: ArticleServer },
      "A token never expires, and every new coordinator has its own. A token that is lost with its holder blocks all clients, and after an election there are two (folklore: the token lock as described in introductory articles).",
    ),
  },
  mutant(
    "hands-out-at-once",
    { server: HandsOutAtOnce },
    "A new coordinator does not wait until the tokens of its predecessor have expired, so two clients have one.",
  ),
  mutant(
    "reigns-for-good",
    { server: ReignsForGood },
    "A coordinator continues until it learns of another one, instead of until it loses its majority. So one that was cut off or paused grants tokens at the same time as its successor (like Raft leaders that answer reads without asking: Raft §8).",
  ),
  mutant(
    "bully",
    withElection(Bully),
    "A server that knows no coordinator takes office with any number of votes, so each side of a partition has one (Garcia-Molina's bully algorithm, 1982, assumes that a silent node is dead).",
  ),
  mutant(
    "votes-in-memory",
    withElection(VotesInMemory),
    "A vote is not on disk, so a restarted server can vote twice in an epoch, and two coordinators issue the same tokens (Raft Figure 2, persistent state).",
  ),
  mutant(
    "votes-before-it-syncs",
    withElection(VotesBeforeItSyncs),
    "A vote is sent before it is on disk, so a crash can forget it (hashicorp/raft issue 661).",
  ),
  mutant(
    "counts-messages",
    withElection(CountsMessages),
    "Counts votes instead of voters, so a duplicated vote counts twice (as votes in akka-raft).",
  ),
  {
    ...mutant(
      "votes-at-once",
      withElection(VotesAtOnce),
      "A server votes right after a restart, although it may have promised a coordinator not to, so a second one is elected during the first one's term (PaxosLease waits after a restart for this reason).",
    ),
    needs: {
      scenario: "mutants/lock-token-votes-at-once.yaml",
      why: "two coordinators must be active at the same time for almost a whole lease without learning of each other: five decisions in a row",
    },
  },
  mutant(
    "tokens-without-epochs",
    { server: CountsWithoutEpochs },
    "A token is a counter that restarts with each coordinator, so the resource considers an old token newer.",
  ),
  mutant(
    "last-come-first-served",
    { server: LastComeFirstServed },
    "The queue is a stack, so the client that has waited longest is served last.",
  ),
  mutant(
    "takes-it-back-from-anybody",
    { server: TakesFromAnybody },
    "Any return counts for the current token, so a late return of an old one releases the token of the next holder.",
    "L02",
  ),
  mutant(
    "lease-counted-from-the-answer",
    { client: CountsFromTheAnswer },
    "A client counts its lease from the arrival of the grant, so after a late answer it holds a token that has been given to the next one (as waiters did in Jepsen's test of etcd 3.4.3).",
    "L08",
  ),
  mutant(
    "token-forgotten",
    { resource: ForgetsItsToken },
    "The resource keeps the newest token in memory only, so after a restart it accepts writes of old holders.",
  ),
];
