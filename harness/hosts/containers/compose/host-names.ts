/** Without `hostname`, Docker names a container after its id, so each new container has another host name. */

import { createHash } from "node:crypto";
import type { ServiceSpec } from "./spec.ts";

export const isContainerId = (name: string): boolean => /^[0-9a-f]{12}$/.test(name);

function hasOwnName({ service, containerId }: ServiceSpec): boolean {
  if (containerId !== undefined) return false;
  // This holds for a role with `image`, and for `network_mode: host`, which is removed when the file is read.
  const hasNameOfMachine = service.network_mode === undefined && Object.keys(service.networks).length === 0;
  return service.hostname !== undefined || hasNameOfMachine;
}

/**
 * The service with the host name of one of its containers. `generation` counts those from 0.
 * The id does not follow the seed, because runs share what the first start has written.
 */
export function withContainerId(spec: ServiceSpec, generation: number): ServiceSpec {
  if (hasOwnName(spec)) return spec;
  const { node, service, startup } = spec;
  // The letter keeps a parser from taking the id for a number.
  const hostname = `c${createHash("sha256").update(`${node} ${generation}`).digest("hex").slice(0, 11)}`;
  const hasOwnVariable = "HOSTNAME" in service.environment || startup.env["HOSTNAME"] !== startup.hostname;
  return {
    ...spec,
    containerId: hostname,
    service: { ...service, hostname },
    startup: { ...startup, hostname, env: hasOwnVariable ? startup.env : { ...startup.env, HOSTNAME: hostname } },
  };
}
