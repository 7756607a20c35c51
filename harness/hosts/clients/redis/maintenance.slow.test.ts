/** The maintenance operations of the Redis client against the installed Redis. */

import { cpSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { clusterServices, redisProject, server } from "../testing/redis-project.ts";
import { noMaintenance } from "../testing/server-project.ts";

const supports = ["persistence", "maintenance"];
const once = "run s.yaml --workers 1 --shrink none";

/** Client c1 performs the operations at these times in ms, while c2 adds a value every 100 ms. */
function explicit(operations: Record<number, string>, untilMs: number): object {
  const maintenance = Object.entries(operations).map(([ms, f]) => ({
    id: `m${ms}`,
    client: "c1",
    ms: +ms,
    f,
    maintenance: true,
  }));
  const adds = Array.from({ length: untilMs / 100 }, (_, i) => ({ id: `o${i}`, client: "c2", ms: 100 * i, f: "add", value: i }));
  const plan = [...maintenance, ...adds]
    .sort((a, b) => a.ms - b.ms)
    .map(({ ms, ...one }) => ({ ...one, at: `${startMs + ms}ms` }));
  return {
    format: 8,
    supports,
    workload: { "set-full": { operations: 1, within: "1s" } },
    seed: 1,
    heal: `${startMs + untilMs}ms`,
    plan,
    runs: undefined,
    settle: "10s",
  };
}
const startMs = 12_000;

describe("a primary with a replica", () => {
  const { setUp, seedquake } = redisProject();
  const services = (options: string): object => ({ a: server(options), b: server(`${options} --replicaof a 6379`) });

  it("takes snapshots, rewrites its log, and sends a full copy to a replica that has fallen behind", async () => {
    setUp(services("--appendonly yes"), { connect: "redis://a,b", ...explicit({ 200: "snapshot", 600: "rewrite-log" }, 1_000) });
    const planned = await seedquake();
    expect(planned.status, planned.said).toBe(0);
    expect(planned.said).toMatch(/rewrite-log 1 time, snapshot 1 time/);

    setUp(services("--save 3600 1 --repl-backlog-size 64kb"), { connect: "redis://a,b", supports, faults: ["tolerated"] });
    const { status, said } = await seedquake(`${once} --seed 3 --verbose`);
    expect(status, said).toBe(0);
    expect(said).toMatch(/replica falls far behind.* 0 of \d+.*b fell far behind, and recovered from a snapshot/);
    expect(said).not.toContain("switchover");
  });

  it("lists what the user may not do as not tested", async () => {
    const workload = { "set-full": { operations: 20, within: "1s" } };
    const scenario = { connect: "redis://app:made-up@a", supports: ["maintenance"], workload, runs: 4 };
    setUp({ a: server("--user app on nopass ~* +@all -bgsave") }, scenario);
    const { status, said } = await seedquake();
    expect(status, said).toBe(3);
    expect(said).toMatch(noMaintenance);
    expect(said).toContain("not tested: the maintenance operation snapshot, because the user has no right to BGSAVE");
    expect(said).toContain("not tested: the maintenance operation rewrite-log, because the server has no append-only file");
  });
});

describe("a cluster", () => {
  const { setUp, seedquake } = redisProject();
  const connect = "redis+cluster://node";

  it("keeps every write while slots move and a replica takes over", async () => {
    setUp(clusterServices, { connect, ...explicit({ 1050: "move-slot", 1500: "switchover", 3000: "snapshot" }, 4_000) });
    const { status, said } = await seedquake();
    expect(status, said).toBe(0);
    expect(said).toMatch(/move-slot 1 time.*snapshot 1 time, switchover 1 time/);
  });
});

describe("the example with Sentinel", () => {
  const { folder, write, seedquake } = redisProject();

  it("fails over only with a Sentinel that coordinates it", async () => {
    cpSync(join(import.meta.dirname, "../../../../scenarios/compose"), folder, { recursive: true });
    const system = { compose: "./compose.yaml", images: ["./images.tar"], connect: "redis+sentinel://sentinel/main" };
    write("s.yaml", JSON.stringify({ ...system, supports, faults: ["tolerated"], runs: 1 }));
    const { status, said } = await seedquake(`${once} --seed 3`);
    expect(status, said).toBe(0);
    expect(said).toMatch(
      /planned switchover (?:not tested: Sentinel has a coordinated failover only since Valkey 9|[\d.]+ s 0 of)/,
    );
  });
});
