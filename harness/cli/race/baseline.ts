/** Compares the findings of `race` with a baseline, which has one entry for each effect on a route. */

import type { BaselineEntry } from "../../campaign/baseline/index.ts";
import { qualifiedCheck } from "../../run/failure/identity.ts";
import { isSameCause } from "../../web/races/checks/causes.ts";
import { causeOf } from "../../web/test-suites/causes.ts";
import { areMirrored, bailKeyOf, signatureOf } from "../../web/test-suites/findings.ts";
import type { RouteEffect, SuiteFinding, SuiteOptions, SuiteResult } from "../../web/test-suites/result.ts";
import { campaignName } from "./campaign.ts";
import { isRaced, testName } from "./summary.ts";

/** Such as "SELECT accounts, then UPDATE accounts". */
function conflictsOf(finding: SuiteFinding): readonly string[] {
  const { conflicts } = causeOf({ ...finding, statements: finding.statements.map((one) => ({ ...one, site: undefined })) });
  return conflicts.length > 0 ? conflicts : ["no conflicting statements"];
}

/** The groups of findings that release 0.5.0 reported as one, because they have the same cause. */
function groupsOf(findings: readonly SuiteFinding[]): SuiteFinding[][] {
  const groups: SuiteFinding[][] = [];
  const isSame = (one: SuiteFinding, other: SuiteFinding): boolean =>
    one.violation.check === other.violation.check &&
    (signatureOf(one) === signatureOf(other)
      ? isSameCause(causeOf(one), causeOf(other)) || isSameCause(causeOf(other), causeOf(one))
      : areMirrored(one, other) && (other.differing ?? []).every((table) => one.differing?.includes(table)));
  for (const finding of findings) {
    const group = groups.find((some) => some.some((one) => isSame(one, finding)));
    if (group === undefined) groups.push([finding]);
    else group.push(finding);
  }
  return groups;
}

export class RaceBaseline {
  private readonly entries: readonly BaselineEntry[];
  private readonly result: SuiteResult;
  private readonly failing: readonly SuiteFinding[];
  private readonly isPartial: boolean;
  private groups: SuiteFinding[][] | undefined;

  /**
   * `entries`: those of the scenario `race`. `failing`: the findings of `result` that fail the command. `isPartial`: the run is one
   * shard, or may have stopped at a finding, so it shows of no entry that it is fixed.
   */
  constructor(entries: readonly BaselineEntry[], result: SuiteResult, failing: readonly SuiteFinding[], isPartial: boolean) {
    this.entries = entries;
    this.result = result;
    this.failing = failing;
    this.isPartial = isPartial;
  }

  /** Those of its effects that no entry accepts. */
  newEffectsOf(finding: SuiteFinding): RouteEffect[] {
    return finding.effects.filter((effect) => !this.entries.some((entry) => this.accepts(entry, finding, effect)));
  }

  /** The entries that were tested in full, and not found. */
  get fixed(): BaselineEntry[] {
    return this.notFound.filter((entry) => !this.isCutShort(entry));
  }

  /** The entries that were not found, but whose route has reached a budget. */
  get undecided(): BaselineEntry[] {
    return this.notFound.filter((entry) => this.isCutShort(entry));
  }

  /** The entries for the failing findings, and those about which this run says nothing. Notes stay. */
  get updated(): BaselineEntry[] {
    const { fixed } = this;
    const kept = this.entries.filter(
      (entry) => entry.signature === undefined || (!fixed.includes(entry) && !this.isFound(entry, this.failing)),
    );
    const found = this.failing.flatMap((finding) =>
      finding.effects.map((effect): BaselineEntry => {
        const note = this.entries.find((entry) => entry.note !== undefined && this.accepts(entry, finding, effect))?.note;
        const tests = [...new Set(effect.tests.map(testName))];
        const kind = { scenario: campaignName, verdict: "violation", check: qualifiedCheck(finding.violation) } as const;
        return { ...kind, signature: effect.route, effect: effect.name, tests, ...(note !== undefined && { note }) };
      }),
    );
    return [...kept, ...found];
  }

  /** A finding that does not fail counts as found, since a few tests may not show that its table holds data. */
  private get notFound(): BaselineEntry[] {
    return this.entries.filter((entry) => this.wasTested(entry) && !this.isFound(entry, this.result.findings));
  }

  private isCutShort({ signature }: BaselineEntry): boolean {
    return this.result.cutShort.includes(signature!);
  }

  /** An entry of an earlier release names no tests, so only its route can be checked. */
  private wasTested({ signature, tests = [] }: BaselineEntry): boolean {
    const { problem, isInterrupted, coverage, testsWithRequests } = this.result;
    const haveMet = testsWithRequests.some((ran) => tests.every((test) => ran.some((one) => testName(one) === test)));
    return !this.isPartial && problem === undefined && !isInterrupted && isRaced(coverage, signature) && haveMet;
  }

  private isFound(entry: BaselineEntry, findings: readonly SuiteFinding[]): boolean {
    return findings.some((finding) => finding.effects.some((effect) => this.accepts(entry, finding, effect)));
  }

  private accepts(entry: BaselineEntry, finding: SuiteFinding, { route, name }: RouteEffect): boolean {
    if (entry.verdict !== "violation" || entry.check !== qualifiedCheck(finding.violation)) return false;
    if (entry.signature === undefined) return true;
    return entry.effect === undefined ? this.acceptsCause(entry, finding) : entry.signature === route && entry.effect === name;
  }

  /** For an entry of an earlier release. Two causes can read alike, so it lists a conflict once for each cause on the route that has it. */
  private acceptsCause({ signature, cause }: BaselineEntry, finding: SuiteFinding): boolean {
    const isOnRoute = ({ effects }: SuiteFinding): boolean => effects.some(({ route }) => route === signature);
    this.groups ??= groupsOf(this.failing);
    const { groups } = this;
    const own = (groups.find((group) => group.includes(finding)) ?? [finding]).filter(isOnRoute);
    const isListed = (conflict: string): boolean => {
      const found = groups.filter((group) => group.some((one) => isOnRoute(one) && conflictsOf(one).includes(conflict)));
      return cause!.filter((one) => one === conflict).length >= Math.max(1, found.length);
    };
    // Of a race between two routes, the statements of only one are known. Those of the other must at least name the table.
    const tablesIn = (conflict: string): string[] => conflict.split(", then ").flatMap((one) => one.split(/,? /).slice(1));
    const isOnListedTable = (conflict: string): boolean =>
      tablesIn(conflict.split(", then ")[0]!).some((table) => cause!.flatMap(tablesIn).includes(table));
    const matches = (one: SuiteFinding): boolean =>
      signatureOf(one) === signature ? conflictsOf(one).every(isListed) : conflictsOf(one).some(isOnListedTable);
    return own.some((one) => cause === undefined || matches(one));
  }
}

/** An entry without a route accepts every finding of its check, so a run that stopped at one would pass with tests left out. */
export function bailOf(entries: readonly BaselineEntry[]): SuiteOptions["bail"] {
  if (entries.some(({ signature }) => signature === undefined)) return undefined;
  return { known: entries.map(({ signature, effect }) => bailKeyOf(signature!, effect)) };
}
