/** What the app file says about starting a Go program or an executable on one node. */

import { CannotHostError } from "../../../sim/contract/violation.ts";
import { didYouMean } from "../../../text/suggest.ts";
import type { App, CommandNode, NativeProgram, NativeRole } from "../../common/define.ts";
import { indexOfNode } from "../../common/hosts.ts";
import { type ClusterView, peersOf } from "../../common/peers.ts";
import { withSecretsLearned } from "../../common/run-secrets.ts";
import type { Addressing } from "../../machine/network/addressing.ts";
import type { ProcessHost } from "../../machine/process.ts";

type Environment = CommandNode["env"];

export const dataFolder = "/data";
export const systemPath = ["/usr/local/bin", "/usr/bin", "/bin"];

export interface NativeLaunch {
  readonly app: App;
  readonly addressing?: Addressing | undefined;
  /** The directory of the app's file on the simulated disk, in which the process starts. */
  readonly directory: string;
  readonly version: CommandNode["version"];
  /** The variables of the role's `envFile`, and those of the scenario. */
  readonly fromFile: Environment;
  readonly fromScenario: Environment;
  /** For a client: gets the lines of its standard output. */
  readonly onLine?: (line: string) => void;
}

/** What a node needs of its machine, which need not exist yet. */
export interface NodeHost extends Pick<ProcessHost, "id" | "isClient" | "address" | "resolve"> {
  readonly ctx: ClusterView;
}

/** An error in the app's file is not the program's fault. @throws CannotHostError */
export function fromAppFile<T>({ id }: Pick<NodeHost, "id">, call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw new CannotHostError(`${id} cannot be started: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** The variables of a process. `path`: the folders of its PATH, unless the role sets that. */
export function environmentOf(
  node: CommandNode,
  { env }: NativeProgram,
  launch: NativeLaunch,
  path = systemPath,
): Record<string, string> {
  const own = typeof env === "function" ? env(node) : env;
  const preset = { HOME: dataFolder, HOSTNAME: node.id, PATH: path.join(":"), TZ: "UTC" };
  const variables = Object.entries({ ...preset, ...launch.fromFile, ...withSecretsLearned({ ...own, ...launch.fromScenario }) });
  return Object.fromEntries(variables.flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]])));
}

/** What `args` and `env` get. Each port has the number that its role declares. */
export function nativeNodeOf(host: NodeHost, launch: Pick<NativeLaunch, "app" | "version" | "fromScenario">): CommandNode {
  const { ctx, id } = host;
  const { roles } = launch.app;
  function portOf(node: string, port: string | number | undefined): number {
    if (typeof port === "number") return port;
    const ports = (roles[ctx.roleOf(node)] as NativeRole | undefined)?.ports ?? {};
    const number = port === undefined ? Object.values(ports)[0] : ports[port];
    if (number !== undefined) return number;
    throw new Error(
      Object.keys(ports).length === 0
        ? `the role of ${node} has no \`ports\`; list them, as in ports: { client: 2379 }`
        : `the role of ${node} has no port "${port}"; ${didYouMean(port!, Object.keys(ports))}`,
    );
  }
  return {
    id,
    role: ctx.role,
    index: indexOfNode(id, host.isClient ? [] : [...ctx.nodes(ctx.role), ...ctx.spares]),
    ...(host.isClient ? { peers: [] } : peersOf(ctx)),
    nodes: (role) => ctx.nodes(role),
    folder: dataFolder,
    host: host.address(id),
    version: launch.version,
    env: launch.fromScenario,
    port: (name) => portOf(id, name),
    address(name, port) {
      const node = host.resolve(name);
      if (node === undefined) throw new Error(`there is no node "${name}"; ${didYouMean(name, ctx.nodes())}`);
      return `${host.address(node)}:${portOf(node, port)}`;
    },
  };
}
