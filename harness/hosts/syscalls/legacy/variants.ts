/**
 * Chooses the Linux of a run by its format. This folder has the behaviour of earlier formats as subclasses, so that the rest of the
 * kernel describes only the present one. In format 4, every Linux server ran a Go package.
 */

import type { Legacy } from "../../../compat/formats.ts";
import { MSG_WAITFORONE } from "../abi/sockets.ts";
import { linuxCalls } from "../calls.ts";
import { fail } from "../failure.ts";
import type { Substitutes } from "../kernel.ts";
import { socketOf } from "../sockets/arguments.ts";
import { NetlinkSocket } from "../sockets/netlink.ts";
import { TcpSocket } from "../sockets/tcp.ts";
import { receiveMessages } from "../sockets/transfer-calls.ts";
import { type CallTable, partial } from "../support.ts";
import { LenientTcpSocket, SparseTree, UnheldFiles } from "./format-5.ts";
import { RoutelessNetlinkSocket } from "./format-7.ts";
import { SimpleTcpPorts, SimpleTcpSocket, SimpleUdpPorts, SimpleUdpSocket } from "./internet.ts";
import { SimpleEpoll, SimpleEventCounter, SimpleNetlinkSocket, SimpleUnixNames, SimpleUnixSocket } from "./local.ts";
import { SimpleOptions } from "./options.ts";

/** The system calls and the classes that a kernel is built from. */
export interface Variant {
  readonly calls: CallTable;
  readonly substitutes?: Substitutes;
}

const current: Variant = { calls: linuxCalls };

/** Each replaces the class that it extends. */
const byBaseClass = (subclasses: readonly object[]): Map<object, object> =>
  new Map(subclasses.map((subclass) => [Object.getPrototypeOf(subclass), subclass]));

const sparse: Variant = { calls: linuxCalls, substitutes: byBaseClass([RoutelessNetlinkSocket]) };

const lenientClasses = [RoutelessNetlinkSocket, UnheldFiles, LenientTcpSocket, SparseTree];
const lenient: Variant = { calls: linuxCalls, substitutes: byBaseClass(lenientClasses) };

const simpleClasses = [
  SimpleTcpPorts,
  SimpleUdpPorts,
  SimpleUdpSocket,
  SimpleUnixNames,
  SimpleUnixSocket,
  SimpleOptions,
  SimpleEpoll,
  SimpleEventCounter,
];

const simple: Variant = {
  substitutes: byBaseClass([...lenientClasses, ...simpleClasses])
    .set(TcpSocket, SimpleTcpSocket)
    .set(NetlinkSocket, SimpleNetlinkSocket),
  calls: {
    ...linuxCalls,
    listen: partial("The backlog has no limit.", (task, fd) => {
      const socket = socketOf(task, fd);
      socket.listen(Number.POSITIVE_INFINITY, task);
      socket.refresh();
    }),
    recvmmsg: partial("It waits only for the first message.", (task, fd, at, count, flags, timeoutAt) =>
      receiveMessages(task, fd, at, count, flags | MSG_WAITFORONE, timeoutAt),
    ),
    sendfile: partial("It fails, and Go then reads and writes.", () => fail("EINVAL")),
  },
};

export const variants: readonly Variant[] = [current, sparse, lenient, simple];

/** The variant for the format that has these earlier behaviours. */
export function variantOf(legacy: Legacy): Variant {
  if (legacy.simpleSockets) return simple;
  if (legacy.lenientKernel) return lenient;
  return legacy.sparseKernel ? sparse : current;
}
