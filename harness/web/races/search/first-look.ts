/**
 * In a large app, finding the limits of all writes and checking that a rewind restores its state take longer than finding a typical race.
 * So the most suspicious operations are first raced once against themselves. Only wrong data counts here, and the full search follows.
 */

import { checkRewinding } from "../checks/rewinding.ts";
import { GeneratedValues } from "../compare/generated-values.ts";
import type { AppRunner, Experiment } from "../runner/runner.ts";
import { sequenceOf } from "../runner/sequence.ts";
import { Findings, type FindingsContext } from "./findings.ts";
import { type OperationPair, type Races, searchRaces } from "./races.ts";

const minOperations = 20;
const minSuspicion = 2;

export class FirstLook {
  private readonly runner: AppRunner;
  /** Its own, because what is learned after an unchecked rewind must not affect the full search. */
  private readonly findings: Findings;
  private racesSoFar: (() => Races) | undefined;
  private pairs: readonly OperationPair[] = [];

  /** Confirmed findings are added to `target`. */
  constructor(runner: AppRunner, target: Findings, context: FindingsContext) {
    this.runner = runner;
    this.findings = new Findings(runner, new GeneratedValues(), {
      ...context,
      *isWorthConfirming({ kind }, plan) {
        if (kind !== "wrong-data") return false;
        yield* checkRewinding(runner, sequenceOf(plan));
        return runner.rewinds;
      },
      confirmed: (finding) => {
        if (this.findings.all.includes(finding)) target.all.push(finding);
      },
    });
  }

  /** `budget`: in the unit of `AppRunner.cost`. */
  *search(pairs: readonly OperationPair[], budget: number): Experiment<void> {
    const { runner } = this;
    const withItself = pairs.filter(({ first, second }) => first === second);
    this.pairs = pairs;
    if (withItself.length < minOperations || !runner.can.repeatExactly || !runner.rewinds) return;
    const suspicious = withItself
      .filter(({ suspicion = 0 }) => suspicion >= minSuspicion)
      .sort((a, b) => b.suspicion! - a.suspicion!)
      .map(
        (pair): OperationPair => ({
          ...pair,
          *plans() {
            const first = pair.plans(false).next();
            if (first.done !== true && runner.rewinds) yield first.value;
          },
          isGuessed: () => true,
        }),
      );
    yield* searchRaces(runner, suspicious, this.findings, { budget, maxMembers: 2, goesDeeper: false }, (soFar) => {
      this.racesSoFar = soFar;
    });
    // The check of the whole app decides this.
    runner.rewinds = true;
  }

  /** What has been tested when the time runs out. `races`: the state of the full search, if that has begun. */
  addTo(races: Races | undefined): Races {
    const judged = this.racesSoFar?.().pairs.filter(({ status }) => status === "held" || status === "failed") ?? [];
    const untried = { status: "not-tried", interleavings: 0, reason: "the time ran out" } as const;
    const pairs = (races?.pairs ?? this.pairs.map(({ first, second }) => ({ first, second, ...untried }))).map((pair) =>
      pair.status === "not-tried"
        ? (judged.find(({ first, second }) => first === pair.first && second === pair.second) ?? pair)
        : pair,
    );
    return { plans: races?.plans ?? [], pairs, cutShortBy: "time" };
  }
}
