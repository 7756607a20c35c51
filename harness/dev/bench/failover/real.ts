/** Pauses the primary of real processes on loopback, and times the writes of clients that behave as the simulated ones do. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { longestInterruption, type Write } from "../../../planner/servers/reactive/disruptions/interruptions.ts";
import type { BenchCluster, Connection, Layout } from "./clusters.ts";

const [timeoutMs, paceMs, streak] = [2_000, 100, 8];
const maxWaitMs = 60_000;
const three = [0, 1, 2];

async function freeLayout({ kinds }: BenchCluster): Promise<Layout> {
  const names = Object.values(kinds).flatMap(({ ports }) =>
    Object.keys(ports).flatMap((name) => three.map((n) => `${name} ${n}`)),
  );
  const listeners = names.map(() => createServer().listen(0, "127.0.0.1"));
  await Promise.all(listeners.map((one) => once(one, "listening")));
  const ports = new Map(names.map((name, i) => [name, (listeners[i]!.address() as AddressInfo).port]));
  await Promise.all(listeners.map((one) => once(one.close(), "close")));
  return { host: () => "127.0.0.1", port: (name, n) => ports.get(`${name} ${n}`)! };
}

async function awaitPrimary(cluster: BenchCluster, layout: Layout): Promise<number> {
  for (const untilMs = performance.now() + maxWaitMs; performance.now() < untilMs; await sleep(200))
    for (const n of three) if (await cluster.isPrimary(layout, n).catch(() => false)) return n;
  throw new Error("the cluster did not form");
}

/** Writes until `streak` writes in a row have succeeded. `clients`: the server of each, and its connection. */
async function writeUntilStreak(
  open: (n: number) => Connection,
  clients: { n: number; connection?: Connection }[],
): Promise<Write[]> {
  const writes: (Write | undefined)[] = [];
  const idle = [...clients];
  const send = async (client: (typeof clients)[number]): Promise<void> => {
    const [index, sentUs, signal] = [writes.push(undefined) - 1, 1_000 * performance.now(), AbortSignal.timeout(timeoutMs)];
    client.connection ??= open(client.n);
    const isOk = await Promise.race([
      client.connection.write(signal).then(() => true),
      once(signal, "abort").then(() => false),
    ]).catch(() => false);
    writes[index] = { sentUs, endedUs: 1_000 * performance.now(), isOk };
    if (!isOk) {
      client.connection.close();
      Object.assign(client, { n: (client.n + 1) % three.length, connection: undefined });
    }
    idle.push(client);
  };
  const ended = (): Write[] => writes.filter((write) => write !== undefined);
  const untilMs = performance.now() + maxWaitMs;
  const sent: Promise<void>[] = [];
  while (
    ended().length < streak ||
    ended()
      .slice(-streak)
      .some(({ isOk }) => !isOk)
  ) {
    if (performance.now() > untilMs) throw new Error("writes did not resume");
    const [client, sentMs] = [idle.shift(), performance.now()];
    if (client !== undefined) sent.push(send(client));
    await sleep(paceMs);
    const waiting = idle.length;
    while (waiting < clients.length && idle.length === waiting && performance.now() < sentMs + timeoutMs / clients.length)
      await sleep(5);
  }
  await Promise.all(sent);
  return ended();
}

/** The interruption in µs. */
export async function pauseRealPrimary(cluster: BenchCluster): Promise<number> {
  const layout = await freeLayout(cluster);
  const servers = Object.entries(cluster.kinds).flatMap(([kind, { executable, args, config }]) =>
    three.map((n) => {
      const folder = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
      for (const [name, text] of Object.entries(config?.(layout, n) ?? {})) writeFileSync(join(folder, name), text);
      return { kind, n, folder, child: spawn(executable, args(layout, n, folder), { cwd: folder, stdio: "ignore" }) };
    }),
  );
  const clients: { n: number; connection?: Connection }[] = [];
  try {
    const primary = await awaitPrimary(cluster, layout);
    clients.push(...three.map((i) => ({ n: (primary + i) % three.length })));
    await writeUntilStreak((n) => cluster.open(layout, n), clients);
    // Clients avoid the paused server, if it is one of theirs.
    const avoided = Object.keys(cluster.kinds)[0] === cluster.store ? primary : undefined;
    if (avoided !== undefined) clients[0] = { n: avoided };
    const open = (n: number): Connection => cluster.open(layout, n === avoided ? (n + 1) % three.length : n);
    servers.find(({ kind, n }) => kind === cluster.store && n === primary)!.child.kill("SIGSTOP");
    const { fromUs, toUs } = longestInterruption(await writeUntilStreak(open, clients), streak)!;
    return toUs - fromUs;
  } finally {
    for (const { connection } of clients) connection?.close();
    await Promise.all(servers.map(({ child }) => child.kill("SIGKILL") && once(child, "exit")));
    for (const { folder } of servers) rmSync(folder, { recursive: true, force: true });
  }
}
