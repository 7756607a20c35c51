/** The socket options of format 4. Any option can be set, few have an effect, and nearly all are 0 until they are set. */

import * as abi from "../abi/sockets.ts";
import { integers } from "../abi/structures.ts";
import { fail } from "../failure.ts";
import { SocketOptions } from "../sockets/options.ts";
import { optionKey, type Socket } from "../sockets/socket.ts";
import type { Task } from "../task.ts";

const socketKeys = (...names: number[]): number[] => names.map((name) => optionKey(abi.SOL_SOCKET, name));

const effective = [
  ...socketKeys(abi.SO_REUSEADDR, abi.SO_REUSEPORT, abi.SO_KEEPALIVE, abi.SO_LINGER),
  optionKey(abi.IPPROTO_IP, abi.IP_FREEBIND),
  optionKey(abi.IPPROTO_TCP, abi.TCP_KEEPIDLE),
];
const computed = socketKeys(abi.SO_TYPE, abi.SO_DOMAIN, abi.SO_ERROR);
const bufferSizes = socketKeys(abi.SO_SNDBUF, abi.SO_RCVBUF);

export class SimpleOptions extends SocketOptions {
  /** All that the program has set. A socket sees only the effective ones. */
  private readonly values = new WeakMap<Socket, Map<number, Buffer>>();

  override set(_task: Task, socket: Socket, level: number, name: number, value: Buffer): void {
    if (level === abi.IPPROTO_UDP && name === abi.UDP_SEGMENT) fail("ENOPROTOOPT");
    const key = optionKey(level, name);
    const values = this.values.get(socket) ?? new Map<number, Buffer>();
    this.values.set(socket, values.set(key, value));
    if (effective.includes(key)) socket.options.set(key, value);
  }

  override get(task: Task, socket: Socket, level: number, name: number): Buffer {
    if (level === abi.IPPROTO_UDP) fail("ENOPROTOOPT");
    const key = optionKey(level, name);
    if (computed.includes(key)) return super.get(task, socket, level, name);
    return this.values.get(socket)?.get(key) ?? integers(bufferSizes.includes(key) ? 2 ** 21 : 0);
  }
}
