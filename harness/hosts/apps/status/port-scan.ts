/** Looks at every port of every server while a system starts, so that `init` can correct its guess of a connection string. */

import type { NodeId } from "../../../protocol.ts";
import type { PortScan, SeenNode, SeenPort } from "../../../sim/servers/port-scan.ts";
import { tlsGreeting } from "../../clients/greetings.ts";
import type { TcpStack } from "../../machine/network/tcp.ts";
import type { AskStatus } from "./ask.ts";

/** That of a Sentinel, which tells nothing about itself without its password. */
const usualSentinelPort = 26_379;
const maxResponseBytes = 16_384;

/** How long the ports must have stayed the same before each look at a system that is not ready, in µs. */
const quietUs = { first: 5_000_000, second: 30_000_000, further: 60_000_000 } as const;

export interface Eyes {
  readonly ask: AskStatus;
  /** Returns what arrives within a short time. Each character of both texts is one byte. */
  exchange(server: NodeId, port: number, request: string): Promise<string>;
}

/** A server that is busy or sleeps for a while may still listen later, so it gets this long. In µs. */
const idleAfterUs = quietUs.second + quietUs.further;

/** By server: its ports, and whether it has finished. */
export type Listeners = ReadonlyMap<NodeId, { readonly ports: readonly number[]; readonly isFinished: boolean }>;

export interface Doubts {
  /** Whether the clients work. */
  readonly isReady: boolean;
  /** Whether the protocol is that of Redis. */
  readonly hasSentinels: boolean;
}

/** `wait`: gives the server time to respond. */
export function exchangeOver(tcp: TcpStack, wait: () => Promise<void>): Eyes["exchange"] {
  return async (server, port, request) => {
    let response = "";
    const connection = tcp.connect(server, port, {
      connected: () => void connection.write(Buffer.from(request, "latin1")),
      data(bytes) {
        if (response.length < maxResponseBytes) response += bytes.toString("latin1");
      },
      ended() {},
      failed() {},
      drained() {},
    });
    await wait();
    connection.close();
    return response;
  };
}

/** Servers log what they do not understand, so a port gets other requests than `status` only where that leaves a doubt. */
export async function look({ ask, exchange }: Eyes, listeners: Listeners, { isReady, hasSentinels }: Doubts): Promise<PortScan> {
  async function askPort(server: NodeId, port: number): Promise<SeenPort> {
    // Without details, a client may take a Sentinel for the store beside it.
    const { role } = (await ask({ server, port, needsDetails: true })) ?? {};
    if (role !== "none" || !hasSentinels) return { port, role };
    const isSentinel = port === usualSentinelPort || (await exchange(server, port, "ROLE\r\n")).includes("\r\nsentinel\r\n");
    return { port, role, isSentinel };
  }
  // A server responds to this whatever the date and its certificates are.
  async function tryTls(server: NodeId, port: number): Promise<SeenPort> {
    return { port, isTls: tlsGreeting.matches(await exchange(server, port, tlsGreeting.request)) === true };
  }
  const nodes = [...listeners].map(async ([server, { ports, isFinished }]): Promise<[NodeId, SeenNode]> => {
    const asked: SeenPort[] = [];
    for (const port of ports) asked.push(await askPort(server, port));
    const isKnown = isReady || asked.some(({ role }) => role !== undefined);
    return [server, { ports: isKnown ? asked : await Promise.all(ports.map((port) => tryTls(server, port))), isFinished }];
  });
  return Object.fromEntries(await Promise.all(nodes));
}

/** What the clients expect. */
export interface Expected {
  /** By server. */
  readonly ports: ReadonlyMap<NodeId, number>;
  readonly hasTls: boolean;
  readonly scheme?: string | undefined;
}

/** Whether waiting cannot help. `isSettled`: nothing has changed for long, and no container is still starting. */
function contradicts(scan: PortScan, { ports, hasTls }: Expected, isSettled: boolean): boolean {
  const hasResponder = Object.values(scan).some((node) => node.ports.some(({ role }) => role !== undefined));
  return [...ports].some(([server, port]) => {
    const { ports: seen = [], isFinished = false, isIdle = false } = scan[server] ?? {};
    if (isIdle) return true;
    const own = seen.find((one) => one.port === port);
    if (own !== undefined) return own.isTls === true && !hasTls;
    return isSettled && (isFinished ? hasResponder : seen.some(({ role, isTls }) => role !== undefined || isTls));
  });
}

/** A system that starts. */
export interface Start {
  readonly expected: Expected;
  nowUs(): number;
  /** Lets a little time pass. Returns false once the run has ended, or has lasted too long. */
  advance(): boolean;
  isReady(): boolean;
  /** Whether the first start of every container is over. */
  hasStarted(): boolean;
  listeners(): Listeners;
  /** "asleep": its program has no connection, and no timer that ends during a start. */
  activityOf(server: NodeId): "asleep" | "active" | "dead";
  /** Undefined if the run ends meanwhile. */
  look(isReady: boolean): PortScan | undefined;
}

/** Marks the nodes that will not become servers. `quietForUs`: for how long no port has opened or closed. */
function withIdleNodes(scan: PortScan, start: Start, quietForUs: number): PortScan {
  const roles = Object.values(scan).flatMap(({ ports }) => ports.map(({ role }) => role));
  const hasFormed = roles.some((role) => role === "primary" || role === "peer") && !roles.includes("detached");
  if (!hasFormed || !start.hasStarted()) return scan;
  const nodes = Object.entries(scan).map(([server, node]): [NodeId, SeenNode] => {
    const activity = start.activityOf(server);
    const hasWaited = activity === "asleep" || (activity === "active" && quietForUs >= idleAfterUs);
    return [server, node.ports.length === 0 && !node.isFinished && hasWaited ? { ...node, isIdle: true } : node];
  });
  return Object.fromEntries(nodes);
}

/** Runs until the clients are ready, and returns whether they are. `onPortScan` gets each look, of which the last is the best. */
export function watchStart(start: Start, onPortScan: (scan: PortScan, isReady: boolean) => void): boolean {
  let [state, changedUs, dueUs] = ["", 0, Number(quietUs.first)];
  while (!start.isReady()) {
    if (!start.advance()) return false;
    const now = JSON.stringify([start.hasStarted(), ...start.listeners()]);
    if (now !== state) [state, changedUs, dueUs] = [now, start.nowUs(), quietUs.first];
    if (start.nowUs() - changedUs < dueUs) continue;
    const seen = start.look(false);
    if (seen === undefined) return false;
    const scan = withIdleNodes(seen, start, dueUs);
    onPortScan(scan, false);
    if (!start.isReady() && contradicts(scan, start.expected, dueUs > quietUs.first && start.hasStarted())) return false;
    dueUs = dueUs === quietUs.first ? quietUs.second : dueUs + quietUs.further;
  }
  const scan = start.look(true);
  if (scan !== undefined) onPortScan(scan, true);
  return true;
}
