/** Recognises connections to database servers that are not simulated, so that the app is not blamed when they fail. */

import type { AppProcess } from "../app-process.ts";
import { endRun } from "../builtins/refused.ts";
import { classified, observe } from "../diagnostics/observations.ts";
import { packagesNow } from "../places.ts";

const servers = [
  {
    name: "MySQL",
    port: 3306,
    drivers: ["mysql", "mysql2", "mariadb"],
    instead:
      "add a mysql() role and run with --live, point the app's query builder or ORM at a postgres() role or at an SQLite file, or swap the module that stores its data with `replace`",
  },
  {
    name: "MongoDB",
    port: 27_017,
    drivers: ["mongodb"],
    instead:
      "add a mongodb() role and run with --live, or swap the module that stores the app's data with `replace`, for one that uses SQLite, a postgres() role or a custom role",
  },
];

/** Without a port it is a DNS lookup. */
export function observeConnection({ host }: AppProcess, name: string, port?: number): void {
  if (!host.isClient)
    observe(() => ({
      kind: "connection",
      node: host.id,
      host: name,
      port,
      peer: host.resolve(name, port),
      packages: packagesNow(),
    }));
}

/** Ends the run if a connection is meant for such a server, and no role of the app serves it. */
export function checkServer(proc: AppProcess, name: string, port: number | undefined): void {
  const { host } = proc;
  const peer = host.resolve(name, port);
  observeConnection(proc, name, port);
  const usual = servers.find((server) => server.port === port);
  if (peer !== undefined && (peer !== host.id || usual === undefined || host.tcp.listens(usual.port))) return;
  const [caller = ""] = packagesNow();
  const server = servers.find(({ drivers }) => drivers.includes(caller)) ?? usual;
  if (server === undefined) return;
  const address = port === undefined ? name : `${name}:${port}`;
  const lack = classified("unsupported", `seedquake has no simulated ${server.name}`);
  endRun(proc, `the app connects to ${server.name} at ${address}, and ${lack}; ${server.instead}`);
}
