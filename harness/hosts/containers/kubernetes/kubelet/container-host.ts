/** The machine as a pod or one of its containers sees it. */

import type { ContainerOutput } from "../../../../sim/model/trace.ts";
import { isLoopback } from "../../../common/hosts.ts";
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

/** A pod keeps its address and its loopback interface when its replacement starts beside it. `ownAddress` is undefined until it is created. */
export function podHost(host: ProcessHost, ownAddress: () => string | undefined): ProcessHost {
  return {
    ...containerHost(host, undefined, () => {}),
    print: (line, masked, source) => host.print(line, masked, source),
    address: (node) => (node === host.id ? ownAddress() : undefined) ?? host.address(node),
    route(name, port) {
      const destination = host.route(name, port);
      const address = ownAddress();
      if (address === undefined || destination?.node !== host.id || !isLoopback(name)) return destination;
      return host.route(address, port);
    },
  };
}
