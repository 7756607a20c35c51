/**
 * The standard random numbers of a node. They use the same keys as ctx.random: the seed, the node, the millisecond and a counter.
 * But code makes unique ids from these numbers, and among 10,000 hashes of 32 bits, two are equal in one run out of a hundred. So
 * these numbers have a wider state.
 */

import { bytesOf, uuidOf } from "../contract/importing.ts";
import { noteRandomBytes } from "../contract/random-packages.ts";
import { finish, mix, stream } from "../core/chance.ts";
import { randomKey } from "../node/context-random.ts";
import type { Incarnation } from "./incarnation.ts";

export class AmbientRandom {
  private readonly incarnation: Incarnation;
  /** Counts the random numbers that `inspect()` uses. They must not change the random numbers of the handlers. */
  private inspections = 0;

  constructor(incarnation: Incarnation) {
    this.incarnation = incarnation;
  }

  /** Uniform in [0, 1), with 52 bits. */
  fraction(): number {
    const [key, ms, count] = this.nextKey();
    const low = finish(mix(finish(mix(finish(mix(key, count)), ms)), this.incarnation.node.key));
    return (finish(key) * 2 ** 20 + (low >>> 12)) / 2 ** 52;
  }

  uuid(): string {
    return uuidOf([...this.overwrite(new Uint8Array(16))]);
  }

  /** Overwrites an ArrayBuffer or a view of one. `offset` and `size` count its elements, as in `randomFillSync`. */
  fill<Target>(target: Target, offset?: unknown, size?: unknown): Target {
    noteRandomBytes();
    this.overwrite(bytesOf(target, offset, size));
    return target;
  }

  private overwrite(bytes: Uint8Array): Uint8Array {
    const next = stream("bytes", this.incarnation.node.id, ...this.nextKey());
    for (let i = 0, word = 0; i < bytes.length; i++, word >>>= 8) {
      if (i % 4 === 0) word = next();
      bytes[i] = word;
    }
    return bytes;
  }

  /** The key of ctx.random, and the millisecond and the counter that it is a hash of. */
  private nextKey(): [key: number, ms: number, count: number] {
    const { deps, node, isInspected } = this.incarnation;
    if (isInspected) return [mix(node.key, this.inspections++), -1, 0];
    return [randomKey(deps, node), node.drawMs, node.draws];
  }
}
