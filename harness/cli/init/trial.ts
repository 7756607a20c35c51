/** Tries what `init` has found, inside the simulation: whether the server starts, where it serves its schema, and what one run does. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withExecutor } from "../../campaign/executors/open.ts";
import { CodedError } from "../../codes.ts";
import { lastLinesOf } from "../../report/failure/last-lines.ts";
import type { TracedRun } from "../../run/run.ts";
import { registry } from "../command.ts";
import { loadNamed } from "../open-scenario.ts";
import { usualSeed } from "../options.ts";
import { isUserError } from "../user-errors.ts";
import { appText, type Start } from "./app-text.ts";
import type { Survey } from "./survey/survey.ts";

/** A run, or the sentence that says why there was none. */
export type Tried = { readonly run: TracedRun } | { readonly problem: string };

/** One run of a scenario's file, or of one of its cases. */
export async function tryScenario(file: string, chosen?: string): Promise<Tried> {
  try {
    const { catalogue, scenario } = await loadNamed(file, chosen);
    const options = { workers: 1, registry, own: catalogue.own };
    return { run: await withExecutor(options, (executor) => executor.submit({ kind: "trace", scenario, seed: usualSeed })) };
  } catch (error) {
    if (isUserError(error) || error instanceof CodedError) return { problem: error.message };
    throw error;
  }
}

/** What stopped a run, with the last lines of the process that failed. */
export function problemOf(run: TracedRun): string {
  const printed = lastLinesOf(run).filter((line) => line !== "");
  return [run.violation?.sentence ?? run.unknown ?? "no request was answered", ...printed].join("\n");
}

/** What a server that has started says of itself. */
export interface Started {
  /** Whether it listens on the port that was read from its files. */
  readonly hasPort: boolean;
  /** The path at which it serves a schema. */
  readonly schema?: string;
}

/** Port 80 of this name leads to whatever port the server listens on. */
const host = "server.test";
let probes = 0;

/** Starts the server with files in `folder` that are removed afterwards. Returns the problem if it does not come to listen. */
export async function probeStart(folder: string, name: string, survey: Survey, start: Start): Promise<Started | string> {
  const stem = `.trial-${process.pid}-${++probes}`;
  const [app, scenario] = [join(folder, `${stem}.app.ts`), join(folder, `${stem}.yaml`)];
  const fields = `
  async setup({ servers }) {
    const ask = (url) => fetch(url, { redirect: "manual", signal: AbortSignal.timeout(400) });
    const hasPort = await ask(\`http://\${servers[0]}:${survey.port}/\`).then(() => true, (error) => error.cause?.code !== "ECONNREFUSED");
    for (const schema of ${JSON.stringify(survey.schemaPaths)}) {
      const text = await ask("http://${host}" + schema).then((answer) => (answer.ok ? answer.text() : ""), () => "");
      if (/^(?!\\s*<)[^]*\\b(?:openapi|swagger)"?\\s*:\\s*["']?[23]/.test(text) && /\\bpaths"?\\s*:\\s*(?!\\s|\\{\\s*\\})/.test(text)) return { hasPort, schema };
    }
    return { hasPort };
  },
  operate: (_op, { session }) => session,
`;
  try {
    writeFileSync(app, appText(name, survey, start, { fields, hosts: [host] }), { flag: "wx" });
    const workload = "{ counter: { operations: 1, within: 10ms } }";
    writeFileSync(scenario, `app: ./${stem}.app.ts\nclients: 1\nworkload: ${workload}\ncheck: [starts]\n`, { flag: "wx" });
    const tried = await tryScenario(scenario);
    const answered = "run" in tried ? tried.run.history.find(({ outcome }) => outcome === "ok") : undefined;
    return (
      (answered?.output as Started | undefined) ?? ("run" in tried ? problemOf(tried.run) : tried.problem).replaceAll(stem, name)
    );
  } finally {
    for (const file of [app, scenario]) rmSync(file, { force: true });
  }
}
