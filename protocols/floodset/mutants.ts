/** Mutants of FloodSet. Each changes one decision. */

import type { Context, Mutant, NodeId, Options } from "../../harness/protocol.ts";
import { FloodSet, type Instance } from "./floodset.ts";
import type { Message, Value } from "./messages.ts";

class FRounds extends FloodSet {
  protected override rounds(): number {
    return this.f;
  }
}

class FloodsOnce extends FloodSet {
  protected override flood(instance: Instance): void {
    if (instance.round === 1) super.flood(instance);
    else this.beginRound(instance);
  }
}

class FirstValueWins extends FloodSet {
  protected override choose({ values }: Instance): Value {
    return [...values][0]!;
  }
}

class EndsRoundsEarly extends FloodSet {
  private readonly heard = new Map<string, number>();

  override onMessage(from: NodeId, message: Message): void {
    super.onMessage(from, message);
    const instance = this.instances.get(message.key);
    if (instance === undefined || message.type !== "flood") return;
    const heard = (this.heard.get(message.key) ?? 0) + 1;
    const enough = heard === this.ctx.nodes().length - this.f - 1;
    this.heard.set(message.key, enough ? 0 : heard);
    if (enough) this.onRoundOver(instance);
  }
}

class OneDelayARound extends FloodSet {
  protected override beginRound({ key }: Instance): void {
    this.ctx.setTimer(`round ${key}`, this.roundMs / 2, key);
  }
}

class TakesLateInputs extends FloodSet {
  protected override inputLate(instance: Instance, value: Value): void {
    this.ctx.fact("input", { key: instance.key, value });
    instance.values.add(value);
  }
}

class TakesPartAtOnce extends FloodSet {
  protected override waitForRunningDecisions(): void {}
}

class DecisionInMemory extends FloodSet {
  protected override record(): void {}
}

const create = (replacement: typeof FloodSet) => (ctx: Context, options: Options) => new replacement(ctx, options);

export const mutants: readonly Mutant[] = [
  {
    name: "f-rounds",
    breaks:
      "Decides after f rounds. If f servers crash in turn, each while sending to the next one, a value stays hidden from all but one server (the lower bound of Fischer and Lynch, IPL 1982).",
    create: create(FRounds),
    needs: {
      scenario: "mutants/floodset-chain-of-crashes.yaml",
      why: "f servers in a row must crash while sending, each just after it has reached the next one; f is 2 here",
    },
  },
  {
    name: "floods-once",
    breaks:
      "Sends its values in the first round only, so a value that a crashing server sent to a single server is not passed on.",
    create: create(FloodsOnce),
  },
  {
    name: "first-value-wins",
    breaks: "Decides on the first value that it knew, usually its own. All servers must apply the same function to the same set.",
    create: create(FirstValueWins),
  },
  {
    name: "ends-rounds-early",
    breaks:
      "Ends a round as soon as it has received messages from n - f servers, as asynchronous protocols do. A slow server has not crashed, and its values are missed.",
    create: create(EndsRoundsEarly),
  },
  {
    name: "one-delay-a-round",
    breaks:
      "Makes a round only slightly longer than one delay, although servers do not start at the same time. The last message of one server arrives after another has decided.",
    create: create(OneDelayARound),
    needs: {
      scenario: "mutants/floodset-one-round.yaml",
      why: "with f = 0 no further round makes up for late messages; with more rounds, crashes must have used them up",
    },
  },
  {
    name: "takes-late-inputs",
    breaks: "Adds a client's value to its set in any round, even in the last one, after which it sends nothing.",
    create: create(TakesLateInputs),
  },
  {
    name: "takes-part-at-once",
    breaks:
      "A restarted server takes part at once in decisions that were in progress during the crash. The paper's crashed processes stay away.",
    create: create(TakesPartAtOnce),
  },
  {
    name: "decision-in-memory",
    breaks: "Keeps decisions in memory only, so after all servers have restarted in turn they make a new decision.",
    create: create(DecisionInMemory),
    needs: {
      scenario: "mutants/floodset-one-after-another.yaml",
      why: "as long as at most f servers ever crash, the others remember the decision",
    },
  },
];
