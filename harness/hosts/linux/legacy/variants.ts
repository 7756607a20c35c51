/**
 * Chooses the Linux of a run by its format. This folder has the sockets of format 4 as subclasses, so that the rest of the kernel
 * describes only the present behaviour. Go roles were the only Linux programs in that format.
 */

import type { Legacy } from "../../../compat/formats.ts";
import { MSG_WAITFORONE } from "../abi/sockets.ts";
import { linuxCalls } from "../calls.ts";
import { fail } from "../failure.ts";
import type { Substitutes } from "../kernel.ts";
import { socketOf } from "../sockets/arguments.ts";
import { receiveMessages } from "../sockets/transfer-calls.ts";
import { type CallTable, partial } from "../support.ts";
import { SimpleTcpPorts, SimpleTcpSocket, SimpleUdpPorts, SimpleUdpSocket } from "./internet.ts";
import { SimpleEpoll, SimpleEventCounter, SimpleNetlinkSocket, SimpleUnixNames, SimpleUnixSocket } from "./local.ts";
import { SimpleOptions } from "./options.ts";

/** The system calls and the classes that a kernel is built from. */
export interface Variant {
  readonly calls: CallTable;
  readonly substitutes?: Substitutes;
}

const current: Variant = { calls: linuxCalls };

const simpleClasses = [
  SimpleTcpPorts,
  SimpleTcpSocket,
  SimpleUdpPorts,
  SimpleUdpSocket,
  SimpleUnixNames,
  SimpleUnixSocket,
  SimpleNetlinkSocket,
  SimpleOptions,
  SimpleEpoll,
  SimpleEventCounter,
];

const simple: Variant = {
  substitutes: new Map(simpleClasses.map((subclass) => [Object.getPrototypeOf(subclass), subclass])),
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

export const variants: readonly Variant[] = [current, simple];

/** The variant for the format that has these earlier behaviours. */
export const variantOf = (legacy: Legacy): Variant => (legacy.simpleSockets ? simple : current);
