/** Counterexamples, baselines, journals and caches when an executable is rebuilt, through the command line. */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { command, environment } from "../../../dev/testing/command.ts";
import { project } from "../../live/testing/project.ts";

const source = join(import.meta.dirname, "../../executables/testing/forgetful.c");
const app = (executable: string): string => `
import { connect } from "node:net";
import { defineApp } from "seedquake/app";
const ask = (text) => new Promise((resolve, reject) => {
  const socket = connect(7000, "db", () => socket.write(text));
  socket.on("data", (data) => resolve(JSON.parse(data))).on("error", reject);
});
export default defineApp({
  roles: { db: { executable: "${executable}", ports: { client: 7000 }, files: ["copied"], readable: ["conf"], setup: { args: ["conf/schema"] } } },
  async operate(op) { if (op.f === "read") return ask("r"); await ask("w" + op.value); },
});`;

function registerProject(executable = "./server") {
  const { folder, write, read } = project();
  write("register.app.ts", app(executable));
  write("conf/schema", "1");
  write("copied", "1");
  const workload = "workload: { register: { operations: 6, within: 500ms, mix: { read: 1, write: 1 } } }";
  write("r.yaml", "app: ./register.app.ts", workload, "runs: 6");
  const build = (...flags: string[]): void => void execFileSync("gcc", [...flags, source, "-o", join(folder, "server")]);
  /** `runs` has a token for each start of the server, which is the same for the same run. */
  function seedquake(line: string, path = "") {
    write("calls");
    const args = [command, ...line.split(" "), ...(line.startsWith("replay") ? [] : ["--workers", "1"])];
    const own = { SEEDQUAKE_STRACE: "calls", SEEDQUAKE_CACHE: join(folder, "cache"), PATH: `${path}:${process.env["PATH"]}` };
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, env: { ...environment, ...own } });
    return { status, said: `${stdout}${stderr}`.replace(/\s+/g, " "), runs: read("calls").match(/run-\w{8}/g) ?? [] };
  }
  return { folder, write, read, build, seedquake };
}

/** The same runs get the same letter. */
const patternOf = (runs: readonly string[]): string => runs.map((run) => "abcdefghij"[[...new Set(runs)].indexOf(run)]).join("");

describe("a campaign of an executable", () => {
  const { write, read, build, seedquake } = registerProject();

  it("makes one dry run before its first result, and repeats its third seed, or under --time its second", () => {
    // Placing a fault takes a profile.
    write("paused.yaml", read("r.yaml"), "faults: [{ pause: db, every: 100ms, for: 50ms }]");
    // What a dry run shows before the server is built must not be kept.
    expect(seedquake("replay paused.yaml --seed 1").status).not.toBe(0);
    build();
    const { said, runs } = seedquake("run paused.yaml --runs 3");
    expect(said).toContain("3 runs");
    expect(patternOf(runs)).toBe("abcdd");
    // The dry run is cached now, and a campaign of one run has no second seed.
    expect(seedquake("run paused.yaml --runs 1").runs).toEqual([runs[1]]);
    expect(seedquake("run paused.yaml --time 1ms").runs).toEqual([runs[1], runs[2], runs[2]]);
    expect(seedquake("replay paused.yaml --seed 1").runs).toEqual([runs[1], runs[1]]);
  });

  it("makes the dry run again after a change of the program, or of a file that only its setup reads", () => {
    build();
    seedquake("run r.yaml --runs 1");
    build("-O2");
    expect(patternOf(seedquake("run r.yaml --runs 1").runs)).toBe("ab");
    write("conf/schema", "2");
    expect(patternOf(seedquake("run r.yaml --runs 1").runs)).toBe("ab");
  });

  it("does not merge shards of different builds, although their digests are equal", () => {
    build("-Wl,--build-id=0x01");
    for (const shard of [1, 2]) expect(seedquake(`run r.yaml --runs 2 --shard ${shard}/2 --out part${shard}`).status).toBe(0);
    expect(seedquake("merge part1 part2").status).toBe(0);
    build("-Wl,--build-id=0x02");
    expect(seedquake("merge part1 part2")).toMatchObject({
      status: 3,
      said: expect.stringContaining("these differ: /app/server;"),
    });
  });
});

describe("a saved failure of an executable", () => {
  const { write, read, build, seedquake } = registerProject();
  let file = "";

  it("records what the run and its cached setup have read", () => {
    build("-DBUGGY_PARITY=0");
    seedquake("replay r.yaml --seed 1");
    const { said } = seedquake("run r.yaml --save --baseline known.json --update-baseline --out first");
    file = /first\/r-\d+/.exec(said)![0].concat("/counterexample.yaml");
    expect(read(file)).toMatch(/\ninputs:\n {2}processor: .+\n {2}files:\n(?: {4}"\S+": "\w{16}"\n)+$/);
    for (const path of ["/app/server", "/app/conf/schema", "/app/copied", "/libc.so.6"]) expect(read(file)).toContain(`${path}"`);
    write("scenarios/regressions.yaml", read("scenarios/regressions.yaml").replace("50 runs", "0 runs"));
    const replayed = seedquake(`replay ${file}`);
    expect(replayed).toMatchObject({ status: 1, said: expect.stringContaining("the digest matches") });
    expect(replayed.said).not.toContain("changed");
  });

  it("names another processor", () => {
    write("other.yaml", read(file).replace(/processor: .*/, "processor: Abacus"));
    expect(seedquake("replay other.yaml").said).toMatch(/linearizable is violated.*the processor \(then Abacus, now \S/);
  });

  it("is found in a nearby run if a rebuild only hides it", () => {
    build("-DBUGGY_PARITY=1");
    const found = /saved: \/app\/server; the saved plan passes, but variation \d+, which has other timing, violates linearizable/;
    expect(seedquake(`replay ${file}`)).toMatchObject({ status: 1, said: expect.stringMatching(found) });
    const { status, said } = seedquake("run scenarios --shrink none");
    expect([status, said]).toEqual([1, expect.stringMatching(found)]);
    const again = seedquake(`replay ${/replay (reports\/\S+\.yaml)/.exec(said)![1]}`);
    expect(again).toMatchObject({ status: 1, said: expect.stringContaining("the digest matches") });
    expect(again.said).not.toContain("changed");
    // The seed that failed at first passes with this build.
    const baseline = `run r.yaml --seed ${/r-(\d+)/.exec(file)![1]} --runs 1 --baseline known.json`;
    const compared = seedquake(baseline);
    expect(compared).toMatchObject({ status: 0, said: expect.stringMatching(found) });
    expect(compared.said).not.toMatch(/\bfixed/);
    expect(seedquake(`${baseline} --update-baseline`).said).toMatch(
      /1 known failure, .* kept r: .* still fails in 3 recorded seeds/,
    );
  });

  it("passes as a regression once the bug is gone, and says what was tried", () => {
    build();
    const passed = /saved: \/app\/server; the saved plan passes, and 50 of 50 further runs passed/;
    const regression = seedquake("run scenarios");
    expect(regression).toMatchObject({ status: 0, said: expect.stringMatching(passed) });
    expect(regression.runs).toHaveLength(2 + 50);
    const replayed = seedquake(`replay ${file}`);
    expect(replayed).toMatchObject({ status: 3, said: expect.stringMatching(passed) });
    // The last update has recorded the seeds that failed with that build.
    const compared = seedquake("run r.yaml --seed 2 --runs 1 --baseline known.json");
    expect(compared).toMatchObject({ status: 0, said: expect.stringMatching(passed) });
    for (const { said } of [regression, replayed, compared]) expect(said).not.toMatch(/\b(?:fixed|gone)\b/);
    expect(seedquake("run r.yaml --runs 1 --baseline known.json --update-baseline").said).toContain("0 known failures");
  });
});

describe("a program outside the project", () => {
  const { folder, build, seedquake } = registerProject("register-server");
  const installed = project().folder;

  it("is recorded with its path, and another installation is named and gets a dry run of its own", () => {
    build("-DBUGGY_PARITY=0");
    const [one, other] = [join(installed, "one"), join(installed, "other")];
    for (const place of [one, other]) cpSync(join(folder, "server"), join(place, "register-server"));
    rmSync(join(folder, "server"));
    const first = seedquake("run r.yaml --shrink none --bail", one);
    const file = /replay (reports\/\S+\.yaml)/.exec(first.said)![1];
    const moved = `register-server (then ${one}/register-server, now ${other}/register-server)`;
    expect(seedquake(`replay ${file}`, other).said).toContain(moved);
    expect(seedquake("replay r.yaml --seed 1", one).runs).toHaveLength(2);
    expect(seedquake("replay r.yaml --seed 1", other).runs).toHaveLength(3);
  });
});
