/** Roles that call `runNode`: local operations, facts and state, the start of devices, and what `tolerated` does to them. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { prepareFile, writeFiles } from "../../nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-devices-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/seedquake"), "junction");

/** A device sends each addition until the server lists it. `more` goes into the function of runNode. */
const device = (more = "") => `
  import net from "node:net";
  import { runNode } from "seedquake/node";
  runNode(async (ctx) => {
    const [items, unsent] = [new Set(), new Set()];
    let socket;
    const connect = () => {
      let rest = "";
      socket = net.connect(3000, "server").setTimeout(1500).on("error", ({ code }) => ctx.fact("failed", { code }));
      socket.on("timeout", () => socket.destroy()).on("close", () => setTimeout(connect, 100)).on("data", (data) => {
        const lines = (rest + data).split("\\n");
        rest = lines.pop();
        for (const item of lines.flatMap((line) => JSON.parse(line))) items.add(item), unsent.delete(item);
      });
    };
    const flush = () => socket.connecting || socket.write(JSON.stringify([...unsent]) + "\\n");
    connect();
    setInterval(flush, 400);
    ${more}
    ctx.fact("loaded");
    return {
      onRequest(request) {
        if (request.op.f === "read") return ctx.reply(request, items);
        items.add(request.op.value), unsent.add(request.op.value);
        flush();
        ctx.reply(request, null);
      },
      inspect: () => ({ size: items.size }),
    };
  });`;

writeFiles(folder, {
  "server.mjs": `
    import net from "node:net";
    const items = new Set();
    const server = net.createServer((socket) => {
      let rest = "";
      socket.on("error", () => {}).on("data", (data) => {
        const lines = (rest + data).split("\\n");
        rest = lines.pop();
        for (const item of lines.flatMap((line) => JSON.parse(line))) items.add(item);
        socket.write(JSON.stringify([...items]) + "\\n");
      });
    });
    setTimeout(() => server.listen(3000), 700);`,
});

let count = 0;
function prepare(keys: string, { code = device(), server = "", fields = "" } = {}) {
  const name = `case${++count}`;
  writeFiles(folder, {
    [`${name}.mjs`]: code,
    [`${name}.app.mjs`]: `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { device: { entry: "./${name}.mjs", nodes: 2 }, server: { entry: "./server.mjs", ${server} } }, ${fields} });`,
    [`${name}.yaml`]: `app: ./${name}.app.mjs\nworkload: { g-set: { operations: 12, within: 3s } }\n${keys}`,
  });
  return prepareFile(join(folder, `${name}.yaml`));
}
const traced = async (...args: Parameters<typeof prepare>) => {
  const prepared = await prepare(...args);
  return inMacrotask(() => runTraced(prepared, 1, { sites: false }));
};
const factsOf = ({ trace }: Awaited<ReturnType<typeof traced>>, name: string) =>
  trace.filter((record) => record.kind === "fact" && record.name === name);

it("starts devices once the server listens, and edits them while they are offline", async () => {
  const run = await traced("strategy: random\nfaults: [{ partition: [[device1, device2], [server]], at: 100ms }]");
  expect(run.verdict).toBe("valid");
  expect(factsOf(run, "loaded").map(({ atUs }) => atUs >= 700_000)).toEqual([true, true]);
  expect(JSON.stringify(factsOf(run, "failed"))).not.toContain("ECONNREFUSED");
  const outcomes = run.trace.flatMap((record) => (record.kind === "return" ? record.outcome : []));
  expect(outcomes.filter((outcome) => outcome === "ok").length).toBeGreaterThanOrEqual(12);
});

it("gives no operation to a device that is late, loading or down", async () => {
  const faults = "[{ late-start: device2, at: 0s, for: 1s }, { kill: device1, at: 2s, for: 300ms }]";
  const run = await traced(`strategy: random\ncheck: invariants\nfaults: ${faults}`, { code: device("await ctx.sleep(200);") });
  const loads = factsOf(run, "loaded");
  expect(loads.map(({ node }) => node)).toEqual(["device1", "device2", "device1"]);
  expect(loads[1]!.atUs - loads[0]!.atUs).toBeGreaterThan(900_000);
  const ready = new Set<string>();
  for (const record of run.trace) {
    if (loads.includes(record)) ready.add(record.node);
    if (record.kind === "crash") ready.delete(record.node);
    if (record.kind === "deliver" && record.channel === "request") expect(ready).toContain(record.node);
  }
  expect(ready.size).toBe(2);
});

it.each([
  ["", false],
  ["network: { stream-timeout: 5s }", true],
])("with %j, whether TCP gives up during 8 s offline is %s", async (network, givesUp) => {
  const code = device().replace(".setTimeout(1500)", "");
  const run = await traced(`${network}\nstrategy: random\nsettle: 30s\nfaults: [{ partition: device1, at: 1s, for: 8s }]`, {
    code,
  });
  expect(JSON.stringify(factsOf(run, "failed")).includes("ETIMEDOUT")).toBe(givesUp);
});

it("lets a device end by itself after SIGTERM", async () => {
  const code = `import { runNode } from "seedquake/node";
    process.on("SIGTERM", () => setTimeout(() => {}, 50));
    runNode((ctx) => ({ onRequest: (request) => ctx.reply(request, []) }));`;
  const { trace } = await traced("strategy: random\ncheck: invariants\nfaults: [{ terminate: device1, at: 1s, grace: 1s }]", {
    code,
  });
  expect(trace.flatMap((record) => (record.kind === "crash" ? record.how : []))).toEqual(["terminate"]);
});

it("judges the state of a role, and aims at its facts", async () => {
  const keys = "strategy: random\ncheck: invariants\ninvariants: [{ only-grows: size }]";
  expect((await traced(`${keys}\nfaults: [{ pause: loaded, at: 1s, for: 1s }]`)).verdict).toBe("valid");
  const code = device("setTimeout(() => items.clear(), 2500);");
  expect((await traced(keys, { code })).violation?.check).toBe("only-grows size");
});

it.each([
  ['throw new Error("no database");', "no database"],
  ['ctx.send("server", {});', "reaches other nodes through its own sockets"],
])("reports the error of `%s`", async (more, words) => {
  expect((await traced("", { code: device(more) })).violation?.sentence).toContain(words);
});

it("passes a correct device under `tolerated`, with each of its faults", async () => {
  const prepared = await prepare("faults: [tolerated]\nsettle: 30s");
  const seeds = Array.from({ length: 28 }, (_, i) => i + 1);
  const runs = await inMacrotask(() => seeds.map((seed) => runOnce(prepared, seed)));
  expect(runs.flatMap(({ violation }) => violation?.sentence ?? [])).toEqual([]);
  const faults = await inMacrotask(() => seeds.flatMap((seed) => prepared.plan(seed).faults));
  const items = new Set(faults.map(({ id }) => id.replace(/^tolerated-|\.\d+$/g, "")));
  expect([...items]).toEqual(expect.arrayContaining(["briefly-offline", "offline", "late-start", "overlapping-connections"]));
  expect(faults.filter(({ fault }) => ["kill", "power-cut", "terminate"].includes(fault))).toEqual([]);
  expect(Math.max(...faults.map(({ forUs = 0 }) => forUs))).toBeGreaterThan(5e6);
  expect(faults.some(({ fault, moment }) => fault === "disconnect" && moment?.by === "server" && moment.fromUs)).toBe(true);
});

it("restarts only the roles that are persistent, and says so", async () => {
  const { scenario } = await prepare("faults: [tolerated]\nsupports: [persistence]", { server: "persistent: false" });
  const restarts = scenario.faults.filter(({ fault }) => ["kill", "power-cut", "terminate"].includes(fault));
  expect(new Set(restarts.flatMap(({ fault, item }) => Object(item)[fault]))).toEqual(new Set(["device", "device1", "device2"]));
  expect(scenario.notesOnPass?.join()).toContain("restarts of server, because of `persistent: false`");
});

it.each([
  [{ fields: "ready() {}" }, "", "`ready` is for the clients of `operate`"],
  [{ server: 'persistent: "no"' }, "", 'expected true or false as `persistent` of the role server, found "no"'],
  [{}, "faults: [{ late-start: server, for: 1s }]", "only a device can start late; name their role, or one of device1, device2"],
])("refuses %j with %j", async (parts, keys, words) => {
  await expect(prepare(keys, parts)).rejects.toThrow(words);
});
