/** The runner of `mutants`, `mutate` and `threshold`: measures variants of a scenario, shows the progress, stops at Ctrl-C and resumes. */

import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Campaign } from "../../campaign/campaign.ts";
import type { Executor } from "../../campaign/executors/executor.ts";
import { withExecutor } from "../../campaign/executors/open.ts";
import type { CampaignOptions } from "../../campaign/loop.ts";
import { runCampaign } from "../../campaign/run-campaign.ts";
import { ensureWritable } from "../../report/write.ts";
import { type Catalogue, fullName, type Scenario } from "../../scenario/index.ts";
import { registry } from "../command.ts";
import { catchInterrupts } from "../run/interrupts.ts";
import { Status } from "../run/status.ts";
import { exit } from "../terminal.ts";

export interface StudyFlags {
  readonly seed: number;
  readonly workers: number;
  readonly out: string;
  /** A program reads the output, so there is no progress bar. */
  readonly json?: boolean;
}

export interface Study {
  readonly executor: Executor;
  readonly catalogue: Catalogue;
  interrupted(): boolean;
  /** One variant on all workers, by default from the study's seed. An interrupt ends the study, as half a campaign says nothing. */
  campaign(scenario: Scenario, options?: Partial<CampaignOptions>): Promise<Campaign>;
  /** Many variants, each on one worker. The results are in the order of the variants; after an interrupt, some are missing. */
  each<V, R extends object>(variants: readonly V[], how: Measuring<V, R>): Promise<R[]>;
}

interface Measuring<V, R> {
  measure(variant: V): Promise<R>;
  /** What stands behind "3/20" in the progress bar. */
  progress(results: readonly R[]): string;
  /** No further variant is started after such a result. */
  isLast?(result: R): boolean;
  readonly journal?: Journal<V, R>;
}

/** A file with one line for each result, so that a repeated command measures only what is missing. */
interface Journal<V, R> {
  readonly file: string;
  /** The same for a variant and its result. */
  idOf(one: V | R): string;
  /** A digest of all else that the result depends on. A line that was measured under other conditions is ignored. */
  under(variant: V): string;
  /** Results that were kept elsewhere. */
  readonly known?: readonly R[];
  onResume(done: number, left: number): void;
}

/** The options of a campaign whose failures get no report. */
export const onlyCounting = { shrink: "none", traces: false } as const;

class Interrupted extends Error {}

/** Returns the exit status of `work`. */
export async function runStudy(
  catalogue: Catalogue,
  flags: StudyFlags,
  work: (study: Study) => Promise<number>,
): Promise<number> {
  ensureWritable(flags.out);
  const { came: interrupted, release } = catchInterrupts("finishing the current runs");
  const status = flags.json === true ? undefined : new Status();
  try {
    return await withExecutor({ workers: flags.workers, registry, own: catalogue.own }, (executor) =>
      work({
        executor,
        catalogue,
        interrupted,
        async campaign(scenario, options) {
          const sinceMs = performance.now();
          const campaign = await runCampaign(executor, scenario, catalogue, {
            baseSeed: flags.seed,
            interrupted,
            onProgress: (progress) => status?.campaign(fullName(scenario), sinceMs, progress),
            ...options,
          });
          status?.clear();
          if (interrupted()) throw new Interrupted();
          return campaign;
        },
        each: (variants, how) => measureEach(variants, how, executor.workers, interrupted, status),
      }),
    );
  } catch (error) {
    if (error instanceof Interrupted) return exit.interrupted;
    throw error;
  } finally {
    status?.clear();
    release();
  }
}

async function measureEach<V, R extends object>(
  variants: readonly V[],
  { measure, progress, isLast, journal }: Measuring<V, R>,
  workers: number,
  interrupted: () => boolean,
  status: Status | undefined,
): Promise<R[]> {
  const results = journal === undefined ? new Map<V, R>() : readJournal(journal, variants);
  const todo = variants.filter((variant) => !results.has(variant));
  if (results.size > 0) journal?.onResume(results.size, todo.length);
  const sinceMs = performance.now();
  let [started, finished] = [0, 0];
  let ended = false;
  const keepOneWorkerBusy = async (): Promise<void> => {
    while (started < todo.length && !ended && !interrupted()) {
      const variant = todo[started++]!;
      const result = await measure(variant);
      results.set(variant, result);
      ended ||= isLast?.(result) === true;
      // The line break comes first, so that a line which was cut off spoils no other.
      if (journal !== undefined)
        appendFileSync(journal.file, `\n${JSON.stringify({ ...result, under: journal.under(variant) })}`);
      const leftMs = ((performance.now() - sinceMs) / ++finished) * (todo.length - finished);
      status?.show(
        "",
        results.size,
        variants.length,
        leftMs,
        () => `${results.size}/${variants.length} ${progress([...results.values()])}`,
      );
    }
  };
  await Promise.all(Array.from({ length: Math.max(1, workers) }, keepOneWorkerBusy));
  status?.clear();
  return variants.flatMap((variant) => results.get(variant) ?? []);
}

function readJournal<V, R>({ file, idOf, under, known = [] }: Journal<V, R>, variants: readonly V[]): Map<V, R> {
  mkdirSync(dirname(file), { recursive: true });
  const byId = new Map(variants.map((variant) => [idOf(variant), variant]));
  const results = new Map<V, R>();
  for (const result of known) if (byId.has(idOf(result))) results.set(byId.get(idOf(result))!, result);
  for (const line of existsSync(file) ? readFileSync(file, "utf8").split("\n") : []) {
    try {
      const { under: then, ...result } = JSON.parse(line) as { readonly under: string };
      const variant = byId.get(idOf(result as R));
      if (variant !== undefined && then === under(variant)) results.set(variant, result as R);
    } catch {
      // A line that was cut off is measured again.
    }
  }
  return results;
}

/** A short hash of plain data, for `under`. */
export function digestOf(data: unknown): string {
  return createHash("sha256").update(JSON.stringify(data)).digest("hex").slice(0, 16);
}
