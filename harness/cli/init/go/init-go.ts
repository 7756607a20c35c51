/** `init` in a Go module: writes an app file for its server, or a scenario for each Maelstrom node, and says what to fill in. */

import { existsSync, mkdirSync, realpathSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { GoBuildError } from "../../../hosts/go/toolchain.ts";
import { argument } from "../../../report/words/names.ts";
import { UsageError } from "../../usage.ts";
import { type Started, usersText, writeAndDescribe } from "../generated.ts";
import { forLinuxServers } from "../other-platform.ts";
import { registerScenarioText } from "../register-texts.ts";
import { filesOf, folder as scenarios } from "../server.ts";
import { clientText } from "./client-text.ts";
import { findMainPackages, type MainPackage } from "./packages.ts";
import { appText, clientFolder, programScenarioText } from "./texts.ts";

const guide = "docs/guides/server.md in the seedquake package";

/** `named`: the folder of one main package, from the project's. Without it, nodes and the likeliest server are chosen. @throws UsageError */
export async function initGo(project: string, named?: string): Promise<Started> {
  const mains = await findMainPackages(project).catch((error: unknown) => {
    throw error instanceof GoBuildError ? new UsageError(`${join(project, "go.mod")}: ${error.message}`, "init") : error;
  });
  const chosen = named === undefined ? choose(mains) : [namedAmong(mains, project, named)];
  const others = mains.filter((main) => !chosen.includes(main)).map((main) => argument(labelOf(main)));
  const command = `npx seedquake init ${project === "." ? "" : `${argument(project)} `}--app FOLDER`;
  const notes =
    others.length === 0
      ? []
      : [`note: the module also has these main packages: ${others.join(" ")}; for one of them: ${command}`];
  if (chosen.length === 0) {
    const note = `note: no main package of this Go module uses the network or speaks Maelstrom's protocol. To test a library, write a small server around it; see ${guide}`;
    return { lines: ["nothing was written", note, ...notes], next: [], hasFailed: true };
  }
  mkdirSync(join(project, scenarios), { recursive: true });
  const results = chosen.map((main) => writeFiles(project, withUniqueName(main, mains)));
  const steps = results.flatMap(({ next }) => next).map((step) => `  ${step}`);
  const started = { lines: [...results.flatMap(({ lines }) => lines), ...notes], next: ["next", ...steps] };
  // A node for Maelstrom is compiled to WebAssembly, which runs anywhere.
  return chosen.every(({ kind }) => kind === "node") ? started : forLinuxServers(started);
}

/** A module for Maelstrom often has a node for each workload. Of several servers, most are tools or examples, which lie deeper. */
function choose(mains: readonly MainPackage[]): MainPackage[] {
  const nodes = mains.filter(({ kind }) => kind === "node");
  const depth = ({ folder }: MainPackage): number => (folder === "" ? 0 : folder.split("/").length);
  const looksLikeServer = ({ name }: MainPackage): number => Number(/server|node|d$/.test(name));
  const kinds = ["server", ...(nodes.length === 0 ? ["networked"] : [])];
  // Many tools are linters and generators, so the module's own servers come first.
  const signsOf = (main: MainPackage): number[] =>
    [main.kind === "server", main.tool === undefined, main.hasPeers, looksLikeServer(main), main.isNamesake, -depth(main)].map(
      Number,
    );
  const compare = (a: MainPackage, b: MainPackage): number =>
    signsOf(b)
      .map((sign, i) => sign - signsOf(a)[i]!)
      .find(Boolean) ?? 0;
  const [server] = mains
    .filter(({ kind, tool }) => kinds.includes(kind) && (tool === undefined || nodes.length === 0))
    .sort(compare);
  return server === undefined ? nodes : [server, ...nodes];
}

const labelOf = ({ tool, folder }: MainPackage): string => tool ?? `./${folder}`;

function namedAmong(mains: readonly MainPackage[], project: string, named: string): MainPackage {
  const path = resolve(project, named);
  const folder = existsSync(path) ? relative(realpathSync(project), realpathSync(path)).replaceAll("\\", "/") : undefined;
  const found = mains.find((main) => (main.tool === undefined ? main.folder === folder : main.tool === named));
  if (found !== undefined) return found;
  const known = mains.length === 0 ? "the module has none" : `choose one of ${mains.map(labelOf).join(", ")}`;
  throw new UsageError(
    `--app ${named}: expected the folder of a Go main package or the import path of a tool, found neither; ${known}`,
    "init",
  );
}

/** Packages such as a/cmd and b/cmd must not share their files. */
function withUniqueName(main: MainPackage, mains: readonly MainPackage[]): MainPackage {
  const isShared = mains.some((other) => other !== main && other.name === main.name);
  if (!isShared || main.folder === "") return main;
  return { ...main, name: `go-${main.folder.toLowerCase().replace(/[^a-z0-9]+/g, "-")}` };
}

function writeFiles(project: string, main: MainPackage): Started {
  const [app, scenario] = filesOf(main.name).map((file) => join(project, file)) as [string, string];
  const isNode = main.kind === "node";
  const client = join(project, scenarios, clientFolder(main), "main.go");
  const texts = isNode
    ? { [scenario]: programScenarioText(main) }
    : { [app]: appText(main), [scenario]: registerScenarioText(main.name), [client]: clientText(main.name) };
  if (!isNode) mkdirSync(dirname(client), { recursive: true });
  const missing = main.hasHttpApi
    ? `\`ports\`, \`args\` and \`operate\` in ${app}`
    : `\`ports\` and \`args\` in ${app}, and \`perform\` in ${client}`;
  const lines = Object.entries(texts).map(([path, text]) => writeAndDescribe(path, text));
  const todo = !isNode
    ? `fill in ${missing}, where it says TODO; see ${guide}`
    : main.workload === undefined
      ? `choose the workload in ${scenario}, and add \`args\` if the node needs any`
      : `check the workload ${main.workload} in ${scenario}, and add \`args\` if the node needs any`;
  const isUsers = usersText(isNode ? scenario : app) !== undefined;
  return { lines, next: [...(isUsers ? [] : [todo]), `npx seedquake run ${argument(scenario)}`] };
}
