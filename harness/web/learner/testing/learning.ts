/** Lets tests learn the requests of a project, and run the scenario that results. */

import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { learnProject } from "../../../cli/init/learn-project.ts";
import { prepareFile, writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import type { TracedRun } from "../../../run/run.ts";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { Discovery } from "../../races/requests/discovery.ts";
import { discover, lostOperations } from "../../races/testing/discovering.ts";
import type { Learned } from "../learn.ts";

export interface Setting {
  /** The server's file. Default: server.js. */
  readonly entry?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Further roles, as text. */
  readonly roles?: string;
  readonly document?: string;
  /** What the user has put into the app file. */
  readonly fields?: string;
  readonly deadlineMs?: number;
  /** The setting `also` of the scenario. */
  readonly also?: readonly string[];
}

export interface Lesson extends Learned {
  /** The text of the OpenAPI file; empty if there is none. */
  readonly text: string;
  /** "POST /items" for each of its operations. */
  readonly operations: readonly string[];
  bodyOf(f: string): unknown;
  /** Runs the scenario that uses what was learned. */
  run(seed: number): Promise<TracedRun>;
  /** The operations that learning reported as working and that the scenario's discovery cannot send, each with the reason. */
  lost(): Promise<string[]>;
  discovery(): Promise<Discovery>;
}

export async function learn(
  project: string,
  {
    entry = "server.js",
    env = {},
    roles = "",
    document,
    also,
    deadlineMs = Number.POSITIVE_INFINITY,
    fields: own = "",
  }: Setting = {},
): Promise<Lesson> {
  const appText = (fields: string): string => `import { defineApp, postgres, smtp } from "seedquake/app";
    export default defineApp({ roles: { api: ${JSON.stringify({ entry: `../${entry}`, env })}, ${roles} },\n${own}${fields} });`;
  mkdirSync(join(project, "scenarios"), { recursive: true });
  const learned = await learnProject({ project, name: "app", appText, document, env, deadlineMs });
  const file = join(project, "scenarios/app.openapi.yaml");
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  const paths: Record<string, object> = parse(text)?.paths ?? {};
  const entries = new Map<string, { readonly requestBody: { readonly content?: object } }>(
    Object.entries(paths).flatMap(([path, item]) =>
      Object.entries(item).map(([method, one]) => [`${method.toUpperCase()} ${path}`, one] as const),
    ),
  );
  let prepared: ReturnType<typeof prepareFile> | undefined;
  const prepare = (): ReturnType<typeof prepareFile> => {
    const workload = { api: { openapi: learned.openapi, skip: learned.skip, also } };
    writeFiles(project, {
      "scenarios/app.app.ts": appText(learned.fields),
      "scenarios/app.yaml": JSON.stringify({ app: "./app.app.ts", clients: 3, workload, check: ["as-if-serial"] }),
    });
    prepared ??= prepareFile(join(project, "scenarios/app.yaml"));
    return prepared;
  };
  let discovered: Promise<Discovery> | undefined;
  const discovery = (): Promise<Discovery> => (discovered ??= prepare().then(discover));
  return {
    ...learned,
    discovery,
    async lost() {
      const { working = [] } = learned;
      return working.length === 0 ? [] : lostOperations(await discovery(), working);
    },
    text,
    operations: [...entries.keys()].sort(),
    bodyOf: (f) => Object(Object.values(entries.get(f)?.requestBody.content ?? {})[0]).schema,
    async run(seed) {
      const ready = await prepare();
      return inMacrotask(() => runTraced(ready, seed, { sites: false }));
    },
  };
}
