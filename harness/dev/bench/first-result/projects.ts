/** Writes the projects of the benchmark, with images made from the installed Redis, PostgreSQL and BusyBox. */

import { cpSync, existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installedFiles, shellFiles, type TestImage, writeArchive } from "../../../hosts/images/testing/build.ts";

const data = { name: "data", type: "directory", uid: 999, gid: 999 } as const;

/** Three pods with Redis and Sentinel. They are outside data. */
export const sentinelManifests = "../shared/reference/prototypes/cluster-speed/workloads/sentinel.manifests.yaml";

/** `more`: further programs. */
function redisImage(more: readonly string[] = []): TestImage {
  const sentinel = { name: "usr/local/bin/redis-sentinel", type: "symlink", linkname: "/usr/bin/redis-server" } as const;
  return {
    name: "redis:7",
    layers: [[...shellFiles(), ...installedFiles(["redis-server", ...more]), sentinel, data]],
    settings: { WorkingDir: "/data" },
  };
}

/** From Debian's package. */
function postgresImage(): TestImage {
  const version = Math.max(...readdirSync("/usr/lib/postgresql").map(Number));
  const root = `/usr/lib/postgresql/${version}`;
  const files = installedFiles([
    ...["postgres", "initdb", "pg_basebackup"].map((name) => `${root}/bin/${name}`),
    ...["plpgsql", "dict_snowball", "libpqwalreceiver"].map((name) => `${root}/lib/${name}.so`),
    `/usr/share/postgresql/${version}`,
    "/usr/share/zoneinfo/Etc",
  ]);
  const settings = { User: "store", StopSignal: "SIGINT", Env: [`PATH=${root}/bin:/bin`, "PGDATA=/data/pg"] };
  return { name: "postgres", layers: [[...shellFiles(), ...files, data]], settings };
}

function postgresService(create: string): object {
  const script = `if [ ! -d /data/pg ]; then
  until rm -rf /data/new && ${create}; do sleep 1; done
  sync; mv /data/new /data/pg; sync
fi
rm -f /data/pg/postmaster.pid
exec postgres -k /tmp -h '*' -c shared_buffers=16MB -c wal_keep_size=256MB -c 'synchronous_standby_names=ANY 1 (*)'`;
  return { image: "postgres", command: ["sh", "-ec", script], volumes: ["/data"] };
}

const primary = postgresService(
  "initdb -D /data/new -U postgres -A trust --no-locale -E UTF8 --no-sync && printf 'host %s all all trust\\n' all replication >> /data/new/pg_hba.conf",
);
const standby = { ...postgresService("pg_basebackup -h primary -U postgres -D /data/new -c fast -R"), depends_on: ["primary"] };
const cluster = { connect: "postgres://postgres@primary,standby1,standby2/postgres", supports: ["persistence"] };
const redisWith = (options: string): object => ({ db: { image: "redis:7", command: `redis-server ${options}` } });

/** By the name of their file. */
const composeFiles = {
  "redis.compose.yaml": redisWith("--appendonly yes --protected-mode no"),
  "password.compose.yaml": redisWith("--requirepass the-right-one"),
  "postgres.compose.yaml": { primary, standby1: standby, standby2: standby },
};

export const scenarios = {
  readme: {
    compose: "./redis.compose.yaml",
    images: ["./redis.tar"],
    connect: "redis://db:6379?wait=off",
    supports: ["persistence"],
    faults: ["tolerated"],
    runs: 10,
  },
  sentinel: {
    kubernetes: "./sentinel.manifests.yaml",
    images: ["./pods.tar"],
    connect: "redis+sentinel://kv/main",
    supports: ["persistence", "failover"],
    check: ["replicas-agree", "invariants"],
    faults: ["tolerated"],
  },
  chart: {
    kubernetes: { chart: "./chart", release: "store" },
    images: ["./pods.tar"],
    connect: `redis://:\${PASSWORD}@store`,
    supports: ["persistence"],
    faults: ["tolerated"],
    runs: 3,
  },
  password: { compose: "./password.compose.yaml", images: ["./redis.tar"], connect: "redis://:a-wrong-one@db:6379", faults: [] },
  cluster: { compose: "./postgres.compose.yaml", images: ["./postgres.tar"], ...cluster, faults: ["tolerated"] },
};

export async function writeProjects(folder: string): Promise<void> {
  mkdirSync(join(folder, "node_modules"));
  for (const driver of ["ioredis", "pg"])
    symlinkSync(realpathSync(`node_modules/${driver}`), join(folder, "node_modules", driver));
  writeFileSync(join(folder, "package.json"), "{}");
  for (const [name, services] of Object.entries(composeFiles)) writeFileSync(join(folder, name), JSON.stringify({ services }));
  cpSync("scenarios/kubernetes/chart", join(folder, "chart"), { recursive: true });
  if (existsSync(sentinelManifests)) cpSync(sentinelManifests, join(folder, scenarios.sentinel.kubernetes));
  await writeArchive(join(folder, "pods.tar"), [redisImage(["redis-cli", "getent"])]);
  await writeArchive(join(folder, "redis.tar"), [redisImage()]);
  await writeArchive(join(folder, "postgres.tar"), [postgresImage()]);
}
