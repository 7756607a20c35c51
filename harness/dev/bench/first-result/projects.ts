/** Writes the compose projects of the benchmark, with images made from the installed Redis, PostgreSQL and BusyBox. */

import { mkdirSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installedFiles, shellFiles, type TestImage, writeArchive } from "../../../hosts/images/testing/build.ts";

const data = { name: "data", type: "directory", uid: 999, gid: 999 } as const;

function redisImage(): TestImage {
  return {
    name: "redis:7",
    layers: [[...shellFiles(), ...installedFiles(["redis-server"]), data]],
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
  password: { compose: "./password.compose.yaml", images: ["./redis.tar"], connect: "redis://:a-wrong-one@db:6379", faults: [] },
  cluster: { compose: "./postgres.compose.yaml", images: ["./postgres.tar"], ...cluster, faults: ["tolerated"] },
};

export async function writeProjects(folder: string): Promise<void> {
  mkdirSync(join(folder, "node_modules"));
  for (const driver of ["ioredis", "pg"])
    symlinkSync(realpathSync(`node_modules/${driver}`), join(folder, "node_modules", driver));
  writeFileSync(join(folder, "package.json"), "{}");
  for (const [name, services] of Object.entries(composeFiles)) writeFileSync(join(folder, name), JSON.stringify({ services }));
  await writeArchive(join(folder, "redis.tar"), [redisImage()]);
  await writeArchive(join(folder, "postgres.tar"), [postgresImage()]);
}
