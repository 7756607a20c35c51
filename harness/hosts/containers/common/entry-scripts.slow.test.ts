/** The entry scripts of the official images of PostgreSQL and Redis, unchanged, in images made from the installed servers. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { installedFiles, type TarEntry, type TestImage } from "../../images/testing/build.ts";
import { composeProject, script } from "./testing/compose-project.ts";

const scripts = join(import.meta.dirname, "../../../../../shared/entry-scripts");

function officialImages(): TestImage[] {
  const version = readdirSync("/usr/lib/postgresql")[0]!;
  const home = `/usr/lib/postgresql/${version}`;
  const tools = "/bin/sh bash env id mkdir chmod chown find ls cat getent gosu sleep locale".split(" ");
  const base = installedFiles([...tools, "/usr/share/zoneinfo/UTC"]);
  const own = (user: string): TarEntry[] => [
    { name: "usr/local/bin/docker-entrypoint.sh", mode: 0o755, body: readFileSync(join(scripts, `${user}.sh`)) },
    { name: "etc/passwd", body: `root:x:0:0::/root:/bin/sh\n${user}:x:999:999::/data:/bin/sh\n` },
    { name: "etc/group", body: `root:x:0:\n${user}:x:999:\n` },
    ...["tmp", "docker-entrypoint-initdb.d"].map((name): TarEntry => ({ name, type: "directory" })),
  ];
  const libraries = ["plpgsql", "dict_snowball"].map((name) => `${home}/lib/${name}.so`);
  const postgres = installedFiles([`${home}/bin`, ...libraries, `/usr/share/postgresql/${version}`]);
  const common = { Entrypoint: ["docker-entrypoint.sh"], Volumes: { "/data": {} }, WorkingDir: "/data" };
  const Env = [`PATH=/usr/local/bin:/usr/sbin:/usr/bin:${home}/bin`, "PGDATA=/data"];
  return [
    { name: "postgres", layers: [base, postgres, own("postgres")], settings: { ...common, Env, StopSignal: "SIGINT" } },
    { name: "redis", layers: [base, installedFiles(["redis-server", "redis-cli"]), own("redis")], settings: common },
  ];
}

describe.runIf(existsSync(scripts))("outside data", () => {
  const own = composeProject(officialImages);

  /** `lines` print what the server has kept over a power cut. Returns the system calls of all runs. */
  async function expectKept(db: { readonly image: string }, lines: string): Promise<string> {
    const a = script(`${lines}; exit 1`, { image: db.image, depends_on: { db: { condition: "service_healthy" } } });
    own.write("calls");
    own.describe({ services: { a, db } }, { faults: [{ "power-cut": "db", at: "900ms", between: "handlers", for: "10ms" }] });
    const { said } = await own.seedquake(undefined, { SEEDQUAKE_STRACE: "calls" });
    expect(said).toMatch(/a exits with code 1: kept 42.*db loses power/);
    // With an empty cache, the first start is made again.
    const again = await own.seedquake("replay reports/s-1/counterexample.yaml", { SEEDQUAKE_CACHE: join(own.folder, "cache") });
    expect(again.said).toContain("the digest matches");
    return own.read("calls");
  }

  it("Redis changes its user, recovers, and repeats", async () => {
    const db = {
      image: "redis",
      command: "--appendonly yes --appendfsync always --protected-mode no",
      healthcheck: { test: "redis-cli ping", interval: "200ms" },
    };
    expect(await expectKept(db, "redis-cli -h db set x 42; sleep 2; echo kept $(redis-cli -h db get x)")).toContain("setuid(");
  });

  it("PostgreSQL runs initdb outside the runs, recovers, and repeats", { timeout: 400_000 }, async () => {
    own.write("schema.sql", "CREATE TABLE t (x int);");
    const db = {
      image: "postgres",
      command: "-c listen_addresses=*",
      environment: { POSTGRES_PASSWORD: "example" },
      volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"],
      healthcheck: { test: "pg_isready -h db", interval: "1s", retries: 30 },
    };
    const psql = "psql postgres://postgres:example@db -tAc";
    const calls = await expectKept(db, `${psql} 'INSERT INTO t VALUES (42)'; sleep 9; echo kept $(${psql} 'TABLE t')`);
    expect([" postgres: ", " initdb: "].map((name) => calls.includes(name))).toEqual([true, false]);
  });
});
