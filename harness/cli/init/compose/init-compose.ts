/** `init` beside a compose file: writes a scenario for the project's test commands, for a built-in client, or else for two commands to fill in. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { stringify } from "yaml";
import { templatesFolder } from "../../../hosts/apps/commands/catalog.ts";
import type { Project } from "../../../hosts/images/compose/model.ts";
import { readCompose } from "../../../hosts/images/compose/read.ts";
import type { UnsupportedError } from "../../../hosts/images/error.ts";
import { argument } from "../../../report/words/names.ts";
import { UsageError } from "../../usage.ts";
import { type Started, writeAndDescribe } from "../generated.ts";
import { initStack } from "../init-stack.ts";
import { folder as scenarios } from "../server.ts";
import { readIgnoring } from "../stores/ignoring.ts";
import { scenarioNames } from "../stores/init-store.ts";
import type { StoreOptions } from "../stores/part.ts";
import { isFile, pathFrom } from "../stores/paths.ts";
import { readCodebase } from "../survey/codebase.ts";
import { composeStackOf, pullCommand } from "./stack.ts";
import { checkText, driverText, scenarioText } from "./texts.ts";

/** In the order in which Compose looks for them. */
const usualNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const tester = "seedquake-tester";

/** The name of the compose file in a folder. */
export const findComposeFile = (project: string): string | undefined => usualNames.find((name) => isFile(join(project, name)));

/** Adds the offer of this set-up to another, if the project has a compose file. */
export function withComposeNote<Result extends Started>(project: string, result: Result): Result {
  const file = findComposeFile(project);
  if (file === undefined) return result;
  const command = `npx seedquake init ${project === "." ? "" : `${argument(project)} `}--app ${file}`;
  return { ...result, lines: [...result.lines, `note: to test the services of ${file} under faults instead: ${command}`] };
}

/** The keys that a refusal names. A service that has one may be left out. */
const refusedKeys = ({ advised, others }: UnsupportedError): string[] => [...advised, ...others];

/** `named`: the paths of compose files, from the project. @throws UsageError */
export async function initCompose(named: readonly string[], options: StoreOptions): Promise<Started> {
  const { project } = options;
  const absent = named.find((one) => !isFile(resolve(project, one)));
  if (absent !== undefined) throw new UsageError(`--app ${absent}: expected a compose file, found no such file`, "init");
  const path = resolve(project, named[0]!);
  // Compose applies such a file by itself only if it is given none.
  const override = [".override.yaml", ".override.yml"].map((end) => path.replace(/\.ya?ml$/i, end)).find(isFile);
  const files = override === undefined || named.length > 1 ? named.map((one) => resolve(project, one)) : [path, override];
  // Most other problems are solved by a setting in the scenario, so that is written all the same.
  const { result: parsed, refusal: problem, isRejected } = readIgnoring((ignore) => readCompose({ files, ignore }), refusedKeys);
  if (isRejected === true)
    return {
      lines: [`${named[0]}: ${problem}`, "nothing was written; correct that, and run `init` again"],
      next: [],
      hasFailed: true,
    };
  const isOwn = hasCommands(project, files);
  const started = isOwn || parsed === undefined ? undefined : await initStack(composeStackOf(files, parsed), options);
  if (started !== undefined) return started;
  const folder = join(project, scenarios);
  mkdirSync(folder, { recursive: true });
  const starter = isOwn ? undefined : writeStarter(folder, path, parsed?.project);
  const all = [...files, ...(starter === undefined ? [] : [starter.file])].map((file) => pathFrom(folder, file));
  const scenario = join(folder, scenarioNames.compose);
  const steps = [pullCommand(files), ...(starter?.steps ?? []), `npx seedquake run ${argument(scenario)}`];
  return {
    lines: [
      writeAndDescribe(scenario, scenarioText(all, starter !== undefined)),
      ...(starter?.lines ?? []),
      ...(problem === undefined ? [] : [`still needed: ${named[0]}: ${problem}`]),
    ],
    next: ["next", ...steps.map((step) => `  ${step}`)],
    hasFailed: problem !== undefined,
  };
}

/** The images may not exist yet, so this goes by the files from which they are built. */
function hasCommands(project: string, composeFiles: readonly string[]): boolean {
  const base = readCodebase(project);
  const builds = base.files.filter((file) => /(?:docker|container)file[^/]*$/i.test(file)).map((file) => base.text(file));
  return [...composeFiles.map((file) => readFileSync(file, "utf8")), ...builds].some((text) =>
    text.includes(dirname(templatesFolder)),
  );
}

/** The image of the most services, which usually has a client for them too. */
function commonImageOf(model: Project | undefined): string {
  const images = Object.entries(model?.services ?? {}).map(([name, { image }]) => image ?? `${model!.name}-${name}`);
  const countOf = (image: string): number => images.filter((one) => one === image).length;
  return images.toSorted((a, b) => countOf(b) - countOf(a))[0] ?? "busybox";
}

/** Writes a further compose file with a service for test commands, and the first two of those. */
function writeStarter(
  folder: string,
  composeFile: string,
  model: Project | undefined,
): { file: string; lines: string[]; steps: string[] } {
  const commands = join(folder, "commands");
  // Every YAML file among the scenarios would be read as one.
  const file = join(dirname(folder), "compose.seedquake.yaml");
  const source = pathFrom(dirname(composeFile), commands).replaceAll("$", "$$$$");
  const volumes = [{ type: "bind", source, target: `${templatesFolder}/main` }];
  const service = { image: commonImageOf(model), entrypoint: ["sleep", "infinity"], healthcheck: { disable: true }, volumes };
  const comment = "# Adds the service that runs the test commands. Its image needs a shell, and a client for the other services.";
  const lines = [writeAndDescribe(file, `${comment}\n${stringify({ services: { [tester]: service } })}`)];
  if (existsSync(commands)) return { file, lines, steps: [] };
  mkdirSync(commands);
  // An empty check would pass, so it has a name under which it does not run.
  for (const [name, text] of Object.entries({ "parallel_driver_write.sh": driverText, "helper_check.sh": checkText })) {
    writeFileSync(join(commands, name), text, { mode: 0o755 });
    lines.push(`wrote ${join(commands, name)}`);
  }
  const step = `fill in the two scripts in ${commands}, and rename helper_check.sh to eventually_check.sh`;
  return {
    file,
    lines: [...lines, `note: if an image already has test commands, remove ${file} and \`reach\` from the scenario`],
    steps: [step],
  };
}
