/** The arguments that most calls for sockets have. */

import { integers } from "../abi/structures.ts";
import { fail } from "../failure.ts";
import type { Task } from "../task.ts";
import { Socket } from "./socket.ts";

/** The size of struct sockaddr_storage. */
export const maxAddressBytes = 128;

export const socketOf = ({ descriptors }: Task, fd: number): Socket => descriptors.as(fd, Socket, "ENOTSOCK");

export function addressAt({ memory }: Task, at: number, length: number): Buffer {
  return length < 2 || length > maxAddressBytes ? fail("EINVAL") : memory.read(at, length);
}

/** Writes as much of the address as fits, and its whole length. `room`: what is at `lengthAt`, if the caller has read that. */
export function giveAddress({ memory }: Task, at: number, lengthAt: number, address: Buffer, room?: number): void {
  if (at === 0) return;
  if (address.length === 0) {
    memory.write(lengthAt, integers(0));
    return;
  }
  const length = room ?? memory.read(lengthAt, 4).readInt32LE();
  if (length < 0) fail("EINVAL");
  memory.write(at, address.subarray(0, length));
  if (length !== address.length) memory.write(lengthAt, integers(address.length));
}
