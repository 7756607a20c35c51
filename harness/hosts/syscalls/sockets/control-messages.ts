/** The ancillary data of sendmsg and recvmsg. See cmsg(3). */

import {
  AF_UNIX,
  IP_PKTINFO,
  IP_TOS,
  IP_TTL,
  IPPROTO_IP,
  IPPROTO_IPV6,
  IPPROTO_UDP,
  IPV6_HOPLIMIT,
  IPV6_PKTINFO,
  IPV6_TCLASS,
  SCM_CREDENTIALS,
  SCM_MAX_FD,
  SCM_RIGHTS,
  SOL_SOCKET,
  UDP_SEGMENT,
} from "../abi/sockets.ts";
import { integers, wordIn, words } from "../abi/structures.ts";
import { Failure, fail } from "../failure.ts";
import type { OpenFile } from "../open-file.ts";
import { Choices } from "../support.ts";
import type { Task } from "../task.ts";
import { type ControlMessage, type Envelope, optionKey, type Received, type Socket } from "./socket.ts";

/** struct cmsghdr. */
const header = { level: 8, type: 12, bytes: 16 } as const;
const aligned = (length: number): number => 8 * Math.ceil(length / 8);

const keys = {
  SCM_RIGHTS: optionKey(SOL_SOCKET, SCM_RIGHTS),
  SCM_CREDENTIALS: optionKey(SOL_SOCKET, SCM_CREDENTIALS),
  IP_PKTINFO: optionKey(IPPROTO_IP, IP_PKTINFO),
  IP_TOS: optionKey(IPPROTO_IP, IP_TOS),
  IP_TTL: optionKey(IPPROTO_IP, IP_TTL),
  IPV6_PKTINFO: optionKey(IPPROTO_IPV6, IPV6_PKTINFO),
  IPV6_TCLASS: optionKey(IPPROTO_IPV6, IPV6_TCLASS),
  IPV6_HOPLIMIT: optionKey(IPPROTO_IPV6, IPV6_HOPLIMIT),
};
const noEffect = "It has no effect.";
export const onlyLocally = "Only a UDP receiver on the same machine sees it.";

export const controlMessages = new Choices("a control message of sendmsg", keys, {
  notes: {
    ...{ SCM_CREDENTIALS: noEffect, IP_PKTINFO: noEffect, IPV6_PKTINFO: noEffect },
    ...{ IP_TOS: onlyLocally, IP_TTL: onlyLocally, IPV6_TCLASS: onlyLocally, IPV6_HOPLIMIT: onlyLocally },
  },
  absent: { UDP_SEGMENT: optionKey(IPPROTO_UDP, UDP_SEGMENT) },
});

/** A field of the IP header. -1 stands for the default. */
function headerField(key: number, data: Buffer): number | undefined {
  if (key === keys.IP_TOS && data.length === 1) return data[0];
  const value = data.length === 4 ? data.readInt32LE() : fail("EINVAL");
  if (value < -1 || value > 255) fail("EINVAL");
  return value === -1 ? undefined : value;
}

/** Checks the control messages that a program sends. */
export function decodeControl(task: Task, socket: Socket, control: Buffer): Omit<Envelope, "task" | "to"> {
  const files: OpenFile[] = [];
  let hopLimit: number | undefined;
  let trafficClass: number | undefined;
  for (let at = 0; at + header.bytes <= control.length; at += aligned(wordIn(control, at))) {
    const end = at + wordIn(control, at);
    if (end < at + header.bytes || end > control.length) fail("EINVAL");
    const level = control.readInt32LE(at + header.level);
    if (socket.family === AF_UNIX && level !== SOL_SOCKET) continue;
    const key = optionKey(level, control.readInt32LE(at + header.type));
    controlMessages.check(task, key);
    const data = control.subarray(at + header.bytes, end);
    if (key === keys.IP_TTL || key === keys.IPV6_HOPLIMIT) hopLimit = headerField(key, data);
    if (key === keys.IP_TOS || key === keys.IPV6_TCLASS) trafficClass = headerField(key, data);
    if (key !== keys.SCM_RIGHTS || socket.family !== AF_UNIX) continue;
    if (files.length + (data.length >> 2) > SCM_MAX_FD) fail("EINVAL");
    for (let i = 0; i + 4 <= data.length; i += 4) files.push(task.descriptors.get(data.readInt32LE(i)));
  }
  return { files, hopLimit, trafficClass };
}

/** Gives descriptors to as many of the files as the process has room for. */
function install({ descriptors }: Task, files: readonly OpenFile[], flags: number): number[] {
  const numbers: number[] = [];
  try {
    for (const file of files) numbers.push(descriptors.add(file, flags));
  } catch (thrown) {
    if (!(thrown instanceof Failure)) throw thrown;
  }
  return numbers;
}

/** Encodes what has arrived in at most `room` bytes. `flags`: O_CLOEXEC or 0, for the descriptors that it opens. */
export function encodeControl(
  task: Task,
  { control = [], files = [] }: Received,
  room: number,
  flags: number,
): { readonly bytes: Buffer; readonly isTruncated: boolean } {
  const messages: ControlMessage[] = [...control];
  const numbers = install(task, files.slice(0, Math.max(0, (room - header.bytes) >> 2)), flags);
  if (numbers.length > 0) messages.push({ level: SOL_SOCKET, type: SCM_RIGHTS, data: integers(...numbers) });
  let isTruncated = numbers.length < files.length;
  const parts: Buffer[] = [];
  let left = room;
  for (const { level, type, data } of messages) {
    const length = Math.min(left, header.bytes + data.length);
    if (length < header.bytes + data.length) isTruncated = true;
    if (length < header.bytes) break;
    const part = Buffer.concat([words(length), integers(level, type), data], Math.min(left, aligned(length)));
    parts.push(part);
    left -= part.length;
  }
  return { bytes: Buffer.concat(parts), isTruncated };
}
