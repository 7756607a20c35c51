/** Mutants of Ben-Or's protocol. Each changes one decision. */

import type { Context, Mutant, NodeId, Options } from "../../harness/protocol.ts";
import { BenOr, type Entry, type Instance } from "./ben-or.ts";
import { count, type Message, type Received, type Step, type Value } from "./messages.ts";

class MajorityOfThoseHeard extends BenOr {
  protected override isMajority(reports: number, received: Received): boolean {
    return reports > received.size / 2;
  }
}

class HalfIsAMajority extends BenOr {
  protected override isMajority(reports: number): boolean {
    return reports >= this.n / 2;
  }
}

class DecidesOnT extends BenOr {
  protected override decides(proposals: number): boolean {
    return proposals >= this.t;
  }
}

class DecidesOnReports extends BenOr {
  protected override onReports(instance: Instance, received: Received): void {
    const value = ([0, 1] as const).find((value) => this.isMajority(count(received, value), received));
    if (value === undefined) super.onReports(instance, received);
    else this.decide(instance, value, instance.round);
  }
}

class FlipsAlways extends BenOr {
  protected override choose(instance: Instance): Value {
    return super.choose(instance, undefined);
  }
}

class KeepsItsValue extends BenOr {
  protected override choose(instance: Instance, proposed: Value | undefined): Value {
    return proposed ?? instance.value;
  }
}

class MixesRounds extends BenOr {
  protected override stepOf({ type }: Pick<Step, "type">): string {
    return type;
  }
}

class CountsMessages extends BenOr {
  protected override countedAs(from: NodeId, received: Received): NodeId {
    return `${from} ${received.size}`;
  }
}

class SaysBeforeItPersists extends BenOr {
  protected override persistAndBroadcast(sent: Step): void {
    this.ctx.broadcast(sent);
    this.persist(sent);
  }
}

class ForgetsInACrash extends BenOr {
  protected override recover(): Entry[] {
    return [];
  }
}

class SilentOnceDecided extends BenOr {
  protected override answerWith(from: NodeId, message: Message): void {
    if (message.type !== "decided") super.answerWith(from, message);
  }
}

class LeavesThoseBehind extends BenOr {
  protected override onBehind(): void {}
}

class SaysItOnce extends BenOr {
  protected override repeat(): void {}
}

const create = (replacement: typeof BenOr) => (ctx: Context, options: Options) => new replacement(ctx, options);

const fourServers = (why: string): NonNullable<Mutant["needs"]> => ({ scenario: "mutants/ben-or-four-servers.yaml", why });
const oneBehind = (why: string): NonNullable<Mutant["needs"]> => ({ scenario: "mutants/ben-or-one-behind.yaml", why });

export const mutants: readonly Mutant[] = [
  {
    name: "majority-of-those-heard",
    breaks:
      "Proposes the majority of the reports that it has received instead of a majority of all servers. Two of five servers are a majority of three reports, so both values can be proposed in one round.",
    create: create(MajorityOfThoseHeard),
  },
  {
    name: "half-is-a-majority",
    breaks:
      "With an even number of servers, half of them count as a majority, so both values can be proposed in one round (raft-java issue 21).",
    create: create(HalfIsAMajority),
    needs: fourServers("needs an even number of servers"),
  },
  {
    name: "decides-on-t",
    breaks:
      "Decides on t proposals instead of more than t. The n - t other servers may have received none of them and flip their coins.",
    create: create(DecidesOnT),
  },
  {
    name: "decides-on-reports",
    breaks:
      "Decides on a majority of reports without the second step of the round, although no other server may have seen that majority.",
    create: create(DecidesOnReports),
  },
  {
    name: "flips-always",
    breaks:
      "Flips a coin in every round that does not decide, even after receiving a proposal on which another server may have decided (omits step 3 (a) of the paper).",
    create: create(FlipsAlways),
  },
  {
    name: "keeps-its-value",
    breaks:
      "Keeps its value where the paper flips a coin, which makes the protocol deterministic: two servers against two can continue for ever (Fischer, Lynch, Paterson, JACM 1985).",
    create: create(KeepsItsValue),
    needs: fourServers(
      "with an odd number of servers, a round can decide by chance, when the servers of the majority receive each other's reports",
    ),
  },
  {
    name: "mixes-rounds",
    breaks: "Counts messages without checking their round, so a late message of an old round counts in the current one.",
    create: create(MixesRounds),
  },
  {
    name: "counts-messages",
    breaks: "Counts messages instead of servers, so a duplicated or repeated message counts twice (votes in akka-raft).",
    create: create(CountsMessages),
  },
  {
    name: "says-before-it-persists",
    breaks: "Sends before it writes to disk, so after a crash in between it can send another value in the same step.",
    create: create(SaysBeforeItPersists),
  },
  {
    name: "forgets-in-a-crash",
    breaks:
      "Restarts without its data and takes part again, so it can send two values in one round. The paper's processes never restart.",
    create: create(ForgetsInACrash),
  },
  {
    name: "silent-once-decided",
    breaks:
      "Sends its decision once and then nothing, so a server that missed it waits for ever. The paper's processes continue after deciding.",
    create: create(SilentOnceDecided),
    needs: oneBehind(
      "in the general scenario another server answers the client; here the client waits for the one that it has asked",
    ),
  },
  {
    name: "leaves-those-behind",
    breaks: "Repeats only the messages of its own round, so servers in different rounds wait for each other for ever.",
    create: create(LeavesThoseBehind),
    needs: oneBehind("five servers are in three different rounds only after many lost messages"),
  },
  {
    name: "says-it-once",
    breaks: "Never repeats a message, although messages can be lost. The paper's network delivers every message eventually.",
    create: create(SaysItOnce),
    needs: oneBehind(
      "in the general scenario another server answers the client; here the client waits for the one that it has asked",
    ),
  },
];
