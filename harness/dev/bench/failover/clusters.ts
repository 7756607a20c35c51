/** The clusters whose failover is timed: their commands, which real and simulated runs share, and a plain client for the real processes. */

import { Redis } from "ioredis";

/** Where a server and its peers listen. `port(n, name)` is a port of the nth server of that kind, from 0. */
export interface Layout {
  readonly host: (kind: string, n: number) => string;
  readonly port: (name: string, n: number) => number;
}

interface ServerKind {
  readonly executable: string;
  readonly ports: Readonly<Record<string, number>>;
  /** It becomes source text in the app file, so it may use only its arguments. */
  args(layout: Layout, n: number, folder: string): string[];
  config?(layout: Layout, n: number): Record<string, string>;
}

export interface Connection {
  write(signal: AbortSignal): Promise<unknown>;
  close(): void;
}

/** Each kind has three servers, and clients use the first kind. */
export interface BenchCluster {
  readonly kinds: Readonly<Record<string, ServerKind>>;
  readonly connect: string;
  /** The kind that has a primary. */
  readonly store: string;
  /** Whether the nth server of that kind is the primary of a cluster that is ready to fail over. */
  isPrimary(layout: Layout, n: number): Promise<boolean>;
  open(layout: Layout, n: number): Connection;
}

async function post(
  { port }: Layout,
  n: number,
  path: string,
  body: object,
  signal: AbortSignal,
): Promise<Record<string, unknown>> {
  const response = await fetch(`http://127.0.0.1:${port("client", n)}/v3/${path}`, {
    method: "POST",
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Record<string, unknown>;
}

const etcd: BenchCluster = {
  kinds: {
    etcd: {
      executable: "etcd",
      ports: { client: 2379, peer: 2380 },
      args: ({ host, port }, n, folder) => [
        ...[`--name=m${n}`, `--data-dir=${folder}/etcd`],
        ...["listen-client", "advertise-client"].map((flag) => `--${flag}-urls=http://${host("etcd", n)}:${port("client", n)}`),
        ...["listen-peer", "initial-advertise-peer"].map((flag) => `--${flag}-urls=http://${host("etcd", n)}:${port("peer", n)}`),
        `--initial-cluster=${[0, 1, 2].map((i) => `m${i}=http://${host("etcd", i)}:${port("peer", i)}`).join(",")}`,
      ],
    },
  },
  connect: "etcd://etcd",
  store: "etcd",
  async isPrimary(layout, n) {
    const { header, leader } = await post(layout, n, "maintenance/status", {}, AbortSignal.timeout(1_000));
    return Object(header).member_id === leader;
  },
  open: (layout, n) => ({ write: (signal) => post(layout, n, "kv/put", { key: "eA==", value: "eA==" }, signal), close() {} }),
};

function redisAt(port: number): Redis {
  return new Redis(port, "127.0.0.1", { retryStrategy: () => null, enableReadyCheck: false, protocol: 2 }).on("error", () => {});
}

async function describePrimary(sentinelPort: number): Promise<Record<string, string>> {
  const redis = redisAt(sentinelPort);
  const list = (await redis.call("SENTINEL", "MASTER", "main").finally(() => redis.disconnect())) as string[];
  return Object.fromEntries(list.flatMap((name, i) => (i % 2 === 0 ? [[name, list[i + 1]!]] : [])));
}

const sentinel: BenchCluster = {
  kinds: {
    sentinel: {
      executable: "redis-server",
      ports: { sentinel: 26379 },
      args: (_layout, _n, folder) => [`${folder}/sentinel.conf`, "--sentinel"],
      config: ({ host, port }, n) => ({
        "sentinel.conf": [
          ...[`bind ${host("sentinel", n)}`, `port ${port("sentinel", n)}`, "protected-mode no"],
          `sentinel monitor main ${host("redis", 0)} ${port("redis", 0)} 2`,
          ...["sentinel down-after-milliseconds main 2000", "sentinel failover-timeout main 5000", ""],
        ].join("\n"),
      }),
    },
    redis: {
      executable: "redis-server",
      ports: { redis: 6379 },
      args: ({ host, port }, n, folder) => [
        ...["--bind", host("redis", n), "--port", String(port("redis", n)), "--dir", folder],
        ...["--protected-mode", "no", "--repl-diskless-sync-delay", "0"],
        ...(n === 0 ? [] : ["--replicaof", host("redis", 0), String(port("redis", 0))]),
      ],
    },
  },
  connect: "redis+sentinel://sentinel/main?wait=off",
  store: "redis",
  async isPrimary({ port }, n) {
    const views = await Promise.all([0, 1, 2].map((i) => describePrimary(port("sentinel", i))));
    return views.every(
      (view) => view["port"] === String(port("redis", n)) && view["num-slaves"] === "2" && view["num-other-sentinels"] === "2",
    );
  },
  open({ port }, n) {
    const primary = describePrimary(port("sentinel", n)).then((view) => redisAt(Number(view["port"])));
    return {
      write: async () => (await primary).rpush("x", 1),
      close: () => void primary.then((redis) => redis.disconnect()).catch(() => {}),
    };
  },
};

export const clusters: Readonly<Record<string, BenchCluster>> = { etcd, "Redis with Sentinel": sentinel };
