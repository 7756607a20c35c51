/** Runs commits of the included protocols through the gate of one build of seedquake, in this thread. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";
import { parse, stringify } from "yaml";
import type { Campaign } from "../../../campaign/campaign.ts";
import { harshScenario } from "../../../campaign/studies/mutants.ts";
import type { Protocol } from "../../../protocol.ts";
import type { Bug } from "./bugs.ts";
import { addBug, type Class, edited, type HarmlessEdit } from "./edits.ts";

const runs = 30;

export interface Commit {
  readonly protocol: string;
  /** All of them are active. */
  readonly bugs: readonly Bug[];
  readonly edit?: HarmlessEdit;
  /** The name of a mutant that replaces the protocol in the usual way. */
  readonly mutant?: string;
}

export interface Judged {
  readonly verdict: "green" | "new" | "inconclusive";
  readonly cpuSeconds: number;
}

type Modules = typeof import("../../../campaign/executors/this-thread.ts") &
  typeof import("../../../campaign/run-campaign.ts") &
  typeof import("../../../cli/run/baseline.ts") &
  typeof import("../../../faults/index.ts") &
  typeof import("../../../scenario/load.ts") &
  typeof import("../../../workloads/index.ts");

const modules =
  "campaign/executors/this-thread campaign/run-campaign cli/run/baseline faults/index scenario/load workloads/index";

interface Sources {
  readonly protocols: readonly Protocol[];
  /** By file, then by name. */
  readonly classes: Readonly<Record<string, Readonly<Record<string, Class>>>>;
}

const urlIn = (checkout: string, module: string): string => pathToFileURL(resolve(checkout, "dist", `${module}.js`)).href;

/**
 * The classes of these files, and their protocols. They import the harness of `checkout`, which may lack what other protocols need.
 */
async function loadSources(checkout: string, files: readonly string[], folder: string): Promise<Sources> {
  const plugin: Plugin = {
    name: "mutants",
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /\/harness\// }, ({ path, resolveDir }) => ({
        path: urlIn(checkout, relative(".", resolve(resolveDir, path)).replace(/\.ts$/, "")),
        external: true,
      }));
      onLoad({ filter: /mutants/ }, ({ path }) => ({
        contents: readFileSync(path, "utf8").replace(/^class /gm, "export class "),
        loader: "ts",
      }));
    },
  };
  const folders = [...new Set(files.map((file) => file.split("/")[1]))];
  const contents = [
    ...folders.map((name, i) => `import * as p${i} from "./protocols/${name}/index.ts";`),
    `export const protocols = [${folders.map((_, i) => `p${i}`).join(", ")}].flatMap(Object.values).filter((one) => one.mutants);`,
    ...files.map((file, i) => `import * as m${i} from "./${file}";`),
    `export const classes = { ${files.map((file, i) => `"${file}": m${i}`).join(", ")} };`,
  ].join("\n");
  const outfile = join(folder, "protocols.mjs");
  await build({ stdin: { contents, resolveDir: "." }, bundle: true, format: "esm", outfile, plugins: [plugin] });
  return (await import(pathToFileURL(outfile).href)) as Sources;
}

/** The general harsh scenario, without the goals and limits that are meant for ten times as many runs. */
function scenarioText(protocol: string): string {
  const scenario = parse(readFileSync(`scenarios/${harshScenario(protocol)}`, "utf8"));
  for (const key of ["cases", "matrix", "reach", "out-of-reach", "require", "limits"]) delete scenario[key];
  return stringify({ ...scenario, runs });
}

export class Build {
  private readonly harness: Modules;
  private readonly sources: Sources;
  private readonly folder: string;

  private constructor(harness: Modules, sources: Sources, folder: string) {
    this.harness = harness;
    this.sources = sources;
    this.folder = folder;
  }

  /** `checkout` must be built. `bugs`: those that commits may have. */
  static async load(checkout: string, bugs: readonly Bug[]): Promise<Build> {
    const folder = mkdtempSync(join(tmpdir(), "seedquake-baseline-"));
    const loaded = await Promise.all(modules.split(" ").map((name) => import(urlIn(checkout, `harness/${name}`))));
    const sources = await loadSources(checkout, [...new Set(bugs.map(({ file }) => file))], folder);
    return new Build(Object.assign({}, ...loaded), sources, folder);
  }

  /** The campaign without a baseline, and without shrinking. */
  search(commit: Commit): Promise<Campaign> {
    return this.run(commit, { baseSeed: 1, shrink: "none" });
  }

  /** Does what `seedquake run --baseline` does, up to the reports. With `updateBaseline`, it first forgets the last baseline. */
  async gate(commit: Commit, { baseSeed = 1, updateBaseline = false } = {}): Promise<Judged> {
    const baseline = join(this.folder, "known.json");
    if (updateBaseline) rmSync(baseline, { force: true });
    const before = process.cpuUsage();
    const gate = new this.harness.BaselineGate({ baseline, updateBaseline });
    const campaign = await this.run(commit, { baseSeed, shrink: "first" }, gate);
    if (updateBaseline) gate.update([campaign]);
    // The comparison of 0.11.0 lacks this set.
    const { inconclusive } = gate.setting([campaign]).baseline as { readonly inconclusive?: ReadonlySet<Campaign> };
    const isUndecided = inconclusive?.has(campaign) === true || campaign.verdict !== "violation";
    const verdict = gate.lets(campaign) ? "green" : isUndecided ? "inconclusive" : "new";
    const { user, system } = process.cpuUsage(before);
    return { verdict, cpuSeconds: (user + system) / 1e6 };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }

  private async run(
    commit: Commit,
    options: Parameters<Modules["runCampaign"]>[3],
    gate?: InstanceType<Modules["BaselineGate"]>,
  ): Promise<Campaign> {
    const { ThisThread, runCampaign, loadScenario, faults, workloads } = this.harness;
    const { protocols, classes } = this.sources;
    const undos = commit.bugs.map(({ file, className }) => addBug(classes[file]![className]!));
    const catalogue = { protocols: [edited(protocols.find(({ name }) => name === commit.protocol)!, commit)], faults, workloads };
    const scenario = loadScenario(scenarioText(commit.protocol), "scenario.yaml", catalogue);
    const executor = new ThisThread(catalogue);
    const campaign = await runCampaign(executor, scenario, catalogue, { ...options, analyses: false });
    const examined = (await gate?.examine(campaign, executor, catalogue, () => false)) ?? campaign;
    for (const undo of undos.reverse()) undo();
    return examined;
  }
}
