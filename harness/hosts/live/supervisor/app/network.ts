/** The network of an app's live run: its real ports, the proxies between its nodes, and which node has opened a connection. */

import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { PostgresOptions } from "../../../common/define.ts";
import { runsNatively } from "../../../common/native-roles.ts";
import { serve } from "../../inside/guard.ts";
import { IsolatedNetwork, serviceNodesOf } from "../../isolation/network.ts";
import { diallerAmong } from "../family.ts";
import { claimPorts, Proxies } from "../proxies.ts";
import { type Member, nodesOf, type Role, type RunContext } from "./context.ts";

type Dialler = Pick<Member, "child" | "service">;

export class AppNetwork {
  /** By node: the file from which a program under Node reads its routes. */
  readonly guarded = new Map<string, string>();
  /** Set by `open`. */
  proxies!: Proxies;
  /** Only in an isolated run. */
  isolated: IsolatedNetwork | undefined;
  /** The real ports that belong to this run. */
  claimed: ReadonlySet<number> = new Set();
  /** The port at which programs under Node report that they listen. */
  control = 0;
  private readonly run: RunContext;
  private ports: number[] = [];
  private hasUnattributed = false;

  constructor(run: RunContext) {
    this.run = run;
  }

  /** Claims the ports and starts the proxies. `onListening` is called when a program under Node has begun to listen. */
  async open(onListening: (member: Member, port: number, real: number) => void): Promise<void> {
    const { servers, clients } = this.run.spec;
    const { roles, client } = this.run.app;
    const needs = (role: Role): number => (runsNatively(role) ? 2 * Object.keys(role.ports ?? {}).length : 0) + 4;
    const underNode = [
      ...servers.filter(({ role }) => "entry" in roles[role]!).map(({ id }) => id),
      ...(client === undefined ? clients : []),
    ];
    const setups = servers.filter(
      ({ role }) =>
        `${role} setup` in { ...this.run.releases.old.files.entries, ...this.run.files.entries } && "service" in roles[role]!,
    );
    for (const id of [...underNode, ...setups.map(({ id }) => id)])
      this.guarded.set(id, join(this.run.supervisor.folder, `${id}.routes`));
    const firsts = Object.keys(roles).flatMap((role) =>
      nodesOf(this.run.spec, role)
        .slice(0, 1)
        .map((id) => [role, id] as const),
    );
    const hostsOf = (role: Role): readonly string[] => ("service" in role ? (role.options as PostgresOptions) : role).hosts ?? [];
    const own = {
      names: Object.fromEntries([...firsts, ...servers.map(({ id }) => [id, id] as const)]),
      hosts: firsts.flatMap(([role, id]) => hostsOf(roles[role]!).map((host) => [host, id] as const)),
    };
    if (this.run.files.isIsolated) this.isolated = new IsolatedNetwork(own, serviceNodesOf(this.run.app, servers));
    await this.isolated?.start();
    const count = servers.reduce((sum, { role }) => sum + needs(roles[role]!), 0);
    this.ports = await claimPorts(count, this.isolated?.reservedPorts);
    this.claimed = new Set(this.ports);
    const { names, hosts } = this.isolated?.routes ?? own;
    this.proxies = new Proxies({
      names,
      hosts,
      endpointsOf: (node, port) => this.isolated?.endpointsOf(node, port) ?? [],
      links: this.run.supervisor.links,
      guarded: this.guarded,
      takePort: () => this.takePort(),
      diallerOf: (socket) => this.diallerOf(socket),
    });
    const control = createServer((socket) => {
      createInterface({ input: socket })
        .on("error", () => {})
        .on("line", (line) => {
          const [, id = "", port, real] = /^\["([^"]+)",(\d+),(\d+)\]$/.exec(line) ?? [];
          const member = this.run.members.get(id);
          if (member !== undefined) onListening(member, Number(port), Number(real));
        });
    });
    this.control = await serve(control, 0);
  }

  takePort(): number {
    const port = this.ports.shift();
    if (port === undefined) throw new Error("the commands request the addresses of more ports than the roles define");
    return port;
  }

  private diallerOf({ remotePort = 0, localPort = 0 }: Socket): string | undefined {
    const { app, spec, members, supervisor } = this.run;
    const nativeClients = app.client === undefined ? [] : spec.clients.map((id): Dialler => ({ child: supervisor.child(id) }));
    const servers = [...members.values()].filter(({ ports }) => ports !== undefined);
    const running = [...servers, ...nativeClients].filter(({ child }) => child.pid !== undefined);
    // Looking through /proc takes milliseconds, and many apps connect once for each request.
    const programs = running.filter(({ service }) => service === undefined);
    if (this.run.gate !== undefined && programs.length === 1) return programs[0]!.child.id;
    if (localPort === 0) return programs.length === 1 ? programs[0]!.child.id : this.unattributed(programs);
    const pid = diallerAmong(
      running.map(({ child }) => child.pid!),
      remotePort,
      localPort,
    );
    return running.find(({ child }) => child.pid === pid)?.child.id;
  }

  /** Nothing tells which of several programs has connected to a Unix socket. */
  private unattributed([first]: readonly Dialler[]): undefined {
    if (first === undefined || this.hasUnattributed) return;
    this.hasUnattributed = true;
    const text = "seedquake: a program has connected to a database's Unix socket, where network faults do not affect it; use TCP";
    this.run.supervisor.tell({ kind: "log", node: first.child.id, text });
  }
}
