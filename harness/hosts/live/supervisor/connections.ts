/** Finds the servers to which processes hold connections. It only reads what Linux reports, and sends nothing to any server. */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { orElse } from "../../../text/or-else.ts";
import { familyOf } from "./family.ts";

export interface HeldConnection {
  /** The process that holds it, and the name of its program. */
  readonly pid: number;
  readonly program: string;
  /** "127.0.0.1:5432", "[::1]:5432", or the path of a Unix socket. */
  readonly address: string;
  /** Undefined for a Unix socket. */
  readonly port: number | undefined;
  /** The kind of database server, by the name of its service. Undefined if neither its program nor its address shows that. */
  readonly service: string | undefined;
}

const kinds = [
  { service: "postgres", ports: [5432, 6432], program: /^(?:postgres|postmaster|pgbouncer)$/, socket: /\.s\.PGSQL\.\d+$/ },
  { service: "mysql", ports: [3306], program: /^(?:mysqld|mariadbd)$/, socket: /(?:mysql|mariadb)[^/]*\.sock$/ },
  { service: "mongodb", ports: [27_017], program: /^mongo[ds]$/, socket: /mongodb[^/]*\.sock$/ },
  { service: "redis", ports: [6379], program: /^(?:redis|valkey)-server$/, socket: /(?:redis|valkey)[^/]*\.sock$/ },
] as const;

const text = (path: string): string => orElse(() => readFileSync(path, "utf8"), "");
const list = (path: string): string[] => orElse(() => readdirSync(path), []);
const programOf = (pid: number): string => text(`/proc/${pid}/comm`).trim();
const allPids = (): number[] => list("/proc").flatMap((name) => (/^\d+$/.test(name) ? Number(name) : []));
const rowsOf = (table: string): string[][] => table.split("\n").map((line) => line.trim().split(/\s+/));

/** The inodes of a process's sockets. */
function socketsOf(pid: number): string[] {
  return list(`/proc/${pid}/fd`).flatMap(
    (fd) => /^socket:\[(\d+)\]$/.exec(orElse(() => readlinkSync(`/proc/${pid}/fd/${fd}`), ""))?.[1] ?? [],
  );
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

interface TcpSocket {
  readonly local: Endpoint;
  readonly remote: Endpoint;
  readonly state: "established" | "listening" | "other";
  readonly uid: string;
  readonly inode: string;
}

/** Reads an address of /proc/net/tcp, in which each 32-bit word is little-endian. */
function readEndpoint(field: string): Endpoint {
  const [hex = "", port = ""] = field.split(":");
  const bytes = Buffer.from(hex, "hex").swap32();
  const isIPv4 = bytes.length === 4 || bytes.toString("hex").startsWith("00000000000000000000ffff");
  const host = isIPv4
    ? bytes.subarray(-4).join(".")
    : new URL(`http://[${bytes.toString("hex").match(/.{4}/g)!.join(":")}]`).hostname;
  return { host, port: Number.parseInt(port, 16) };
}

/** The listeners, and the sockets with these inodes. */
function tcpSockets(pid: number, inodes: ReadonlySet<string>): TcpSocket[] {
  return rowsOf(text(`/proc/${pid}/net/tcp`) + text(`/proc/${pid}/net/tcp6`))
    .filter((row) => row[3] === "0A" || inodes.has(row[9]!))
    .map((row) => ({
      local: readEndpoint(row[1]!),
      remote: readEndpoint(row[2]!),
      state: row[3] === "01" ? "established" : row[3] === "0A" ? "listening" : "other",
      uid: row[7]!,
      inode: row[9]!,
    }));
}

/** The kind of database server behind a listener of this machine. */
function serviceBehind({ local, uid, inode }: TcpSocket): string | undefined {
  for (const pid of allPids()) {
    const program = programOf(pid);
    const kind = kinds.find((one) => one.program.test(program));
    if (kind !== undefined) {
      const sockets = socketsOf(pid);
      // The sockets of another user cannot be read, but a database server usually has a user of its own.
      const isOwner = uid !== "0" && /^Uid:\s+(\d+)/m.exec(text(`/proc/${pid}/status`))?.[1] === uid;
      const isHidden = sockets.length === 0 && uid !== String(process.getuid?.());
      if (sockets.includes(inode) || (isHidden && isOwner)) return kind.service;
    } else if (program === "docker-proxy") {
      const [, outer, inner] = /-host-port\0(\d+)\0.*-container-port\0(\d+)/s.exec(text(`/proc/${pid}/cmdline`)) ?? [];
      if (Number(outer) === local.port) return serviceOnPort(Number(inner));
    }
  }
  return undefined;
}

/** The kind of database server whose standard port this is. */
export const serviceOnPort = (port: number): string | undefined =>
  kinds.find(({ ports }) => ports.some((one) => one === port))?.service;

/** The path of the server's end of each Unix connection, by the inode of the client's end. /proc lacks that, so it needs `ss`. */
function unixPeers(): Map<string, string> {
  const table = orElse(() => execFileSync("ss", ["-xHn"], { encoding: "utf8", stdio: "pipe", maxBuffer: 64 << 20 }), "");
  return new Map(
    [...table.matchAll(/^(?:\S+\s+){4}([/@].*?)\s+\d+\s+\S+\s+(\d+)\s*$/gm)].map(([, path, peer]) => [peer!, path!]),
  );
}

/** Remembers the sockets that it has seen, so that a call which finds no new one takes well under a millisecond per process. */
export class Connections {
  /** By inode. Undefined for a socket that is no connection to a server. */
  private known = new Map<string, HeldConnection | undefined>();
  private readonly services = new Map<string, string | undefined>();

  /** The outgoing connections that these processes and their descendants hold now. Empty where there is no /proc. */
  heldBy(roots: readonly number[]): HeldConnection[] {
    const holders = new Map(roots.flatMap(familyOf).flatMap((pid) => socketsOf(pid).map((inode) => [inode, pid] as const)));
    this.known = new Map([...this.known].filter(([inode]) => holders.has(inode)));
    const fresh = new Map([...holders].filter(([inode]) => !this.known.has(inode)));
    if (fresh.size > 0) this.identify(fresh);
    return [...this.known.values()].filter((one) => one !== undefined);
  }

  /** A socket that has not connected yet stays unknown, and is looked up again. */
  private identify(fresh: Map<string, number>): void {
    const [first] = fresh.values();
    const holder = (inode: string): Pick<HeldConnection, "pid" | "program"> => ({
      pid: fresh.get(inode)!,
      program: programOf(fresh.get(inode)!),
    });
    const sockets = tcpSockets(first!, new Set(fresh.keys()));
    const listeners = sockets.filter(({ state }) => state === "listening");
    for (const { local, remote, state, inode } of sockets.filter((one) => fresh.has(one.inode) && one.state !== "other")) {
      const listensOn = ({ host, port }: Endpoint): TcpSocket | undefined =>
        listeners.find((one) => one.local.port === port && [host, "0.0.0.0", "[::]"].includes(one.local.host));
      if (state === "listening" || listensOn(local) !== undefined) {
        this.known.set(inode, undefined);
        continue;
      }
      const listener = remote.host === local.host || remote.host.startsWith("127.") ? listensOn(remote) : undefined;
      if (listener !== undefined && !this.services.has(listener.inode))
        this.services.set(listener.inode, serviceBehind(listener));
      const service = (listener && this.services.get(listener.inode)) ?? serviceOnPort(remote.port);
      this.known.set(inode, { ...holder(inode), address: `${remote.host}:${remote.port}`, port: remote.port, service });
    }
    if ([...fresh.keys()].every((inode) => this.known.has(inode))) return;
    const unix = rowsOf(text(`/proc/${first}/net/unix`));
    const neverConnect = [
      ...unix.filter((row) => row[3] === "00010000" || row[4] === "0002").map((row) => row[6]!),
      ...["udp", "udp6", "netlink"].flatMap((name) => rowsOf(text(`/proc/${first}/net/${name}`)).map((row) => row[9]!)),
    ];
    // Listeners and datagram sockets, which would be looked up in every call.
    for (const inode of neverConnect) if (fresh.has(inode)) this.known.set(inode, undefined);
    // A connection that the server has not accepted yet is listed with the inode 0.
    const isSettled = !unix.some((row) => row[6] === "0" && kinds.some(({ socket }) => socket.test(row.at(-1)!)));
    const connected = unix.filter((row) => fresh.has(row[6]!) && row[5] === "03");
    const hasServers = unix.some((row) => row[5] === "03" && row.length > 7);
    const peers = connected.length > 0 && hasServers ? unixPeers() : new Map<string, string>();
    for (const inode of connected.map((row) => row[6]!)) {
      const address = peers.get(inode);
      const service = address && kinds.find(({ socket }) => socket.test(address))?.service;
      if (address !== undefined) this.known.set(inode, { ...holder(inode), address, port: undefined, service });
      else if (isSettled) this.known.set(inode, undefined);
    }
  }
}
