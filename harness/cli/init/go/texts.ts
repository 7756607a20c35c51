/** The files that `init` writes in a Go module. */

import { posix } from "node:path";
import { registerOperateText } from "../register-texts.ts";
import type { MainPackage } from "./packages.ts";

/** A longer list would hide the code. */
const maxListed = 20;

const pathOf = ({ folder, tool }: MainPackage): string => JSON.stringify(tool ?? posix.join("..", folder));

function listLine(what: string, names: readonly string[]): string {
  const more = names.length > maxListed ? " ..." : "";
  return names.length === 0 ? "" : `\n      // Its source has these ${what}: ${names.slice(0, maxListed).join(" ")}${more}`;
}

/** Beside the app file. */
export const clientFolder = ({ name }: MainPackage): string => `${name}-client`;

const operateText = (client: string): string =>
  registerOperateText(`fill in the client in Go instead,\n  // and replace this with: ${client}`);

export function appText(main: MainPackage): string {
  const flags = main.flags.map((flag) => `--${flag}`);
  const client = `client: { go: "./${clientFolder(main)}" }`;
  return `import { defineApp } from "seedquake/app";

export default defineApp({
  roles: {
    ${/^\w+$/.test(main.name) ? main.name : JSON.stringify(main.name)}: {
      go: ${pathOf(main)},
      nodes: ${main.hasPeers ? 3 : 1},
      // TODO: the ports on which it listens. Clients use the first.
      ports: { client: 8080 },
      // TODO: tell each node where to listen (node.host and node.port()), where to keep its data (node.folder),
      // its number (node.index, from 0), and its peers (node.peers.map((peer) => node.address(peer)).join()).
      // \`env\` takes such a function too.${listLine("flags", flags)}${listLine("variables", main.variables)}
      args: (node) => [],
    },
  },

${main.hasHttpApi ? operateText(client) : `  // TODO: fill in \`perform\` there.\n  ${client},\n`}});
`;
}

export function programScenarioText(main: MainPackage): string {
  const flags = main.flags.length === 0 ? "" : ` Its source has these flags: -${main.flags.slice(0, maxListed).join(" -")}`;
  return `program: ${pathOf(main)}
# Its command-line arguments.${flags}
args: []
nodes: 3
# ${main.workload === undefined ? "TODO: the workload that it serves" : "Chosen by the requests that its source names"}. \`seedquake list --all\` shows all.
workload: { ${main.workload ?? "echo"}: { operations: 50, within: 2s } }
# If it keeps its state on its disk, this adds kills and power cuts:
# supports: [persistence]
faults: [tolerated]
runs: 20
`;
}
