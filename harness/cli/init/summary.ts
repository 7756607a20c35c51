/** Formats the summary of `init`: what it found, what works, and what is still needed. */

import { stripVTControlCharacters } from "node:util";
import { posixQuote } from "../../report/words/names.ts";
import { visible } from "../../report/words/text.ts";
import { wrapped } from "../../report/words/wrap.ts";
import type { TracedRun } from "../../run/run.ts";
import { withoutLevel } from "../../text/notes.ts";
import { noChange } from "../../web/learner/stuck.ts";
import type { Server } from "./app-text.ts";
import { kinds } from "./live/databases.ts";
import { filesOf } from "./server.ts";
import { availableMigrations, environmentOf, migrationsOf, workerOf } from "./start/config.ts";
import { missingPackageOf, type Start } from "./start/find-start.ts";
import { newerThanBuild } from "./start/prerequisites.ts";
import { missingTable, observed, withheldEntries } from "./start/repairs.ts";
import { lackingVariables } from "./start/variables.ts";
import { isSecret } from "./survey/codebase.ts";
import { adviceOnTables } from "./survey/migrations.ts";
import { problemOf, timeIsUp } from "./trial.ts";

const width = 120;

export function section(title: string, items: readonly (string | false | undefined)[]): string[] {
  const linesOf = (item: string): string[] =>
    item
      .split("\n")
      .flatMap((line, i) =>
        wrapped(visible(stripVTControlCharacters(line).replace(/\\u001b\[[\d;]*m/g, "")), i === 0 ? "  " : "    ", "    ", width),
      );
  const lines = [...new Set(items)].flatMap((item) => (typeof item === "string" ? linesOf(item) : []));
  return lines.length === 0 ? [] : ["", title, ...lines];
}

/** What the configuration says, in words. */
export function findings({ base, survey }: Server, { config, outcome }: Start): (string | false)[] {
  const { entry, stores, hosts, addOns, live } = config;
  const started = typeof outcome === "string" ? undefined : outcome;
  const { example, invented } = environmentOf(base, config);
  const tables =
    migrationsOf(base, config)?.says ?? (started?.createsTables === true ? "the server creates them when it starts" : undefined);
  const line = (label: string, ...items: (string | false | undefined)[]): string | false =>
    items.some(Boolean) && `${label}: ${items.filter(Boolean).join(", ")}`;
  return [
    line(
      "server",
      survey.launcher === "next" ? "the Next.js build in .next" : entry.file,
      started && `on port ${started.port}`,
      live && "on real processes (--live)",
    ),
    line("worker", workerOf(config)?.file),
    line(
      "databases",
      ...(live?.databases ?? []).map(({ service }) => kinds[service].title),
      stores.postgres && "PostgreSQL",
      stores.sqlite && "SQLite",
      stores.redis && "Redis",
    ),
    line("tables", tables),
    line("environment", example),
    line("made-up values", ...invented),
    line("mail", stores.smtp && "goes to the role mail, which delivers nothing"),
    line("outside services, replaced by a stub", ...hosts.httpStub),
    line("native packages, replaced by a module that throws", ...addOns),
  ];
}

/** What one run without faults shows. */
export function judgeTrial(run: TracedRun): {
  readonly works: string[];
  readonly needed: string[];
  readonly succeeded: string[];
  readonly hasWritten: boolean;
} {
  const withStatus = (min: number, max: number): string[] => {
    const own = run.history.filter(({ output }) => Object(output).status >= min && Object(output).status <= max);
    return [...new Set(own.map(({ input }) => input.f))].sort();
  };
  const hasFailed = (name: string): boolean => run.unreached?.some(({ f }) => f === name) === true;
  const explored = run.coverage?.operations.filter(({ name, status }) => status !== "skipped" && !hasFailed(name)) ?? [];
  const good = [...new Set([...withStatus(200, 299), ...explored.map(({ name }) => name)])]
    .filter((f) => !f.includes(" /.seedquake/"))
    .sort();
  const redirected = withStatus(300, 399).filter((f) => !good.includes(f));
  // A server that has served requests and then crashes has shown a bug, and needs no other configuration.
  const isFinding = run.violation !== undefined && good.length > 0;
  return {
    succeeded: good,
    hasWritten: isFinding || good.some((f) => !f.startsWith("GET ")),
    works: [
      ...(good.length === 0 ? [] : [`in a trial run these succeeded: ${good.join(", ")}`]),
      ...(isFinding ? [`that run has found something: ${run.violation!.sentence}`] : []),
    ],
    needed: [
      ...(isFinding || (run.verdict === "valid" && good.length + redirected.length > 0) ? [] : [problemOf(run)]),
      ...(redirected.length === 0
        ? []
        : [
            `see whether these took effect, as they got a redirect, which may also lead back to a form: ${redirected.join(", ")}`,
          ]),
    ],
  };
}

/** Where several things are needed, the action that unblocks the most. An item about a write ends with its action. */
export function firstStep(forServer: ReturnType<typeof advice>, forRequests: readonly string[]): string | undefined {
  const steps = [
    ...forServer.filter((one) => typeof one === "string" && one !== ""),
    ...forRequests.map((item) => item.split("\n").at(-1)),
  ];
  return (steps.length > 1 && steps[0]) || undefined;
}

/** For a server whose routes were found, and among them no write. */
export function noWrites({ name }: Server): string {
  const [app, scenario] = filesOf(name);
  return [
    "error: the server has no route that writes, so no race can be tested. The likely causes:",
    `it loads routes from files that it did not get: add their folder to \`files\` in ${app}`,
    `it adds routes only if a variable is set: add that to \`env\` in ${app}`,
    "another file starts the API: name it, as in `npx seedquake init --app src/server.ts`",
    `its writes use a router that seedquake does not know: name an OpenAPI document as \`openapi\` in ${scenario}`,
  ].join("\n");
}

/** The operations that the workload could not make succeed, apart from those about which `needed` says more. */
export function untested({ notes = [], unreached = [] }: TracedRun, needed: readonly string[]): string[] {
  const listed = new Set(needed.flatMap(operationsIn));
  // A run without a verdict gives one of them as its reason, and not among its notes.
  const failed = unreached.filter(({ f, note }) => notes.includes(note) && !listed.has(f));
  // Reads often fail only because a write does, so they are then just named.
  const reads = failed.filter(({ f }) => needed.length > 0 && f.startsWith("GET "));
  return [
    ...failed.filter((one) => !reads.includes(one)).map(({ note }) => withoutLevel(note)),
    ...(reads.length === 0 ? [] : [`${reads.map(({ f }) => f).join(", ")}: never succeeded`]),
  ];
}

/** Whether an item of `Learned.needed` is about a write that got a 2xx and had no effect. */
export const changesNothing = (item: string): boolean => item.includes(noChange);

/** Without the writes that were refused during learning and have succeeded in the trial run. */
export function withoutSucceeded(needed: readonly string[], succeeded: readonly string[]): string[] {
  return needed.flatMap((item) => {
    const all = operationsIn(item);
    const left = all.filter((f) => changesNothing(item) || !succeeded.includes(f));
    return left.length === 0 ? [] : `${left.join(", ")}${item.slice(all.join(", ").length)}`;
  });
}

/** The operations with which an item of `Learned.needed` begins. */
const operationsIn = (item: string): string[] => item.split(/: |\n|, which /)[0]!.split(", ");

/** `start.observations`: those of the last runs, so only what no repair has removed. */
export function advice({ project, name, base, survey }: Server, start: Start): (string | false | undefined)[] {
  const { config, outcome, seedProblem } = start;
  const [app] = filesOf(name);
  const where = config.stores.postgres ? "under `sql` or `setup` of postgres()" : "as the `setup` of the role api";
  const noTable = missingTable(start);
  const lacksTables =
    noTable !== undefined &&
    (migrationsOf(base, config) ?? availableMigrations(base, config)) === undefined &&
    Object(outcome).createsTables !== true;
  const lacksAssets = base.uses("@adonisjs/vite").length > 0 && base.kindOf("public/assets/.vite/manifest.json") === undefined;
  const newer = survey.launcher === "next" ? newerThanBuild(project, base) : undefined;
  const hasFailed = typeof outcome === "string" && start.observations.some(({ kind }) => kind !== "problem");
  const unset = hasFailed ? lackingVariables(base, config, start).slice(0, 10) : [];
  const envFile = observed(start, "missing-file")
    .map(({ path }) => path.replace(/^\/app\//, ""))
    .find((path) => hasFailed && isSecret(path) && base.kindOf(path) === "file");
  if (outcome === timeIsUp) return ["the server had not started yet; run init again with a longer --time, such as 10m"];
  if (String(outcome).includes("refused the name _mongodb"))
    return [
      `the code has a mongodb+srv:// URL, which cannot lead to the test database; read the whole URL from a variable such as MONGODB_URI`,
    ];
  const missing = missingPackageOf(start);
  if (missing !== undefined)
    return [
      base.uses(missing).length > 0
        ? "run `npm install`"
        : `package.json does not list ${missing}: install it, or remove its import`,
    ];
  return [
    start.isCutShort && "the time ran out before every configuration was tried; run init again with a longer --time, such as 10m",
    unset.length > 0 &&
      `the code reads variables that are not set: ${unset.join(", ")}; if it needs one, add it to \`env\` in ${app}`,
    envFile &&
      `${envFile} is not given to the server, because it may hold secrets; if the server needs it, add envFile: ${JSON.stringify(`../${envFile}`)} to the role api in ${app}`,
    /did not initialize yet|\.prisma\/client|generated\/(?:prisma|client)/.test(String(outcome)) && "run `npx prisma generate`",
    newer && `${newer} is newer than the build, which is what is tested; run \`npx next build\``,
    seedProblem && `the seeds are not loaded, because they failed: ${seedProblem}`,
    lacksTables &&
      `no migrations were found, and a statement failed with "${noTable}": ${adviceOnTables(base)} ${where} in ${app}`,
    lacksAssets && `pages need the manifest of Vite: run \`npx vite build\`, and list ../public/assets under \`files\` in ${app}`,
    hasFailed &&
      config.live === undefined &&
      !/npm install|prisma generate/.test(outcome) &&
      `if the server starts outside the simulation and cannot be made to start inside, test it on real processes: npx seedquake init --command ${posixQuote(startCommand(base, config))}`,
  ];
}

const startCommand = ({ manifest }: Server["base"], { entry }: Start["config"]): string =>
  manifest.scripts?.["start"] === undefined ? `node ${entry.file}` : "npm start";

/** What the simulation could not give to the programs, which they may not need. */
export function warnings({ base, name }: Server, start: Start): string[] {
  const withheld = [...new Set(withheldEntries(base, start))].filter(
    (path) => !start.config.files.some((one) => path.startsWith(`${one}/`)),
  );
  const texts = observed(start, "warning").map(({ text }) => text);
  if (withheld.length > 0)
    texts.unshift(
      `the server lists a folder, and does not get ${withheld.slice(0, 3).join(", ")}${withheld.length > 3 ? ` and ${withheld.length - 3} more` : ""}; if it needs them, add the folder to \`files\` in ${filesOf(name)[0]}`,
    );
  return texts.filter((text) => !String(start.outcome).includes(text)).slice(0, 5);
}
