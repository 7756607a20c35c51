/** Identifies the code on a machine: the versions of Node, seedquake and packages, and the scenarios and sources of its checkout. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import { CodedError } from "../../codes.ts";
import { catalogueFor, readScenarios } from "../../project/load.ts";
import type { Run } from "../../run/run.ts";
import { protocolOf, worldOf } from "../../scenario/catalogue.ts";
import type { Catalogue, Scenario } from "../../scenario/index.ts";
import { withLf } from "../../text/line-ends.ts";
import type { Executor } from "../executors/executor.ts";
import { campaignKey, withoutHash } from "../journal/journal.ts";
import { describeTransfer, findImageMismatch, listImages } from "../servers/journal/images.ts";
import { conflictOf } from "../servers/journal/inputs.ts";
import { runBatch } from "../unfinished-runs.ts";
import type { Announcement, Installation, Sample } from "./messages.ts";

const lockFiles = ["package-lock.json", "npm-shrinkwrap.json", "pnpm-lock.yaml", "yarn.lock", "bun.lock"];
/** All of seedquake, with the included protocols. */
const bundle = fileURLToPath(new URL("../../../bundle/seedquake.js", import.meta.url));

/** Git may change the ends of lines. */
function hashOf(file: string): string {
  return createHash("sha256")
    .update(withLf(readFileSync(file, "latin1")))
    .digest("hex")
    .slice(0, 12);
}

function packagesAbove(folder: string): string {
  const name = lockFiles.find((one) => existsSync(join(folder, one)));
  if (name !== undefined) return `${name} ${hashOf(join(folder, name))}`;
  return dirname(folder) === folder ? "no lock file" : packagesAbove(dirname(folder));
}

/** `version`: that of seedquake. */
export function installation(version: string): Installation {
  return {
    node: process.version,
    seedquake: existsSync(bundle) ? `${version} ${hashOf(bundle)}` : version,
    packages: packagesAbove(process.cwd()),
  };
}

/**
 * What is installed now, for a process that began with `atStart` and whose checkout may have been updated since.
 * @throws when seedquake itself has changed: the process has the old one, and its new threads would load the new one
 */
export function installedNow(version: string, atStart: Installation): Installation {
  const now = installation(version);
  if (now.seedquake !== atStart.seedquake)
    throw new Error("seedquake was updated while the worker was running; restart the worker");
  return now;
}

/** Whether a path stays below the working directory. */
export const isInCheckout = (file: string): boolean => !isAbsolute(file) && !file.split(/[\\/]/).includes("..");

/** A campaign as this checkout has it. */
export interface Loaded {
  readonly catalogue: Catalogue;
  /** By `campaignKey`. */
  readonly scenarios: ReadonlyMap<string, Scenario>;
}

const called: Readonly<Record<keyof Installation, string>> = { node: "Node.js", seedquake: "seedquake", packages: "packages" };

/** Loads the campaign from this checkout. @throws an error that says why this machine would not make the coordinator's runs */
export async function loadAnnounced(wanted: Announcement, here: Installation, registry: string): Promise<Loaded> {
  for (const key of Object.keys(called) as (keyof Installation)[]) {
    if (wanted[key] === here[key]) continue;
    throw new Error(`version mismatch in ${called[key]}: the coordinator has ${wanted[key]}, and the worker ${here[key]}`);
  }
  const { files, strategy } = wanted;
  const missing = files.find((file) => !isInCheckout(file) || !existsSync(file));
  if (missing !== undefined) throw new Error(`the worker's folder has no file ${missing}`);
  const catalogue = await loadWithImages(wanted, registry);
  if (catalogue.own?.sha256 !== wanted.own)
    throw new Error(
      "version mismatch in the project's code: the files that the scenarios name, or their imports, differ on the worker; a Go program also needs the same version of Go, and a compose file or chart the same variables and version of Helm",
    );
  const all = readScenarios(files, catalogue).scenarios.flatMap((one) => (strategy ? [one, { ...one, strategy }] : [one]));
  // A worker starts no real processes, whatever the queue asks for.
  const scenarios = new Map(all.filter(({ live }) => live !== true).map((scenario) => [campaignKey(scenario), scenario]));
  const other = wanted.scenarios.find((key) => !scenarios.has(key));
  if (other !== undefined) throw new Error(`version mismatch in the scenario ${withoutHash(other)}`);
  return { catalogue, scenarios };
}

/** @throws an error that names the images which this machine lacks, and says how to get them */
async function loadWithImages({ files, images = [] }: Announcement, registry: string): Promise<Catalogue> {
  const who = "the coordinator";
  const catalogue = await catalogueFor(registry, files).catch((error: unknown) => {
    if (!(error instanceof CodedError) || error.code !== "containers" || images.length === 0) throw error;
    // Pulling or building an image again may give another digest.
    throw new Error(`${error.message}. The worker needs exactly ${listImages(images)}; ${describeTransfer(images, who)}`);
  });
  const mismatch = findImageMismatch({ who, images }, { who: "the worker", images: catalogue.own?.images });
  if (mismatch !== undefined) throw new Error(mismatch);
  return catalogue;
}

async function runOf(executor: Executor, scenario: Scenario, seed: number): Promise<Run | undefined> {
  return (await runBatch(executor, { kind: "batch", scenario, firstSeed: seed, count: 1 }))?.[0];
}

/** Runs each app once. A run that breaks the contract is no sample, as it may not repeat anywhere. */
export async function takeSamples(executor: Executor, scenarios: readonly Scenario[], catalogue: Catalogue): Promise<Sample[]> {
  const protocols = scenarios.map((scenario) => protocolOf(scenario, catalogue));
  const firsts = scenarios.filter(
    (_, i) => worldOf(protocols[i]!).policy.hasConnections && protocols.indexOf(protocols[i]!) === i,
  );
  const taken = firsts.map(async (scenario) => {
    const seed = scenario.from ?? scenario.explicit?.seed ?? 1;
    const run = await runOf(executor, scenario, seed);
    if (run === undefined || run.violation?.family === "contract") return [];
    return [{ scenario: campaignKey(scenario), seed, digest: run.digest, ...(run.inputs && { inputs: run.inputs }) }];
  });
  return (await Promise.all(taken)).flat();
}

/** @throws an error that says which run goes differently on this machine */
export async function repeatSamples(executor: Executor, samples: readonly Sample[], { scenarios }: Loaded): Promise<void> {
  const runs = await Promise.all(samples.map(({ scenario, seed }) => runOf(executor, scenarios.get(scenario)!, seed)));
  for (const [i, { scenario, inputs }] of samples.entries()) {
    const conflict = conflictOf([inputs, runs[i]?.inputs]);
    if (conflict !== undefined) throw new Error(`version mismatch in the executables of ${withoutHash(scenario)}: ${conflict}`);
  }
  const other = samples.find(({ digest }, i) => runs[i]?.digest !== digest);
  if (other === undefined) return;
  throw new Error(
    `seed ${other.seed} of ${withoutHash(other.scenario)} produces a different run on the worker; compare the app's .env files and the installed packages`,
  );
}
