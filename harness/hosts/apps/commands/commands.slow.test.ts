import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { shellFiles, writeArchive } from "../../images/testing/build.ts";
import { templatesFolder } from "./catalog.ts";
import { commandProject, reporting } from "./testing/project.ts";

const { folder, writeCommands, check, write, build, read, replay, counterexampleIn } = commandProject();
const tester = { commands: "./tests" };
const crashes = { supports: ["persistence"], faults: ["tolerated"] };
const holds = reporting("it holds", { condition: true });

async function expectResult(ran: ReturnType<typeof check>, status: number, ...texts: (string | RegExp)[]): Promise<string> {
  const result = await ran;
  for (const text of texts) expect(result.said).toMatch(text);
  expect(result.status, result.said).toBe(status);
  return result.said;
}

/** A library that replaces a file, with or without a sync before the rename. */
function writeStore(sync: string): void {
  writeCommands({
    first_create: "echo whole >/data/state",
    serial_driver_save: `echo whole >/data/new; ${sync}; mv /data/new /data/state; sync /data`,
    eventually_whole: `read state </data/state || ${reporting("the state is whole", { condition: false })}`,
  });
}

describe("the verdict", { tags: "gate" }, () => {
  it("is a violation if a power cut tears a library's file, and a pass once that is fixed", async () => {
    const scenario = { ...crashes, disk: "strict", runs: 7 };
    writeStore("true");
    await expectResult(check({ tester }, scenario, "--bail"), 1, 'the assertion "the state is whole" failed on tester');
    writeStore("sync /data/new");
    await expectResult(check({ tester }, scenario, "--verbose"), 0, /crashed at [1-9]/);
  });

  it("is a violation if a command exits with an error", async () => {
    writeCommands({ parallel_driver_a: "true", finally_total: "echo the total is 90; exit 3" });
    await expectResult(check({ tester }), 1, "the command tests/finally_total on tester exits with code 3: the total is 90");
  });

  it("is inconclusive if a fault keeps the only check from running", async () => {
    writeCommands({
      first_a: holds,
      singleton_driver_a: `${reporting("a goal", { assert_type: "reachability" })}; sleep 2`,
      finally_b: "exit 1",
    });
    const faults = [{ kill: "tester", at: "500ms", for: "10ms", between: "handlers" }];
    await expectResult(check({ tester }, { faults }), 3, "nothing-checked", "a fault had stopped a driver");
  });
});

describe("the rules", () => {
  it("let parallel drivers overlap, keep serial ones alone, and use one first command and one template", async () => {
    const overlap = reporting("drivers overlap", { assert_type: "reachability" });
    writeCommands({
      "a/first_one": "mkdir /data/a",
      "a/first_two": "mkdir /data/a",
      "a/parallel_driver_p": `cd /data/a; [ ! -e serial ]; [ "$(echo *)" = "*" ] || ${overlap}; : >$$; sleep 0.02; rm $$`,
      "a/serial_driver_s": 'cd /data/a; [ "$(echo *)" = "*" ]; : >serial; sleep 0.02; rm serial',
      "a/finally_idle": "rmdir /data/a",
      "a/helper_unused": "exit 1",
      "b/singleton_driver_once": "mkdir /data/a; : >/data/a/serial; sleep 0.1",
      "b/anytime_look": holds,
    });
    const said = await expectResult(check({ tester }, { commands: { operations: 12 }, runs: 10, reach: ["drivers overlap"] }), 0);
    expect(said).not.toMatch(/never ran to their end|never runs|was killed/);
  });

  it("kill the drivers before an eventually command", async () => {
    writeCommands({
      parallel_driver_endless: "while :; do : >/data/alive; sleep 50; done",
      eventually_quiet: "rm /data/alive; sleep 100; [ ! -e /data/alive ]",
    });
    await expectResult(
      check({ tester }),
      0,
      "commands that never ran to their end: tests/parallel_driver_endless",
      "and was killed",
    );
  });

  it("let a driver that outlasts the faults reach its own check", async () => {
    writeCommands({ singleton_driver_a: "sleep 30; exit 1", eventually_b: "true" });
    await expectResult(check({ tester }), 1, "singleton_driver_a on tester exits");
  });

  it("wait neither for a queue of drivers nor for an endless anytime command", async () => {
    writeCommands({ serial_driver_a: "sleep 200", anytime_b: "sleep infinity", finally_c: "true" });
    await expectResult(check({ tester }, { commands: { operations: 12 } }), 0);
  });

  it("name the commands that can never run", async () => {
    writeCommands({ "a/parallel_driver_a": holds, "a/checks/eventually_b": "", "a/paralel_driver": "", "b/finally_c": "" });
    await expectResult(check({ tester }), 0, "eventually_b never runs", "paralel_driver never runs", "finally_c never runs");
  });

  it("wait for setup_complete if a program reports it", async () => {
    writeCommands({ parallel_driver_a: `[ -e /data/ready ]; ${holds}` });
    const report = `echo '{"antithesis_setup":{"status":"complete"}}' >$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`;
    const slow = { ...tester, executable: "sh", args: ["-c", `sleep 70; : >/data/ready; ${report}; sleep infinity`] };
    await expectResult(check({ slow }), 0);
    await expectResult(check({ slow }, { commands: { ready: "services" } }), 1);
    await expectResult(
      check({ tester }, { commands: { ready: "setup-complete" } }),
      3,
      "no program has reported `setup_complete`",
    );
  });
});

describe("faults", () => {
  it.each(["kill", "power-cut", "terminate"])("%s meets commands of a millisecond, and is no failure", async (fault) => {
    const met = reporting("a driver is killed", { assert_type: "reachability" });
    writeCommands({
      parallel_driver_a: ": >/data/$$; sync; /bin/true; rm /data/$$; sync",
      eventually_b: `cd /data; [ "$(echo *)" = "*" ] || ${met}`,
    });
    const faults = [{ [fault]: "tester", at: "1s..9s", for: "10ms", ...(fault !== "terminate" && { between: "handlers" }) }];
    await expectResult(check({ tester }, { commands: { within: "10s" }, faults, runs: 18, reach: ["a driver is killed"] }), 0);
  });

  it("excuse a driver that stops on a disk error, but not the final command", async () => {
    const faults = [{ "full-disk": "tester", at: "0ms", for: "1s" }];
    writeCommands({ parallel_driver_a: "echo a >/data/$$", eventually_b: "true" });
    await expectResult(check({ tester }, { faults }), 0, /tests\/parallel_driver_a exited with code \d after/);
    writeCommands({ parallel_driver_a: "echo a >/data/$$", eventually_b: "exit 1" });
    await expectResult(check({ tester }, { faults }), 1, "eventually_b");
  });

  it("are shrunk together with the commands, and replayed", async () => {
    writeStore("true");
    const scenario = { ...crashes, commands: { operations: 8 }, disk: "strict", runs: 20 };
    const file = counterexampleIn(await expectResult(check({ tester }, scenario, "--bail", "--shrink", "all"), 1));
    expect(read(file).match(/command: "?tests\/serial_driver_save/g)!.length).toBeLessThan(3);
    expect((await replay(file)).said).toContain('"the state is whole" failed');
  });
});

describe("a driver that does not end", () => {
  const restart = { faults: [{ kill: "db", at: "0ms", for: "2s", between: "handlers" }], commands: { timeout: "20s" } };
  const ask = "#!/bin/bash\nuntil exec 3<>/dev/tcp/db/7000; do sleep 1; done; echo >&3; read -u 3 reply";
  const db = (env: object = {}) => ({ db: { executable: "./echo", ports: { client: 7000 }, env }, tester });
  beforeAll(() => build(`gcc -w ${import.meta.dirname}/testing/echo.c -o echo`));

  it("is a violation if it ends without faults, whether it waits or retries", async () => {
    writeCommands({ parallel_driver_a: ask, eventually_b: "true" });
    await expectResult(
      check(db({ MUTE: "after a restart" }), restart),
      1,
      /driver_a on tester has not ended within \S+ after the faults ended.*waits for a response/,
    );
    await expectResult(check(db(), restart), 0);
    const retry = "#!/bin/bash\nuntil exec 3<>/dev/tcp/db/7000 && echo >&3 && read -t 1 -u 3 reply; do sleep 1; done";
    writeCommands({ parallel_driver_a: retry, eventually_b: "true" });
    await expectResult(check(db({ MUTE: "after a restart" }), restart), 1, "driver_a on tester has not ended");
    await expectResult(check(db(), { ...restart, faults: [{ gone: "db", at: "0ms" }] }), 0);
  });

  it("leaves no verdict if it never gets a response, and passes if it makes progress", async () => {
    const scenario = { commands: { timeout: "5s", operations: 1 } };
    writeCommands({ parallel_driver_a: `${ask}; while :; do sleep 1; echo >&3; read -u 3 reply; done`, eventually_b: "true" });
    await expectResult(check(db({ MUTE: "always" }), scenario), 3, "no driver has made progress");
    await expectResult(check(db(), scenario), 0);
  });
});

describe("a final command that hangs after a driver was killed", () => {
  const commands = { timeout: "5s", operations: 1 };

  it("leaves no verdict, since the driver may have held a lock", async () => {
    const lock = "until mkdir /data/lock; do sleep 1; done";
    writeCommands({
      parallel_driver_a: `if mkdir /data/first; then exit; fi; ${lock}; while :; do sleep 1; done`,
      eventually_b: lock,
    });
    await expectResult(check({ tester }, { commands: { ...commands, operations: 2 } }), 3, "seedquake had killed a driver");
  });

  it("is a violation if that driver had already stopped getting responses", async () => {
    build(`gcc -w ${import.meta.dirname}/testing/echo.c -o echo`);
    const ask = "until exec 3<>/dev/tcp/db/7000; do sleep 1; done; echo >&3; read -u 3 reply";
    writeCommands({ parallel_driver_a: `#!/bin/bash\nwhile :; do ${ask}; sleep 1; done`, eventually_b: `#!/bin/bash\n${ask}` });
    const db = { executable: "./echo", ports: { client: 7000 }, env: { MUTE: "after a restart" } };
    const faults = [{ kill: "db", at: "0ms", for: "1s", between: "handlers" }];
    await expectResult(check({ db, tester }, { commands, faults }), 1, /eventually_b on tester has not ended.*stopped getting/);
  });
});

describe("a command", () => {
  it("that never ends is a violation only if it is the final one", async () => {
    writeCommands({ parallel_driver_a: "true", eventually_b: "sleep infinity" });
    await expectResult(check({ tester }), 1, "tests/eventually_b on tester has not ended after 5m");
    writeCommands({ parallel_driver_a: `${holds}; sleep infinity` });
    await expectResult(check({ tester }), 3, "either it hangs");
  });

  it("that listens on a port does not make its node a server", async () => {
    const listen = "import socket, time\ns = socket.create_server(('', 7000))\ntime.sleep(1)";
    writeCommands({ singleton_driver_a: `#!/usr/bin/python3 -S\n${listen}`, finally_b: "true" });
    await expectResult(check({ tester }), 0);
  });

  it("that checks is not excused by `expectedExits`", async () => {
    writeCommands({ parallel_driver_a: "exit 1", eventually_b: "exit 1" });
    await expectResult(check({ tester: { ...tester, expectedExits: [1] } }), 1, "eventually_b on tester exits");
  });

  it("that cannot run is named", async () => {
    writeCommands({ parallel_driver_a: "#!/no/such/shell" });
    await expectResult(check({ tester }), 3, "tests/parallel_driver_a on tester cannot be executed: there is no /no/such/shell");
    await expectResult(check({ tester }, { commands: { template: "test" } }), 3, /no template "test"; did you mean .?tests/);
    await expectResult(check({ tester: { ...tester, executable: "true" } }), 3, "keep it running");
    build("chmod -x tests/*");
    await expectResult(check({ tester }), 3, "tests/parallel_driver_a of tester is not executable");
    await expectResult(check({ tester: { commands: "./none" } }), 2, "under `commands`, and there is no such");
  });
});

it("a template may be spread over the services of one role", async () => {
  writeCommands({ "one/eventually_b": "exit 1", "two/parallel_driver_a": holds });
  await writeArchive(join(folder, "images.tar"), [{ name: "shell:1", layers: [shellFiles()] }]);
  const client = (name: string) => ({
    image: "shell:1",
    command: "sleep 9999",
    volumes: [`./tests/${name}:${templatesFolder}/main`],
  });
  write("compose.yaml", JSON.stringify({ services: { client1: client("one"), client2: client("two") } }));
  const scenario = { app: undefined, compose: "./compose.yaml", images: ["./images.tar"] };
  await expectResult(check({}, scenario), 1, "main/eventually_b on client1 exits");
});

describe("assertions", () => {
  const service = (...lines: string[]) => ({
    service: { executable: "sh", args: ["-c", [...lines, "sleep infinity"].join("\n")] },
  });

  it("are goals that a pass lists, and that `reach` requires", async () => {
    const roles = service(holds, reporting("a read succeeds", { assert_type: "sometimes", condition: false }));
    await expectResult(check(roles, { reach: ["it holds"] }), 0, 'or never true: "a read succeeds"', "no catalog");
    await expectResult(check(roles, { reach: ["a read succeeds"] }), 3, 'never reached the goal "a read succeeds"');
  });

  it("keep secrets out of reports, and are still reached", async () => {
    write(".env", "TOKEN=hidden-token-1", "PGUSER=postgres");
    const missed = reporting("login with '$TOKEN'", { assert_type: "sometimes", condition: false });
    const role = { ...service(missed, reporting("postgres is up", { condition: true })).service, envFile: "./.env" };
    const said = await expectResult(check({ role }, { reach: ["postgres is up"] }), 0, "login with $TOKEN");
    expect(said + read("reports/summary.json")).not.toContain("hidden-token-1");
  });

  it("each have an entry in a baseline", async () => {
    const gate = (message: string, ...args: string[]) =>
      check(service(reporting(message, { condition: false })), {}, "--baseline", "known.json", ...args);
    await gate("rule 1", "--update-baseline");
    await expectResult(gate("rule 1"), 0);
    await expectResult(gate("rule 2"), 1);
  });

  it("that are known hide no later failure, which then replays and gets its own entry", async () => {
    const gate = (messages: string[], ...args: string[]) => {
      const roles = service(holds, "sleep 0.2", ...messages.map((message) => reporting(message, { condition: false })));
      return check(roles, {}, "--baseline", "known.json", ...args);
    };
    await gate(["old"], "--update-baseline");
    const said = await expectResult(gate(["old", "new"]), 1, '"old" failed', '"new" failed');
    expect((await replay(/reports\/\S+-after-1\/counterexample.yaml/.exec(said)![0])).said).toContain('"new" failed on service');
    await gate(["old", "new", "newer"], "--update-baseline");
    expect(read("known.json")).toContain('"newer"');
    await expectResult(gate(["old", "new", "newer"]), 0);
  });

  it("are reported without a free descriptor", { tags: "gate" }, async () => {
    const record = JSON.stringify({ antithesis_assert: { message: "there is room", condition: false } });
    write(
      "leak.c",
      "#include <fcntl.h>\n#include <stdio.h>\n#include <stdlib.h>\n#include <sys/resource.h>",
      'int main(void) { setrlimit(RLIMIT_NOFILE, &(struct rlimit){8, 8}); while (open("/dev/null", O_RDONLY) >= 0);',
      `dprintf(open(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), O_WRONLY), ${JSON.stringify(record)}); }`,
    );
    build("gcc -w leak.c -o leak");
    await expectResult(check({ leak: { executable: "./leak" } }), 1, '"there is room" failed');
  });

  it("leave no verdict if one is malformed", async () => {
    await expectResult(check(service(holds, reporting("a", { condition: "false" }))), 3, "antithesis_assert.condition");
    const cutShort = `printf '{"antithesis_assert":{' >$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`;
    await expectResult(check(service(holds, cutShort)), 3, "malformed record");
  });
});
