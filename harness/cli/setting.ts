/** What reports need from the command line: the catalogue, the output folder, colours. */

import { join } from "node:path";
import type { Campaign } from "../campaign/campaign.ts";
import { mayBeEdited } from "../report/edited-folders.ts";
import { inFolder, type Setting } from "../report/index.ts";
import { recordOf, withStableCrashPoints } from "../run/failure/regression.ts";
import { holders } from "../run/metrics/holders.ts";
import { worldOf } from "../scenario/catalogue.ts";
import type { Catalogue, Scenario } from "../scenario/index.ts";
import { withViolatedCheck } from "../scenario/stored/edition.ts";
import { credentialsInCode } from "../text/credentials.ts";
import { Secrets } from "../text/secrets.ts";
import { describeWithMaintenance } from "../workloads/servers/maintenance.ts";
import { demandsOf } from "./check-demands.ts";
import { counterexampleText } from "./counterexample-text.ts";
import { pageParts } from "./page-parts.ts";
import { thisPlatform } from "./platform.ts";
import { describeSettingPlace } from "./setting-places.ts";
import { linesOf, sourceLines } from "./source-lines.ts";
import { complain, missingParts, paint } from "./terminal.ts";

/** Longer lines are hard to read. */
const widest = 120;

const announcedFolders = new Set<string>();

/** A command writes a report several times, and prints this once. */
function announceKept(kept: string, folder: string): void {
  if (announcedFolders.has(kept)) return;
  announcedFolders.add(kept);
  complain(`note: ${kept} was kept, because it was edited or is from an earlier version; the new report is in ${folder}`);
}

/** A counterexample that is shrunk further keeps the name of its first scenario. */
function foundIn(origin: Scenario | undefined): Pick<Scenario, "foundIn"> {
  return origin === undefined || origin.explicit !== undefined ? {} : { foundIn: { file: origin.file, case: origin.case } };
}

export function setting(catalogue: Catalogue, outDir: string, failures: readonly Pick<Campaign, "failures">[] = []): Setting {
  const violations = new Map(
    failures.flatMap((campaign) => campaign.failures.map((failure) => [failure.scenario, failure.violation])),
  );
  const own = Object.values(catalogue.own?.names ?? {}).flatMap((modules) => Object.values(modules));
  // The code may hold the same value as its .env file, as a default, and an app file may have credentials of its own.
  const given = catalogue.protocols.flatMap((system) => worldOf(system).secrets ?? []);
  const maskedSource = (lines: readonly string[]): string[] => {
    const { mask } = new Secrets([...given, ...credentialsInCode(lines.join("\n"))], { hidesTokens: given.length > 0 });
    return lines.map(mask);
  };
  return {
    words(name, roundTrip, settings = {}) {
      const named = catalogue.workloads.find((one) => one.name === name)!;
      const workload = named?.forSettings?.(settings) ?? (roundTrip && named?.forRoundTrip?.(roundTrip)) ?? named;
      return workload && { ...workload, describe: describeWithMaintenance(workload) };
    },
    yaml: (scenario, origin) => {
      const violation = violations.get(scenario);
      if (violation === undefined) return counterexampleText(scenario, catalogue);
      const { check, sentence } = violation;
      const marked = { ...withViolatedCheck(scenario, check), ...foundIn(origin) };
      return counterexampleText(marked, catalogue, [`${check} is violated: ${sentence}`]);
    },
    recordOf: (origin, { scenario, violation, run }) =>
      recordOf(origin, withStableCrashPoints(scenario, run.trace, catalogue), violation, catalogue),
    demands: (scenario, check) => demandsOf(scenario, check, catalogue),
    breaks: ({ protocol, mutant }) =>
      catalogue.protocols.find(({ name }) => name === protocol)?.mutants.find(({ name }) => name === mutant)?.breaks,
    placeOfSettings: ({ protocol }) => {
      const app = catalogue.own?.platformApps?.[protocol];
      return app && describeSettingPlace(app);
    },
    holders: (scenario, trace, endUs) => {
      const protocol = catalogue.protocols.find(({ name }) => name === scenario.protocol);
      return protocol === undefined ? [] : holders(protocol, scenario, trace, endUs);
    },
    source: (site) => {
      const found = sourceLines(site, own);
      return found && { ...found, lines: maskedSource(found.lines) };
    },
    ...(process.stdout.columns === undefined ? {} : { width: Math.min(process.stdout.columns, widest) }),
    readSource: (path) => {
      const lines = linesOf(path);
      return lines && maskedSource(lines).join("\n");
    },
    missing: missingParts,
    page: pageParts(),
    out: outDir.replaceAll("\\", "/"),
    mayBeEdited: (folder) => mayBeEdited(join(outDir, folder)),
    onKeptFolder: (kept, folder) => announceKept(inFolder(outDir, kept), inFolder(outDir, folder)),
    paint,
    platform: thisPlatform(),
  };
}
