/** What a history of commits has done so far, and which exit statuses the gate may have then. */

import type { Bug, Edit } from "./store.ts";

export const forms = ["all", "other seeds", "bail", "changed", "shards", "last failed", "regressions"] as const;

export interface Gate {
  readonly form: (typeof forms)[number];
  readonly hasBaseline: boolean;
}

/** The bugs that the scenario's own seeds and the other seeds show, if each is alone. */
export type Visible = Readonly<Record<"own" | "other", readonly Bug[]>>;

interface Code {
  readonly bugs: readonly Bug[];
  readonly edits: readonly Edit[];
  /** The bugs that have a saved regression. */
  readonly regressions: readonly Bug[];
}

const [green, red, inconclusive] = [0, 1, 3];
const isSame = (one: readonly string[], other: readonly string[]): boolean => one.toSorted().join() === other.toSorted().join();

export class Model {
  code: Code = { bugs: [], edits: [], regressions: [] };
  baseline: (Code & { readonly known: readonly Bug[] }) | undefined;
  /** If the last command was not green: bugs of which at least one has caused that, or none if that is not known. */
  lastFailed: readonly Bug[] | undefined;
  readonly visible: Visible;

  constructor(visible: Visible) {
    this.visible = visible;
  }

  /** The active bugs that a gate of this form runs into. */
  shown(form: Gate["form"]): Bug[] {
    const bySeeds = form === "regressions" ? [] : this.visible[form === "other seeds" ? "other" : "own"];
    return this.code.bugs.filter((bug) => bySeeds.includes(bug) || this.code.regressions.includes(bug));
  }

  /** The bugs because of which the gate must not be green. */
  culprits({ form, hasBaseline }: Gate): readonly Bug[] {
    const isNew = (bug: Bug): boolean => this.code.bugs.includes(bug) && !(hasBaseline && this.baseline!.known.includes(bug));
    if (form !== "last failed" || this.lastFailed === undefined) return this.shown(form).filter(isNew);
    return this.lastFailed.every(isNew) ? this.lastFailed : [];
  }

  allowed(gate: Gate): number[] {
    const { bugs, edits, regressions } = this.code;
    const { form, hasBaseline } = gate;
    if (this.culprits(gate).length > 0) return hasBaseline || regressions.length > 0 ? [red, inconclusive] : [red];
    // The variations of a regression and the seeds of an earlier failure may show any bug, and a renamed message makes them stale.
    const repeatsFailures = regressions.length > 0 || (form === "last failed" && this.lastFailed !== undefined);
    const baseline = hasBaseline ? this.baseline : undefined;
    const hasSameRuns = baseline !== undefined && form !== "other seeds" && isSame(baseline.bugs, bugs);
    const isRecorded = hasSameRuns && isSame(baseline.edits, edits) && isSame(baseline.regressions, regressions);
    if (isRecorded && form !== "last failed") return [green];
    if (repeatsFailures) return bugs.length > 0 ? [green, red, inconclusive] : [green, inconclusive];
    if (this.shown(form).length === 0) return [green];
    // Only known bugs are left. They are never new, but the evidence may not be enough to recognise them.
    return hasSameRuns && baseline.edits.includes("renamed") === edits.includes("renamed") ? [green] : [green, inconclusive];
  }
}
