/** Docker's name server, as one container sees it. */

import type { NodeId } from "../../../protocol.ts";
import type { Names } from "../../images/compose/names.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { NameDirectory } from "../../syscalls/container.ts";
import { isContainerId } from "./host-names.ts";

export const dockerNameServer = "127.0.0.11";

/** It lists the running containers of a name in random order. `isStopped`: whether another container has run, and does not run now. */
export function dockerDirectory(
  names: Names | undefined,
  host: ProcessHost,
  isStopped: (node: NodeId) => boolean,
): NameDirectory {
  function nodesOf(name: string): readonly NodeId[] | undefined {
    const owner = isContainerId(name) ? host.resolve(name) : undefined;
    return names?.get(name) ?? (owner === undefined ? undefined : names?.get(owner.toLowerCase()));
  }
  return {
    address: dockerNameServer,
    ttl: 30,
    lookUp(name) {
      const left = nodesOf(name)?.filter((node) => node === host.id || !isStopped(node));
      if (left === undefined) return undefined;
      const shuffled: NodeId[] = [];
      while (left.length > 1) shuffled.push(...left.splice(host.draw() % left.length, 1));
      return [...shuffled, ...left].map((node) => ({ type: "A", address: host.address(node) }));
    },
    absentNodeOf(name) {
      const nodes = nodesOf(name);
      return nodes?.every(isStopped) === true ? nodes[0] : undefined;
    },
  };
}
