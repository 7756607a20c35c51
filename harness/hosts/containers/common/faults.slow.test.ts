/** How a compose file and its programs limit the faults: quiet periods, and exclusions by kind. */

import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { composeProject, script } from "./testing/compose-project.ts";

const own = composeProject();
const { seedquake, write, read } = own;

const server = (more: object = {}): object => script("exec nc -ll -p 80 -e hostname", { init: true, ...more });
const responds = (name: string): string => `[ "$(timeout 0.5 nc ${name} 80)" = ${name} ]`;
const record = JSON.stringify({ antithesis_assert: { message: "the test has ended", condition: false } });
/** Makes the run write its plan into a counterexample. */
const failAtEnd = `echo '${record}' >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl`;

describe("ANTITHESIS_STOP_FAULTS", () => {
  it("ends the faults, skips those that are due, and lets later ones begin", async () => {
    const a = script(
      `sleep 1; is "$("$ANTITHESIS_STOP_FAULTS" soon || echo $?)" 2
      "$ANTITHESIS_STOP_FAULTS" 5; "$ANTITHESIS_STOP_FAULTS" 0.5; sleep 2
      for name in paused cut killed slow; do is "$(timeout 0.5 nc $name 80)" $name; done
      sleep 4; if ${responds("killed")}; then exit 1; fi; ${failAtEnd}`,
    );
    const slow = script("trap 'sleep 1; exit' TERM; nc -ll -p 80 -e hostname & wait");
    const faults = [
      { pause: "paused", at: "500ms", for: "20s" },
      { partition: "cut", at: "500ms", for: "20s" },
      { kill: "killed", at: "500ms", between: "handlers", for: "20s" },
      { terminate: "slow", at: "500ms", for: "20s" },
      { pause: "killed", at: "2s", for: "20s" },
      { kill: "killed", at: "6500ms", between: "handlers", for: "20s" },
    ];
    own.describe({ services: { a, paused: server(), cut: server(), killed: server(), slow } }, { faults });
    expect((await seedquake()).said).toContain('the assertion "the test has ended" failed');
  });

  it("is named if it leaves a run without any fault", async () => {
    const services = { a: script('"$ANTITHESIS_STOP_FAULTS" 99; sleep 0.1; nc b 80; sleep 2'), b: server() };
    own.describe(
      { services },
      {
        faults: [
          { kill: "b", at: "1s" },
          { bias: "a", toward: "late", at: "0ms" },
        ],
      },
    );
    const { status, said } = await seedquake();
    expect(said).toContain("because ANTITHESIS_STOP_FAULTS ended or skipped all of them");
    expect(status).toBe(3);
  });
});

const excludedFrom = (kinds: string): object => ({ labels: { "com.antithesis.exclude_from_faults": kinds } });

it("excludes a service from the kinds of faults in its label, unless a fault names it", async () => {
  const states = `for name in b c d e; do if ${responds("$name")}; then echo $name; fi; done | xargs`;
  const a = script(
    `for expected in "b d e" "c d e" "b c e"; do sleep 10; is "$(${states})" "$expected"; done; ${failAtEnd}`,
    excludedFrom("true"),
  );
  const [b, c, d, e] = ["kill", "pause, network", "kill,pause", "true"].map((kinds) => server(excludedFrom(kinds)));
  const faults = [
    { kill: "all", at: "9s", between: "handlers", for: "5s" },
    { pause: "all", at: "19s", for: "5s" },
    { pause: "d", at: "29s", for: "5s" },
  ];
  own.describe({ services: { a, b, c, d, e } }, { faults });
  expect((await seedquake()).said).toContain('the assertion "the test has ended" failed');
});

const db = script("exec nc -ll -p 80 -e cat /proc/sys/kernel/random/uuid", { init: true });

/** Writes an app whose clients get ids from db1 to db3, and returns its scenario. */
function writeIdApp(): object {
  write(
    "a.app.ts",
    `import { connect } from "node:net";
    import { once } from "node:events";
    import { defineApp } from "seedquake/app";
    export default defineApp({
      compose: "compose.yaml",
      images: ["images.tar"],
      roles: { db: { services: ["db1", "db2", "db3"] } },
      operate: async (_, { server, signal }) => String(await once(connect(80, server).on("error", () => {}), "data", { signal })),
    });`,
  );
  return {
    app: "./a.app.ts",
    workload: { "unique-ids": { operations: 10, within: "1s" } },
    faults: ["tolerated"],
    clients: 2,
  };
}

it("keeps quiet periods and exclusions in a reactive run, which replays from its plan", async () => {
  const scenario = writeIdApp();
  // It waits for an outage between the servers, and then expects none for as long as several outages last.
  const probe = "for name in db1 db2 db3; do timeout 0.2 nc $name 80 > /dev/null || return 1; done";
  const watcher = script(
    `probe() { ${probe}; }; nc -ll -p 80 -e cat /proc/sys/kernel/random/uuid &
    sleep 0.1; for i in $(seq 10); do probe || break; sleep 0.2; done; [ $i != 10 ] || wait
    "$ANTITHESIS_STOP_FAULTS" 60; sleep 0.3; for i in $(seq 10); do probe; sleep 0.2; done; ${failAtEnd}`,
    { init: true },
  );
  const services = { db1: { ...db, ...excludedFrom("network,kill,pause") }, db2: db, db3: watcher };
  own.describe({ services }, scenario);
  const { said } = await seedquake("run s.yaml --workers 1 --shrink none --strategy reactive");
  expect(said).toContain('the assertion "the test has ended" failed');
  expect((await seedquake("replay reports/s-1/counterexample.yaml")).said).toContain("the digest matches");
  const faults = JSON.stringify(parse(read("reports/s-1/counterexample.yaml")).faults);
  expect(faults).toContain("db2");
  expect(faults).not.toContain("db1");
});

it("is inconclusive about persistence if no server may be crashed", async () => {
  const scenario = { ...writeIdApp(), supports: ["persistence"], strategy: "random" };
  const spared = { ...db, ...excludedFrom("kill") };
  own.describe({ services: { db1: spared, db2: spared, db3: spared } }, scenario);
  const { status, said } = await seedquake();
  expect(said).toContain("every server is excluded from crashes");
  expect(said).toContain("db1 (network, stop, pause)");
  expect(status).toBe(3);
  own.describe({ services: { db1: spared, db2: spared, db3: spared, other: db } }, scenario);
  expect(await seedquake()).toMatchObject({ status: 0 });
});

it.each(["b", "peers -> b"])("cuts a named target off from excluded peers too: %s", async (partition) => {
  const peer = script(`sleep 2; if ${responds("b")}; then exit 1; fi; ${failAtEnd}`, excludedFrom("network"));
  const services = { peers1: peer, peers2: peer, b: server(), c: server() };
  own.describe({ services }, { faults: [{ partition, at: "500ms", for: "20s" }] });
  expect((await seedquake()).said).toContain('the assertion "the test has ended" failed');
});

describe("post_start hooks under faults", () => {
  const hook = (text: string): object => ({ command: ["sh", "-c", text] });

  it("continue after a kill with the hook that was interrupted", async () => {
    const hooks = [hook("echo 1 >> /log"), hook("sleep 2; echo 2 >> /log")];
    const a = script(`sleep 5; is "$(xargs < /log)" "1 2"; ${failAtEnd}`, { post_start: hooks });
    own.describe({ services: { a } }, { faults: [{ kill: "a", at: "1s", between: "handlers", for: "10ms" }] });
    expect((await seedquake()).said).toContain('the assertion "the test has ended" failed');
  });

  it("are reported if they still fail after an upgrade and the heal", async () => {
    const scenario = { ...writeIdApp(), faults: [], old: { app: "./old.app.ts" }, settle: "3s" };
    write("old.app.ts", read("a.app.ts").replace("compose.yaml", "old.yaml"));
    const serve = "exec nc -ll -p 80 -e cat /proc/sys/kernel/random/uuid";
    const old = script(`touch /old; ${serve}`, { init: true });
    write("old.yaml", JSON.stringify({ name: "test", services: { db1: db, db2: db, db3: old } }));
    // The new version must start by itself, so the hook fails only on the files of the old one.
    const withHook = (text: string): object => ({
      services: { db1: db, db2: db, db3: { ...db, post_start: [hook(`[ -e /old ] || exit 0; ${text}`)] } },
    });
    own.describe(withHook("echo no luck; exit 3"), scenario);
    const { status, said } = await seedquake();
    expect(said).toContain("after the faults have ended, the post_start hook sh of db3 exits with code 3: no luck");
    expect(status).toBe(3);
    own.describe(withHook("echo >> /tries; [ $$(wc -l < /tries) -ge 3 ]"), scenario);
    expect(await seedquake()).toMatchObject({ status: 0 });
  });
});
