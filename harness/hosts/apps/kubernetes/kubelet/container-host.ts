/** The machine as one container of a pod sees it. */

import type { ContainerOutput } from "../../../../sim/model/trace.ts";
import type { Exit, ProcessHost } from "../../../machine/process.ts";

/** `source`: what its printed lines are marked with. `onExit` takes the place of the machine's `exited`. */
export function containerHost(host: ProcessHost, source: ContainerOutput | undefined, onExit: (exit: Exit) => void): ProcessHost {
  const { id, ctx, life, epochMs, files, tcp, udp, mask, recordsStacks = false } = host;
  return {
    id,
    ctx,
    life,
    epochMs,
    files,
    tcp,
    udp,
    mask,
    recordsStacks,
    isClient: false,
    isFirstStart: false,
    elapsed: () => host.elapsed(),
    now: () => host.now(),
    draw: () => host.draw(),
    resolve: (name, port) => host.resolve(name, port),
    lookUp: (name) => host.lookUp(name),
    route: (name, port) => host.route(name, port),
    address: (node) => host.address(node),
    names: () => host.names(),
    hasRealTls: (node, name) => host.hasRealTls(node, name),
    log: (message) => host.log(message),
    print: (line, masked) => host.print(line, masked, source),
    match: (line) => host.match(line),
    escaped: (error) => host.escaped(error),
    exited: (_process, exit) => onExit(exit),
  };
}
