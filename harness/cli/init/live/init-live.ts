/**
 * Writes an app file and a scenario for a server that runs on real processes, tries them, and reports what works and what is
 * still needed.
 */

import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { confinementOf, requireConfinement } from "../../../hosts/live/isolation/launch.ts";
import { rememberSecrets } from "../../../project/output-mask.ts";
import { Secrets } from "../../../text/secrets.ts";
import { givenConsent, withConsent } from "../../consent.ts";
import { UsageError } from "../../usage.ts";
import { extendedAppText, type Server } from "../app-text.ts";
import { isFromInit, usersText, writeGenerated } from "../generated.ts";
import { initApp, type TimeLimits, type Written } from "../init-app.ts";
import { projectName } from "../project.ts";
import { filesOf, folder } from "../server.ts";
import { section } from "../summary.ts";
import { type Codebase, matchesIn, readCodebase } from "../survey/codebase.ts";
import { findSchemaFile, schemaPaths } from "../survey/schema.ts";
import { problemOf, timeIsUp, tryScenario, withTrialFiles } from "../trial.ts";
import { readCommand } from "./command.ts";
import { type Database, findDatabases, findVariables, kinds, usesSqlite } from "./databases.ts";
import { findHosts } from "./hosts.ts";
import { liveConfigOf } from "./live-config.ts";
import { commandTexts, isSql, type LiveTexts, liveScenarioText } from "./texts.ts";

interface Job {
  readonly project: string;
  readonly name: string;
  readonly base: Codebase;
  readonly databases: readonly Database[];
  readonly texts: LiveTexts;
  /** What was found out about the server. */
  readonly found: readonly (string | undefined)[];
  /** Why the server must not be started as the app file describes it, unless the user has changed that. */
  readonly risks: readonly string[];
  readonly isIsolated: boolean;
  /** The value of `performance.now()` at which the start is given up. */
  readonly deadlineMs: number;
}

type Progress = (line: string) => void;

const outsideCalls =
  "warning: seedquake starts this command with your rights and repeats its requests many times. Nothing stops the app's calls to real outside services, such as payments or mail, so those are repeated too. Point them at a stand-in under `env` in the app file; --no-trial only writes the files. Make the server listen on 127.0.0.1 only.";

/** Where the usual libraries of other languages serve their document. */
const otherPaths = [
  "/v3/api-docs",
  "/api/schema/",
  "/api/v1/openapi.json",
  "/swagger/doc.json",
  "/swagger/v1/swagger.json",
  "/q/openapi",
  "/apispec_1.json",
  "/api-docs/v1/swagger.yaml",
];

/** Whether the user has written `isolation: false` into the app file. `init` never writes that. */
const waivesIsolation = (own: string | undefined): boolean => /^(?:(?!\/\/).)*\bisolation["']?\s*:\s*false\b/m.test(own ?? "");

/** Returns whether the trials run in a sandbox. `own`: the app file, if the user has edited it. @throws NoSandboxError */
function chooseIsolation(project: string, own: string | undefined): Promise<boolean> {
  return withConsent((consent) => {
    const confinement = confinementOf(consent ?? (waivesIsolation(own) ? "app-file" : undefined), { project: resolve(project) });
    requireConfinement(confinement);
    return confinement.kind === "sandbox";
  });
}

/** For a server in any language. Without `makesTrial`, nothing is started. @throws UsageError, NoSandboxError */
export async function initCommand(
  text: string,
  project: string,
  makesTrial: boolean,
  progress: Progress,
  deadlineMs = Number.POSITIVE_INFINITY,
): Promise<Written> {
  const command = readCommand(text);
  // The app file takes these from the environment, also in the trial.
  Object.assign(process.env, command.secrets);
  const secrets = new Secrets([command.secrets]);
  rememberSecrets(secrets);
  const base = readCodebase(project);
  if (base.kindOf(".") !== "folder")
    throw new UsageError(`${project}: expected the folder of the server's project, found none`, "init");
  const name = projectName(basename(resolve(project))).replaceAll(".", "-");
  const [app, scenario] = filesOf(name);
  const isOurs = base.kindOf(app) === "file" && isFromInit(readFileSync(join(project, app), "utf8"));
  if (!isOurs && [app, scenario].some((file) => base.kindOf(file) !== undefined))
    throw new UsageError(
      `--command: expected neither ${app} nor ${scenario}, found one that init did not write; rename it`,
      "init",
    );
  const databases = findDatabases(base);
  const variables = findVariables(base, databases);
  const overridden = Object.keys(command.env).find((key) => /\{(?:db|documents|cache)\b/.test(variables.values[key] ?? ""));
  if (overridden !== undefined)
    throw new UsageError(
      `--command: expected no value for ${overridden}, which must lead to the database that seedquake starts, found one; leave it out`,
      "init",
    );
  const isIsolated = makesTrial ? await chooseIsolation(project, usersText(join(project, app))) : givenConsent() === undefined;
  const risks = [
    ...(databases.some(({ service }) => service !== "redis") || (databases.length > 0 && !usesSqlite(base))
      ? []
      : [
          `no driver for PostgreSQL, MySQL or MongoDB was found, so the server was not started: ${isIsolated ? "seedquake could neither hold its statements nor restore its data" : "requests would change the data that it uses now"}. Add its database to ${app}. If that is SQLite, switch the app to its PostgreSQL or MySQL setting first`,
        ]),
    // Under isolation, the app's usual address leads to our server.
    ...(isIsolated ? [] : variables.unaddressed).map(
      ({ service, role, port }) =>
        `no variable for the address of ${kinds[service].title} was found, so the server was not started: it would use your own database. Pass it node.address("${role}", ${port}) under \`env\` in ${app}, or remove the role ${role}`,
    ),
    ...(makesTrial ? [] : [`read ${app}; nothing was started, because of --no-trial`]),
  ];
  const found = [
    `server: ${secrets.mask(text)}${text.includes("{port}") ? "" : ", which must listen on the port in the variable PORT"}`,
    variables.example && `environment: ${variables.example}`,
    secrets.isEmpty
      ? undefined
      : `credentials: ${Object.keys(command.secrets).join(", ")}, which the app file takes from your environment`,
  ];
  const texts = commandTexts(base, command, databases, variables, findHosts(project, base, databases));
  return writeAndTry({ project, name, base, databases, texts, found, risks, isIsolated, deadlineMs }, progress, makesTrial);
}

/** For a Node server whose database is not simulated. It needs isolation too, because the guard does not stop native code. */
export async function initLiveNode(server: Server, progress?: Progress, limits?: TimeLimits): Promise<Written> {
  await checkLiveNode(server);
  return initApp(server, progress, { live: liveConfigOf(server.base), limits });
}

/** @throws NoSandboxError if `initLiveNode` may not start this server */
export async function checkLiveNode({ project, name }: Server): Promise<void> {
  await chooseIsolation(project, usersText(join(project, filesOf(name)[0])));
}

async function writeAndTry(job: Job, progress: Progress, makesTrial: boolean): Promise<Written> {
  const { project, name, base, databases, texts } = job;
  const [app, scenario] = filesOf(name);
  const own = usersText(join(project, app));
  const files = new Set<string>();
  const write = (file: string, text: string): void => void (writeGenerated(join(project, file), text) && files.add(file));
  mkdirSync(join(project, folder), { recursive: true });
  write(app, texts.app);

  const needed = own === undefined || !makesTrial ? [...job.risks] : [];
  const works: string[] = [];
  const documentFile = findSchemaFile(base);
  let openapi = documentFile && `../${documentFile}`;
  const mayStart = needed.length === 0;
  if (mayStart) {
    if (!job.isIsolated) progress(outsideCalls);
    progress("starting the server and its databases");
    const started = await findServedDocument(job, own ?? texts.app);
    if ("problem" in started) needed.push(started.problem);
    else works.push("the server starts");
    if ("path" in started) openapi = started.path ?? openapi;
  }
  // A second `init` that cannot start the server keeps the scenario of the first.
  if (works.length > 0 || !existsSync(join(project, scenario))) write(scenario, liveScenarioText(name, { openapi }));
  const ownScenario = usersText(join(project, scenario));
  const hasRequests =
    (ownScenario === undefined ? openapi !== undefined : /\b(?:openapi|har):/.test(ownScenario)) || /\bflows\b/.test(own ?? "");
  if (works.length > 0 && !hasRequests)
    needed.push(
      `no OpenAPI document was found. Name one as \`openapi\` in ${scenario}, or a Postman collection or the result of \`seedquake record\` as \`har\`, or write \`flows\` in ${app}`,
    );
  const needsTime = needed.includes(timeIsUp);
  if (needsTime)
    needed.push(
      "the server had not responded yet; check that the command listens on the port that it is given, or allow more time",
    );
  const lines = [
    ...section("found", [
      ...(own === undefined
        ? [
            ...job.found,
            databases.length > 0 && `databases: ${databases.map(({ service }) => kinds[service].title).join(", ")}`,
            databases.some(isSql) &&
              `tables: ${texts.tables ?? "no migrations were found, so the server must create them itself"}`,
          ]
        : [`your changes to ${app}, which are kept`]),
      openapi && `requests: the OpenAPI document ${openapi}`,
    ]),
    ...section("works", works),
    ...section("still needed", needed),
  ];
  return {
    files: [...files],
    lines,
    scenario,
    packages: {},
    isRunnable: needed.length === 0,
    needsTime,
    hasFailed: mayStart && works.length === 0,
    isLive: true,
  };
}

/** Starts the server once, and sends it only GET requests. */
async function findServedDocument(
  { project, name, base, deadlineMs }: Job,
  text: string,
): Promise<{ readonly path: string | undefined } | { readonly problem: string }> {
  const sources = base.files.filter((path) => /\.(?:py|go|rb|java|kt|php|rs|cs)$/.test(path));
  const written = matchesIn(base, sources, /["'}](\/[\w./-]*(?:openapi|swagger|api-?docs|schema)[\w./-]*)["']/gi).slice(0, 20);
  const paths = [...new Set([...written, ...schemaPaths(base), ...otherPaths])];
  // Port 80 of server.test leads to whatever port the server listens on.
  const fields = `
  roles: Object.fromEntries(Object.entries(app.roles).map(([name, role], i) => [name, i > 0 ? role : { ...role, hosts: [...(role.hosts ?? []), "server.test"] }])),
  async setup() {
    for (const path of ${JSON.stringify(paths)}) {
      const asked = fetch("http://server.test" + path, { redirect: "manual", signal: AbortSignal.timeout(10_000) });
      const text = await asked.then((response) => (response.ok ? response.text() : "")).catch(() => "");
      if (/^(?!\\s*<)[^]*\\b(?:openapi|swagger)"?\\s*:\\s*["']?[23]/.test(text) && /\\bpaths"?\\s*:/.test(text)) return { path };
    }
    return {};
  },
  operate: (_op, { session }) => session,
`;
  const scenario = "clients: 1\nworkload: { counter: { operations: 1, within: 10ms } }\ncheck: [invariants]\n";
  const tried = await withTrialFiles(join(project, folder), extendedAppText(text, fields), scenario, (file) =>
    tryScenario(file, { isLive: true, deadlineMs }),
  );
  const succeeded = "run" in tried ? tried.run.history.find(({ outcome }) => outcome === "ok") : undefined;
  if (succeeded !== undefined) return { path: Object(succeeded.output).path };
  return { problem: ("run" in tried ? problemOf(tried.run) : tried.problem).replace(/\.trial-[\d-]+/g, name) };
}
