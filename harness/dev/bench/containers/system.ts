/** What the benchmark needs to know about a system. Both halves use its compose file and its image. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { installedFiles, shellFiles, writeArchive } from "../../../hosts/images/testing/build.ts";

export type Role = "primary" | "replica" | "detached";

export interface Connection {
  /** This is the IP address of the store that gets the writes. */
  readonly host: string;
  /** Adds a number to the set. */
  add(value: number): Promise<unknown>;
  read(): Promise<number[]>;
  /** Writes as much as the built-in client does while a replica falls behind. */
  recycleLog(): Promise<void>;
}

/** Each `host` is an IP address, and each `signal` closes the connections of its call. */
export interface System {
  readonly title: string;
  /** The image has this installed program. */
  readonly program: string;
  /** These are the services of the compose file, without their image and their volume at /data. */
  readonly services: Readonly<Record<string, object>>;
  readonly connect: string;
  /** Clients connect to these services. */
  readonly entries: readonly string[];
  /** These services have the data. */
  readonly stores: readonly string[];
  open(host: string, signal: AbortSignal): Promise<Connection>;
  roleOf(host: string, signal: AbortSignal): Promise<Role>;
  /** Returns whether this entry knows enough of the cluster for a failover. */
  isReady(host: string, signal: AbortSignal): Promise<boolean>;
  switchOver?(primary: string, replica: string, signal: AbortSignal): Promise<void>;
}

export const image = "server:1";
export const clientCount = 3;
/** This is the network's /24 subnet, without its last number. */
export const subnet = "172.29.0";

/** Writes compose.yaml and image.tar. */
export async function writeProject(system: System, folder: string): Promise<void> {
  const each = (describe: (name: string) => object): object =>
    Object.fromEntries(Object.keys(system.services).map((name) => [name, describe(name)]));
  const compose = {
    services: each((name) => ({ image, restart: "unless-stopped", volumes: [`${name}:/data`], ...system.services[name] })),
    volumes: each(() => ({})),
    networks: { default: { ipam: { config: [{ subnet: `${subnet}.0/24` }] } } },
  };
  writeFileSync(join(folder, "compose.yaml"), stringify(compose));
  const layers = [shellFiles(), installedFiles([system.program]), [{ name: "data", type: "directory" as const }]];
  await writeArchive(join(folder, "image.tar"), [{ name: image, layers, settings: { WorkingDir: "/data" } }]);
}
