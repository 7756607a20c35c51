/**
 * The ports of a run. Each port of a node has one proxy for every process under Node, so that the port identifies the caller. It
 * has one more for all other programs, because servers such as etcd must all know a peer by the same address; there /proc
 * identifies the caller.
 */

import { renameSync, writeFileSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { serve } from "../inside/guard.ts";
import type { Routes } from "../inside/routes.ts";
import { type Endpoint, listenAt } from "../isolation/endpoints.ts";
import type { Destination, Links } from "./links.ts";
import type { RealService } from "./services.ts";

/** Below the ports that systems hand out to outgoing connections, so that none is taken while its server is down. */
const range = { from: 20_000, blocks: 190, size: 64 };

/** Free ports that no other run takes: the run that listens on the first port of a block has all of it. None is `reserved`. */
export async function claimPorts(count: number, reserved: readonly number[] = []): Promise<number[]> {
  const ports: number[] = [];
  const first = Math.floor(Math.random() * range.blocks);
  for (let i = 0; i < range.blocks && ports.length < count; i++) {
    const start = range.from + ((first + i) % range.blocks) * range.size;
    if (reserved.some((port) => port >= start && port < start + range.size)) continue;
    if (!(await serve(createServer(), start).catch(() => false))) continue;
    for (let port = start + 1; port < start + range.size; port++) {
      const listener = createServer();
      if (await serve(listener, port).catch(() => false)) ports.push(port);
      await new Promise((done) => listener.close(done));
    }
  }
  if (ports.length < count) throw new Error(`the run needs ${count} free ports on loopback, and found ${ports.length}`);
  return ports;
}

/** A port of a node that takes connections. */
interface OpenPort {
  readonly node: string;
  readonly port: number;
  readonly servers: Server[];
  /** By the node that dials. */
  readonly proxies: Map<string, number>;
}

export interface ProxySetting extends Pick<Routes, "names" | "hosts"> {
  readonly links: Links;
  /** The nodes under Node, each with its file of routes. */
  readonly guarded: ReadonlyMap<string, string>;
  takePort(): number;
  /** In an isolated run: where else this port of the node is reached. */
  endpointsOf(node: string, port: number): readonly Endpoint[];
  /** The node whose process has opened this connection. */
  diallerOf(socket: Socket): string | undefined;
}

export class Proxies {
  private readonly setting: ProxySetting;
  private readonly shared = new Map<string, number>();
  private readonly addresses: Record<number, readonly [string, number]> = {};
  private opened: OpenPort[] = [];

  constructor(setting: ProxySetting) {
    this.setting = setting;
    this.publish();
  }

  /** The port under which every program reaches this one. */
  sharedPort(node: string, port: number): number {
    const proxy = this.shared.get(`${node} ${port}`) ?? this.setting.takePort();
    this.shared.set(`${node} ${port}`, proxy);
    this.addresses[proxy] = [node, port];
    return proxy;
  }

  /** From now on `port` of the node leads to the `real` one. */
  async open(node: string, port: number, real: Destination, service?: RealService): Promise<void> {
    const { links, guarded, diallerOf, endpointsOf } = this.setting;
    this.close(node, port);
    const own: OpenPort = { node, port, servers: [], proxies: new Map() };
    const proxy = (dialler: (socket: Socket) => string): Server => {
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
        const from = dialler(socket);
        const carry = (plain: Socket): void => links.carry(plain, from, node, real, service?.rewriter());
        // Drivers under Node verify certificates, so the guard pretends TLS for them.
        if (service?.acceptTls === undefined || guarded.has(from)) carry(socket);
        else service.acceptTls(socket, carry);
      });
      own.servers.push(server);
      return server;
    };
    const shared = this.shared.get(`${node} ${port}`);
    // A dialler that has died already is on no link.
    const forPrograms = (): Server => proxy((socket) => diallerOf(socket) ?? "");
    if (shared !== undefined) await serve(forPrograms(), shared);
    for (const endpoint of endpointsOf(node, port)) await listenAt(forPrograms(), endpoint);
    for (const from of guarded.keys())
      own.proxies.set(
        from,
        await serve(
          proxy(() => from),
          0,
        ),
      );
    this.opened.push(own);
    this.publish();
  }

  /** New connections to this port of the node, or to any of them, are refused. */
  close(node: string, port?: number): void {
    const closing = this.opened.filter((one) => one.node === node && (port ?? one.port) === one.port);
    if (closing.length === 0) return;
    this.opened = this.opened.filter((one) => !closing.includes(one));
    this.publish();
    for (const { servers } of closing) for (const server of servers) server.close();
  }

  private publish(): void {
    const { guarded, names, hosts } = this.setting;
    for (const [from, file] of guarded) {
      const open: Record<string, [number, number][]> = {};
      for (const { node, port, proxies } of this.opened) open[node] = [...(open[node] ?? []), [port, proxies.get(from)!]];
      writeFileSync(`${file}.new`, JSON.stringify({ names, hosts, open, addresses: this.addresses } satisfies Routes));
      renameSync(`${file}.new`, file);
    }
  }
}
