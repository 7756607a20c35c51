/** Creates the file system and the network stacks of a machine, as the format of the run has them. */

import type { NodeId } from "../../protocol.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import { forwardedPorts } from "../common/hosts.ts";
import type { DiskModel } from "./disk/disk-model.ts";
import { Files } from "./disk/files.ts";
import { home } from "./disk/folders.ts";
import type { EventLoop } from "./loop.ts";
import { StallWatcher } from "./network/stalls.ts";
import { type Segment, TcpStack } from "./network/tcp.ts";
import { UdpStack } from "./network/udp.ts";
import type { MachineOptions } from "./options.ts";
import type { Progress } from "./progress.ts";

/** What the devices use of their machine. */
interface DeviceHost {
  readonly ctx: MachineContext;
  now(): number;
  elapsed(): number;
  draw(): number;
  resolve(host: string): NodeId | undefined;
  address(id: NodeId): string;
}

type Send = (to: NodeId, segment: Segment) => void;

export function createFiles(host: DeviceHost, options: MachineOptions, model: DiskModel): Files {
  const { ctx } = host;
  const files = new Files(ctx.drive(), home, () => host.now(), options.image, { model, nextRandom: () => host.draw() });
  if (options.packetRefusal === undefined) files.onSyncBegin = () => ctx.beforeSync();
  files.onAccess = options.onFileAccess;
  return files;
}

export function createTcp(
  host: DeviceHost,
  options: MachineOptions,
  send: Send,
  kernel: EventLoop,
  progress: Progress,
): TcpStack {
  const { ctx } = host;
  const draw = (): number => (host.draw() % 2_147_483_646) + 1;
  const timeoutMs = ctx.streamTimeoutMs ?? options.timeoutMs;
  const tcp = new TcpStack({ send, draw }, kernel, () => host.elapsed(), timeoutMs, progress);
  if (options.isClient !== true && ctx.streamTimeoutMs === undefined) tcp.watcher = new StallWatcher(ctx);
  options.discovery?.stacks.set(ctx.id, tcp);
  tcp.forwarded = forwardedPorts(options.hosts ?? [], ctx.role);
  return tcp;
}

export function createUdp(host: DeviceHost, tcp: TcpStack, send: Send): UdpStack {
  return new UdpStack({
    id: host.ctx.id,
    resolve: (address) => host.resolve(address),
    address: (id) => host.address(id),
    freePort: () => tcp.freePort(),
    draw: () => host.draw(),
    send,
    logEvent: (line, event) => host.ctx.logEvent(line, event),
  });
}
