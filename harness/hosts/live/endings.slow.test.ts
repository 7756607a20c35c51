/** One rule judges every exit: the same endings of one server, on every host that can have them. testing/endings has the servers. */

import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { idProject } from "../executables/testing/id-servers.ts";

const { folder, build, write, run, read } = idProject();
cpSync(join(import.meta.dirname, "testing/endings"), folder, { recursive: true });
beforeAll(() => build("gcc -g -w server.c -o server"));

const native = "ports: { client: 7000 }, expectedExits: [3], args: (node) => [node.host, String(node.port()), node.folder]";

function app(name: string, roles: string): object {
  const file = write(
    `${name}.app.ts`,
    `import { connect } from "node:net";
    import { defineApp } from "seedquake/app";
    export default defineApp({
      roles: { ${roles} },
      async operate(op, { server, signal }) {
        const socket = connect({ host: server, port: 7000, signal });
        socket.write(JSON.stringify(op.echo ?? op.value));
        for await (const bytes of socket) return JSON.parse(bytes);
        throw new Error("no response");
      },
    });`,
  );
  return { app: `./${file}` };
}

const executable = app("executable", `echo: { executable: "./server", ${native} }`);
const hosts = {
  executable,
  go: app("go", `echo: { go: "./go", ${native} }`),
  node: app("node", 'echo: { entry: "./server.cjs" }'),
  maelstrom: { program: "./server.cjs", nodes: 1 },
  live: executable,
};
type Host = keyof typeof hosts;

interface Campaign {
  readonly verdict: string;
  readonly reason: string;
  readonly failures: readonly { readonly violation: { readonly code?: string; readonly family: string } }[];
}

const [passes, crash, errorExit, cannotStart] = ["as expected", "handler-threw", "error-exit", "cannot-start"];
const impossible = undefined;

/** The variables ENDING and WHEN, the usual result, and the hosts that have another. */
const endings: readonly (readonly [string, string, string, Partial<Record<Host, string | undefined>>])[] = [
  // Before any fault, a live run reports a signal by its exit code.
  ["segfault", "request", crash, { node: impossible, maelstrom: impossible, live: errorExit }],
  ["segfault", "request-after-restart", crash, { node: impossible, maelstrom: impossible }],
  ["abort", "request", crash, { live: errorExit }],
  // A live run does not see whether a call has failed.
  ["abort", "request-after-restart", crash, { live: passes }],
  ["1", "request", errorExit, {}],
  // A Maelstrom node must keep reading its input.
  ["1", "request-after-restart", passes, { maelstrom: errorExit }],
  ["3", "request", passes, { node: impossible, maelstrom: impossible }],
  ["1", "sigterm", passes, {}],
  // A Node.js role gets no time for a slow start, so its clients notice first.
  ["1", "each-restart", cannotStart, { node: "liveness", maelstrom: errorExit }],
  ["hang", "each-restart", cannotStart, { node: "liveness", maelstrom: "silent-node" }],
];

function resultOf({ verdict, reason, failures: [first] }: Campaign): string {
  // On an overloaded machine, a live run that does not recover has no verdict.
  if (verdict === "unknown" && /cannot be restarted|does not serve again/.test(reason)) return cannotStart;
  return first?.violation.code ?? first?.violation.family ?? verdict;
}

function faultsOf(when: string, node: string): object[] {
  return when === "request" ? [] : [{ [when === "sigterm" ? "terminate" : "kill"]: node, at: "200ms", for: "50ms" }];
}

for (const host of Object.keys(hosts) as Host[])
  it(`judges the endings on the host ${host}`, { tags: host === "executable" ? ["gate"] : [] }, async () => {
    const rows = endings.flatMap(([ENDING, WHEN, usual, others]) => {
      const result = host in others ? others[host] : usual;
      const env = { ENDING, WHEN, ...(host === "maelstrom" && { MAELSTROM: "1" }) };
      const fields = { env, faults: faultsOf(WHEN, host === "maelstrom" ? "n0" : "echo") };
      return result === impossible ? [] : { name: `at-${WHEN}-${ENDING}`, fields, result };
    });
    const cases = Object.fromEntries(rows.map(({ name, fields }) => [name, fields]));
    const common = { clients: 1, workload: { echo: { operations: 8, within: "2s" } }, strategy: "random", runs: 1 };
    const file = write(`${host}.yaml`, JSON.stringify({ ...hosts[host], ...common, cases }));
    const { said } = await run(file, "--shrink", "none", "--out", host, ...(host === "live" ? ["--live"] : []));
    const { campaigns } = JSON.parse(read(`${host}/summary.json`)) as { campaigns: Campaign[] };
    const results = campaigns.map(resultOf);
    expect(
      rows.map(({ name }, i) => `${name}: ${results[i]}`),
      said,
    ).toEqual(rows.map(({ name, result }) => `${name}: ${result}`));
  });

describe("on real processes", () => {
  async function expectPass(name: string, roles: string, ...lines: string[]): Promise<void> {
    const common = { ...app(name, roles), clients: 1, workload: { echo: { operations: 5, within: "500ms" } }, runs: 1 };
    const scenario = [...Object.entries(common).map(([key, value]) => `${key}: ${JSON.stringify(value)}`), ...lines];
    const { said, status } = await run(write(`${name}.yaml`, ...scenario), "--live", "--shrink", "none");
    expect(status, said).toBe(0);
  }

  it("a worker may exit as its role expects, however often", async () => {
    const script = "cd $0; mkdir started && exec sleep 999; exit 3";
    const recycles = `{ executable: "sh", args: (node) => ["-c", "${script}", node.folder], ports: {}, expectedExits: [3] }`;
    const slowStart =
      'const fs = require("fs"); setTimeout(() => require("./server.cjs"), fs.existsSync("/data/started") ? 8000 : 0);';
    const roles = `echo: { entry: "./${write("slow.cjs", slowStart)}" }, worker: ${recycles}`;
    await expectPass("recycles", roles, "faults: [{ kill: worker, at: 200ms, for: 50ms }, { kill: echo, at: 200ms, for: 50ms }]");
  });

  it("a standby may take over the port of a server that no client uses", async () => {
    write(
      "member.cjs",
      `const fs = require("fs"), net = require("net"), listen = () => net.createServer((peer) => peer.on("error", () => {})).listen(7001);
      const isRestart = fs.existsSync("/data/started");
      fs.writeFileSync("/data/started", "");
      function standBy() {
        const link = net.connect(7001, "member1").on("error", () => {});
        let hasMet = false;
        link.on("connect", () => setTimeout(() => (hasMet = !link.destroyed), 200)).on("close", () => (hasMet ? listen() : setTimeout(standBy, 50))).resume();
      }
      setInterval(() => {}, 60_000);
      if (process.env.HOSTNAME === "member2") standBy();
      else if (!isRestart) listen();`,
    );
    const roles = 'echo: { entry: "./server.cjs" }, member: { entry: "./member.cjs", nodes: 2 }';
    await expectPass("standby", roles, "faults: [{ kill: member1, at: 400ms, for: 500ms }]");
  });
});
