/** The rows of `supports: [host-failure]`, each with services that must not be blamed. */

import { describe, expect, it } from "vitest";
import { listen, perlStack, program, web } from "./testing/perl-stack.ts";

const { compose, pods, seedquake, read, write } = perlStack();

const timeout = (seconds: number) => `setsockopt(D, 1, 20, pack("qq", ${seconds}, 0))`;
const keepAlive = (seconds: number) => `setsockopt(D, 1, 9, 1); setsockopt(D, 6, 4, ${seconds})`;

describe("a host that vanishes", () => {
  it("leaves a query without a timeout waiting, also in the replay", async () => {
    const { status, said, row } = await compose(web(""), 1);
    expect(status, said).toBe(1);
    expect(row("db:host-loss").resumption.kind).toBe("never");
    expect(said).toMatch(/after db lost its host.*web still has 1 connection to the lost host of db, without TCP keep-alive/);
    expect(read("reports/s-1/counterexample.yaml")).toMatch(/power-cut: .*unsynced: kept/);
    expect((await seedquake("replay reports/s-1/counterexample.yaml")).said).toMatch(/32 of the last 32 requests failed/);
  });

  it.each([
    ["a timeout", timeout(5), 0, 10],
    ["a keep-alive that outlasts the usual deadline", keepAlive(400), 365, 400],
  ])("is survived by a pool with %s", async (_name, options, minSeconds, maxSeconds) => {
    const { status, said, row } = await compose(web("", options), 1);
    expect(status, said).toBe(0);
    expect(row("db:host-loss").afterFaultUs).toBeGreaterThanOrEqual(minSeconds * 1e6);
    expect(row("db:host-loss").afterFaultUs).toBeLessThan(maxSeconds * 1e6);
    expect(said).not.toMatch(/warning|host-failure/);
  });

  it("is not excused by Linux's default keep-alive of two hours", async () => {
    const { status, said } = await compose(web("", "setsockopt(D, 1, 9, 1)"), 1);
    expect(said).toMatch(/which TCP notices only in 11\d min/);
    expect(status, said).toBe(1);
  });

  it("gives listed faults the same deadline", async () => {
    const faults = [
      { pause: "db", at: "500ms", for: "1s" },
      { "power-cut": "db", at: "1s", for: "1s" },
    ];
    const workload = { requests: { operations: 100, within: "2s" } };
    const run = async (supports: string[]) => (await compose(web("", keepAlive(400)), 1, { faults, supports, workload })).status;
    expect([await run(["host-failure"]), await run([])]).toEqual([0, 1]);
  });

  it("lets the probes to the old address of a pod time out", async () => {
    const { status, said, row } = await pods(web("", `${keepAlive(60)}; setsockopt(D, 6, 5, 30)`), 1);
    expect(status, said).toBe(0);
    expect(row("db:host-loss").afterFaultUs).toBeGreaterThan(290e6);
  });

  it("is not tested without its entry, and a pass says so", async () => {
    const { status, said, row } = await compose(web(""), 1, { supports: [] });
    expect(status, said).toBe(0);
    expect(row("db:host-loss")).toBeUndefined();
    expect(said).toMatch(/not tested:.*lost hosts and interrupted starts/);
    expect(read("reports/summary.json")).toContain("interrupted starts (`supports: [host-failure]`)");
  });
});

describe("a worker inside the web server", () => {
  const worker = (loop: string) => web(`unless (fork) { nap(0.2) until ask("q"); ${loop}; sleep 9999 }`, timeout(5));

  it.each([
    ["ends at its first error", worker('nap(0.5) while ask("q")'), true],
    ["reconnects", worker('ask("q"), nap(0.5) while 1'), false],
    ["is only an idle connection", worker(""), false],
  ])("that %s", async (_name, server, isSilent) => {
    const { status, said } = await compose(server, 1);
    expect(status, said).toBe(isSilent ? 3 : 0);
    expect(said.includes("web stopped its background traffic to db"), said).toBe(isSilent);
    expect(said.includes("allow: [{ code: unchecked-work, at: web }]"), said).toBe(isSilent);
  });
});

/** The lock is taken after some other queries, and many follow its release. */
function migration(lock: string, whileLocked = "nap(1)"): string {
  const queries = (count: number) => `ask("q") for 1..${count};`;
  return `nap(0.2) until ask("q"); ${queries(5)} until (ask("${lock}") eq "y") { ${whileLocked} } ${queries(2)} ask("U"); ${queries(200)}`;
}

describe("an interrupted start", () => {
  it("leaves a lock in the database, also in the replay", async () => {
    const { status, said, row } = await compose(web(migration("L")), 2);
    expect(status, said).toBe(1);
    expect(row("web:interrupted-start").resumption.kind).toBe("never");
    expect((await seedquake("replay reports/s-2/counterexample.yaml")).said).toMatch(/web does not serve again/);
  });

  it("leaves a lock that follows other commits", async () => {
    const { status, said } = await compose(web(`nap(0.2) until ask("q"); ask("W") for 1..20; ${migration("L")}`), 2);
    expect(status, said).toBe(1);
  });

  it("leaves none that ends with its session", async () => {
    const { status, said, row } = await compose(web(migration("S")), 2);
    expect(status, said).toBe(0);
    expect(row("web:interrupted-start").afterFaultUs).toBeLessThan(2e6);
  });

  it("may leave one that expires", async () => {
    const { status, said, row } = await compose(web(migration("T")), 2);
    expect(status, said).toBe(0);
    expect(row("web:interrupted-start").afterFaultUs).toBeGreaterThan(80e6);
  });

  it("leaves a lock in a volume", async () => {
    const start = 'mkdir "/data/lock" or die "locked\\n"; nap(0.01); rmdir "/data/lock"';
    const { status, said } = await compose({ ...web(start), volumes: ["data:/data"] }, 2);
    expect(said).toMatch(/web cannot be restarted.*locked/);
    expect(status).toBe(1);
  });

  it.each([
    ["L", 1],
    ["S", 0],
  ])("reaches an init container with the lock %s", async (lock, expected) => {
    const { status, said, row } = await pods(web(""), 2, { initContainers: [{ name: "migrate", ...program(migration(lock)) }] });
    expect(status, said).toBe(expected);
    expect(row("web:interrupted-start").resumption.kind).not.toBe("untested");
  });

  it("reaches a worker that sleeps before it migrates", async () => {
    const worker = program(`sleep 10; ${migration("L", 'die "locked\\n"')} ask("q"), nap(1) while 1`);
    const { status, said } = await compose(web(""), 2, {}, { worker });
    expect(said).toMatch(/worker cannot be restarted.*locked/);
    expect(status, said).toBe(1);
  });

  it("does not apply to a start that writes only inside its container", async () => {
    const { row } = await compose(web('open(F, ">/pid")'), 2);
    expect(row("web:interrupted-start").omission).toBe("inapplicable");
  });
});

it("a store cannot claim host-failure", async () => {
  const { status, said } = await compose(web(""), 1, { connect: undefined, workload: { "exit-status": {} } });
  expect(said).toContain("host-failure is for the table of an HTTP service");
  expect(status).toBe(2);
});

describe("a start that keeps failing", () => {
  /** A kill leaves the file, which counts for so many seconds. */
  const guarded = (seconds: number, whileLocked = "") => `$SIG{TERM} = sub { unlink "/pid"; exit };
    if (-e "/pid" && time - (stat "/pid")[9] < ${seconds}) { ${whileLocked}; die "locked\\n" }
    open(F, ">/pid")`;
  const failing = (seconds: number) => web(guarded(seconds));
  /** As gunicorn does, it opens its port first, and gives up after a while. */
  const listening = (seconds: number) => web(`${listen} ${guarded(seconds, "nap(11)")}; close L`);
  const withKills = { supports: ["persistence"] };

  it.each([
    ["before it listens", failing(9999), /web cannot be restarted/],
    ["after it listens", listening(9999), /32 of the last 32 requests failed/],
  ])("%s is skipped until the deadline, with the same verdict", async (_name, server, verdict) => {
    const { status, said } = await compose(server, 2, withKills);
    expect(status, said).toBe(1);
    expect(said).toMatch(/seedquake skipped \d+ starts of web/);
    expect(said).not.toContain("skips a start");
    const replay = async (text: string) => {
      write("reports/s-2/edited.yaml", text);
      const { said } = await seedquake("replay reports/s-2/edited.yaml --out edited --log-level debug");
      expect(said).toMatch(verdict);
      return {
        exits: said.match(/ web +\w+ +locked/g)!.length,
        endMs: Math.max(
          ...[...said.matchAll(/(\d+\.\d{3}) (m?s)\b/g)].map(([, n, unit]) => Number(n) * (unit === "s" ? 1_000 : 1)),
        ),
      };
    };
    const saved = read("reports/s-2/counterexample.yaml");
    const [skipping, whole] = [await replay(saved), await replay(saved.replace("skip-starts: true\n", ""))];
    expect(skipping.exits).toBeLessThan(whole.exits - 5);
    expect(skipping.endMs).toBeGreaterThanOrEqual(whole.endMs - 1_000);
  });

  const sharer = { other: { ...program("sleep 9999"), volumes: ["data:/data"] } };

  it("is skipped if each attempt opens its log, and writes the same cache again", async () => {
    const cache = 'open(F, ">/$_.tmp"), syswrite(F, "same"), rename("/$_.tmp", "/$_") for "cache", "data/cache"';
    const server = { ...web(guarded(9999, `open(LOG, ">>/data/log"); ${cache}`)), volumes: ["data:/data"] };
    const { status, said } = await compose(server, 3, withKills, sharer);
    expect([status, said]).toEqual([1, expect.stringMatching(/seedquake skipped \d+ starts of web/)]);
  });

  it("is not skipped if each attempt changes a byte in a shared volume", async () => {
    const repair = `$f = "/data/dirty"; $SIG{TERM} = sub { unlink $f; exit }; $n = open(F, "<$f") ? <F> : 6;
      open(F, ">$f"); syswrite(F, ($n + 1) % 7); die "one more segment is repaired\\n" if $n < 6`;
    const { status, said } = await compose({ ...web(repair), volumes: ["data:/data"] }, 3, withKills, sharer);
    expect(said).toMatch(/one more segment is repaired\) \(6 times/);
    expect(status, said).toBe(0);
  });

  it.each([
    ["its volume", "/data"],
    ["a file of its container", ""],
  ])("is not skipped if each attempt changes %s", async (_name, folder) => {
    const repair = `$f = "${folder}/dirty"; $SIG{TERM} = sub { unlink $f; exit };
      if (-e $f && (-s $f) < 6) { open(F, ">>$f"); syswrite(F, "x"); die "one more segment is repaired\\n" } open(F, ">$f")`;
    const { status, said } = await compose({ ...web(repair), volumes: ["data:/data"] }, 2, withKills);
    expect(said).toMatch(/one more segment is repaired\) \(6 times/);
    expect(status, said).toBe(0);
  });

  it("is not skipped if each attempt changes the memory of its database", async () => {
    const repair = `$SIG{TERM} = sub { ask("R"); exit }; nap(0.2) until ask("q"); ask("D") eq "y" or die "one more step is done\\n"`;
    const { status, said } = await compose(web(repair), 2, withKills);
    expect(said).toMatch(/one more step is done\) \(\d+ times/);
    expect(status, said).toBe(0);
  });

  it.each([
    ["before it listens", failing(100)],
    ["after it listens", listening(100)],
  ])("%s gets the figures of a run without skipping if its lock expires", async (_name, server) => {
    const { status, said, row } = await compose(server, 2, withKills);
    expect(status, said).toBe(0);
    // The file counts for 100 s, and the deadline is over a minute later.
    expect(row("web:kill").afterFaultUs).toBeGreaterThan(70e6);
    expect(row("web:kill").afterFaultUs).toBeLessThan(115e6);
  });
});
