/** Mutants of Paxos. Each changes one decision, except for the three taken from articles, which replace the whole algorithm. */

import type { Mutant } from "../../harness/protocol.ts";
import { Acceptor, type LedgerEntry } from "./acceptor.ts";
import { ArticleAcceptor, ArticleLearner, LearnsFromOne, NeverDecides, OverwritesProposals } from "./articles.ts";
import { Learner } from "./learner.ts";
import { type Ballot, compare, type Decree, type Proposal, type Value } from "./messages.ts";
import { node, type Parts } from "./nodes.ts";
import { Proposer } from "./proposer.ts";

class PromisesInMemory extends Acceptor {
  protected override persist(line: LedgerEntry): void {
    const before = this.vote(line.decree).accepted;
    if (line.accepted !== null && line.accepted !== before) super.persist(line);
  }
}

class AcceptsInMemory extends Acceptor {
  protected override persist(line: LedgerEntry): void {
    super.persist({ ...line, accepted: null });
  }
}

class AnswersBeforeSync extends Acceptor {
  protected override persist(line: LedgerEntry): void {
    this.ctx.disk.log<LedgerEntry>("ledger").append(line);
  }
}

class AcceptsBelowItsPromise extends Acceptor {
  protected override mayAccept(): boolean {
    return true;
  }
}

class ProposesItsOwn extends Proposer {
  protected override valueOf(_reported: readonly Proposal[], own: Value): Value {
    return own;
  }
}

class AdoptsTheLowest extends Proposer {
  protected override valueOf(reported: readonly Proposal[], own: Value): Value {
    return [...reported].sort((a, b) => compare(a.ballot, b.ballot))[0]?.value ?? own;
  }
}

class SharesNumbers extends Proposer {
  protected override nextBallot(round: number): Ballot {
    return { round, proposer: "anybody" };
  }
}

class ForgetsItsNumbers extends Proposer {
  private readonly tried = new Map<Decree, number>();

  protected override lastRound(decree: Decree): number {
    return this.tried.get(decree) ?? 0;
  }
  protected override persistRound(decree: Decree, round: number): void {
    this.tried.set(decree, round);
  }
}

class AsksHalf extends Proposer {
  protected override quorum(): number {
    return Math.floor(this.ctx.nodes("acceptor").length / 2);
  }
}

class CountsPromises extends Proposer {
  protected override isNew(): boolean {
    return true;
  }
}

class CountsLatePromises extends Proposer {
  protected override isPromised(): boolean {
    return true;
  }
}

class NeverWaitsLonger extends Proposer {
  protected override backOffFactor(): number {
    return 1;
  }
}

class CountsValues extends Learner {
  protected override countedAs({ value }: Proposal): string {
    return String(value);
  }
}

class CountsMessages extends Learner {
  protected override isNew(): boolean {
    return true;
  }
}

function mutant(name: string, id: string | undefined, parts: Parts, breaks: string, needs?: Mutant["needs"]): Mutant {
  return {
    name,
    ...(id !== undefined && { id }),
    breaks,
    create: (ctx, options) => node(ctx, options, parts),
    ...(needs !== undefined && { needs }),
  };
}

const article = { acceptor: ArticleAcceptor, learner: ArticleLearner };

export const mutants: readonly Mutant[] = [
  mutant(
    "promise-not-persisted",
    "P01",
    { acceptor: PromisesInMemory },
    "An acceptor keeps its promises in memory only, so after a restart it accepts proposals that it had promised to refuse (Paxos Made Simple §2.2: it must remember them even if it fails and then restarts).",
  ),
  mutant(
    "acceptance-not-persisted",
    "P02",
    { acceptor: AcceptsInMemory },
    "An acceptor stores its promises but not its accepted proposals, so after a restart it reports nothing, and the next proposer uses its own value (Paxos Made Simple §2.2).",
  ),
  mutant(
    "tells-before-it-syncs",
    undefined,
    { acceptor: AnswersBeforeSync },
    "An acceptor does not sync before it answers, so a crash can remove a promise or an acceptance that others have counted (etcd issues 14143, 14370 for Raft's log).",
  ),
  mutant(
    "accepts-below-its-promise",
    undefined,
    { acceptor: AcceptsBelowItsPromise },
    "An acceptor accepts every proposal, even those numbered less than its promise (P1a, often omitted).",
  ),
  mutant(
    "proposes-its-own",
    "P03",
    { proposer: ProposesItsOwn },
    "A proposer issues its own client's value although acceptors have reported others, one of which may be chosen (P2c of Paxos Made Simple).",
  ),
  mutant(
    "adopts-the-lowest",
    undefined,
    { proposer: AdoptsTheLowest },
    "A proposer adopts the lowest-numbered of the reported proposals instead of the highest-numbered, which is the one that may be chosen (P2c).",
  ),
  mutant(
    "shared-numbers",
    "P05",
    { proposer: SharesNumbers },
    "Proposal numbers do not include the proposer, so two proposers can issue different proposals with the same number (Paxos Made Simple §2.5: different proposers choose from disjoint sets of numbers).",
  ),
  mutant(
    "number-used-again",
    undefined,
    { proposer: ForgetsItsNumbers },
    "A proposer keeps its proposal numbers in memory only, so after a restart it issues another proposal with an old number (Paxos Made Simple §2.5: it remembers in stable storage the highest-numbered proposal it has tried to issue).",
  ),
  mutant(
    "half-is-a-quorum",
    "P06",
    { proposer: AsksHalf },
    "A proposer needs promises from only floor(n/2) acceptors, which may not include any that accepted the chosen proposal.",
  ),
  mutant(
    "promises-counted-as-messages",
    "P10",
    { proposer: CountsPromises },
    "A duplicated promise counts twice, so a proposal can be issued without a majority.",
  ),
  mutant(
    "late-promises-count",
    undefined,
    { proposer: CountsLatePromises },
    "A late promise for an earlier proposal counts for the present one, although that acceptor may have accepted another value since (MyPaxos issue 18).",
  ),
  mutant(
    "never-waits-longer",
    undefined,
    { proposer: NeverWaitsLonger },
    "A proposer uses the same timeout for every attempt. If choosing a value takes longer, it replaces its own proposals for ever (Paxos Made Simple §2.4: progress depends on timeouts, and the correct length is unknown).",
    {
      scenario: "paxos-slow-links.yaml",
      why: "needs links on which a prepare request and its promises always take longer than the timeout; on those of the general scenario they usually do not",
    },
  ),
  mutant(
    "acceptances-counted-by-value",
    "P07",
    { learner: CountsValues },
    "A learner counts the acceptors of a value regardless of the proposal number. Two acceptances under different numbers are not a majority for either, and a later proposal may have another value.",
  ),
  mutant(
    "acceptances-counted-as-messages",
    undefined,
    { learner: CountsMessages },
    "A learner counts a duplicated acceptance twice, and considers a value chosen that only one acceptor has accepted.",
  ),
  {
    ...mutant(
      "no-proposal-numbers",
      undefined,
      { ...article, proposer: OverwritesProposals },
      "A proposal replaces the values at all nodes, and the value that more than half of them hold at the moment counts as decided. Without numbers and promises, a second proposer overwrites a decided value (folklore: simplified Paxos classes in introductory articles).",
    ),
  },
  {
    ...mutant(
      "one-acceptance-decides",
      undefined,
      { ...article, proposer: LearnsFromOne },
      "One acceptance is enough to decide, so each proposer decides its own value (folklore: simplified Paxos classes in introductory articles).",
    ),
  },
  {
    ...mutant(
      "never-decides",
      undefined,
      { ...article, proposer: NeverDecides },
      "Searches for a proposal's number in a list of pairs, where it is never found, so nothing is ever decided (folklore: simplified Paxos classes in introductory articles).",
    ),
  },
];
