/** The coverage of servers' code: in how many runs each block ran, and which functions one run has reached. */

import type { CodeMap, ServerActivity } from "../../../sim/servers/activity.ts";

type Reached = NonNullable<ServerActivity["reached"]>;

/** By program: pairs of a number of runs and of how many successive blocks have it. */
export type BlockCountsData = Readonly<Record<string, readonly number[]>>;

export class BlockCounts {
  private readonly counts = new Map<string, number[]>();

  /** By the number of a block. It may be too short, if the last blocks never ran. */
  of(program: string): number[] {
    const counts = this.counts.get(program) ?? [];
    this.counts.set(program, counts);
    return counts;
  }

  add(reached: Reached): void {
    for (const [program, encoded] of Object.entries(reached)) {
      const [bits, counts] = [Buffer.from(encoded, "base64"), this.of(program)];
      for (let block = 0; block < 8 * bits.length; block++) counts[block] = (counts[block] ?? 0) + bitAt(bits, block);
    }
  }

  merge(data: BlockCountsData): void {
    for (const [program, pairs] of Object.entries(data)) {
      const counts = this.of(program);
      for (let [i, block] = [0, 0]; i < pairs.length; i += 2)
        for (const end = block + pairs[i + 1]!; block < end; block++) counts[block] = (counts[block] ?? 0) + pairs[i]!;
    }
  }

  data(): BlockCountsData {
    const encoded = [...this.counts].map(([program, counts]) => {
      const pairs: number[] = [];
      for (const count of counts) {
        if (pairs.at(-2) === count) pairs[pairs.length - 1]!++;
        else pairs.push(count, 1);
      }
      return [program, pairs] as const;
    });
    return Object.fromEntries(encoded.sort(([a], [b]) => (a < b ? -1 : 1)));
  }
}

const bitAt = (bits: Uint8Array, block: number): number => ((bits[block >> 3] ?? 0) >> (block & 7)) & 1;

/** Those of `names` that are functions of which a block has run. */
export function reachedFunctions(maps: readonly CodeMap[], reached: Reached, names: readonly string[]): string[] {
  const found = new Set<string>();
  for (const { program, files } of maps) {
    const bits = Buffer.from(reached[program] ?? "", "base64");
    let first = 0;
    for (const { name, blocks } of files.flatMap(({ functions }) => functions)) {
      if (names.includes(name) && blocks.some((_, i) => bitAt(bits, first + i) === 1)) found.add(name);
      first += blocks.length;
    }
  }
  return [...found];
}
