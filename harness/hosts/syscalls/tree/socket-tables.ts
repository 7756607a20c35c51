/** The tables of sockets in /proc/net, which `ss`, `netstat` and `lsof` read. See proc_pid_net(5). */

import { AF_INET, AF_UNIX, SOCK_STREAM, TCP_CLOSE, TCP_ESTABLISHED } from "../abi/sockets.ts";
import { decodeText } from "../abi/text.ts";
import { userId } from "../limits.ts";
import type { OpenFile } from "../open-file.ts";
import { Socket } from "../sockets/socket.ts";
import { TcpSocket } from "../sockets/tcp.ts";
import { UdpSocket } from "../sockets/udp.ts";
import type { Task } from "../task.ts";

const internetHeader = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode";
/** The address of a socket in the kernel, as an unprivileged process sees it. */
const hiddenPointer = "0000000000000000";
/** __SO_ACCEPTCON, SS_UNCONNECTED and SS_CONNECTED. */
const unixStates = { listeningFlag: 0x1_0000, unconnected: 1, connected: 3 } as const;

const hex = (value: number, digits: number): string => value.toString(16).toUpperCase().padStart(digits, "0");

function openFilesOf({ processes }: Task): OpenFile[] {
  const files = new Set<OpenFile>();
  for (const { descriptors } of processes.values()) for (const fd of descriptors.numbers) files.add(descriptors.find(fd)!);
  return [...files];
}

/** Takes a struct sockaddr_in or sockaddr_in6. The address is printed as integers of 32 bits, in the byte order of the processor. */
function describeEndpoint(family: number, encoded: Buffer = Buffer.alloc(28)): string {
  const offsets = family === AF_INET ? [4] : [8, 12, 16, 20];
  return `${offsets.map((at) => hex(encoded.readUInt32LE(at), 8)).join("")}:${hex(encoded.readUInt16BE(2), 4)}`;
}

function describeInternetSocket(socket: TcpSocket | UdpSocket, index: number, state: number): string {
  const { family, isListening } = socket;
  const endpoints = `${describeEndpoint(family, socket.localAddress)} ${describeEndpoint(family, socket.peerAddress)}`;
  const queues = `${hex(isListening ? 0 : socket.unsentBytes, 8)}:${hex(isListening ? 0 : socket.unreadBytes, 8)}`;
  const owner = `${String(userId).padStart(5)}        0 ${socket.inode}`;
  const rest = socket.type === SOCK_STREAM ? `1 ${hiddenPointer} 100 0 0 10 -1` : `2 ${hiddenPointer} 0`;
  return `${String(index).padStart(4)}: ${endpoints} ${hex(state, 2)} ${queues} 00:00000000 00000000 ${owner} ${rest}`;
}

/** The lines of /proc/net/tcp or tcp6. */
export function tcpTable(task: Task, family: number): string[] {
  const sockets = openFilesOf(task).filter((file) => file instanceof TcpSocket);
  const listed = sockets.filter((socket) => socket.family === family && socket.linuxState !== TCP_CLOSE);
  return [internetHeader, ...listed.map((socket, i) => describeInternetSocket(socket, i, socket.linuxState))];
}

/** The lines of /proc/net/udp or udp6. */
export function udpTable(task: Task, family: number): string[] {
  const sockets = openFilesOf(task).filter((file) => file instanceof UdpSocket);
  const listed = sockets.filter((socket) => socket.family === family && socket.local.port !== 0);
  return [
    internetHeader,
    ...listed.map((socket, i) => describeInternetSocket(socket, i, socket.isConnected ? TCP_ESTABLISHED : TCP_CLOSE)),
  ];
}

function describeUnixSocket({ localAddress, isListening, isConnected, type, inode }: Socket): string {
  const name = decodeText(localAddress.subarray(2));
  const path = name.startsWith("\0") ? name.replaceAll("\0", "@") : name.slice(0, -1);
  const flags = hex(isListening ? unixStates.listeningFlag : 0, 8);
  const state = hex(isConnected ? unixStates.connected : unixStates.unconnected, 2);
  return `${hiddenPointer}: 00000002 00000000 ${flags} ${hex(type, 4)} ${state} ${inode} ${path}`.trimEnd();
}

/** The lines of /proc/net/unix. */
export function unixTable(task: Task): string[] {
  const sockets = openFilesOf(task).filter((file) => file instanceof Socket);
  return [
    "Num       RefCount Protocol Flags    Type St Inode Path",
    ...sockets.filter(({ family }) => family === AF_UNIX).map(describeUnixSocket),
  ];
}
