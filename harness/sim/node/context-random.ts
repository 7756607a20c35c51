/** ctx.random: a node's own deterministic random numbers. */

import type { Random } from "../../protocol.ts";
import { below, type CurrentRoots, finish, mix } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import type { ContextChecks } from "./context-checks.ts";
import type { SimNode } from "./node.ts";

/** Where the keys of a node's random numbers come from. */
export interface RandomSource {
  readonly loop: EventLoop;
  readonly random: CurrentRoots;
}

/** The key of a random number: the seed, the node, the millisecond, and the number of random numbers before it in this millisecond. */
export function randomKey({ random, loop }: RandomSource, node: SimNode): number {
  const ms = Math.floor(loop.nowUs / 1000);
  if (node.drawMs !== ms) {
    node.drawMs = ms;
    node.draws = 0;
  }
  return mix(mix(mix(random.roots.nodes, node.key), ms), node.draws++);
}

export class ContextRandom implements Random {
  private readonly context: ContextChecks;
  private readonly source: RandomSource;
  private readonly node: SimNode;

  constructor(context: ContextChecks, source: RandomSource, node: SimNode) {
    this.context = context;
    this.source = source;
    this.node = node;
  }

  integer(min: number, max: number): number {
    this.context.check("random");
    if (!(Number.isSafeInteger(min) && Number.isSafeInteger(max) && min <= max)) {
      const sentence = `called ctx.random.integer(${min}, ${max}); expected two integers, the smaller one first`;
      this.context.refuse(sentence, "wrong-call", { call: "ctx.random.integer", min, max });
    }
    return min + below(this.nextRandom(), max - min + 1);
  }

  real(): number {
    this.context.check("random");
    return this.nextRandom() / 4294967296;
  }

  pick<T>(list: readonly T[]): T {
    this.context.check("random");
    if (list.length === 0)
      this.context.refuse("called ctx.random.pick with an empty list", "wrong-call", { call: "ctx.random.pick" });
    return list[below(this.nextRandom(), list.length)]!;
  }

  shuffle<T>(list: readonly T[]): T[] {
    this.context.check("random");
    const shuffled = [...list];
    for (let last = shuffled.length - 1; last > 0; last--) {
      const other = below(this.nextRandom(), last + 1);
      const kept = shuffled[last]!;
      shuffled[last] = shuffled[other]!;
      shuffled[other] = kept;
    }
    return shuffled;
  }

  private nextRandom(): number {
    return finish(randomKey(this.source, this.node));
  }
}
