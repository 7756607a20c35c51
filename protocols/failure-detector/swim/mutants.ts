/** Mutants of SWIM. Each changes one decision. */

import type { Context, Mutant, NodeId, Options } from "../../../harness/protocol.ts";
import type { Result } from "../messages.ts";
import type { Message, Update } from "./messages.ts";
import { Swim } from "./swim.ts";

class NoSuspicion extends Swim {
  protected override awaitRefutation(member: NodeId): void {
    this.ctx.setTimer(`suspicion ${member}`, 0, member);
  }
}

class NeverRefutes extends Swim {
  protected override handleAccusation(): void {}
}

class RefutesWithOldIncarnation extends Swim {
  protected override handleAccusation(update: Update): void {
    const { incarnation } = this;
    super.handleAccusation({ ...update, incarnation: Math.min(update.incarnation, incarnation - 1) });
  }
}

class LastWordCounts extends Swim {
  protected override isNewer(update: Update, known: Update): boolean {
    return update.incarnation >= known.incarnation && update.state !== known.state;
  }
}

class RaisesOthers extends Swim {
  protected override handleUpdate(update: Update): void {
    const known = this.members.get(update.member);
    const isRefuted = known?.state === "suspect" && update.state === "alive" && update.incarnation === known.incarnation;
    super.handleUpdate(isRefuted ? { ...update, incarnation: update.incarnation + 1 } : update);
  }
}

class ForgetsTheDead extends Swim {
  protected override nextTarget(): NodeId | undefined {
    for (let left = this.ctx.peers.length; left > 0; left -= 1) {
      const target = super.nextTarget()!;
      if (this.members.get(target)!.state !== "dead") return target;
    }
    return undefined;
  }
}

class PicksAtRandom extends Swim {
  protected override nextTarget(): NodeId | undefined {
    return this.ctx.peers.length === 0 ? undefined : this.ctx.random.pick(this.ctx.peers);
  }
}

class SkipsIndirectPings extends Swim {
  protected override askHelpers(): void {}
}

class OneSuspicionTimer extends Swim {
  protected override awaitRefutation(member: NodeId): void {
    for (const other of this.members.keys()) this.ctx.cancelTimer(`suspicion ${other}`);
    super.awaitRefutation(member);
  }
}

class KeepsItToItself extends Swim {
  protected override updatesFor(): readonly Update[] {
    return this.gossip.next(undefined);
  }
}

class AnyAnswerCounts extends Swim {
  protected override isCurrent(): boolean {
    return true;
  }
}

const create = (mutant: typeof Swim) => (ctx: Context, options: Options) => new mutant(ctx as Context<Message, Result>, options);

export const mutants: readonly Mutant[] = [
  {
    name: "no-suspicion",
    breaks:
      "Declares a silent member dead at once, as SWIM without its suspicion mechanism does. A slow member has no chance to refute it.",
    create: create(NoSuspicion),
  },
  {
    name: "never-refutes",
    breaks: "Ignores that others suspect it, so that a live member is declared dead for good.",
    create: create(NeverRefutes),
  },
  {
    name: "refutes-without-new-incarnation",
    breaks: "Answers a suspicion with its present incarnation, which does not override the suspicion.",
    create: create(RefutesWithOldIncarnation),
  },
  {
    name: "last-word-counts",
    breaks: "Accepts any update of the same incarnation, so that a late `alive` revives a dead member.",
    create: create(LastWordCounts),
  },
  {
    name: "raises-others-incarnations",
    breaks: "Refutes a suspicion on behalf of another member, with an incarnation that this member has not begun.",
    create: create(RaisesOthers),
  },
  {
    name: "forgets-the-dead",
    breaks:
      "Never pings a dead member again. After a long partition each side considers the other dead, and they never join again (seen with HashiCorp's memberlist, for which Serf added reconnects).",
    create: create(ForgetsTheDead),
  },
  {
    name: "picks-at-random",
    breaks: "Pings a random member each time, not each one in turn. A crash is then noticed eventually, but not within a bound.",
    create: create(PicksAtRandom),
  },
  {
    name: "asks-nobody",
    breaks: "Suspects a member after its own ping failed, without asking others. One broken link between two members is enough.",
    create: create(SkipsIndirectPings),
  },
  {
    name: "one-suspicion-timer",
    breaks: "Has one timer for all suspicions. If two members crash at about the same time, the first is never declared dead.",
    create: create(OneSuspicionTimer),
  },
  {
    name: "does-not-tell-the-suspect",
    breaks: "Spreads a suspicion a limited number of times, and does not repeat it to the suspected member, which may miss it.",
    create: create(KeepsItToItself),
  },
  {
    name: "any-answer-counts",
    breaks: "Mistakes the late answer to an earlier ping for the answer to the present one, which went to another member.",
    create: create(AnyAnswerCounts),
  },
];
