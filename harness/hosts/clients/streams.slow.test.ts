/** The clients of etcd, NATS and Kafka against their real servers. */

import { execSync } from "node:child_process";
import { cpSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it, type TestContext } from "vitest";
import { project } from "../live/testing/project.ts";

const { folder, write, startWith } = project();
const root = join(import.meta.dirname, "../../..");
for (const file of ["etcd.app.ts", "enable-auth.ts", "nats.app.ts", "accounts.conf", "kafka.app.ts"])
  write(
    file,
    readFileSync(join(import.meta.dirname, "testing", file), "utf8").replace("../../common/define.ts", "seedquake/app"),
  );
for (const file of ["go/nats/go.mod", "go/nats/go.sum", "go/nats/nats.conf", "live/kafka/pom.xml"])
  cpSync(join(root, "scenarios", file), join(folder, file.split("/").at(-1)!));
symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));

/** Runs the app that has the name of the scheme, once unless the lines have `runs`. */
async function run({ skip }: TestContext, connect: string, ...lines: string[]) {
  const runs = lines.some((line) => line.startsWith("runs:")) ? [] : ["runs: 1"];
  const file = write("scenario.yaml", `app: ./${connect.split(":")[0]}.app.ts`, ...runs, ...lines);
  const result = await startWith({ CONNECT: connect }, "run", file, "--workers", "1", "--shrink", "none", "--bail").ended;
  const missing = /skipping .*/.exec(result.said)?.[0];
  skip(missing !== undefined, missing);
  return result;
}

const passed = { status: 0, said: expect.stringContaining("1 as expected") };
const passedWith = (servers: RegExp) => ({ status: 0, said: expect.stringMatching(servers) });
const violated = (check: string, advice = "") => ({ status: 1, said: expect.stringMatching(`${check} is violated.*${advice}`) });
/** A power cut may keep what was not synced, so a test that expects a loss runs until the first. */
const untilLoss = "runs: 8";
const powerCut = "faults: [{ power-cut: all, at: 900ms, for: 100ms }]";

describe("etcd", () => {
  const connect = "etcd://root:a-made-up-password@etcd";
  const partition = [
    "workload: { register: { operations: 80, within: 5s, mix: { read: 4, write: 2, cas: 1 } } }",
    "faults: [{ partition: etcd2, clients: keep, at: 1500ms, for: 4s }]",
    "clients: { count: 4, timeout: 300ms, target: any }",
    "reach: [secured]",
  ];

  it("is linearizable while a member is cut off", async (context) => {
    expect(await run(context, connect, ...partition)).toEqual(
      passedWith(/etcd [\d.]+; primary: etcd\d; replicas: etcd\d, etcd\d.*2 of the 3 voting members/),
    );
  });

  it("has stale reads with reads=serializable", async (context) => {
    expect(await run(context, `${connect}?reads=serializable`, ...partition)).toEqual(violated("linearizable"));
  });

  it.for(["records", "list-append", "watch"])("passes %s across a power cut", async (name, context) => {
    const workload = `workload: { ${name}: { operations: 40, within: 2s } }`;
    expect(await run(context, connect, "nodes: { etcd: 1 }", workload, powerCut)).toEqual(passed);
  });
});

describe("NATS", () => {
  const connect = "nats://app:a-made-up-password@nats";
  const records = "workload: { records: { operations: 20, within: 1s } }";

  it("keeps its messages in a power cut if it syncs each", async (context) => {
    expect(await run(context, connect, "env: { SYNC_INTERVAL: always }", records, powerCut, "runs: 2")).toEqual(
      passedWith(/NATS [\d.]+; primary: nats\d; replicas: nats\d, nats\d/),
    );
  });

  it("loses messages in a power cut by default", async (context) => {
    // If one copy kept more than another, they would diverge, and no message would count as lost.
    const losesAll = "faults: [{ power-cut: all, unsynced: lost, at: 900ms, for: 100ms }]";
    const result = await run(context, connect, `env: { SYNC_INTERVAL: '"2m"' }`, records, losesAll);
    expect(result).toEqual(violated("records-kept", "sync_interval"));
  });

  it("is a linearizable store of keys", async (context) => {
    const workload = "workload: { key-value: { operations: 40, within: 500ms, keys: 2 } }";
    expect(await run(context, connect, "env: { SYNC_INTERVAL: always }", workload, "faults: []")).toEqual(passed);
  });
});

describe("Kafka", () => {
  beforeAll(() => void execSync("mvn -q -B dependency:copy-dependencies", { cwd: folder, stdio: "pipe" }), 300_000);

  it("keeps its records in a power cut with the client's settings", async (context) => {
    const workload = "workload: { kafka: { operations: 20, within: 1s } }";
    expect(await run(context, "kafka://app:a-made-up-password@kafka:9094", workload, powerCut)).toEqual(
      passedWith(/primary: kafka.*a sync to disk \(flush.messages=1\)/),
    );
  });

  it("loses records in a power cut with the server's settings", async (context) => {
    // A lone broker also works through the listener that advertises localhost.
    const workload = "workload: { records: { operations: 20, within: 1s } }";
    const result = await run(context, "kafka://kafka?settings=server", workload, powerCut, untilLoss);
    expect(result).toEqual(violated("records-kept", "flush.messages"));
  });
});
