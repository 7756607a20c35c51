/** Runs the request learner on a project whose app file is not written yet. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { prepare } from "../../run/prepare.ts";
import type { Prepared } from "../../run/prepared.ts";
import { type Learned, type LearnOptions, learnRequests } from "../../web/learner/learn.ts";
import { loadNamed } from "../open-scenario.ts";
import { readCodebase } from "./survey/codebase.ts";

export interface ProjectOptions extends Omit<LearnOptions, "load" | "codebase"> {
  /** The text of an app file in scenarios/ with one node of the server, and with `fields` inside `defineApp({ ... })`. */
  appText(fields: string): string;
  /** Whether the app runs on real processes. */
  readonly isLive?: boolean;
}

const folder = "scenarios";
let loads = 0;

/** Loads the app from files that are removed at once. */
async function load({ project, appText, isLive }: ProjectOptions, document: string | undefined): Promise<Prepared> {
  const stem = `.trial-${process.pid}-learn-${++loads}`;
  const [app, scenario] = [join(project, folder, `${stem}.app.ts`), join(project, folder, `${stem}.yaml`)];
  try {
    writeFileSync(app, appText(""), { flag: "wx" });
    writeFileSync(scenario, JSON.stringify({ app: `./${stem}.app.ts`, clients: 1, workload: { api: { openapi: document } } }), {
      flag: "wx",
    });
    const loaded = await loadNamed(scenario, undefined, isLive);
    return prepare(loaded.scenario, loaded.catalogue);
  } finally {
    for (const file of [app, scenario]) rmSync(file, { force: true });
  }
}

/** @throws the errors of loading a scenario, also for an OpenAPI file that is not valid */
export function learnProject(options: ProjectOptions): Promise<Learned> {
  return learnRequests({ ...options, load: (document) => load(options, document), codebase: readCodebase(options.project) });
}
