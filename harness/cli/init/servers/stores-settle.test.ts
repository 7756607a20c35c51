import { expect, it } from "vitest";
import { clientOf } from "../../../hosts/clients/index.ts";
import type { Observation } from "../../../run/servers/observe.ts";
import type { SeenPort } from "../../../sim/servers/port-scan.ts";
import { connectOf } from "../stores/entry.ts";
import { neededBy } from "../stores/needed.ts";
import { type Draft, type Subject, settle } from "../stores/settle.ts";
import type { DescribedService } from "../stores/stack.ts";

function service(name: string, more: Partial<DescribedService> = {}): DescribedService {
  return { name, image: name, command: [], env: {}, ports: [], files: {}, needs: [], hostnames: [name], ...more };
}

/** A node without ports has finished. */
function seeing(nodes: Record<string, SeenPort[]>, more: Partial<Observation> = {}): Observation {
  const entries = Object.entries(nodes).map(([node, ports]) => [node, { ports, isFinished: ports.length === 0 }]);
  return { scan: Object.fromEntries(entries), isReady: true, isLate: false, ...more };
}

const [primary, replica] = [{ port: 6379, role: "primary" } as const, { port: 6379, role: "replica" } as const];
const failed = { isReady: false };

/** All nodes of the first start run, and depend on `a`. The services whose names begin with "proxy" were taken for proxies. */
async function settled(hosts: string[], ...starts: Observation[]) {
  const kept = Object.keys(starts[0]!.scan).filter((node) => !node.startsWith("service-"));
  const stack: Subject["stack"] = { hostsOf: (servers) => [...servers], nodesOf: (name) => [name] };
  const subject: Subject = {
    stack,
    services: kept.map((name) => service(name, { needs: ["a"] })),
    store: { servers: ["a"], proxies: kept.filter((name) => name.startsWith("proxy")) },
    textOf: ({ entry, date }) => [connectOf(entry, stack), date ?? []].flat().join(" "),
  };
  const parts = { scheme: "redis", credentials: "", path: undefined, options: {} };
  const entry = { ...parts, client: clientOf("redis")!, hosts: hosts.map((name) => ({ name, port: 6379 })) };
  const guess: Draft = { entry, kept, idle: [], date: undefined, hasFailover: false };
  const tried: string[] = [];
  const { draft, lines, outcome } = await settle(subject, guess, async (text) => starts[tried.push(text) - 1]!);
  return { ...draft, text: subject.textOf(draft), said: lines.join("\n"), outcome, tried };
}

it("adds a replica, keeps a job, and leaves out another server, in one start", async () => {
  const start = seeing({ a: [primary], b: [replica], job: [], web: [{ port: 80 }] }, { hasTakeover: false });
  expect(await settled(["a"], start)).toMatchObject({
    text: "redis://a,b",
    kept: ["a", "b", "job"],
    hasFailover: false,
    said: expect.stringMatching(/a \(primary\); b \(replica\).*no server took over.*add failover/s),
    tried: ["redis://a"],
  });
});

it("claims failover after a takeover, and then keeps whatever may have caused it", async () => {
  const start = seeing({ a: [primary], b: [replica], manager: [{ port: 3000 }] }, { hasTakeover: true });
  expect(await settled(["a", "b"], start)).toMatchObject({ hasFailover: true, kept: ["a", "b", "manager"] });
  const late = { ...start, hasTakeover: undefined, isLate: true };
  expect(await settled(["a", "b"], late)).toMatchObject({ hasFailover: false, said: expect.stringContaining("time was up") });
});

it("prefers Sentinels and proxies that no name has revealed", async () => {
  const sentinel = { port: 5000, role: "none", isSentinel: true } as const;
  expect((await settled(["a"], seeing({ a: [primary, sentinel] }))).text).toBe("redis+sentinel://a:5000");
  expect((await settled(["a"], seeing({ a: [primary], door: [{ port: 7, role: "proxy" }] }))).text).toBe("redis://door:7");
});

it("starts again with the port that responds, without a job, and without a mute proxy", async () => {
  const nodes = { a: [{ port: 80 }, { ...primary, port: 7000 }], setup: [], proxy: [{ port: 6379 }] };
  for (const hosts of [["a", "setup"], ["proxy"]])
    expect(await settled(hosts, seeing(nodes, failed), seeing(nodes))).toMatchObject({
      text: "redis://a:7000",
      outcome: "works",
    });
});

it("turns TLS off again where a port does not respond to its handshake", async () => {
  const [tls, plain] = [true, false].map((isTls) => seeing({ a: [{ port: 6379, isTls }] }, failed));
  const { tried } = await settled(["a"], tls!, plain!, seeing({ a: [primary] }));
  expect(tried.map((one) => one.includes("tls=true")).slice(0, 2)).toEqual([false, true]);
  expect(tried.slice(2).join()).not.toContain("tls=true");
});

it.each([
  [`the client needs ${clientOf("mysql")!.needs.server["login"]!.what}`, ["redis://a"]],
  [
    "Connections using insecure transport are prohibited while --require_secure_transport=ON",
    ["redis://a", "redis://a?tls=true"],
  ],
])("takes only a server's demand for TLS as one: %s", async (problem, tried) => {
  const start = seeing({ a: [{ port: 6379 }] }, { ...failed, problem: [problem] });
  expect((await settled(["a"], start, start)).tried).toEqual(tried);
});

it("turns TLS on, and then takes the date that a server needs", async () => {
  const tls = { a: [{ port: 6380, isTls: true }] };
  const early = seeing(tls, {
    ...failed,
    problem: ['it is not valid until 2030-01-01; write "date: 2030-01-02" in the scenario'],
  });
  expect((await settled(["a"], seeing(tls, failed), early, seeing({ a: [{ ...primary, port: 6380 }] }))).tried).toEqual([
    "redis://a",
    "redis://a:6380?tls=true",
    "redis://a:6380?tls=true 2030-01-02",
  ]);
});

it("does not repeat a start that nothing corrects, and says what it has seen", async () => {
  const start = seeing({ a: [{ port: 6379 }] }, { ...failed, problem: ["the app never got ready: WRONGPASS"] });
  expect(await settled(["a"], start)).toMatchObject({
    outcome: "fails",
    said: expect.stringMatching(/still needed: .*WRONGPASS.*a listens on 6379/s),
    tried: ["redis://a"],
  });
  expect((await settled(["a"], { ...start, isLate: true })).outcome).toBe("late");
});

it("keeps the dependencies, the jobs and the parts of a store, and nothing of the application", () => {
  const services = [
    service("gateway", { command: ["-master=master:9333"], ports: [8333] }),
    service("master", { ports: [9333] }),
    service("volume", { env: { MASTER: "master" }, ports: [8080], hasVolume: true }),
    service("buckets", { needs: ["gateway"] }),
    service("web", { needs: ["gateway"], ports: [80], hasVolume: true }),
    service("smoke-test", { needs: ["gateway", "web"] }),
    service("worker", { needs: ["gateway"], isJob: false }),
    service("router", { needs: ["gateway"], isUnfit: true }),
  ];
  expect(neededBy(["gateway"], services)).toEqual(["gateway", "master", "volume", "buckets"]);
});

it("takes an idle service out of the hosts, but not one that has merely failed to listen", async () => {
  const withShell = (isIdle: boolean, more: Partial<Observation>): Observation => ({
    ...seeing({}, more),
    scan: { a: { ports: [primary], isFinished: false }, shell: { ports: [], isFinished: false, isIdle } },
  });
  expect(await settled(["a", "shell"], withShell(true, failed), withShell(false, {}))).toMatchObject({
    tried: ["redis://a,shell", "redis://a"],
    kept: ["a", "shell"],
    idle: ["shell"],
    outcome: "works",
  });
  expect(await settled(["a", "shell"], withShell(false, failed))).toMatchObject({ text: "redis://a,shell", outcome: "fails" });
  expect((await settled(["a", "shell"], withShell(false, { ...failed, isLate: true }))).said).toContain("only shell did not");
});

it("leaves out an application whose name is that of the database", () => {
  const services = [
    service("db", { env: { DATABASE: "shop", ARCHIVE: "backup" }, ports: [5432] }),
    service("backup", { ports: [22] }),
    service("api", { needs: ["db"], ports: [3000], isJob: false }),
    service("shop", { needs: ["api", "cache"], ports: [80], isJob: false }),
    service("cache", { ports: [6379] }),
  ];
  expect(neededBy(["db"], services)).toEqual(["db", "backup"]);
});

it("does not say that a Service listens", async () => {
  const { said } = await settled(["a"], seeing({ a: [{ port: 6379 }], "service-a": [{ port: 6379 }] }, failed));
  expect(said).not.toContain("service-a");
});
