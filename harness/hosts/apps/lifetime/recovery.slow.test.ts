/** The comparison of a system after the heal with its description without faults. testing/member.c has the traits of the servers. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { idProject } from "../../executables/testing/id-servers.ts";
import { installedFiles, writeArchive } from "../../images/testing/build.ts";
import { prepareFile } from "../../nodejs/testing/project.ts";

const { folder, build, write, run, read } = idProject();
beforeAll(() => build(`gcc -g -w ${import.meta.dirname}/testing/member.c -o member`));

const role = (traits: string, nodes = 1): object => ({
  executable: "./member",
  nodes,
  args: traits.split(" "),
  ...(!/job|portless/.test(traits) && { ports: { client: 7000 } }),
});
const kill = (node: string): string => `{ kill: ${node}, at: 2s, for: 50ms, between: handlers }`;
let written = 0;

/** `system`: fields of the app file. `target`: the server that a client uses. Returns the name of the scenario's file. */
function scenario(system: object, target: string, ...lines: string[]): string {
  const app = write(
    `${++written}.app.ts`,
    `import { connect } from "node:net";
    import { defineApp } from "seedquake/app";
    export default defineApp({
      ...${JSON.stringify(system)},
      async operate(_, { signal, ...given }) {
        let text = "";
        for await (const bytes of connect({ host: ${target}, port: 7000, signal })) text += bytes;
        if (text === "") throw new Error("no id\\n");
        return text;
      },
    });`,
  );
  const workload = "workload: { unique-ids: { operations: 8, within: 3s } }";
  return write(`${written}.yaml`, `app: ./${app}`, "clients: 1", workload, "strategy: random", ...lines);
}

async function simulate(file: string, seed = 1) {
  const prepared = await prepareFile(join(folder, file));
  const { verdict, violation, observations = [], digest, activity } = await inMacrotask(() => runOnce(prepared, seed));
  return {
    outcome: violation?.sentence ?? verdict,
    observations: observations.map(({ text }) => text).join("\n"),
    digest,
    activity,
  };
}

/** Clients use only the first server, so nothing but the comparison notices what happens to the others. */
function simulateRoles(roles: object, faults: string, ...lines: string[]) {
  return simulate(scenario({ roles }, "given.servers[0]", `faults: [${faults}]`, ...lines));
}

/** Two compose services with these traits, of which the first is killed. `restart`: the policy of the second. */
async function simulateServices(first: string, second: string, restart = "no") {
  const name = `services-${++written}`;
  const member = { name: "member", mode: 0o755, body: readFileSync(join(folder, "member")) };
  const layers = [installedFiles(["sleep"]), [member, { name: "data", type: "directory" as const }]];
  await writeArchive(join(folder, `${name}.tar`), [{ name: "member", layers }]);
  const service = (hostname: string, traits: string) => ({
    image: "member",
    hostname,
    command: ["/member", ...traits.split(" ")],
  });
  const services = { first: service("first", first), second: { ...service("second", second), restart } };
  const system = { compose: write(`${name}.compose.yaml`, JSON.stringify({ services })), images: [`./${name}.tar`] };
  return simulate(scenario(system, '"first"', "start: warm", `faults: [${kill("first")}]`));
}

describe("the servers of one role", () => {
  it.each([
    ["loses-port", /^ids2 has not recovered.* does not listen on port 7002, as it does without faults/],
    ["loses-child", /^ids2 has not recovered.* does not run sleep/],
    ["exits-late", /^ids2 does not keep running: .* code 3/],
    ["admin-port keeps-child recycles-late", /^valid$/],
  ])("with the traits %s", async (traits, expected) => {
    expect((await simulateRoles({ ids: role(traits, 2) }, kill("ids2"))).outcome).toMatch(expected);
  });

  it.each([
    ["need not reopen a port that they close without faults too", "temporary-port"],
    ["keep a fixed port whose number an outgoing connection has used", "high-port"],
  ])("%s", async (_name, trait) => {
    expect((await simulateRoles({ ids: role(trait) }, kill("ids"))).outcome).toBe("valid");
  });

  it("are blamed only for a program that they have run themselves", async () => {
    const { outcome } = await simulateRoles({ ids: role("ids2:loses-child", 2) }, `${kill("ids1")}, ${kill("ids2")}`);
    expect(outcome).toMatch(/^ids2 .* does not run sleep/);
  });

  it("pass, and say so, if a port opens long after the one for clients", async () => {
    const { outcome, observations } = await simulateRoles({ ids: role("late-port") }, kill("ids"));
    expect(outcome).toBe("valid");
    expect(observations).toContain("longer than `settle`");
  });

  it("must not return only errors, even if most of them do", async () => {
    const faults = `faults: [${kill("ids2")}, ${kill("ids3")}]`;
    const { outcome } = await simulate(scenario({ roles: { ids: role("returns-errors", 3) } }, "given.server", faults));
    expect(outcome).toMatch(/ids[23] failed .* although all 3 servers succeed without faults; the last error was: no id$/);
  });
});

describe("servers that are alone in their roles", () => {
  const ids = role("plain");

  it("are not replaced by a job that has finished", async () => {
    const { outcome } = await simulateRoles({ ids, job: role("job"), worker: role("portless dies-slowly") }, kill("worker"));
    expect(outcome).toMatch(/^worker cannot be restarted/);
  });

  it("may become standbys that exit at once, as their role expects", async () => {
    const first = { ...role("portless loses-port yields"), expectedExits: [3] };
    expect((await simulateRoles({ ids, first, second: role("portless stands-by") }, kill("first"))).outcome).toBe("valid");
  });

  it("are not excused by an unrelated one that is gone", async () => {
    const roles = { ids, other: role("plain"), admin: role("loses-port") };
    const { outcome } = await simulateRoles(roles, `${kill("admin")}, { gone: other, at: 2s }`);
    expect(outcome).toMatch(/^admin has not recovered.* port 7002/);
  });

  it("are not blamed for the program of another", async () => {
    const { outcome } = await simulateRoles({ ids, parent: role("loses-child") }, `${kill("ids")}, ${kill("parent")}`);
    expect(outcome).toMatch(/^parent has not recovered.* does not run sleep/);
  });

  it.each([
    ["stands-by", /^valid$/],
    ["plain", /^first has not recovered.* port 7002/],
  ])("may hand over a port between compose services: %s", async (trait, expected) => {
    expect((await simulateServices("loses-port", trait)).outcome).toMatch(expected);
  });

  it("need not run a program that served one connection", async () => {
    const roles = { first: role("streams"), second: role("subscribes portless") };
    expect((await simulateRoles(roles, kill("first"))).outcome).toBe("valid");
  });

  it.each([
    ["streams loses-child", "subscribes quits", "on-failure", /^second does not serve again.* its process has ended/],
    ["streams", "subscribes quits", "always", /^valid$/],
    ["plain", "works-long", "on-failure", /^valid$/],
  ])(
    "may exit with 0 only if they do so without faults or are restarted: %s, %s, %s",
    async (first, second, restart, expected) => {
      expect((await simulateServices(first, second, restart)).outcome).toMatch(expected);
    },
  );
});

describe("a busy server that was restarted", () => {
  it.each([
    ["gives-up", /^ids does not keep running/],
    ["slow-port", /^ids has not recovered.* port 7002/],
    ["hangs-late", /was not answered/],
  ])("is watched for long enough to show the trait %s", { tags: "gate" }, async (trait, expected) => {
    expect((await simulateRoles({ ids: role(`ticks ${trait}`) }, kill("ids"))).outcome).toMatch(expected);
  });

  it("is watched for a minute in the first run, but not in all", async () => {
    const file = scenario({ roles: { ids: role("ticks") } }, "given.server", `faults: [${kill("ids")}]`);
    const [first, later] = [await simulate(file), await simulate(file, 4)];
    expect([first.outcome, first.observations, Math.floor(first.activity!.wholeWatchUs! / 1e6)]).toEqual(["valid", "", 60]);
    expect(first.activity!.watchedUs).toBeLessThan(60_000_000);
    expect(later.activity?.watchedUs).toBeLessThan(30_000_000);
  });

  it.each([
    ["flaky", true],
    ["always-flaky", false],
  ])("fails only if its requests fail more often than without faults: %s", async (trait, fails) => {
    const faults = `faults: [${kill("ids2")}]`;
    const { outcome } = await simulate(scenario({ roles: { ids: role(`ids2:${trait}`, 2) } }, "given.server", faults));
    expect(outcome).toMatch(fails ? /many requests failed/ : /^valid$/);
  });
});

describe("a port or a process that is missing", () => {
  const sender = { ids: role("admin-port ids2:sends", 2) };
  const simulateSecond = (roles: object, faults: string) => simulate(scenario({ roles }, '"ids2"', `faults: [${faults}]`));

  it.each([
    ["forks loses-fork", /^ids has not recovered.* does not run member 2 times/],
    ["forks", /^valid$/],
    ["dated-port", /^valid$/],
  ])("with the traits %s", async (traits, expected) => {
    expect((await simulateRoles({ ids: role(traits) }, kill("ids"))).outcome).toMatch(expected);
  });

  it("may be one of a few ports that the program chooses among", async () => {
    const file = scenario({ roles: { ids: role("few-ports", 2) } }, "given.server", `faults: [${kill("ids1")}]`);
    for (const seed of [4, 5, 6, 7]) expect((await simulate(file, seed)).outcome).toBe("valid");
  });

  it("may be the process for a peer that is gone, but not for one that is back", async () => {
    expect((await simulateSecond(sender, `${kill("ids1")}, { gone: ids1, at: 2500ms }`)).outcome).toBe("valid");
    expect((await simulateSecond(sender, kill("ids1"))).outcome).toMatch(/^ids2 has not recovered.* member 2 times/);
  });

  it("may be a part of a script that has done its work", async () => {
    expect((await simulateSecond({ ids: role("admin-port ids2:scripted", 2) }, kill("ids1"))).outcome).toBe("valid");
  });
});

it.each([
  ["plain", /^valid$/],
  ["dumps", /^valid$/],
  ["aborts-later", /SIGABRT/],
])("judges a worker that gets SIGABRT from its supervisor: %s", async (trait, expected) => {
  const { outcome, observations } = await simulateRoles({ ids: role(`supervises ${trait}`) }, "");
  expect(outcome).toMatch(expected);
  expect(observations.includes("ended with SIGABRT by another process")).toBe(outcome === "valid");
});

it("advises an init process for a container that is full of zombies", async () => {
  expect((await simulateServices("plain", "leaves-orphans portless")).observations).toContain("`init: true`");
});

describe("a stall", () => {
  const pair = { ids: role("ids1:leads ids2:follows", 2) };
  const partition = "{ partition: ids2, at: 2s, for: 7s }";

  it("passes with a warning if only the short TCP timeout has caused it", async () => {
    const { outcome, observations } = await simulateRoles(pair, partition);
    expect(outcome).toBe("valid");
    expect(observations).toContain("recovered when the run was repeated with Linux's timeouts");
  });

  it.each([
    ["the scenario has chosen that timeout", partition, "network: { stream-timeout: 5s }"],
    ["it remains with Linux's timeouts", `${partition}, { kill: ids2, at: 2500ms, for: 50ms }`, ""],
  ])("is a violation if %s", async (_name, faults, line) => {
    expect((await simulateRoles(pair, faults, line)).outcome).toContain("was not answered");
  });

  it("is not caused by growing waits between the restarts of servers that need each other", async () => {
    const isolation = "{ partition: [[ids1], [ids2], [ids3]], at: 2s, for: 60s }";
    expect((await simulateRoles({ ids: role("needs-quorum", 3) }, isolation)).outcome).toBe("valid");
  });
});

it("has a digest that covers the exits after the last response", async () => {
  const digestOf = async (trait: string) => (await simulateRoles({ ids: role(trait) }, kill("ids"))).digest;
  expect(await digestOf("exits-late")).not.toBe(await digestOf("recycles-late"));
});

it("has a baseline entry for each place of a hang", async () => {
  const gate = (trait: string, ...args: string[]) => {
    write("hangs.yaml", read(scenario({ roles: { ids: role(trait) } }, "given.servers[0]", `faults: [${kill("ids")}]`)));
    return run("hangs.yaml", "--runs", "1", "--shrink", "none", "--baseline", "known.json", ...args);
  };
  await gate("awaits-lock", "--update-baseline");
  expect(read("known.json")).toContain("waits in wait_for_lock");
  expect((await gate("awaits-lock")).status).toBe(0);
  expect((await gate("loads-snapshot")).status).toBe(1);
});

it("has a new stall although a known history is not linearizable", async () => {
  const gate = (traits: string, ...args: string[]) => {
    const file = scenario({ roles: { ids: role(traits) } }, "given.servers[0]", `faults: [${kill("ids")}]`);
    const register = "register: { operations: 8, within: 1s, mix: { read: 1, write: 1 } }";
    write("both.yaml", read(file).replace(/unique-ids: \{.*?\}/, register));
    return run("both.yaml", "--runs", "1", "--shrink", "none", "--baseline", "both.json", ...args);
  };
  await gate("plain", "--update-baseline");
  expect(read("both.json")).toContain("linearizable");
  expect((await gate("plain")).status).toBe(0);
  const { status, said } = await gate("returns-errors");
  expect(said).toContain("liveness is violated");
  expect(status).toBe(1);
  await gate("returns-errors", "--update-baseline");
  expect((await gate("returns-errors")).status).toBe(0);
});
