/** The options of sockets, each with its default and its degree of support. See socket(7), ip(7), ipv6(7), tcp(7) and udp(7). */

import * as abi from "../abi/sockets.ts";
import { integers, msOfTimeval, timeval, wordIn } from "../abi/structures.ts";
import { credentialsOf } from "../container.ts";
import { errorNumber, fail } from "../failure.ts";
import { type CallTable, Choices, full } from "../support.ts";
import type { Task } from "../task.ts";
import { socketOf } from "./arguments.ts";
import { onlyLocally } from "./control-messages.ts";
import { defaultBufferBytes, noBytes, optionKey, type Socket } from "./socket.ts";
import type { TcpSocket } from "./tcp.ts";

type Name = keyof typeof abi;
const numbers: Readonly<Record<Name, number>> = abi;

interface Option {
  /** Its value, unless the program has set one. */
  get(socket: Socket): Buffer;
  /** Checks a value, and returns what `getsockopt` then reports. An option without this cannot be set. */
  readonly parse?: (value: Buffer, socket: Socket) => Buffer;
  readonly note?: string | undefined;
}

const noEffect = "It has no effect.";
const cappedTimeout = "A connection fails after the scenario's `stream-timeout` at the latest.";
/** net.core.rmem_max and wmem_max. */
const maxBufferBytes = 4 * 2 ** 20;
const maxValueBytes = 256;

const isInternet = ({ family }: Socket): boolean => family === abi.AF_INET || family === abi.AF_INET6;
const isTcp = (socket: Socket): boolean => isInternet(socket) && socket.type === abi.SOCK_STREAM;
const isUdp = (socket: Socket): boolean => isInternet(socket) && socket.type === abi.SOCK_DGRAM && socket.protocol === undefined;
const integerIn = (value: Buffer): number => (value.length < 4 ? fail("EINVAL") : value.readInt32LE());

function flag(note?: string, initial = 0): Option {
  return { note, get: () => integers(initial), parse: (value) => integers(Number(integerIn(value) !== 0)) };
}

function integer(note: string, initial: number, min = 0, max = 2 ** 31 - 1): Option {
  const parse = (value: Buffer): Buffer => {
    const number = integerIn(value);
    if (number < min || number > max) fail("EINVAL");
    return integers(number === -1 ? initial : number);
  };
  return { note, get: () => integers(initial), parse };
}

/** An integer that is never refused. */
function adjusted(note: string, initial: number, adjust: (value: number) => number): Option {
  return { note, get: () => integers(initial), parse: (value) => integers(adjust(integerIn(value))) };
}

function readOnly(get: (socket: Socket) => number): Option {
  return { get: (socket) => integers(get(socket)) };
}

/** Linux doubles the size, to allow for its bookkeeping. */
function bufferSize(min: number, ofTcp: number): Option {
  return {
    note: "Linux's overhead for each packet is only estimated. A buffer of TCP has at least 64 KiB.",
    get: (socket) => integers(isTcp(socket) ? ofTcp : defaultBufferBytes),
    parse: (value) => integers(Math.max(min, 2 * Math.min(integerIn(value) >>> 0, maxBufferBytes))),
  };
}

const timeout: Option = {
  note: "It is not rounded to the kernel's tick.",
  get: () => timeval(0),
  parse(value) {
    if (value.length < 16) fail("EINVAL");
    if (wordIn(value, 8) < 0 || wordIn(value, 8) >= 1e6) fail("EDOM");
    // A negative time means not to wait.
    return timeval(wordIn(value, 0) < 0 ? 0.001 : msOfTimeval(value));
  },
};

const linger: Option = {
  note: "A time of 0 resets the connection. With another, close does not wait.",
  get: () => integers(0, 0),
  parse: (value) => (value.length < 8 ? fail("EINVAL") : integers(Number(value.readInt32LE() !== 0), value.readInt32LE(4))),
};

function protocolOf(socket: Socket): number {
  if (isTcp(socket)) return abi.IPPROTO_TCP;
  return isUdp(socket) ? abi.IPPROTO_UDP : (socket.protocol ?? 0);
}

function pendingError(socket: Socket): number {
  const error = socket.takeError();
  return error === undefined ? 0 : errorNumber(error);
}

interface LevelOptions {
  readonly appliesTo: (socket: Socket) => boolean;
  readonly supported: Partial<Record<Name, Option>>;
  readonly missing?: readonly Name[];
  readonly absent?: readonly Name[];
}

/** The options of one protocol. */
class Level {
  readonly appliesTo: LevelOptions["appliesTo"];
  readonly choices: Choices;
  private readonly options = new Map<number, Option>();

  constructor(level: Name, { appliesTo, supported, missing = [], absent = [] }: LevelOptions) {
    const constants = (names: readonly Name[]) => Object.fromEntries(names.map((name) => [name, numbers[name]]));
    const names = Object.keys(supported) as Name[];
    const notes: Record<string, string> = {};
    for (const name of names) {
      const option = supported[name]!;
      this.options.set(numbers[name], option);
      if (option.note !== undefined) notes[name] = option.note;
    }
    this.appliesTo = appliesTo;
    const others = { missing: constants(missing), absent: constants(absent) };
    this.choices = new Choices(`a socket option of ${level}`, constants(names), { notes, ...others, error: "ENOPROTOOPT" });
  }

  find(task: Task, name: number): Option {
    this.choices.check(task, name);
    return this.options.get(name)!;
  }
}

const socketLevel = new Level("SOL_SOCKET", {
  appliesTo: () => true,
  supported: {
    SO_TYPE: readOnly((socket) => socket.type),
    SO_DOMAIN: readOnly((socket) => socket.family),
    SO_PROTOCOL: readOnly(protocolOf),
    SO_ERROR: readOnly(pendingError),
    SO_ACCEPTCONN: readOnly((socket) => Number(socket.isListening)),
    SO_SNDLOWAT: readOnly(() => 1),
    SO_PEERCRED: {
      get({ peerIdentity }) {
        const { uid, gid } = credentialsOf(peerIdentity);
        return peerIdentity === undefined ? integers(0, -1, -1) : integers(peerIdentity.pid, uid[1] | 0, gid[1] | 0);
      },
    },
    SO_REUSEADDR: flag(),
    SO_REUSEPORT: flag(),
    SO_KEEPALIVE: flag(),
    SO_LINGER: linger,
    SO_SNDBUF: bufferSize(4_608, 2 ** 21),
    SO_RCVBUF: bufferSize(2_304, 2 ** 20),
    SO_RCVTIMEO: timeout,
    SO_SNDTIMEO: timeout,
    SO_RCVLOWAT: adjusted("It has no effect: one byte makes a socket readable.", 1, (bytes) =>
      bytes < 0 ? 2 ** 31 - 1 : bytes || 1,
    ),
    SO_BROADCAST: flag("Sending to a broadcast address is missing."),
    SO_OOBINLINE: flag(noEffect),
    SO_DONTROUTE: flag(noEffect),
    SO_DEBUG: flag(noEffect),
    SO_PRIORITY: integer(noEffect, 0),
    SO_MARK: integer(noEffect, 0),
    SO_BUSY_POLL: integer(noEffect, 0),
    SO_INCOMING_CPU: integer(noEffect, -1, -1),
    SO_TIMESTAMP: flag("Only UDP and ICMP sockets report it."),
  },
  missing: ["SO_PASSCRED", "SO_BINDTODEVICE", "SO_ATTACH_FILTER", "SO_ATTACH_REUSEPORT_CBPF", "SO_TIMESTAMPNS"],
  absent: ["SO_PEERSEC", "SO_SNDBUFFORCE", "SO_RCVBUFFORCE", "SO_TIMESTAMPING", "SO_INCOMING_NAPI_ID", "SO_ZEROCOPY"],
});

const reportsErrors = flag("An unconnected socket gets no errors, and the error queue stays empty.");
const fromNowOn = "It does not apply to datagrams that have arrived already.";
const reportsHeader = flag(`${fromNowOn} Those from other machines have the default.`);

const ipLevel = new Level("IPPROTO_IP", {
  appliesTo: isInternet,
  supported: {
    IP_TOS: adjusted(onlyLocally, 0, (value) => value & 0xff),
    IP_TTL: integer(onlyLocally, 64, -1, 255),
    IP_OPTIONS: { get: () => noBytes, note: "It is empty, and cannot be set." },
    IP_PKTINFO: flag(fromNowOn),
    IP_RECVERR: reportsErrors,
    IP_RECVTOS: reportsHeader,
    IP_RECVTTL: reportsHeader,
    IP_MTU_DISCOVER: integer(noEffect, 1, 0, 5),
    IP_FREEBIND: flag(),
    IP_BIND_ADDRESS_NO_PORT: flag("bind chooses a port all the same."),
    IP_MULTICAST_TTL: integer(noEffect, 1, -1, 255),
    IP_MULTICAST_LOOP: flag(noEffect, 1),
    IP_MULTICAST_ALL: flag(noEffect, 1),
    IP_RETOPTS: flag(noEffect),
  },
  missing: ["IP_MTU", "IP_TRANSPARENT", "IP_MULTICAST_IF", "IP_ADD_MEMBERSHIP", "MCAST_JOIN_GROUP"],
  absent: ["IP_LOCAL_PORT_RANGE", "SO_ORIGINAL_DST"],
});

const ipv6Level = new Level("IPPROTO_IPV6", {
  appliesTo: ({ family }) => family === abi.AF_INET6,
  supported: {
    IPV6_V6ONLY: {
      get: () => integers(0),
      parse: (value, socket) => (socket.localAddress.readUInt16BE(2) === 0 ? flag().parse!(value, socket) : fail("EINVAL")),
    },
    IPV6_RECVPKTINFO: flag(fromNowOn),
    IPV6_RECVERR: reportsErrors,
    IPV6_RECVTCLASS: reportsHeader,
    IPV6_RECVHOPLIMIT: reportsHeader,
    IPV6_TCLASS: integer(onlyLocally, 0, -1, 255),
    IPV6_UNICAST_HOPS: integer(onlyLocally, 64, -1, 255),
    IPV6_MTU_DISCOVER: integer(noEffect, 1, 0, 5),
    IPV6_DONTFRAG: flag(noEffect),
    IPV6_MULTICAST_HOPS: integer(noEffect, 1, -1, 255),
    IPV6_MULTICAST_LOOP: flag(noEffect, 1),
    IPV6_MULTICAST_ALL: flag(noEffect, 1),
  },
  missing: ["IPV6_MULTICAST_IF", "IPV6_ADD_MEMBERSHIP", "MCAST_JOIN_GROUP"],
});

const sendsAtOnce = "It has no effect: data is always sent at once.";

const tcpLevel = new Level("IPPROTO_TCP", {
  appliesTo: isTcp,
  supported: {
    TCP_INFO: { note: "Only the state and the queue of a listener are real.", get: (socket) => (socket as TcpSocket).describe() },
    TCP_NODELAY: flag(sendsAtOnce),
    TCP_CORK: flag(sendsAtOnce),
    TCP_KEEPIDLE: integer("It is also the time between two probes.", 7_200, 1, 32_767),
    TCP_KEEPINTVL: integer(cappedTimeout, 75, 1, 32_767),
    TCP_KEEPCNT: integer(cappedTimeout, 9, 1, 127),
    TCP_SYNCNT: integer(cappedTimeout, 6, 1, 127),
    TCP_USER_TIMEOUT: integer(`${cappedTimeout} It does not apply while the peer's buffer is full.`, 0),
    TCP_MAXSEG: integer(noEffect, 1_448, 0, 32_767),
    TCP_LINGER2: integer(noEffect, 60, -1),
    TCP_DEFER_ACCEPT: adjusted("It has no effect: a connection is accepted before its first data.", 0, (seconds) =>
      Math.max(0, seconds),
    ),
    TCP_WINDOW_CLAMP: integer(noEffect, 0),
    TCP_QUICKACK: flag(noEffect, 1),
    TCP_FASTOPEN: integer(noEffect, 0),
    TCP_FASTOPEN_CONNECT: flag(noEffect),
    TCP_NOTSENT_LOWAT: integer(noEffect, 0, -1),
    TCP_CONGESTION: {
      note: noEffect,
      get: () => Buffer.concat([Buffer.from("cubic")], 16),
      parse: (value) => Buffer.concat([value], 16),
    },
  },
  missing: ["TCP_MD5SIG"],
  absent: ["TCP_ULP", "TCP_INQ"],
});

// A program that finds segmentation offload sends several datagrams in one call.
const udpLevel = new Level("IPPROTO_UDP", {
  appliesTo: isUdp,
  supported: {},
  missing: ["UDP_CORK"],
  absent: ["UDP_SEGMENT", "UDP_GRO"],
});

const rawLevel = new Level("SOL_RAW", {
  appliesTo: (socket) => isInternet(socket) && socket.type === abi.SOCK_RAW,
  supported: { ICMP_FILTER: { get: () => integers(0), parse: (value) => integers(integerIn(value)) } },
});

const netlinkLevel = new Level("SOL_NETLINK", {
  appliesTo: ({ family }) => family === abi.AF_NETLINK,
  supported: {},
  absent: ["NETLINK_EXT_ACK", "NETLINK_GET_STRICT_CHK"],
});

const levels = new Map<number, Level>([
  [abi.SOL_SOCKET, socketLevel],
  [abi.IPPROTO_IP, ipLevel],
  [abi.IPPROTO_IPV6, ipv6Level],
  [abi.IPPROTO_TCP, tcpLevel],
  [abi.IPPROTO_UDP, udpLevel],
  [abi.SOL_RAW, rawLevel],
  [abi.SOL_NETLINK, netlinkLevel],
]);

/** Undefined if the socket's protocols have no such level. */
function findOption(task: Task, socket: Socket, number: number, name: number): Option | undefined {
  const level = levels.get(number);
  return level?.appliesTo(socket) === true ? level.find(task, name) : undefined;
}

/** Checks and stores the options of sockets. A part of the kernel. */
export class SocketOptions {
  set(task: Task, socket: Socket, level: number, name: number, given: Buffer): void {
    const option = findOption(task, socket, level, name) ?? fail(socket.family === abi.AF_UNIX ? "EOPNOTSUPP" : "ENOPROTOOPT");
    // The options of IPv4 also take a single byte.
    const value = level === abi.IPPROTO_IP && given.length < 4 ? integers(given[0] ?? 0) : given;
    socket.options.set(optionKey(level, name), option.parse?.(value, socket) ?? fail("ENOPROTOOPT"));
  }

  get(task: Task, socket: Socket, level: number, name: number): Buffer {
    const option = findOption(task, socket, level, name) ?? fail(socket.family === abi.AF_INET6 ? "ENOPROTOOPT" : "EOPNOTSUPP");
    return socket.options.get(optionKey(level, name)) ?? option.get(socket);
  }
}

function setOption(task: Task, fd: number, level: number, name: number, at: number, length: number): void {
  const socket = socketOf(task, fd);
  if (length < 0) fail("EINVAL");
  const value = task.memory.read(at, Math.min(length, maxValueBytes));
  task.kernel.part(SocketOptions).set(task, socket, level, name, value);
  socket.applyOptions();
}

function getOption(task: Task, fd: number, level: number, name: number, at: number, lengthAt: number): void {
  const { memory, kernel } = task;
  const socket = socketOf(task, fd);
  const room = memory.read(lengthAt, 4).readInt32LE();
  if (room < 0) fail("EINVAL");
  const value = kernel.part(SocketOptions).get(task, socket, level, name);
  const length = memory.write(at, value.subarray(0, room));
  if (length !== room) memory.write(lengthAt, integers(length));
}

export const optionCalls: CallTable = {
  setsockopt: full(setOption, ...[...levels.values()].map(({ choices }) => choices)),
  getsockopt: full(getOption),
};
