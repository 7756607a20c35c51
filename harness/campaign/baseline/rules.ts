/**
 * The rules that decide whether a failure is known, new or inconclusive. The first that applies decides. They are pure: index.ts explains
 * where their evidence comes from. docs/reference/baseline.md is generated from this table.
 */

import { countOf } from "../../text/count.ts";
import type { Failure } from "../campaign.ts";
import { isWorse } from "../failure-rates.ts";
import { conclusionOf } from "./entries.ts";
import type { FindingNote, LaterFinding, Replay, SeedDoubt } from "./evidence.ts";
import type { FigureChange } from "./figures.ts";
import type { Rates } from "./rates.ts";

/** "inconclusive": it is not shown to be known, and not shown to be new. */
export type BaselineStatus = "new" | "inconclusive" | "known";

/** One thing that a campaign has found, such as a failure or a figure, with all the evidence on it. */
export interface Subject extends Partial<Omit<FindingNote, "kind">> {
  /** Undefined for the verdict of a campaign without a violation. */
  readonly check?: string | undefined;
  /** A finding that follows a known one may have a seed and no failure. A limit or a figure has neither. */
  readonly failure?: Failure;
  /** The path of the baseline, for messages. */
  readonly file: string;
  /** Whether an entry accepts it: see `accepts`. */
  readonly isAccepted: boolean;
  /** Those of the entries that accept it, or else of all entries. */
  readonly replays?: readonly Replay[];
  /** Why only the fields of its entry could be compared, if that is so. */
  readonly weakness?: string | undefined;
  readonly rates?: Rates | undefined;
  readonly figure?: FigureChange;
  /** Whether its seed was not recorded, and the recorded ones give exactly the recorded runs. */
  readonly isOnlyOtherSeed?: boolean;
  /** Whether runs were counted as a known stall after a short wait, although one like them has turned out differently. */
  readonly isRefutedStall?: true;
  /** Whether the entries of its scenario are too old to be compared with it: see `lackSymptoms` and `needsFigures`. */
  readonly isTooOld?: boolean;
  /** Whether another edition has recorded the rate or the figure with which it is compared. */
  readonly isOfOtherEdition?: boolean;
}

export interface BaselineRule {
  readonly name: string;
  readonly status: BaselineStatus;
  /** For the reference: when it applies, and commits on which the gate would be wrong without it. */
  readonly when: string;
  readonly history: string;
  /** What the user does next. Reports print it unless the failure is known. */
  readonly action: string;
  readonly isForOlderFiles?: true;
  /** Returns the reason if the rule applies, or else undefined. The reason is empty for a known failure that needs no remark. */
  reason(subject: Subject): string | undefined;
}

const review = "replay it, and review the commit; if no bug was added, run --update-baseline";
const fixOrRecord = "fix it, or accept it with --update-baseline";
const recordAgain = "record it again with --update-baseline";
const isStale = "the known counterexample is stale: a message or fact that it needs no longer occurs";

/** A consequence is rare if at most so many of the scenario's seeds show it, and at most this share of all failing ones. */
const rare = { seeds: 3, share: 0.1 } as const;

export function isRareConsequence({ seeds, followsHarmfulBug, followsWhenShrunk, mayBeTiming }: LaterFinding): boolean {
  return (
    seeds.own <= rare.seeds && seeds.all <= rare.share * seeds.failing && followsHarmfulBug && followsWhenShrunk && mayBeTiming
  );
}

function ofSeeds(sign: SeedDoubt["sign"]): BaselineRule["reason"] {
  return ({ doubt }) => (doubt?.sign === sign ? doubt.why : undefined);
}

const rules = [
  {
    name: "rare-consequence",
    status: "known",
    when: `The check is not listed, but it fails only after a known bug that is recorded with several checks, also when the run is shrunk. The known failures have other times than before, and it fails in at most ${rare.seeds} of the scenario's seeds and a tenth of the failing ones.`,
    history:
      "A Paxos node forgets its promises, which breaks two invariants. A commit adds a heartbeat, and in one seed the same bug now breaks a third.",
    action: "nothing",
    reason: ({ later }) =>
      later && isRareConsequence(later)
        ? `it follows a known failure in ${countOf(later.seeds.all, "run")}, also when shrunk, and that is known to break other checks`
        : undefined,
  },
  {
    name: "earlier-version",
    status: "inconclusive",
    isForOlderFiles: true,
    when: "The scenario's entries are from 0.11.0 or earlier, and so have no symptoms or no figures. Or they are from another edition of the simulator, and `counterexample-passes`, `more-frequent` or `worse-figures` applies. See [the details](#baselines-of-earlier-versions).",
    history:
      "Only seedquake was upgraded. Its simulator now gives other runs, in which the known bug is three times as frequent.",
    action: "replay it, and if it is a known bug, record it again with --update-baseline",
    reason: reasonOfEarlierVersion,
  },
  {
    name: "unchanged-code",
    status: "inconclusive",
    when: "`unlisted` or `counterexample-passes` applies, but the failing seed is not among the scenario's recorded ones, and those still give exactly the recorded runs.",
    history: "Nothing was committed. A nightly job with other seeds finds an old bug, for which no commit is to blame.",
    action: "replay it, and fix it or record these seeds with --update-baseline",
    reason: ({ isOnlyOtherSeed, isAccepted, replays = [] }) =>
      isOnlyOtherSeed === true && !isAccepted && !replays.some(isOpen)
        ? "it is not shown to be known, but the recorded seeds run exactly as before"
        : undefined,
  },
  {
    name: "unlisted",
    status: "new",
    when: "The baseline has no entry with this scenario, check, error, service and cause. An exceeded limit counts as a check.",
    history:
      "A clock that restarts at 0 is known. A commit loses acknowledged writes, which violates another check in the same runs.",
    action: fixOrRecord,
    reason: ({ isAccepted, replays = [], file }) => (isAccepted || replays.length > 0 ? undefined : `${file} does not list it`),
  },
  {
    name: "counterexample-passes",
    status: "new",
    when: "The check is listed, but its recorded counterexample now passes, also with other timing. The rule does not apply if the failure shrinks to the recorded story, or, after timers have changed, to one with the same signature or most of its steps.",
    history: "A commit fixes the known stale read and drops writes. Both bugs violate linearizability.",
    action: fixOrRecord,
    reason: counterexamplePasses,
  },
  {
    name: "more-frequent",
    status: "new",
    when: "The check fails in at least twice as large a share of the scenario's own seeds as of all recorded ones, and chance does not explain that (Fisher's test, p < 0.001).",
    history: "A stale read in 8 of 40 runs is known. After a commit, all 40 fail.",
    action: fixOrRecord,
    reason: moreFrequent,
  },
  {
    name: "worse-figures",
    status: "new",
    when: "A limit, a row of the standard disruptions, or the share of runs that test something is [clearly worse](#figures-that-count-as-worse).",
    history: "A power cut is known to lose a second of writes. After a commit, it loses all of them.",
    action: fixOrRecord,
    reason: worseFigure,
  },
  {
    name: "new-symptom",
    status: "inconclusive",
    when: "Seeds fail with a symptom that no recorded seed had. One such seed is enough if its shrunk run needs a lost write that the known bug does not need. Otherwise see [the details](#a-new-symptom).",
    history: "A stale read is known. A commit acknowledges writes before it syncs them, and one seed loses a write in a crash.",
    action: review,
    reason: ofSeeds("symptom"),
  },
  {
    name: "worse-seeds",
    status: "inconclusive",
    when: "More than twice as many of the recorded seeds have got worse as better, and either chance does not explain that (sign test, p < 0.002), or the known failures have kept their exact times. A seed is worse if it used to pass, or fails at least a quarter earlier. See [the numbers](#seeds-that-look-worse).",
    history: "A bug drops the second write in 30% of the runs. A commit changes a timer, and drops the third write in 15%.",
    action: review,
    reason: ofSeeds("worse"),
  },
  {
    name: "replaced-seeds",
    status: "inconclusive",
    when: "Most of the recorded failing seeds pass and others fail, although the counterexample passes with the same timers and messages as before.",
    history: "A commit fixes the known bug, and adds one that shrinks to the same story.",
    action: review,
    reason: ofSeeds("replaced"),
  },
  {
    name: "cannot-compare",
    status: "inconclusive",
    when: "The check is listed, but its counterexample can decide nothing. It cannot be loaded; or it passes after a message or fact was renamed, and less than half of the recorded seeds fail as before; or only a shrunk story could tell, and `--shrink none` was given. Stalls that were not confirmed also end here, if a similar run was not a stall.",
    history:
      "A commit renames the message for which a crash in the counterexample waits. The bug is still there, but the counterexample passes.",
    action: `if this is the same bug, ${recordAgain}`,
    reason: ({ isAccepted, replays = [], isRefutedStall, file }) =>
      isRefutedStall
        ? "some runs only looked like the known stall after a short wait, and one like them has turned out differently"
        : isAccepted
          ? undefined
          : whyOpen(replays.filter(isOpen), file),
  },
  {
    name: "untested-regression",
    status: "inconclusive",
    when: "A regression meets only known bugs of other checks, but it is stale apart from them, or a known error ends half of its runs. The rule does not apply once an update has recorded that regression.",
    history:
      "A regression waits for a fact that a commit renames. A known bug fails its runs, which hides that it tests nothing.",
    action: "fix the known bug, or save the regression again",
    reason: ({ untested }) => (untested?.isRecorded === false ? untested.why : undefined),
  },
  {
    name: "listed",
    status: "known",
    when: "No other rule applies.",
    history:
      "A commit changes a timer. Of the 20 recorded failing seeds 10 pass, 12 others fail, and the counterexample still fails.",
    action: "nothing, unless a remark asks for --update-baseline",
    reason: remarkOnKnown,
  },
] as const satisfies readonly BaselineRule[];

export type RuleName = (typeof rules)[number]["name"];
export const baselineRules: readonly (BaselineRule & { readonly name: RuleName })[] = rules;

/** The rule that decides, and its reason. Tests pass other `rules`. */
export function ruleOn(
  subject: Subject,
  rules = baselineRules,
): { readonly rule: (typeof baselineRules)[number]; readonly reason: string } {
  for (const rule of rules) {
    const reason = rule.reason(subject);
    if (reason !== undefined) return { rule, reason };
  }
  throw new Error("the last rule of a baseline must always apply");
}

function counterexamplePasses({ isAccepted, replays = [] }: Subject): string | undefined {
  if (isAccepted || replays.length === 0 || replays.some(isOpen)) return undefined;
  return "the known counterexample no longer fails in the same way, even with other timing";
}

function moreFrequent({ rates, file }: Subject): string | undefined {
  const { now, before, expected } = rates ?? {};
  if (!(now && before && expected && isWorse(expected, now))) return undefined;
  return `it is much more frequent: it is violated in ${now.failed} of ${now.runs} runs; ${file} has ${before.failed} of ${before.runs}`;
}

function worseFigure({ figure }: Subject): string | undefined {
  return figure?.isNew === true ? figure.sentence : undefined;
}

function reasonOfEarlierVersion(subject: Subject): string | undefined {
  const { isTooOld, isOfOtherEdition, isAccepted, replays = [], file } = subject;
  if (isTooOld === true) return `${file} is from an earlier version, which recorded too little to rule out a second bug`;
  const ofCounterexample = replays.some((replay) => replay.isOfOtherEdition) ? counterexamplePasses(subject) : undefined;
  const ofCounts = isOfOtherEdition === true && isAccepted ? (moreFrequent(subject) ?? worseFigure(subject)) : undefined;
  const reason = ofCounterexample ?? ofCounts;
  return reason && `${reason}. But an earlier version recorded it, so the upgrade may be the cause`;
}

function isOpen(replay: Replay): boolean {
  return conclusionOf(replay) === "open";
}

function whyOpen(replays: readonly Replay[], file: string): string | undefined {
  const [replay] = replays;
  if (replay === undefined) return undefined;
  const { result, error } = replay;
  if (typeof result === "object") return `the known counterexample could not be run. The error in ${file}: ${result.error}`;
  if (result !== "stale") return "only its shrunk story could show that it is the known bug, so run it without --shrink none";
  return error === "renamed" ? `it differs from a known failure in a name, and ${isStale}` : isStale;
}

/** Says where the evidence is weak, or the baseline is getting old. */
function remarkOnKnown({ replays = [], weakness, figure, rise, untested }: Subject): string {
  if (rise !== undefined) {
    const range = `seeds ${rise.seeds.baseSeed} to ${rise.seeds.baseSeed + rise.seeds.runs - 1}`;
    return `${rise.now} of the ${range} violate it, and ${rise.before} did; a shift of timing can explain that`;
  }
  const remarks = replays.map(({ result }) => {
    if (result === "stale") return `the recorded seeds still fail as before. But ${isStale}; ${recordAgain}`;
    if (result !== "retimed") return "";
    return `its story resembles the known one. The known counterexample no longer fails, but timers have changed; ${recordAgain}`;
  });
  return remarks.includes("") ? "" : (remarks[0] ?? weakness ?? figure?.sentence ?? untested?.why ?? "");
}
