/** The Redis client against the installed Redis, through the command line. */

import { cpSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { authority, issue } from "../../nodejs/tls/testing/certificates.ts";
import { clusterServices, nodes, redisProject, server } from "../testing/redis-project.ts";

describe("one server behind a proxy", () => {
  const { setUp, seedquake, textOf, read } = redisProject();
  const services = (sync: string): object => ({
    store: server(`--appendonly yes --appendfsync ${sync} --requirepass hunter/22`),
    proxy: { image: "shell", init: true, command: "nc -ll -p 7000 -e nc store 6379" },
  });
  // Redis 7.2 and later would wait for the sync.
  const connect = "redis://:hunter%2F22@proxy:7000?wait=off";
  const workload = { "set-full": { operations: 12, within: "500ms" } };
  const faults = [{ "power-cut": "store", at: "450ms", for: "10ms" }];

  it("loses writes that it has not synced, in a counterexample that replays without holding the password", async () => {
    setUp(services("everysec"), { connect, workload, faults, disk: "strict", runs: 4 });
    const found = await seedquake();
    expect(found.said).toMatch(/had only the primary's acknowledgement.*lost.*converges is violated.*Set appendfsync always/);
    const counterexample = /reports\/\S+counterexample.yaml/.exec(found.said)![0];
    expect(read(counterexample)).toContain("redis://:{{secret:./s.yaml}}@proxy:7000");
    const replayed = await seedquake(`replay ${counterexample}`);
    expect(replayed.said).toContain("the digest matches");
    // The trace has the client's AUTH. The mask takes its name from the server's option, which has the same value.
    expect(textOf("reports")).toContain(String.raw`auth\r\n$9\r\n$REQUIREPASS\r\n`);
    // It is also sought in hexadecimal, as a list of bytes, and at each of the three offsets in base64.
    const bytes = Buffer.from("hunter");
    const inBase64 = [0, 1, 2].map((offset) => btoa("hunter/22".slice(offset, offset + 6)));
    const output = found.said + replayed.said + textOf("reports");
    expect(["hunter", bytes.toString("hex"), bytes.join(), ...inBase64].filter((form) => output.includes(form))).toEqual([]);
  });

  it("keeps those that it has synced", async () => {
    setUp(services("always"), { connect, workload, faults, disk: "strict", runs: 4 });
    const { status, said } = await seedquake();
    expect(status, said).toBe(0);
    expect(said).toMatch(/primary: store; proxy: proxy.*had a sync to the primary's disk \(appendfsync always\)/);
  });

  it("gets the faults of `tolerated`, although the string names only the proxy", async () => {
    setUp(services("no"), { connect, workload, supports: ["persistence"], faults: ["tolerated"], runs: 10 });
    expect((await seedquake("run s.yaml --workers 1 --shrink none --bail")).said).toMatch(
      /converges is violated.*store loses power/,
    );
  });
});

describe("a primary with a replica", () => {
  const { setUp, seedquake } = redisProject();

  it("performs every workload at the primary, whichever server a client is sent to", async () => {
    const names = ["set-full", "counter", "g-counter", "register", "key-value", "cells"];
    const cases = Object.fromEntries(names.map((name) => [name, { workload: { [name]: { operations: 20, within: "2s" } } }]));
    const scenario = { connect: "redis://a,b/2", cases, settle: "1s", require: { answered: "100%" } };
    setUp({ a: server(""), b: server("--replicaof a 6379") }, scenario);
    const { status, said } = await seedquake();
    expect(status, said).toBe(0);
    expect(said.match(/100% of operations succeeded/g)).toHaveLength(names.length);
  });

  it("refuses independent primaries, whose clients would miss each other's writes", async () => {
    setUp({ a: server(""), b: server("") }, { connect: "redis://a,b" });
    expect(await seedquake()).toMatchObject({ status: 3, said: expect.stringContaining("2 independent primaries") });
  });
});

describe("a replica that the string does not name", () => {
  const { write, seedquake } = redisProject();

  function runWith(primaryPort: string, faults = "[]"): ReturnType<typeof seedquake> {
    const args = ["--protected-mode", "no", "--repl-diskless-sync-delay", "0"];
    const role = (...more: string[]) => ({ executable: "redis-server", ports: { client: 6379 }, args: [...args, ...more] });
    const roles = { a: role(), b: role("--replicaof", "a", primaryPort) };
    const app = JSON.stringify({ roles, connect: "redis://a" });
    write("a.app.ts", 'import { defineApp } from "seedquake/app";', `export default defineApp(${app});`);
    write(
      "s.yaml",
      "app: ./a.app.ts",
      "workload: { counter: { operations: 6, within: 500ms } }",
      "settle: 1s",
      "runs: 1",
      `faults: ${faults}`,
    );
    return seedquake();
  }

  it("must attach before there is a verdict", async () => {
    expect(await runWith("6380")).toMatchObject({
      status: 3,
      said: expect.stringContaining("b is not connected to its primary"),
    });
  });

  it("is asked for its role, confirms the writes, and rejoins after a restart", { tags: "gate" }, async () => {
    const { status, said } = await runWith("6379", "[{ kill: b, at: 400ms, for: 100ms }]");
    expect(status, said).toBe(0);
    expect(said).toMatch(/(?:Redis|Valkey) [\d.]+; primary: a; replica: b.*had a copy on 1 replica \(WAIT\)/);
  });
});

describe("a cluster", () => {
  const { setUp, seedquake } = redisProject();
  const services = clusterServices;
  const scenario = {
    workload: { "set-full": { operations: 120, within: "3s" } },
    faults: [{ partition: [["node1"], nodes.slice(1)], at: "200ms", for: "4s" }],
    settle: "5s",
  };

  it("loses what a primary acknowledges alone while it is cut off", async () => {
    setUp(services, { ...scenario, connect: "redis+cluster://node?wait=off" });
    expect((await seedquake()).said).toMatch(/converges is violated.*lost/);
  });

  it("loses nothing in that partition if writes wait for the replica", async () => {
    setUp(services, { ...scenario, connect: "redis+cluster://node" });
    const { status, said } = await seedquake();
    expect(status, said).toBe(0);
    expect(said).toContain("primaries: node1, node2, node3; replicas: node4, node5, node6");
  });
});

describe("the example with Sentinel", () => {
  const { folder, write, read, seedquake } = redisProject();

  it("loses writes in a failover, unless the primary needs a replica", async () => {
    cpSync(join(import.meta.dirname, "../../../../scenarios/compose"), folder, { recursive: true });
    write("failover.yaml", read("failover.yaml"), "images: [./images.tar]");
    const { status, said } = await seedquake("run failover.yaml --workers 1 --shrink none");
    expect(status, said).toBe(0);
    expect(said).toMatch(/2 as expected/);
    expect(said).toContain("primary: redis1; replicas: redis2, redis3; without the data: sentinel1, sentinel2, sentinel3");
  });
});

describe("an app whose servers name a real one as their primary", () => {
  const { write, seedquake } = redisProject();

  it("does not reach that, and is refused with --live", async () => {
    let connections = 0;
    const real = createServer((socket) => {
      connections++;
      socket.destroy();
    });
    onTestFinished(() => void real.close());
    await new Promise<void>((done) => real.listen(0, "127.0.0.1", done));
    const { port } = Object(real.address());
    write(
      "a.app.ts",
      'import { defineApp } from "seedquake/app";',
      `const args = ["--protected-mode", "no", "--replicaof", "127.0.0.1", ${port}];`,
      'const roles = { db: { executable: "redis-server", nodes: 2, ports: { client: 6379 }, args } };',
      'export default defineApp({ roles, connect: "redis://db", ready: () => true });',
    );
    write("s.yaml", "app: ./a.app.ts", "workload: { counter: { operations: 6, within: 500ms } }", "settle: 1s", "runs: 1");
    expect(await seedquake()).toMatchObject({ status: 3, said: expect.stringContaining(`ECONNREFUSED 127.0.0.1:${port}`) });
    expect(await seedquake("run s.yaml --live")).toMatchObject({ status: 2, said: expect.stringContaining("did not start") });
    expect(connections).toBe(0);
  });
});

describe("servers with the settings of production", () => {
  const { setUp, seedquake, textOf, write } = redisProject();
  const calm = { workload: { "set-full": { operations: 10, within: "1s" } }, settle: "1s", require: { answered: "100%" } };
  const root = issue("root", { extensions: authority });
  const [own, user] = [issue("elsewhere", { issuer: root }), issue("user", { issuer: root })];
  write("tls/one", root.cert);
  write("tls/two", own.cert, own.key);
  write("tls/three", user.cert, user.key);
  const date = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10);
  const tls = "--port 0 --tls-replication yes --tls-ca-cert-file /tls/one --tls-cert-file /tls/two --tls-key-file /tls/two";
  const mounted = { volumes: ["./tls:/tls:ro"] };

  it("have TLS, and Sentinel has a password of its own", async () => {
    const settings =
      "sentinel resolve-hostnames yes\\nsentinel monitor m a 6379 1\\nsentinel auth-pass m of-data\\nrequirepass of-sentinel";
    const command = ["sh", "-c", `printf '${settings}\\n' >s.conf; exec redis-server s.conf --sentinel --tls-port 26379 ${tls}`];
    const secure = `${tls} --tls-port 6379 --requirepass of-data --masterauth of-data`;
    setUp(
      {
        a: server(secure, mounted),
        b: server(`${secure} --replicaof a 6379`, mounted),
        s: { image: "redis:7", command, ...mounted },
      },
      { ...calm, date, connect: "rediss+sentinel://of-data@s?sentinelPassword=of-sentinel" },
    );
    const { status, said } = await seedquake();
    expect(status, said).toBe(0);
    expect(said).toMatch(/primary: a; replica: b.*certificate with \/tls\/one, but not its name/);
    expect(said + textOf("reports")).not.toMatch(/of-sentinel|PRIVATE KEY/);
  });

  it("have a user without INFO", async () => {
    const acl = "--user app on '>made-up' ~*seedquake:* +@read +@write +@connection +eval";
    setUp({ a: server(acl), b: server(`${acl} --replicaof a 6379`) }, { ...calm, connect: "redis://app:made-up@b,a?wait=off" });
    const { status, said } = await seedquake();
    expect(status, said).toBe(0);
  });

  it("have a user without a password, which the string names alone", async () => {
    setUp({ db: server("--requirepass of-default --user app on nopass ~* +@all") }, { ...calm, connect: "redis://app@db" });
    const { status, said } = await seedquake();
    expect(status, said).toBe(0);
  });

  it.each([
    ["redis://db", server(`${tls} --tls-port 6379`, mounted), "speaks only TLS"],
    ["rediss://db?ssl_check_hostname=true", server(`${tls} --tls-port 6379`, mounted), "that the server's certificate lists"],
    ["redis://db:16379", server("", { ports: ["16379:6379"] }), "write db:6379"],
    ["redis://app:made-up@db", server("--user app on '>made-up' ~seedquake:* +@all"), "the ACL rules"],
  ])("do not fit %s", async (connect, db, message) => {
    setUp({ db }, { ...calm, date, connect });
    expect((await seedquake()).said).toContain(message);
  });
});
