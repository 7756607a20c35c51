/** Starts a store or a service in the simulation, to settle what `init` has guessed. */

import { rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { CodedError } from "../../../codes.ts";
import type { Observation } from "../../../run/servers/observe.ts";
import type { TriedUrl } from "../../../sim/servers/url-scan.ts";
import { loadNamed } from "../../open-scenario.ts";
import { isUserError } from "../../user-errors.ts";
import { withWorkerUntil } from "../trial.ts";

/** Gets the text of a scenario, and for a service the URLs to try. `refusal`: why `run` would refuse it. */
export type Observer = (text: string, urls?: readonly TriedUrl[]) => Promise<Observation | { readonly refusal: string }>;

/** The share of the time that the worker has for sending what it has seen. */
const reserve = 0.05;

let trials = 0;

/** `file`: where the scenario will be. `limitMs`: for all starts together. */
export function observerFor(file: string, limitMs: number): Observer {
  const deadlineMs = performance.now() + limitMs;
  const untilMs = Date.now() + (1 - reserve) * limitMs;
  return async (text, urls) => {
    const trial = join(dirname(file), `.trial-${process.pid}-store-${++trials}.yaml`);
    writeFileSync(trial, text, { flag: "wx" });
    try {
      const { catalogue, scenario } = await loadNamed(trial);
      const seen = await withWorkerUntil(deadlineMs, catalogue.own, (worker) =>
        worker.submit({ kind: "observe", scenario, untilMs, urls }),
      );
      return seen ?? { scan: {}, isReady: false, isLate: true };
    } catch (error) {
      if (!isUserError(error) && !(error instanceof CodedError)) throw error;
      return { refusal: (error as Error).message.replaceAll(basename(trial), basename(file)) };
    } finally {
      rmSync(trial, { force: true });
    }
  };
}
