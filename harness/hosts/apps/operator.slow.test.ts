/** Maintenance, membership changes and watches, with a small store whose bugs are chosen by the variable BUG. */

import { beforeAll, describe, expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, start, run, read } = project();

/** Keeps the changes and the members. */
const log = `import { createServer } from "node:http";
const changes = [];
const members = new Set(["front1", "front2", "front3"]);
let compacted = 0;
const calls = {
  put: ({ key, value = null }) => changes.push({ revision: changes.length + 1, key, value }),
  delete: ({ key }) => calls.put({ key }),
  compact() {
    compacted = changes.length;
    if (process.env.BUG === "compact") for (const one of changes) one.isDropped = one.value === null;
    return compacted;
  },
  watch: ({ from }) => from ?? changes.length + 1,
  poll({ next, progress }) {
    if (next < compacted && !process.env.BUG) return [{ compacted: true }];
    if (process.env.BUG === "stall" && changes.length > 3) return [];
    return [...changes.slice(next - 1).filter((one) => !one.isDropped), ...(progress ? [{ progress: changes.length }] : [])];
  },
  add_server: ({ server }) => void members.add(server),
  remove_server: ({ server }) => void members.delete(server),
  members: () => [...members],
};
createServer(async (request, response) => {
  const op = JSON.parse(decodeURIComponent(request.url.slice(1)));
  response.end(JSON.stringify(calls[op.f](op) ?? null));
}).listen(80);`;

/** Forwards requests. Like etcd, it gives up at its start unless it was told the present members, and exits when it is removed. */
const front = `import { createServer } from "node:http";
const { HOSTNAME, PEERS, JOINS, BUG } = process.env;
const ask = async (op) => (await fetch("http://log/" + encodeURIComponent(JSON.stringify(op)))).json();
if (JOINS === "true") {
  const members = await ask({ f: "members" }).catch(() => []);
  if (!members.includes(HOSTNAME) || members.length !== PEERS.split(",").length || BUG === "never-joins") {
    console.log("cannot join");
    process.exit(1);
  }
  console.log("joined");
}
createServer(async (request, response) => {
  try {
    const op = JSON.parse(decodeURIComponent(request.url.slice(1)));
    if (!(await ask({ f: "members" })).includes(HOSTNAME)) process.exit(1);
    const result = await ask(op);
    response.end(JSON.stringify(BUG === "join" && JOINS === "true" && op.f === "put" ? 1 : result));
  } catch {
    response.writeHead(503).end();
  }
}).listen(80);`;

const app = `import { defineApp } from "seedquake/app";
let next;
export default defineApp({
  roles: {
    front: { entry: "./front.js", nodes: 3, env: (node) => ({ PEERS: node.peers.join(), JOINS: String(node.joins) }) },
    log: { entry: "./log.js" },
  },
  maintenance: ["compact"],
  facts: { joined: /^joined/ },
  timeoutMs: 200,
  async operate(op, { servers, client, signal }) {
    const server = servers[Number(client.slice(1)) % servers.length];
    const result = await (await fetch("http://" + server + "/" + encodeURIComponent(JSON.stringify({ ...op, next })), { signal })).json();
    if (op.f === "watch") next = result;
    if (op.f === "poll") next = Math.max(next, ...result.map((one) => (one.revision ?? one.progress ?? 0) + 1));
    return result;
  },
});`;

const scenario = (...lines: string[]): string =>
  write(
    "store.yaml",
    "app: ./store.app.ts",
    "clients: 3",
    "workload: { watch: { operations: 15, within: 1s } }",
    "settle: 3s",
    ...lines,
  );
const replay = async (said: string): Promise<string> =>
  (await start("replay", /replay (reports\/\S+\.yaml)/.exec(said)![1]!).ended).said;

beforeAll(() => {
  write("log.js", log);
  write("front.js", front);
  write("store.app.ts", app);
});

describe("watches and maintenance", () => {
  it("pass for the correct store, and the maintenance is a goal", async () => {
    const { status, said } = await run(scenario("reach: [compact]"), "--runs", "8");
    expect(status, said).toBe(0);
  });

  it("show a compaction that drops a deletion, and keep it in the counterexample, but not in the history", async () => {
    const { status, said } = await run(scenario("env: { BUG: compact }"), "--runs", "60", "--bail");
    expect(status, said).toBe(1);
    expect(said).toMatch(/watches is violated.*delete k\d -> revision \d+.* compact -> \d+/);
    const file = /replay (reports\/\S+\.yaml)/.exec(said)![1]!;
    expect(read(file).match(/f: compact/g)).toHaveLength(1);
    expect(read(file.replace(/[^/]+$/, "history.jsonl"))).not.toContain('"f":"compact"');
    expect(await replay(said)).toContain("the digest matches");
  });

  it("show a watch that never delivers the last change", async () => {
    const { said } = await run(scenario("env: { BUG: stall }"), "--runs", "3", "--bail", "--shrink", "none");
    expect(said).toMatch(/watches is violated.*did not reach the acknowledged revision/);
  });

  it("refuse a list of another form", async () => {
    write("other.app.ts", app.replace('["compact"]', "{ compact() {} }"));
    const { status, said } = await run(
      write("other.yaml", "app: ./other.app.ts", "workload: { watch: { operations: 9, within: 1s } }"),
    );
    expect(status).toBe(2);
    expect(said).toContain("expected a list of one-word names as `maintenance`");
  });
});

describe("membership changes of an app", () => {
  const replacement = ["supports: [membership]", "faults: [{ replace-server: front1, at: 100ms }]"];

  it("pass under tolerated, although servers exit while they join and when they are removed", async () => {
    const { status, said } = await run(
      scenario("supports: [membership]", "faults: [tolerated]", "reach: [joined]"),
      "--runs",
      "8",
    );
    expect(status, said).toBe(0);
    expect(said).toMatch(/membership changes: [1-9]\d* accepted/);
  });

  it("restart a server that has exited after its removal, when it is added again", async () => {
    const faults = "faults: [{ remove-server: front1, at: 100ms, rejoin-after: 700ms }]";
    const { status, said } = await run(scenario("supports: [membership]", faults), "--runs", "2");
    expect(status, said).toBe(0);
    expect(said).not.toContain("the return of a removed server");
  });

  it("send clients to the server that has joined", async () => {
    const { said } = await run(scenario(...replacement, "env: { BUG: join }"), "--runs", "3", "--bail");
    expect(said).toMatch(/watches is violated.*add_server front4 -> ok/);
    expect(await replay(said)).toContain("the digest matches");
  });

  it("fail if that server can never start", async () => {
    const { said } = await run(scenario(...replacement, "env: { BUG: never-joins }"), "--runs", "1", "--shrink", "none");
    expect(said).toMatch(/liveness is violated.*cannot join/);
  });
});
