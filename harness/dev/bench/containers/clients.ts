/** Real clients that write as docs/reference/disruptions.md describes, but never slow down. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Write } from "../../../planner/servers/reactive/disruptions/interruptions.ts";
import { type Connection, clientCount } from "./system.ts";
import { nowUs, within } from "./waiting.ts";

const timeoutMs = 2_000;
const paceMs = 100;
/** So many successes in a row end an interruption. */
export const streak = 8;

type Open = (entry: string, signal: AbortSignal) => Promise<Connection>;

interface Client {
  entry: string;
  link?: { readonly entry: string; readonly lifetime: AbortController; readonly connection: Promise<Connection> };
}

export class Clients {
  /** The index of a write is the number that it adds. It is undefined until the write has ended. */
  readonly writes: (Write | undefined)[] = [];
  /** By the IP address of a store: when its last successful write was sent, in µs. */
  readonly lastSuccessUs = new Map<string, number>();
  private readonly entries: readonly string[];
  private readonly open: Open;
  private readonly all: readonly Client[];
  private readonly idle: Client[];
  private readonly avoided = new Set<string>();
  private readonly writing: Promise<void>;
  private isStopped = false;

  /** The clients begin to write at once. */
  constructor(entries: readonly string[], open: Open) {
    this.entries = entries;
    this.open = open;
    this.all = Array.from({ length: clientCount }, (_, i) => ({ entry: entries[i % entries.length]! }));
    this.idle = [...this.all];
    this.writing = this.keepWriting();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.writing;
    for (const { link } of this.all) link?.lifetime.abort();
  }

  /** Keeps clients away from a server, until the result is called. Unless `isNoticed`, they leave only after a failure. */
  avoid(server: string, isNoticed = true): () => void {
    this.avoided.add(server);
    for (const client of this.all) if (isNoticed && client.entry === server) client.entry = this.after(server);
    return () => void this.avoided.delete(server);
  }

  writesSince(fromUs: number): Write[] {
    return this.writes.flatMap((write) => (write !== undefined && write.sentUs >= fromUs ? write : []));
  }

  workSince(fromUs: number): boolean {
    const last = this.writesSince(fromUs).slice(-streak);
    return last.length === streak && last.every(({ isOk }) => isOk);
  }

  /** Sends one write, if a client is idle, and resolves when that has ended. */
  async write(): Promise<void> {
    const client = this.idle.shift();
    if (client === undefined) return;
    const { entry } = client;
    const sent = { sentUs: nowUs(), isMisdirected: this.avoided.has(entry) };
    const value = this.writes.push(undefined) - 1;
    try {
      const connection = this.connectionOf(client);
      await within(timeoutMs, async () => (await connection).add(value));
      this.lastSuccessUs.set((await connection).host, sent.sentUs);
      this.writes[value] = { ...sent, endedUs: nowUs(), isOk: true };
    } catch {
      this.writes[value] = { ...sent, endedUs: nowUs(), isOk: false };
      client.link?.lifetime.abort();
      client.entry = this.after(entry);
    }
    this.idle.push(client);
  }

  private connectionOf(client: Client): Promise<Connection> {
    const { entry, link } = client;
    if (link?.entry === entry && !link.lifetime.signal.aborted) return link.connection;
    link?.lifetime.abort();
    const lifetime = new AbortController();
    client.link = { entry, lifetime, connection: this.open(entry, lifetime.signal) };
    return client.link.connection;
  }

  private after(entry: string): string {
    const next = this.entries[(this.entries.indexOf(entry) + 1) % this.entries.length]!;
    return this.avoided.has(next) ? this.after(next) : next;
  }

  private async keepWriting(): Promise<void> {
    while (!this.isStopped) {
      const latestMs = Date.now() + timeoutMs / clientCount;
      void this.write();
      await sleep(paceMs);
      // Clients that wait are spread over their timeout.
      const count = this.idle.length;
      while (count < clientCount && this.idle.length === count && Date.now() < latestMs) await sleep(10);
    }
  }
}
