/** The simulated node:net and node:tls outside of a simulation, for tests: their connections go to real ports of loopback. */

import net from "node:net";
import type tls from "node:tls";
import type { AppProcess, Host } from "../../app-process.ts";
import { makeNet } from "../../builtins/net.ts";
import { makeTls } from "../../builtins/tls.ts";
import { nowhere } from "../../describe.ts";

export interface Modules {
  readonly net: typeof net;
  readonly tls: typeof tls;
}

interface End {
  connected(): void;
  data(bytes: Buffer): void;
  ended(): void;
  failed(code: string, during: string): void;
  drained(): void;
}

function connect(peer: string, port: number, end: End): object {
  const socket = net.connect({ host: "127.0.0.1", port, allowHalfOpen: true });
  socket.on("connect", end.connected).on("data", end.data).on("end", end.ended).on("drain", end.drained);
  socket.on("error", ({ code, syscall }: NodeJS.ErrnoException) => end.failed(code!, syscall!));
  return {
    peer,
    write: (bytes: Buffer) => socket.write(bytes),
    pause: () => socket.pause(),
    resume: () => socket.resume(),
    finish: () => socket.end(),
    close: () => socket.destroySoon(),
    keepAlive() {},
  };
}

export interface Surroundings {
  readonly env?: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string>>;
  /** How far its clock is ahead of the real one. */
  readonly aheadMs?: number;
  /** Default: every peer is an executable. */
  readonly hasRealTls?: () => boolean;
}

export function bridged({ env = {}, files = {}, aheadMs = 0, hasRealTls = () => true }: Surroundings = {}): Modules {
  const host: Host = {
    ...nowhere(),
    id: "client",
    resolve: () => "server",
    route: (_name, port) => ({ node: "server", port, address: "127.0.0.1" }),
    address: () => "127.0.0.1",
    hasRealTls,
    now: () => Date.now() + aheadMs,
    draw: () => Math.floor(Math.random() * 2 ** 32),
    tcp: { connect } as unknown as Host["tcp"],
  };
  const parts = { host, env, globals: { process: { env } }, handles: new Set(), inContext: (run: unknown) => run };
  const proc = parts as unknown as AppProcess;
  const ownNet = makeNet(proc);
  const ownTls = makeTls(proc, ownNet, () => ({ readFileSync: (path: string) => files[path] }));
  return { net: ownNet.module, tls: ownTls.module } as unknown as Modules;
}
