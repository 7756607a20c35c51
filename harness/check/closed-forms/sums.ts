/**
 * Orders the history of a counter that only grows, by different amounts.
 *
 * The problem: an addition that timed out may take effect at any later time, or never. After an outage there are dozens of those, and the
 * general search tries their subsets in all orders. Choosing among them is the subset sum problem, so some search remains, but a small one.
 *
 * Terms:
 * - A *level* is a sum that was read, with all reads that returned it. The counter only grows, so the levels come in ascending order.
 * - A *cut* is the set of completed additions that come before the reads of a level.
 * - A *step* leads from a cut of one level to a cut of the next. Its *remainder* is the part of their difference that timed-out additions
 *   must supply.
 *
 * The first phase lists all cuts and steps that real time allows, and only demands that enough had timed out in total. If no cut reaches the
 * last level, the history is invalid. The second phase follows the steps that do reach it, and chooses timed-out additions for each
 * remainder. Those of one amount differ only in when they began, so the earliest is always taken, and a count for each amount describes the choice.
 *
 * Example: "add 3" and "add 2" time out, "add 1" completes, and two reads then return 3 and 6. The cut of both levels is {add 1}, and the
 * remainders are 2 and 3. Had the second read returned 7, the first phase would have failed. Had it returned 5, the second would.
 */

import type { Columns } from "./form.ts";

/** The work that one history may take, apart from that for each of its operations. */
const maxWork = 500_000;
const workPerOperation = 100;
/** Each amount is one level of a recursion. */
const maxAmounts = 1_000;

/** Every array of operations is in order of invocation. */
interface Level {
  readonly sum: number;
  readonly reads: readonly number[];
  /** The first return among the reads of this level and of all higher ones. */
  readonly deadline: number;
}

/** The completed additions before the index `next`, without those that are `skipped`. */
interface Subset {
  readonly next: number;
  readonly skipped: readonly number[];
  readonly sum: number;
}

interface Cut extends Subset {
  readonly id: number;
  /** -1 before the first level. */
  readonly level: number;
  /** Only the timed-out additions that began before this rank can come before the reads of the level. */
  readonly deadline: number;
  steps: Step[];
}

interface Step {
  readonly to: Cut;
  readonly added: readonly number[];
  readonly remainder: number;
}

/** A step with the number of timed-out additions of each amount that have taken effect after it. */
interface Choice {
  readonly step: Step;
  readonly used: readonly number[];
}

/**
 * `x` of the columns has the amount of each addition, which is not negative, and the sum of each read. The result is an order that explains
 * all reads, or "undecided" if finding one takes too much work.
 */
export function orderSums(
  columns: Columns,
  additions: readonly number[],
  reads: readonly number[],
): Int32Array | "invalid" | "undecided" {
  const search = new SumSearch(columns, additions, reads);
  if (search.amounts.length > maxAmounts) return "undecided";
  return search.run() ?? (search.work < 0 ? "undecided" : "invalid");
}

class SumSearch {
  /** The work that is left. */
  work: number;
  /** The timed-out additions by amount, the largest first: the small ones fit more remainders, so they are saved for later. */
  readonly amounts: readonly { readonly amount: number; readonly additions: readonly number[] }[];
  private readonly columns: Columns;
  private readonly completed: readonly number[];
  /** By index: the first return among the completed additions from there on. */
  private readonly firstReturns: Float64Array;
  private readonly levels: readonly Level[];
  private cutCount = 0;

  constructor(columns: Columns, additions: readonly number[], reads: readonly number[]) {
    const { ret, end, size } = columns;
    const x = columns.x!;
    this.columns = columns;
    this.work = maxWork + workPerOperation * size;
    this.completed = additions.filter((i) => ret[i] !== end);
    this.firstReturns = new Float64Array(this.completed.length + 1).fill(Infinity);
    for (let n = this.completed.length - 1; n >= 0; n--)
      this.firstReturns[n] = Math.min(ret[this.completed[n]!]!, this.firstReturns[n + 1]!);
    const descending = (some: readonly number[]): [number, number[]][] =>
      [...Map.groupBy(some, (i) => x[i]!)].sort(([a], [b]) => b - a);
    this.amounts = descending(additions.filter((i) => ret[i] === end && x[i]! > 0)).map(([amount, own]) => ({
      amount,
      additions: own,
    }));
    let deadline = Infinity;
    this.levels = descending(reads)
      .map(([sum, own]) => {
        for (const i of own) deadline = Math.min(deadline, ret[i]!);
        return { sum, reads: own, deadline };
      })
      .reverse();
  }

  run(): Int32Array | undefined {
    if (!this.levels.every(({ sum }) => Number.isSafeInteger(sum) && sum >= 0)) return undefined;
    const start: Cut = { id: this.cutCount++, level: -1, next: 0, skipped: [], sum: 0, deadline: 0, steps: [] };
    const layers = [[start]];
    for (let level = 0; level < this.levels.length; level++) layers.push(this.cutsAfter(layers[level]!, level));
    const last = this.levels.length - 1;
    for (const cut of layers.flat().reverse()) cut.steps = cut.steps.filter(({ to }) => to.level === last || to.steps.length > 0);
    const choices = this.choose(start);
    return choices && this.orderOf(start, choices);
  }

  /** Returns the cuts of a level, and gives those of the level before it their steps. */
  private cutsAfter(earlier: readonly Cut[], level: number): Cut[] {
    const { sum, reads } = this.levels[level]!;
    const difference = sum - (this.levels[level - 1]?.sum ?? 0);
    const lastInvocation = this.columns.inv[reads.at(-1)!]!;
    if (lastInvocation > (this.levels[level + 1]?.deadline ?? Infinity)) return [];
    const cuts = new Map<string, Cut>();
    for (const from of earlier) {
      for (const [subset, added] of this.extensions(from, from.sum + difference, this.levels[level]!.deadline)) {
        const firstReturn = this.firstReturnOutside(subset);
        if (firstReturn < lastInvocation) continue;
        const deadline = Math.min(firstReturn, this.levels[level]!.deadline);
        const available = this.amounts.reduce((total, { amount }, n) => total + amount * this.countBegun(n, deadline), 0);
        if (subset.sum + available < sum) continue;
        const key = `${subset.next} ${subset.skipped}`;
        const to = cuts.get(key) ?? { ...subset, id: this.cutCount++, level, deadline, steps: [] };
        cuts.set(key, to);
        from.steps.push({ to, added: listOf(added), remainder: difference - (subset.sum - from.sum) });
      }
    }
    return [...cuts.values()];
  }

  /** Each way to add completed additions that began before `deadline`, up to `maxSum`, without passing over one that had returned. */
  private *extensions(from: Subset, maxSum: number, deadline: number): Generator<readonly [Subset, Added]> {
    const { inv, ret } = this.columns;
    // `decided` counts the additions that `from` had skipped. `limit` is the first return among those that are left out.
    const agenda = [{ ...from, skipped: [] as readonly number[], decided: 0, limit: deadline, added: undefined as Added }];
    for (let top = agenda.pop(); top !== undefined && this.work-- >= 0; top = agenda.pop()) {
      const isOld = top.decided < from.skipped.length;
      const i = isOld ? from.skipped[top.decided] : this.completed[top.next];
      if (i === undefined || inv[i]! > top.limit) {
        // Additions that are skipped at the end belong to the rest, so that equal subsets have one form.
        const skipped = [...top.skipped, ...from.skipped.slice(top.decided)];
        let { next } = top;
        for (; next > 0 && skipped.at(-1) === this.completed[next - 1]; next--) skipped.pop();
        yield [{ next, skipped, sum: top.sum }, top.added];
        continue;
      }
      const after = { ...top, decided: top.decided + Number(isOld), next: top.next + Number(!isOld) };
      agenda.push({ ...after, skipped: [...top.skipped, i], limit: Math.min(top.limit, ret[i]!) });
      const sum = top.sum + this.columns.x![i]!;
      if (sum <= maxSum) agenda.push({ ...after, sum, added: { last: i, before: top.added } });
    }
  }

  private firstReturnOutside({ next, skipped }: Subset): number {
    return skipped.reduce((first, i) => Math.min(first, this.columns.ret[i]!), this.firstReturns[next]!);
  }

  /** How many timed-out additions of one amount had begun before a rank. */
  private countBegun(amountIndex: number, rank: number): number {
    const { additions } = this.amounts[amountIndex]!;
    let [low, high] = [0, additions.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.columns.inv[additions[middle]!]! < rank) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** A depth-first search, without recursion, because a history may have very many levels. */
  private choose(start: Cut): Choice[] | undefined {
    const visited = new Set<string>();
    const path: Choice[] = [];
    const agenda = [
      this.choicesAt(
        start,
        this.amounts.map(() => 0),
      ),
    ];
    while (path.length < this.levels.length) {
      const top = agenda.at(-1);
      if (top === undefined) return undefined;
      const { done, value } = top.next();
      if (done === true) {
        agenda.pop();
        path.pop();
        continue;
      }
      const key = `${value.step.to.id} ${value.used}`;
      if (visited.has(key)) continue;
      visited.add(key);
      path.push(value);
      agenda.push(this.choicesAt(value.step.to, value.used));
    }
    return path;
  }

  private *choicesAt(cut: Cut, used: readonly number[]): Generator<Choice, undefined> {
    for (const step of cut.steps) {
      const left = used.map((count, n) => this.countBegun(n, step.to.deadline) - count);
      const total = left.reduce((sum, count, n) => sum + count * this.amounts[n]!.amount, 0);
      for (const taken of this.combinations(step.remainder, left, 0, total))
        yield { step, used: used.map((count, n) => count + (taken[n] ?? 0)) };
    }
  }

  /** The counts of the amounts from index `n` on that add up to `remainder`. `total` is the sum of all that are `left` of them. */
  private *combinations(remainder: number, left: readonly number[], n: number, total: number): Generator<readonly number[]> {
    if (this.work-- < 0) return;
    if (remainder === 0) yield [];
    if (remainder === 0 || remainder > total) return;
    const { amount } = this.amounts[n]!;
    const smaller = total - amount * left[n]!;
    for (
      let count = Math.min(left[n]!, Math.floor(remainder / amount));
      count >= 0 && count * amount + smaller >= remainder;
      count--
    )
      for (const rest of this.combinations(remainder - count * amount, left, n + 1, smaller)) yield [count, ...rest];
  }

  private orderOf(start: Cut, choices: readonly Choice[]): Int32Array {
    const blocks = choices.map(({ step, used }, level) => {
      const before = choices[level - 1]?.used;
      const timedOut = this.amounts.flatMap(({ additions }, n) => additions.slice(before?.[n] ?? 0, used[n]));
      return [...[...step.added, ...timedOut].sort((a, b) => a - b), ...this.levels[level]!.reads];
    });
    const { next, skipped } = choices.at(-1)?.step.to ?? start;
    return Int32Array.from([...blocks.flat(), ...skipped, ...this.completed.slice(next)]);
  }
}

/** A linked list, so that a long run of additions is not copied at each of them. */
type Added = { readonly last: number; readonly before: Added } | undefined;

function listOf(added: Added): number[] {
  const list: number[] = [];
  for (let link = added; link !== undefined; link = link.before) list.push(link.last);
  return list;
}
