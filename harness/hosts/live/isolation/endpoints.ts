/** Where clients look for each kind of database by default, and how to listen there inside a sandbox. */

import { mkdirSync, rmSync } from "node:fs";
import type { Server } from "node:net";
import { dirname } from "node:path";
import { serve } from "../inside/guard.ts";
import { isInSandbox } from "./availability.ts";

export type Endpoint = { readonly host: string; readonly port: number } | { readonly path: string };

interface Standard {
  /** The names that Compose files commonly give it. */
  readonly hosts: readonly string[];
  sockets(port: number): readonly string[];
}

export const standardPorts = { postgres: 5432, mysql: 3306, mongodb: 27_017, redis: 6379 } as const;

/** By the name of the service. Where several have a name, the first database of the run gets it. */
export const standards: Readonly<Record<string, Standard>> = {
  postgres: {
    hosts: ["postgres", "postgresql", "pg", "db", "database"],
    sockets: (port) => [`/run/postgresql/.s.PGSQL.${port}`, `/tmp/.s.PGSQL.${port}`],
  },
  mysql: {
    hosts: ["mysql", "mariadb", "db", "database"],
    sockets: () => ["/run/mysqld/mysqld.sock", "/tmp/mysql.sock", "/var/lib/mysql/mysql.sock"],
  },
  mongodb: { hosts: ["mongo", "mongodb", "db", "database"], sockets: (port) => [`/tmp/mongodb-${port}.sock`] },
  redis: {
    hosts: ["redis", "valkey", "cache"],
    sockets: () => ["/run/redis/redis-server.sock", "/run/redis/redis.sock", "/tmp/redis.sock"],
  },
};

export const onLocalhost = (port: number): Endpoint[] => ["127.0.0.1", "::1"].map((host) => ({ host, port }));

/** This port of localhost, and the service's usual sockets. */
export function standardEndpoints(service: string, port: number): Endpoint[] {
  return [...onLocalhost(port), ...(standards[service]?.sockets(port) ?? []).map((path) => ({ path }))];
}

/** @throws outside a sandbox, where these places belong to the user's own servers */
export async function listenAt(server: Server, endpoint: Endpoint): Promise<void> {
  if (!isInSandbox()) throw new Error("standard ports and sockets are used only in an isolated run");
  if ("path" in endpoint) {
    mkdirSync(dirname(endpoint.path), { recursive: true });
    rmSync(endpoint.path, { force: true });
    await new Promise<void>((done, fail) => server.once("error", fail).listen(endpoint.path, done));
    return;
  }
  await serve(server, endpoint.port, endpoint.host).catch((error: NodeJS.ErrnoException) => {
    // The kernel may have no IPv6.
    if (endpoint.host !== "::1" || error.code === "EADDRINUSE") throw error;
  });
}
