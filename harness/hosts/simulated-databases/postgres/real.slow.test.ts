/**
 * Random schedules of four sessions, on our server and on Debian's. SEEDQUAKE_SEEDS=200 runs that many, and SEEDQUAKE_POSTGRES names the
 * folder with the programs of another PostgreSQL.
 */

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, describe, expect, it } from "vitest";
import { letterOf, query, split, startup } from "../../common/postgres-wire.ts";
import { freshServers, inWords, schema } from "./testing/sessions.ts";

const versions = "/usr/lib/postgresql";
const bin =
  process.env["SEEDQUAKE_POSTGRES"] ?? (existsSync(versions) ? join(versions, readdirSync(versions).sort().at(-1)!, "bin") : "");
/** PostgreSQL refuses to run as root. */
const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
const names = ["a", "b", "c", "d"];

class RealSession {
  pid = 0;
  isBusy = true;
  said: Buffer = Buffer.alloc(0);
  readonly socket: Socket;

  constructor(port: number) {
    this.socket = connect(port, "127.0.0.1").setNoDelay();
    this.socket.on("data", (bytes) => {
      this.said = Buffer.concat([this.said, bytes]);
      const [messages] = split(this.said);
      this.pid ||= messages.find((one) => letterOf(one) === "K")?.readInt32BE(5) ?? 0;
      this.isBusy = !messages.some((one) => letterOf(one) === "Z");
    });
    this.socket.write(startup({ user: "postgres" }));
  }

  send(sql: string): void {
    [this.isBusy, this.said] = [true, Buffer.alloc(0)];
    this.socket.write(query(sql));
  }

  async answer(): Promise<string> {
    while (this.isBusy) await once(this.socket, "data");
    return inWords(this.said);
  }

  ask(sql: string): Promise<string> {
    this.send(sql);
    return this.answer();
  }
}

describe.skipIf(!existsSync(join(bin, "postgres")))("against a real PostgreSQL, if Debian's package is installed", () => {
  let server: ChildProcess | undefined;
  let folder: string | undefined;
  afterAll(async () => {
    if (server?.kill("SIGQUIT") === true) await once(server, "exit");
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  });

  let started: Promise<number> | undefined;
  const startReal = (): Promise<number> => (started ??= start());

  async function start(): Promise<number> {
    folder = mkdtempSync(join(tmpdir(), "seedquake-postgres-"));
    chmodSync(folder, 0o777);
    const [data, how] = [join(folder, "data"), { ...user, cwd: folder, stdio: "ignore" } as const];
    spawnSync(join(bin, "initdb"), ["-D", data, "-U", "postgres", "-A", "trust", "--no-sync"], how);
    const probe = createServer().listen(0, "127.0.0.1");
    await once(probe, "listening");
    const { port } = probe.address() as { port: number };
    await once(probe.close(), "close");
    const settings = ["-c", "deadlock_timeout=1ms", "-c", "autovacuum=off"];
    server = spawn(join(bin, "postgres"), ["-D", data, "-F", "-h", "127.0.0.1", "-p", `${port}`, "-k", "", ...settings], how);
    while (server.exitCode === null && spawnSync(join(bin, "pg_isready"), ["-h", "127.0.0.1", "-p", `${port}`]).status !== 0)
      await sleep(100);
    return port;
  }

  it("random schedules give the same answers, waits and errors", async () => {
    const [fresh, port] = [await freshServers(schema, { deadlock_timeout: "1ms" }), await startReal()];
    const [judge, ...real] = ["judge", ...names].map(() => new RealSession(port)) as [RealSession, ...RealSession[]];
    for (const one of [judge, ...real]) await one.answer();
    const seen = { waits: 0, deadlocks: 0, conflicts: 0 };
    for (let seed = 1; seed <= Number(process.env["SEEDQUAKE_SEEDS"] ?? 8); seed++) {
      let state = seed;
      const nextRandom = (n: number): number => {
        state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
        return (state >>> 12) % n;
      };
      const statement = (i: number): string =>
        [
          `update account set balance = balance * 2 % 1009 + ${i} where id = ${1 + nextRandom(3)} returning balance`,
          `select * from account where id = ${1 + nextRandom(3)} for update`,
          `insert into once values (${nextRandom(2)}, ${i}) on conflict (k) do update set who = once.who + 1 returning who`,
          "select * from account order by id limit 1 for update skip locked",
          "select sum(balance) from account",
        ][nextRandom(5)]!;
      const ours = fresh(seed);
      await judge.ask(`drop table if exists account, once; ${schema}`);
      const plans = names.map((): string[] => []);
      const open = new Set<number>();
      for (let step = 0; step < 50 || plans.some(({ length }) => length > 0); step++) {
        const free = [...names.keys()].filter((i) => !open.has(i) && (step < 50 || plans[i]!.length > 0));
        const i = free[nextRandom(free.length)]!;
        const level = ["read committed", "read committed", "repeatable read", "serializable"][nextRandom(4)];
        if (plans[i]!.length === 0) plans[i] = [`begin isolation level ${level}`, statement(i), statement(i), "commit"];
        // A real server wakes several waiters in an order of its own, so at most two wait: enough for a deadlock.
        const isSafe = open.size === 0 || plans[i]!.length === 1 || !/^(?:update|insert|select \*)/.test(plans[i]![0]!);
        const holds = async (): Promise<boolean> =>
          (await judge.ask(`select ${real[i]!.pid} = any(pg_blocking_pids(${real[[...open][0]!]!.pid}))`)).startsWith("(t)");
        if (!isSafe && (open.size > 1 || !(await holds()))) plans[i]![0] = "select sum(balance) from account";
        const sql = plans[i]!.shift()!;
        real[i]!.send(sql);
        open.add(i);
        const pids = real.map(({ pid }) => pid).join();
        // A session waits for good if it is blocked, and not by one that it blocks itself.
        const blocked = `select p from unnest(array[${pids}]) p where pg_blocking_pids(p) <> '{}'
          and not exists (select from unnest(pg_blocking_pids(p)) q where p = any(pg_blocking_pids(q)))`;
        for (let calm = 0; calm < 3 && real.some(({ isBusy }) => isBusy);) {
          const waiting = await judge.ask(blocked);
          calm = real.every(({ isBusy, pid }) => !isBusy || waiting.includes(`(${pid})`)) ? calm + 1 : 0;
          if (calm > 0) await sleep(5);
        }
        const ended = [...open].filter((one) => !real[one]!.isBusy);
        const theirs = ended.map((one) => `${names[one]}: ${inWords(real[one]!.said)}`).sort();
        for (const one of ended) open.delete(one);
        const responses = ours.send(names[i]!, sql, 5).split(" | ").filter(Boolean).sort();
        expect(responses, `seed ${seed}, step ${step}, ${names[i]}: ${sql}`).toEqual(theirs);
        seen.waits += Number(open.has(i));
        seen.deadlocks += Number(theirs.join().includes("40P01"));
        seen.conflicts += Number(theirs.join().includes("40001"));
      }
    }
    for (const one of [judge, ...real]) one.socket.destroy();
    expect(Math.min(seen.waits, seen.conflicts), JSON.stringify(seen)).toBeGreaterThan(0);
    if (process.env["SEEDQUAKE_SEEDS"] !== undefined) console.log(seen);
  });

  // This test stops the real server, so it comes last.
  it("a read-only primary and a fast shutdown give the same errors", async () => {
    const [ours, port] = [(await freshServers())(), await startReal()];
    const real = { a: new RealSession(port), b: new RealSession(port), c: new RealSession(port) };
    for (const one of Object.values(real)) await one.answer();
    const compare = async (name: keyof typeof real, ...statements: string[]): Promise<void> => {
      for (const sql of statements) expect(ours.send(name, sql), sql).toBe(`${name}: ${await real[name].ask(sql)}`);
    };
    await compare("a", "create table outage(n serial)");
    await compare("b", "begin", "insert into outage default values");

    await real.c.ask("alter system set default_transaction_read_only = on");
    await real.c.ask("select pg_reload_conf()");
    for (const one of [real.a, real.b]) while (!(await one.ask("show default_transaction_read_only")).includes("(on)"));
    ours.workshop.database.demote();
    await compare("b", "insert into outage default values", "rollback", "insert into outage default values");
    await compare("a", "show transaction_read_only", "select count(*) from outage", "delete from outage", "discard all");
    await compare("a", "select from outage for update", "select nextval('outage_n_seq')", "select pg_advisory_lock(1)");
    expect(ours.send("a", "delete from outage")).toBe("a: ERROR 25006");

    // One session waits for a lock, and the others are idle.
    ours.send("b", "select pg_advisory_lock(1)");
    real.b.send("select pg_advisory_lock(1)");
    while (!(await real.c.ask("select count(*) from pg_locks where not granted")).includes("(1)"));
    real.c.said = Buffer.alloc(0);
    ours.send("c", "select 1");
    const closed = [real.b, real.c].map(({ socket }) => once(socket, "close"));
    const exited = once(server!, "exit");
    server!.kill("SIGINT");
    await Promise.all([...closed, exited]);
    ours.workshop.database.shutDown();
    const heard = ours.pass(0);
    for (const name of ["b", "c"] as const)
      expect(heard).toContain(`${name}: ${inWords(real[name].said).replace(/.*(?=ERROR)/, "")} | ${name} is closed`);
    expect(inWords(real.c.said)).toBe("ERROR 57P01");
  });
});
