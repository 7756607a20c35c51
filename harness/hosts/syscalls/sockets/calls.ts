/** The system calls that create and connect sockets. See socket(2). */

import { O_CLOEXEC, O_NONBLOCK } from "../abi/files.ts";
import {
  AF_ALG,
  AF_INET,
  AF_INET6,
  AF_NETLINK,
  AF_PACKET,
  AF_UNIX,
  AF_UNSPEC,
  AF_VSOCK,
  IPPROTO_ICMP,
  IPPROTO_ICMPV6,
  IPPROTO_IP,
  IPPROTO_MPTCP,
  IPPROTO_SCTP,
  IPPROTO_TCP,
  IPPROTO_UDP,
  IPPROTO_UDPLITE,
  NETLINK_AUDIT,
  NETLINK_GENERIC,
  NETLINK_KOBJECT_UEVENT,
  NETLINK_ROUTE,
  NETLINK_SOCK_DIAG,
  SHUT_RD,
  SHUT_RDWR,
  SHUT_WR,
  SOCK_DGRAM,
  SOCK_RAW,
  SOCK_SEQPACKET,
  SOCK_STREAM,
  SOCK_TYPE_MASK,
  SOMAXCONN,
} from "../abi/sockets.ts";
import { integers } from "../abi/structures.ts";
import { attempt, waitFor } from "../blocking.ts";
import { credentialsOf, identityOf, isPrivileged } from "../container.ts";
import { errorNumber, Failure, fail } from "../failure.ts";
import { type CallTable, Choices, Flags, full, partial } from "../support.ts";
import type { Result, Task } from "../task.ts";
import { addressAt, giveAddress, socketOf } from "./arguments.ts";
import { PingSocket, RawIcmpSocket } from "./icmp.ts";
import { NetlinkSocket, netlinkRequests } from "./netlink.ts";
import { optionCalls } from "./options.ts";
import type { Socket } from "./socket.ts";
import { TcpSocket } from "./tcp.ts";
import { socketTransferCalls } from "./transfer-calls.ts";
import { UdpSocket } from "./udp.ts";
import { UnixSocket } from "./unix.ts";

const families = new Choices(
  "socket",
  { AF_UNIX, AF_INET, AF_INET6, AF_NETLINK },
  {
    notes: {
      AF_UNIX:
        "The capacity of a socket is only close to Linux's. Sockets that are passed to each other in a cycle are never closed.",
      AF_INET6: "The network has only IPv4. An IPv6 socket can use ::, ::1 and mapped addresses.",
      AF_NETLINK: "It lists interfaces, addresses and routes, and reports no changes.",
    },
    missing: { AF_PACKET },
    absent: { AF_UNSPEC, AF_ALG, AF_VSOCK },
    error: "EAFNOSUPPORT",
  },
);
const internetTypes = new Choices(
  "an IP socket",
  { SOCK_STREAM, SOCK_DGRAM, SOCK_RAW },
  {
    notes: { SOCK_RAW: "Only for ICMP, and for root in a container. Other protocols are missing." },
    absent: { SOCK_SEQPACKET },
    error: "ESOCKTNOSUPPORT",
  },
);
const internetProtocols = new Choices(
  "an IP socket",
  { IPPROTO_IP, IPPROTO_TCP, IPPROTO_UDP, IPPROTO_ICMP },
  {
    notes: {
      IPPROTO_ICMP:
        "A machine responds only to echo requests, also while it is paused. No error is reported for a host that cannot be reached.",
    },
    absent: { IPPROTO_ICMPV6, IPPROTO_MPTCP, IPPROTO_SCTP, IPPROTO_UDPLITE },
    error: "EPROTONOSUPPORT",
  },
);
const netlinkProtocols = new Choices(
  "a netlink socket",
  { NETLINK_ROUTE },
  {
    missing: { NETLINK_GENERIC, NETLINK_KOBJECT_UEVENT },
    absent: { NETLINK_AUDIT, NETLINK_SOCK_DIAG },
    error: "EPROTONOSUPPORT",
  },
);
const descriptorFlags = new Flags("socket, socketpair or accept4", { SOCK_CLOEXEC: O_CLOEXEC, SOCK_NONBLOCK: O_NONBLOCK });

function createIcmpSocket({ kernel, process, tid }: Task, family: number, type: number): Socket {
  if (family !== AF_INET || type === SOCK_STREAM) fail("EPROTONOSUPPORT");
  if (type === SOCK_DGRAM) return new PingSocket(kernel);
  return isPrivileged(credentialsOf(process))
    ? new RawIcmpSocket(kernel)
    : kernel.absent(tid, "an IP socket with SOCK_RAW", "EPERM");
}

function createSocket(task: Task, family: number, typeAndFlags: number, protocol: number): Socket {
  const { kernel } = task;
  const type = typeAndFlags & SOCK_TYPE_MASK;
  descriptorFlags.check(task, typeAndFlags & ~SOCK_TYPE_MASK);
  families.check(task, family);
  if (family === AF_UNIX) {
    if (protocol !== 0 && protocol !== AF_UNIX) fail("EPROTONOSUPPORT");
    if (type === SOCK_DGRAM || type === SOCK_RAW) return new UnixSocket(kernel, SOCK_DGRAM);
    return type === SOCK_STREAM || type === SOCK_SEQPACKET ? new UnixSocket(kernel, type) : fail("ESOCKTNOSUPPORT");
  }
  if (family === AF_NETLINK) {
    if (type !== SOCK_DGRAM && type !== SOCK_RAW) fail("ESOCKTNOSUPPORT");
    netlinkProtocols.check(task, protocol);
    return new NetlinkSocket(kernel, task, type);
  }
  internetTypes.check(task, type);
  // Only for this error does `ping` go on silently with IPv4.
  if (protocol === IPPROTO_ICMPV6) kernel.absent(task.tid, "an IP socket with IPPROTO_ICMPV6", "EAFNOSUPPORT");
  internetProtocols.check(task, protocol);
  if (protocol === IPPROTO_ICMP) return createIcmpSocket(task, family, type);
  if (type === SOCK_RAW) kernel.unsupported("a raw socket for another protocol than ICMP", "EPROTONOSUPPORT");
  if (protocol === (type === SOCK_STREAM ? IPPROTO_UDP : IPPROTO_TCP)) fail("EPROTONOSUPPORT");
  return type === SOCK_STREAM ? new TcpSocket(kernel, family) : new UdpSocket(kernel, family);
}

function createPair(task: Task, family: number, type: number, protocol: number, at: number): void {
  const { descriptors, memory, process } = task;
  const first = createSocket(task, family, type, protocol);
  if (!(first instanceof UnixSocket)) fail("EOPNOTSUPP");
  descriptors.checkRoom(2);
  const second = first.createPeer(identityOf(process));
  memory.write(at, integers(descriptors.add(first, type), descriptors.add(second, type)));
}

function listen(task: Task, fd: number, backlog: number): void {
  const socket = socketOf(task, fd);
  socket.listen(Math.min(backlog >>> 0, SOMAXCONN), task);
  socket.refresh();
  task.kernel.listeners.add(task.process);
}

function accept(task: Task, fd: number, at: number, lengthAt: number, flags: number): Result {
  const listener = socketOf(task, fd);
  descriptorFlags.check(task, flags);
  task.descriptors.checkRoom();
  return attempt(task, listener, "read", () => {
    const socket = listener.accept();
    socket.isAccepted = true;
    task.kernel.missing.onAccept(task.kernel.nowMs);
    const accepted = task.descriptors.add(socket, flags);
    if (at !== 0) giveAddress(task, at, lengthAt, socket.peerAddress!);
    return accepted;
  });
}

function connect(task: Task, fd: number, at: number, length: number): Result {
  const socket = socketOf(task, fd);
  socket.refresh();
  try {
    socket.connect(addressAt(task, at, length), task);
    return 0;
  } catch (thrown) {
    if (socket.isNonBlocking || !(thrown instanceof Failure)) throw thrown;
    const { code } = thrown;
    if (code !== "EINPROGRESS" && code !== "EALREADY" && code !== "EAGAIN") throw thrown;
    const blocked = waitFor(task, socket, "write");
    return blocked.onTimeout === undefined ? blocked : { ...blocked, onTimeout: () => -errorNumber(code) };
  }
}

export const socketCalls: CallTable = {
  socket: full(
    (task, family, type, protocol) => task.descriptors.add(createSocket(task, family, type, protocol), type),
    ...[families, internetTypes, internetProtocols, netlinkProtocols, netlinkRequests, descriptorFlags],
  ),
  socketpair: full(createPair),
  bind: partial(
    "TCP from another machine reaches a loopback or IPv6-only listener if the port has no other, and a socket on loopback can connect out. No port needs privileges, and neither TIME_WAIT nor a port that connect has chosen is in the way.",
    (task, fd, at, length) => socketOf(task, fd).bind(addressAt(task, at, length), task),
  ),
  listen: full(listen),
  accept4: full(accept),
  accept: full((task, fd, at, lengthAt) => accept(task, fd, at, lengthAt, 0)),
  connect: partial(
    "TCP fails at once with EHOSTUNREACH for an address that no machine has. On loopback, TCP has the latency of a message.",
    connect,
  ),
  getsockname: full((task, fd, at, lengthAt) => giveAddress(task, at, lengthAt, socketOf(task, fd).localAddress)),
  getpeername: full((task, fd, at, lengthAt) => {
    const socket = socketOf(task, fd);
    giveAddress(task, at, lengthAt, socket.isConnected ? socket.peerAddress! : fail("ENOTCONN"));
  }),
  shutdown: partial("When it fails for a TCP socket without a connection, it has no effect.", (task, fd, how) => {
    const socket = socketOf(task, fd);
    if (how < SHUT_RD || how > SHUT_RDWR) fail("EINVAL");
    socket.shutdown(how !== SHUT_WR, how !== SHUT_RD);
  }),
  ...optionCalls,
  ...socketTransferCalls,
};
