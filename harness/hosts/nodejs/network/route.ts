/** Finds the machine that a program connects to, and notices the usual errors in an app's host names. */

import { isLoopback, isOfService, roleFor } from "../../common/hosts.ts";
import type { Destination } from "../../machine/network/addressing.ts";
import { checkServer } from "../add-ons/servers.ts";
import type { AppProcess } from "../app-process.ts";
import { notice } from "../diagnostics/notices.ts";

/** Returns undefined if there is no such host. */
export function findRoute(proc: AppProcess, name: string, port: number): Destination | undefined {
  const { host } = proc;
  checkServer(proc, name, port);
  const destination = host.route(name, port);
  const explain = (problem: string): void =>
    notice("possible-cause", `${problem}; use the name of a node, or add a role such as ${roleFor(name, port)}`);
  if (destination === undefined && host.isReleased?.(name) !== true && host.resolve(name) === undefined)
    explain(`there is no host "${name}" in the simulated network`);
  if (destination?.node === host.id && isOfService(port) && !host.tcp.listens(port) && isLoopback(name))
    explain(`nothing listens at ${name}:${port}, because each role runs on its own machine`);
  return destination;
}
