/** Divides a suite into build groups, so that an app is built only when its scenarios are about to run. */

import type { SkippedScenario } from "../../campaign/campaign.ts";
import { whyUnchecked } from "../../campaign/rules/checks.ts";
import { type InputsByFile, inputsOf } from "../../project/inputs.ts";
import { joinCatalogues } from "../../project/join-catalogues.ts";
import { catalogueFor, readScenarios } from "../../project/load.ts";
import { findEarlyErrors, groupByBuild, type Outlines, outlineFiles } from "../../project/outlines.ts";
import { checkRealProcesses } from "../../project/start-check.ts";
import { prepare } from "../../run/prepare.ts";
import type { Catalogue, StrategyName } from "../../scenario/index.ts";
import { joinInputs } from "../../scenario/inputs.ts";
import { NoSandboxError } from "../../worlds/consent.ts";
import { fullName, type Scenario, type ScenarioHead } from "../../worlds/scenario.ts";
import { registry } from "../command.ts";
import { givenConsent } from "../consent.ts";
import type { openScenarios } from "../open-scenario.ts";
import { usualSeed, withStrategy } from "../options.ts";
import { UsageError } from "../usage.ts";
import { UserErrors } from "../user-errors.ts";
import { destinations } from "./destinations.ts";
import type { InputsByBuildGroup } from "./journals.ts";
import { LastFailed, lastSummary } from "./last-failed.ts";
import { type Choice, select } from "./select.ts";
import { skipLines, withoutSkipped } from "./skipped.ts";
import { tellWatcher } from "./watch-round.ts";

/** Scenario files that need the same build, and are therefore loaded together. */
export interface BuildGroup {
  readonly files: readonly string[];
  /** The scenarios that the command has selected in these files. */
  readonly selected: readonly ScenarioHead[];
  prepared?: PreparedBuildGroup;
}

interface LoadedBuildGroup {
  readonly catalogue: Catalogue;
  readonly scenarios: readonly Scenario[];
  readonly inputs: InputsByFile;
}

/** Its `scenarios` are those that were selected and can run here. */
export interface PreparedBuildGroup extends LoadedBuildGroup {
  readonly skipped: readonly SkippedScenario[];
}

interface BuildGroupFlags extends Choice {
  readonly reporter: readonly string[];
  readonly seed?: number;
  readonly runs?: number;
  readonly live?: boolean;
  readonly failOnSkip?: boolean;
  readonly updateBaseline?: boolean;
  readonly suggest?: boolean;
  readonly strategy?: StrategyName;
}

type Opened = ReturnType<typeof openScenarios>;

export class BuildGroups {
  /** In the order in which they run. */
  readonly all: BuildGroup[] = [];
  /** Whether the files are loaded in several groups, and not as one bundle. */
  isDivided = false;
  private readonly lastFailed: LastFailed | undefined;
  private readonly opened: Opened;
  private readonly flags: BuildGroupFlags;
  private readonly note: (line: string) => void;
  /** By the reason for a skip: the first file that had it. */
  private readonly firstSkips = new Map<string, string>();

  constructor(opened: Opened, flags: BuildGroupFlags, note: (line: string) => void) {
    this.opened = opened;
    this.flags = flags;
    this.note = note;
    // `merge` could not repeat the choice of a shard.
    this.lastFailed = flags.lastFailed && flags.shard === undefined ? new LastFailed(lastSummary(flags.out)) : undefined;
  }

  /**
   * Selects the scenarios, and prepares the first group. Unless `mayDivide`, that is the only one.
   * @throws UserErrors, UserModuleError, UsageError
   */
  async open(mayDivide: boolean): Promise<this> {
    const { files, includes } = this.opened;
    const outlines: Outlines = outlineFiles(files.length > 1 ? files : []);
    const filesByBuild = files.length > 1 ? groupByBuild(outlines) : [files];
    this.isDivided = mayDivide && filesByBuild.filter((group) => group.length > 0).length > 1;
    const [first = [], ...later] = this.isDivided ? filesByBuild : [filesByBuild.flat()];
    const deferred = new Map(later.flat().map((file) => [file, outlines.get(file)!]));
    const { catalogue, scenarios, inputs } = await this.load(first, await findEarlyErrors(registry, deferred));
    const heads = [...scenarios, ...[...deferred.values()].flat()];
    const { scenarios: selected, notes } = await select(heads.filter(includes), this.flags, { files, own: catalogue.own });
    for (const line of notes) this.note(line);
    const loaded = selected.filter((one): one is Scenario => !deferred.has(one.file));
    if (loaded.length > 0 || selected.length === 0)
      this.all.push({ files: first, selected: loaded, prepared: this.admit({ catalogue, scenarios: loaded, inputs }) });
    for (const group of later) {
      const own = selected.filter(({ file }) => group.includes(file));
      if (own.length > 0) this.all.push({ files: [...new Set(own.map(({ file }) => file))], selected: own });
    }
    await this.prepare(this.all[0]!);
    await this.checkLaterGroups();
    return this;
  }

  /**
   * Only the build of a group shows whether it has real processes. So where those would be refused, the groups that may have some are
   * built now, before anything runs. @throws NoSandboxError
   */
  private async checkLaterGroups(): Promise<void> {
    const later = this.all.filter(({ files, prepared }) => !prepared && (this.flags.live || files.some(this.opened.names)));
    if (later.length === 0) return;
    const { confinementOf, whyRefused } = await import("../../hosts/live/isolation/launch.ts");
    if (whyRefused(confinementOf(givenConsent(), { project: process.cwd() })) === undefined) return;
    for (const group of later)
      await this.prepare(group).catch((error: unknown) => {
        // Any other error is reported when the turn of that group comes.
        if (error instanceof NoSandboxError) throw error;
      });
  }

  /** Builds and loads a group, unless that has been done. @throws UserErrors, UserModuleError */
  async prepare(group: BuildGroup): Promise<PreparedBuildGroup> {
    if (group.prepared !== undefined) return group.prepared;
    const { catalogue, scenarios, inputs } = await this.load(group.files);
    const selected = group.selected.map((head) => {
      const found = scenarios.find((one) => one.file === head.file && one.case === head.case);
      if (found !== undefined) return found;
      throw new UsageError(`${head.file}: its cases have changed since the command began; run it again`, "selection");
    });
    group.prepared = this.admit({ catalogue, scenarios: selected, inputs });
    return group.prepared;
  }

  /** Prepares the groups that an interrupted command had reached, so that their code can be compared. */
  async prepareAgain(files: readonly string[]): Promise<this> {
    for (const group of this.all) if (group.files.some((file) => files.includes(file))) await this.prepare(group);
    return this;
  }

  /** The files of the groups that are prepared. */
  get preparedFiles(): readonly string[] {
    return this.all.flatMap(({ files, prepared }) => (prepared === undefined ? [] : files));
  }

  get inputs(): InputsByBuildGroup {
    const entries = this.all.flatMap(({ prepared }) => {
      if (prepared === undefined) return [];
      // An interrupted command with --save adds regressions, which must not prevent its resumption.
      const files = prepared.scenarios.flatMap(({ file, regression }) => (regression ? [] : file));
      const inputs = joinInputs(files.map((file) => prepared.inputs.get(file)!));
      return [[this.isDivided ? (files[0] ?? "") : "all", inputs] as const];
    });
    return new Map(entries);
  }

  /** Describes the groups that are prepared. */
  get catalogue(): Catalogue {
    return joinCatalogues(this.all.flatMap(({ prepared }) => prepared?.catalogue ?? []));
  }

  /** The scenarios that are prepared and can run. */
  get scenarios(): readonly Scenario[] {
    return this.all.flatMap(({ prepared }) => prepared?.scenarios ?? []);
  }

  /** The same, with those that are not prepared yet. */
  get expected(): readonly ScenarioHead[] {
    return this.all.flatMap(({ prepared, selected }) => prepared?.scenarios ?? selected);
  }

  private async load(files: readonly string[], otherErrors: readonly Error[] = []): Promise<LoadedBuildGroup> {
    const catalogue = await catalogueFor(registry, files, this.flags.live, this.flags.suggest === true, givenConsent());
    const inputs = await inputsOf(files, catalogue.own);
    const reports = destinations(this.flags.reporter, process.env).files.map(({ file }) => file);
    await tellWatcher(inputs, [this.flags.out, ...reports]);
    const { scenarios, errors } = readScenarios(files, catalogue);
    if (errors.length + otherErrors.length > 0) throw new UserErrors([...errors, ...otherErrors]);
    return { catalogue, scenarios, inputs };
  }

  /** With --last-failed: the records of its failures, and the scenario with their seeds, unless the user has chosen others. */
  private withLastFailures(scenario: Scenario, catalogue: Catalogue): Scenario[] {
    const { lastFailed } = this;
    const { seed = usualSeed, runs, baseline, updateBaseline } = this.flags;
    if (lastFailed === undefined) return [scenario];
    // A baseline would keep the entries of a repeated run for ever, since it is no scenario of the project.
    const regressions = updateBaseline ? [] : lastFailed.regressionsOf(scenario, catalogue, baseline !== undefined, this.note);
    return [...regressions, seed === usualSeed ? lastFailed.withFailedSeeds(scenario, seed, runs) : scenario];
  }

  /** Sets aside the scenarios that cannot run here, and says so. */
  private admit({ scenarios: selected, catalogue, inputs }: LoadedBuildGroup): PreparedBuildGroup {
    const { strategy, suggest } = this.flags;
    const { runnable, skipped } = withoutSkipped(selected, catalogue, this.flags, this.opened.names);
    checkRealProcesses(runnable, catalogue);
    const scenarios = runnable.flatMap((scenario) => this.withLastFailures(withStrategy(scenario, strategy), catalogue));
    for (const line of skipLines(skipped, this.firstSkips)) this.note(line);
    for (const scenario of suggest === true ? [] : scenarios) {
      const prepared = prepare(scenario, catalogue);
      // The runs of such a protocol cannot pass. Of other systems, only the result says so.
      const unchecked = prepared.world.runs === "protocol" ? whyUnchecked(prepared) : undefined;
      if (unchecked !== undefined) this.note(`${fullName(scenario)} cannot pass, because ${unchecked}`);
    }
    return { catalogue, scenarios, inputs, skipped };
  }
}
