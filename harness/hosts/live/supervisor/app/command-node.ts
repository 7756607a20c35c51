/** What the functions of a role with `command`, `go` or `executable` learn about their node in a live run. */

import { didYouMean } from "../../../../text/suggest.ts";
import type { AppNode, CommandNode } from "../../../common/define.ts";
import { runsNatively } from "../../../common/native-roles.ts";
import { nodesOf, type Ports, type RunContext } from "./context.ts";
import type { AppNetwork } from "./network.ts";

/** The number under which a server's role lists a port. Default: the first. @throws if it has no such port */
function numberOf({ app, spec }: RunContext, id: string, port?: string | number): number {
  const role = app.roles[spec.servers.find((server) => server.id === id)?.role ?? ""];
  const named = (role !== undefined && runsNatively(role) ? role.ports : undefined) ?? {};
  const found = typeof port === "number" ? port : port === undefined ? Object.values(named)[0] : named[port];
  if (found !== undefined) return found;
  const hint =
    port === undefined || Object.keys(named).length === 0 ? "write its number" : didYouMean(String(port), Object.keys(named));
  throw new Error(`${id} has no port ${port === undefined ? "under `ports`" : `"${port}"`}; ${hint}`);
}

/** The proxy of a port of a server, or of a role's first server. @throws if there is no such node or port */
export function addressOf(run: RunContext, network: AppNetwork, name: string, port?: string | number): string {
  const id = nodesOf(run.spec).includes(name) ? name : nodesOf(run.spec, name)[0];
  if (id === undefined) throw new Error(`there is no node "${name}"; ${didYouMean(name, nodesOf(run.spec))}`);
  return `127.0.0.1:${network.proxies.sharedPort(id, numberOf(run, id, port))}`;
}

export function commandNodeOf(
  run: RunContext,
  network: AppNetwork,
  base: AppNode,
  folder: string,
  ports: Ports,
): Omit<CommandNode, "version" | "env"> {
  return {
    ...base,
    folder,
    host: "127.0.0.1",
    port(name) {
      const real = ports.find(([port]) => port === numberOf(run, base.id, name))?.[1];
      if (real === undefined) throw new Error(`${base.id} has no port ${name}; list it under \`ports\``);
      return real;
    },
    address: (name, port) => addressOf(run, network, name, port),
  };
}
