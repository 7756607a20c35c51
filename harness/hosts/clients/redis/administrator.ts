/** Sends an administrator's commands to single servers of Redis, and finds those servers. */

import type { Redis } from "ioredis";
import { type MaintenanceContext, UnavailableError } from "../maintenance.ts";
import type { Address } from "../routes.ts";
import { type ClusterNode, parseClusterNodes } from "./cluster-nodes.ts";
import { type Command, type Connection, type Driver, isForbidden, isUnknownCommand, parseInfo, replicasIn } from "./protocol.ts";
import { Servers } from "./servers.ts";

export type Context = MaintenanceContext<{ readonly ioredis: Driver }, Connection>;

/** A server may have renamed the command to disable it. @throws UnavailableError */
export async function administer(redis: Redis, ...[name, ...args]: Command): Promise<unknown> {
  try {
    return await redis.call(name, ...args);
  } catch (error) {
    if (isForbidden(error)) throw new UnavailableError(`the user has no right to ${name}`);
    throw isUnknownCommand(error) ? new UnavailableError(`the server does not offer ${name}`) : error;
  }
}

export class Administrator {
  readonly asked: Context;
  readonly servers: Servers;

  constructor(asked: Context) {
    this.asked = asked;
    this.servers = new Servers(asked.drivers.ioredis, asked.target);
  }

  get isCluster(): boolean {
    return this.asked.target.scheme === "redis+cluster";
  }

  /** Without an address, the workload's own connection to the primary is used. */
  at<Result>(address: Address | undefined, use: (redis: Redis) => Promise<Result>): Promise<Result> {
    const { connection, signal } = this.asked;
    return address === undefined
      ? use(connection as Redis)
      : this.servers.ask({ host: address.host, port: address.port }, signal, use);
  }

  /** As the server that the operation is meant for sees them. */
  async clusterNodes(): Promise<ClusterNode[]> {
    const address = this.servers.addressOf(this.asked.server);
    const response = await this.at(address, (redis) => administer(redis, "CLUSTER", "NODES"));
    return parseClusterNodes(response, address.host);
  }

  async clusterPrimaries(): Promise<ClusterNode[]> {
    return (await this.clusterNodes()).filter(({ hasSlots, hasFailed }) => hasSlots && !hasFailed);
  }

  /** The arguments of `at` for each primary. */
  async primaries(): Promise<(Address | undefined)[]> {
    return this.isCluster ? this.clusterPrimaries() : [undefined];
  }

  /** The arguments of `at` for each server that has data. */
  async stores(): Promise<(Address | undefined)[]> {
    if (this.isCluster) return (await this.clusterNodes()).filter(({ hasFailed }) => !hasFailed);
    const lines = replicasIn(parseInfo(await this.at(undefined, (redis) => administer(redis, "INFO", "replication"))));
    const replicas = lines.map((line) => /ip=([^,]+),port=(\d+)/.exec(line)).filter((match) => match !== null);
    return [undefined, ...replicas.map(([, host, port]) => ({ host: host!, port: Number(port) }))];
  }
}
