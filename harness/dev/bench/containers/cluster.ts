/** Asks the servers in real containers for their roles and their data. */

import type { Containers } from "./containers.ts";
import type { Connection, Role, System } from "./system.ts";
import { within } from "./waiting.ts";

const timeoutsMs = { status: 1_000, operation: 30_000 } as const;

export class Cluster {
  readonly system: System;
  readonly containers: Containers;

  constructor(system: System, containers: Containers) {
    this.system = system;
    this.containers = containers;
  }

  /** Returns the running servers that report this role. The server `except` is not asked. */
  async having(role: Role, except?: string): Promise<string[]> {
    const asked = this.running(this.system.stores).filter((store) => store !== except);
    const roles = await Promise.all(asked.map((store) => this.ask(store, this.system.roleOf)));
    return asked.filter((_, i) => roles[i] === role);
  }

  /** Returns whether all running servers are ready, and all stores but one primary follow. */
  async isWhole(): Promise<boolean> {
    const { stores, entries, isReady } = this.system;
    if ((await this.having("replica")).length !== this.running(stores).length - 1) return false;
    if ((await this.having("primary")).length !== 1) return false;
    const responses = await Promise.all(this.running(entries).map((entry) => this.ask(entry, isReady)));
    return responses.every(Boolean);
  }

  readonly open = (entry: string, signal: AbortSignal): Promise<Connection> =>
    this.system.open(this.containers.addressOf(entry), signal);

  /** Performs an operation on a connection of its own. @throws Error if it fails or times out */
  use<Result>(operation: (connection: Connection) => Promise<Result>): Promise<Result> {
    const [entry] = this.running(this.system.entries);
    return within(timeoutsMs.operation, async (signal) => operation(await this.open(entry!, signal)));
  }

  switchOver(primary: string, replica: string): Promise<void> {
    const [from, to] = [this.containers.addressOf(primary), this.containers.addressOf(replica)];
    return within(timeoutsMs.operation, (signal) => this.system.switchOver!(from, to, signal));
  }

  private running(services: readonly string[]): string[] {
    return services.filter((service) => this.containers.isRunning(service));
  }

  private ask<Result>(
    service: string,
    request: (host: string, signal: AbortSignal) => Promise<Result>,
  ): Promise<Result | undefined> {
    return within(timeoutsMs.status, (signal) => request(this.containers.addressOf(service), signal)).catch(() => undefined);
  }
}
