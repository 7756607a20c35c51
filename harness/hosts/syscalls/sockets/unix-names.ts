/** The names of Unix sockets: paths, and abstract names, which begin with a zero and are not in the file system. See unix(7). */

import { AT_FDCWD, O_RDONLY, S_IFSOCK } from "../abi/files.ts";
import { AF_UNIX } from "../abi/sockets.ts";
import { decodeText } from "../abi/text.ts";
import { fail } from "../failure.ts";
import type { Task } from "../task.ts";
import { Tree } from "../tree/tree.ts";
import type { Socket } from "./socket.ts";

/** The size of struct sockaddr_un. */
const maxAddressBytes = 110;
export const unnamed: Buffer = Buffer.of(AF_UNIX, 0);

function nameIn(address: Buffer): Buffer {
  if (address.length <= unnamed.length || address.length > maxAddressBytes || address.readUInt16LE() !== AF_UNIX) fail("EINVAL");
  const name = address.subarray(unnamed.length);
  const end = name.indexOf(0);
  return end > 0 ? name.subarray(0, end) : name;
}

const isAbstract = (name: Buffer): boolean => name[0] === 0;

/** Each type of socket has abstract names of its own. */
function keyOf(task: Task, name: Buffer, type: number): string {
  if (isAbstract(name)) return `${type}${name.toString("latin1")}`;
  const { node } = task.kernel.part(Tree).find(task, AT_FDCWD, decodeText(name), true);
  const { device, inode } = node.status();
  return node.key ?? `${device} ${inode}`;
}

function createFile(task: Task, name: Buffer, type: number): void {
  const tree = task.kernel.part(Tree);
  const resolved = tree.resolve(task, AT_FDCWD, decodeText(name), false);
  if (resolved.node !== undefined) fail("EADDRINUSE");
  const file = tree.writable(resolved).create(resolved.path, O_RDONLY, type | (0o777 & ~task.process.umask));
  file.close();
}

/** A part of the kernel. */
export class UnixNames {
  static readonly isShared = true;
  private readonly sockets = new Map<string, Socket>();
  private readonly keys = new Map<Socket, string>();
  private lastAutomatic = 0;

  /** Returns the address as `getsockname` reports it. An address without a name selects an abstract one. */
  bind(task: Task, socket: Socket, address: Buffer): Buffer {
    const isBound = socket.localAddress.length > unnamed.length;
    if (address.equals(unnamed) && isBound) return socket.localAddress;
    const name = address.equals(unnamed) ? this.automaticName() : nameIn(address);
    if (!isAbstract(name) && task.kernel.part(Tree).resolve(task, AT_FDCWD, decodeText(name), false).node !== undefined)
      fail("EADDRINUSE");
    if (isBound) fail("EINVAL");
    if (!isAbstract(name)) createFile(task, name, S_IFSOCK);
    const key = keyOf(task, name, socket.type);
    if (isAbstract(name) && this.sockets.has(key)) fail("EADDRINUSE");
    this.sockets.set(key, socket);
    this.keys.set(socket, key);
    return Buffer.concat([unnamed, name], unnamed.length + name.length + (isAbstract(name) ? 0 : 1));
  }

  /** @throws Failure ENOENT, ECONNREFUSED or EPROTOTYPE */
  find<S extends Socket>(task: Task, address: Buffer, { type }: S): S {
    const socket = this.sockets.get(keyOf(task, nameIn(address), type)) ?? fail("ECONNREFUSED");
    return socket.type === type ? (socket as S) : fail("EPROTOTYPE");
  }

  unbind(socket: Socket): void {
    const key = this.keys.get(socket);
    this.keys.delete(socket);
    if (key !== undefined && this.sockets.get(key) === socket) this.sockets.delete(key);
  }

  private automaticName(): Buffer {
    this.lastAutomatic++;
    return Buffer.from(`\0${this.lastAutomatic.toString(16).padStart(5, "0")}`);
  }
}
