/** The options --baseline and --update-baseline: the baseline is read before the run, and written after it on request. */

import { existsSync } from "node:fs";
import { examineCampaign } from "../../campaign/baseline/collect/index.ts";
import { inheritedEntries, withAllVariations, withUntestedNote } from "../../campaign/baseline/collect/regressions.ts";
import { runnerOn } from "../../campaign/baseline/collect/runner.ts";
import { mergeUpdates } from "../../campaign/baseline/concurrent-updates.ts";
import { withCurrentLimits } from "../../campaign/baseline/editions.ts";
import { isUnjudged } from "../../campaign/baseline/figures.ts";
import {
  type BaselineEntry,
  baselineText,
  compareWithBaseline,
  describeBaselineEntry,
  isFailureEntry,
  isKnown,
  readBaseline,
  rulingsOf,
  updateBaseline,
} from "../../campaign/baseline/index.ts";
import { remasked } from "../../campaign/baseline/unmasked-causes.ts";
import { whyKept } from "../../campaign/baseline/update.ts";
import type { Campaign, Failure } from "../../campaign/campaign.ts";
import type { Executor } from "../../campaign/executors/executor.ts";
import type { CampaignOptions } from "../../campaign/options.ts";
import { readText } from "../../project/load.ts";
import { updateFile } from "../../project/write-file.ts";
import { causesOf, qualifiedCheck } from "../../run/failure/identity.ts";
import { secretsOf } from "../../run/secrets.ts";
import { type Catalogue, fullName } from "../../scenario/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { UsageError } from "../usage.ts";

export interface BaselineFlags {
  readonly baseline?: string;
  readonly updateBaseline?: boolean;
  readonly bail?: boolean;
  readonly shard?: string;
}

export class BaselineGate {
  private readonly file: string | undefined;
  private readonly bail: boolean;
  /** Whether this command updates the baseline. */
  readonly isUpdate: boolean;
  private entries: readonly BaselineEntry[] = [];
  /** The entries as the file had them when this command last read it. */
  private stored: readonly BaselineEntry[] = [];

  /** Reads it. @throws UsageError, BaselineError */
  constructor({ baseline, updateBaseline, bail, shard }: BaselineFlags) {
    this.file = baseline?.replaceAll("\\", "/");
    this.bail = bail === true;
    this.isUpdate = updateBaseline === true;
    if (updateBaseline === true && this.file === undefined)
      throw new UsageError(
        "--update-baseline: expected --baseline <file> as well, found none; add for example --baseline scenarios/baseline.json",
        "update-baseline",
      );
    if (updateBaseline === true && (this.bail || shard !== undefined))
      throw new UsageError(
        `--update-baseline with ${this.bail ? "--bail" : "--shard"}: only some of the failures would be found; remove ${this.bail ? "--bail" : "--shard"}`,
        "update-baseline",
      );
    if (this.file === undefined) return;
    if (existsSync(this.file)) this.entries = readBaseline(readText(this.file), this.file);
    else if (updateBaseline !== true)
      throw new UsageError(`--baseline ${this.file}: there is no such file; add --update-baseline to create it`, "baseline-file");
    this.stored = this.entries;
  }

  /**
   * The campaign with the evidence on whether its failures are the known ones. That takes a few further runs. `options` apply to a
   * regression that runs again.
   */
  async examine(
    ran: Campaign,
    executor: Executor,
    catalogue: Catalogue,
    interrupted: () => boolean,
    options: Pick<CampaignOptions, "shrink" | "futures" | "explains" | "twice"> = {},
  ): Promise<Campaign> {
    if (this.file === undefined) return ran;
    const runner = runnerOn(executor, catalogue, interrupted);
    const hasMetKnownBug = this.hasMetKnownBug(ran);
    const campaign = hasMetKnownBug ? await withAllVariations(runner, ran, options) : ran;
    this.migrateEntries(campaign, catalogue);
    const own = this.entriesOf(fullName(campaign.scenario));
    const known = [...own, ...this.inheritedBy(campaign)];
    const examined = await examineCampaign(runner, campaign, known, this.isUpdate);
    if (!hasMetKnownBug || this.isUpdate || !this.lets(examined)) return examined;
    // Code that has not changed since the update must pass.
    return withUntestedNote(runner, examined, own.length > 0);
  }

  /** Whether a regression has ended at a violation of a check that is listed, or is about to be. */
  private hasMetKnownBug(campaign: Campaign): boolean {
    const { scenario, verdict, failures } = campaign;
    if (scenario.regression !== true || verdict !== "violation") return false;
    // An entry without seeds was recorded from the first failing variation alone.
    const own = this.entriesOf(fullName(scenario)).filter(({ seeds }) => seeds !== undefined);
    const listed = [...own, ...this.inheritedBy(campaign)].map(({ check }) => check);
    return this.isUpdate || failures.some(({ violation }) => listed.includes(qualifiedCheck(violation)));
  }

  /** An update gives a regression its own entries, because those of its scenario are about to change. */
  private inheritedBy(campaign: Campaign): BaselineEntry[] {
    return this.isUpdate ? [] : inheritedEntries(campaign, this.entries);
  }

  private withInherited(campaigns: readonly Campaign[]): BaselineEntry[] {
    return [...this.entries, ...campaigns.flatMap((campaign) => this.inheritedBy(campaign))];
  }

  /** Gives older entries today's names of limits, and masks the passwords that they quote as in this campaign's failures. */
  private migrateEntries({ scenario, failures }: Campaign, catalogue: Catalogue): void {
    const secrets = secretsOf(scenario, catalogue).all;
    const found = failures.flatMap(({ violation }) => causesOf(violation));
    this.entries = this.entries.map((entry) =>
      entry.scenario === fullName(scenario) ? remasked(withCurrentLimits(entry, scenario), found, secrets) : entry,
    );
  }

  /** The comparison with the baseline, for reports. */
  setting(campaigns: readonly Campaign[]): { readonly baseline?: ReturnType<typeof compareWithBaseline> } {
    if (this.file === undefined) return {};
    return { baseline: compareWithBaseline(this.file, campaigns, this.withInherited(campaigns), this.bail) };
  }

  /** The failures of a campaign that are known or inconclusive, however often they occur. An update makes all known, and lists none. */
  maybeKnownIn(campaign: Campaign): Failure[] {
    const rulings = this.isUpdate ? [] : rulingsOf(campaign, this.withInherited([campaign]), this.file, true);
    return rulings.flatMap(({ failure, status }) => (status === "new" ? [] : (failure ?? [])));
  }

  /** Whether the campaign is as expected, or its failures are in the baseline. */
  lets(campaign: Campaign): boolean {
    return campaign.verdict === "as expected" || isKnown(campaign, this.withInherited([campaign]));
  }

  /** Whether a scenario ends at its first failure. One with known failures does not, as a new one may follow. */
  bails(scenario: Scenario): boolean {
    return this.bail && !this.entriesOf(fullName(scenario)).some(isFailureEntry);
  }

  entriesOf(scenario: string): BaselineEntry[] {
    return this.entries.filter((entry) => entry.scenario === scenario);
  }

  /** Writes the baseline and returns the changes as lines. `own`: entries that the caller has matched itself, for the scenario `race`. */
  update(
    campaigns: readonly Campaign[],
    own?: { readonly scenario: string; readonly entries: readonly BaselineEntry[] },
  ): string[] {
    const file = this.file!;
    const before = linesOf(this.entries.filter(isFailureEntry));
    const others = this.entries.filter(({ scenario }) => scenario !== own?.scenario);
    const entries = updateBaseline([...others, ...(own?.entries ?? [])], campaigns);
    const isSame = baselineText(entries) === baselineText(this.entries);
    const failures = entries.filter(isFailureEntry);
    const after = linesOf(failures);
    const kept = others.flatMap((entry) => {
      const why = whyKept(entry, campaigns)?.why;
      return why === undefined ? [] : `  kept ${describeBaselineEntry(entry)}, because ${why}`;
    });
    updateFile(file, (text) => {
      const theirs = text === undefined ? [] : readBaseline(text, file);
      return baselineText(mergeUpdates({ base: this.stored, ours: entries, theirs }, file));
    });
    this.entries = entries;
    this.stored = entries;
    const added = [...after].filter(([key]) => !before.has(key)).map(([, line]) => `  + ${line}`);
    const gone = [...before].filter(([key]) => !after.has(key)).map(([, line]) => `  - ${line}`);
    const same = isSame ? "unchanged" : "counts or counterexamples updated";
    const how = added.length + gone.length === 0 ? same : `${added.length} added, ${gone.length} removed`;
    const skipped = campaigns
      .filter((campaign) => campaign.coverage?.cutShort === true || isUnjudged(campaign))
      .map((campaign) => {
        const why = isUnjudged(campaign) ? "no run was judged" : "--time ended its search";
        return `  not updated for ${fullName(campaign.scenario)}, because ${why}`;
      });
    return [
      `${file}: ${failures.length} known ${failures.length === 1 ? "failure" : "failures"}, ${how}`,
      ...added,
      ...gone,
      ...kept,
      ...skipped,
      ...notRunLines(failures, [...campaigns.map(({ scenario }) => fullName(scenario)), own?.scenario]),
    ];
  }
}

/** An update keeps the entries of scenarios that did not run. It cannot tell whether those still exist, so it names them. */
function notRunLines(entries: readonly BaselineEntry[], ran: readonly (string | undefined)[]): string[] {
  const names = [...new Set(entries.map(({ scenario }) => scenario))].filter((name) => !ran.includes(name));
  if (names.length === 0) return [];
  return [
    `  kept the entries of ${names.join(", ")}, which did not run. If you have deleted or renamed a scenario, delete its lines`,
  ];
}

/** The description of each entry. The keys also tell entries apart that differ only in the part of the signature that is not printed. */
function linesOf(entries: readonly BaselineEntry[]): ReadonlyMap<string, string> {
  return new Map(entries.map((entry) => [`${describeBaselineEntry(entry)} ${entry.signature}`, describeBaselineEntry(entry)]));
}
