/** Endpoints, and where a connection to a ClusterIP leads. */

import { describe, expect, it } from "vitest";
import type { Recording } from "../../../../check/checkers/recording.ts";
import { EventLoop } from "../../../machine/loop.ts";
import { type Destination, refusingPort } from "../../../machine/network/addressing.ts";
import { Resolver } from "../../../machine/network/resolver.ts";
import { type SocketEnd, TcpStack } from "../../../machine/network/tcp.ts";
import type { ProcessHost } from "../../../machine/process.ts";
import { withHostLimit } from "../../../nodejs/diagnostics/limits.ts";
import { apiAddress } from "../manifests/model.ts";
import { FakeCluster, service, statefulSet } from "../testing/fake-cluster.ts";
import { ServiceProxy } from "./service-proxy.ts";

const clusterIP = "10.96.0.50";
const started = (spec: object = {}): FakeCluster =>
  new FakeCluster([statefulSet("db"), service("db", { clusterIP, ...spec }), service("peers", { clusterIP: "None" })]).startAll();

function route({ plane }: FakeCluster, drawn: number, port = 5432, id = "client"): Destination {
  return plane.addressing.route({ id, draw: () => drawn }, clusterIP, port) as Destination;
}

/** Where all possible draws lead. */
function targetsOf(cluster: FakeCluster): string[] {
  const all = [0, 1, 2].map((drawn) => route(cluster, drawn));
  return [...new Set(all.map(({ node, port }) => (port === refusingPort ? "refused" : node)))];
}

describe("a ClusterIP", () => {
  it("leads to the target port of any ready pod, and loses packets to other ports", () => {
    const cluster = started();
    expect(route(cluster, 1)).toEqual({ node: "db-1", port: 6000, address: "10.244.1.2" });
    expect(targetsOf(cluster)).toEqual(["db-0", "db-1", "db-2"]);
    expect(route(cluster, 1, 6000).isLost).toBe(true);
  });

  it("uses a terminating pod only if no other is ready, and only while it serves", () => {
    const cluster = started();
    expect(targetsOf(cluster.setReady("db-0", false).terminate("db-1").wait(1))).toEqual(["db-2"]);
    expect(targetsOf(cluster.setReady("db-2", false).wait(1))).toEqual(["db-1"]);
    expect(targetsOf(cluster.setReady("db-1", false).wait(1))).toEqual(["refused"]);
  });

  it("uses all pods with publishNotReadyAddresses", () => {
    const cluster = started({ publishNotReadyAddresses: true });
    expect(targetsOf(cluster.setReady("db-0", false).terminate("db-1").remove("db-2").wait(1))).toEqual(["db-0", "db-1"]);
  });

  it("keeps each client on one pod with sessionAffinity", () => {
    const cluster = started({ sessionAffinity: "ClientIP" });
    expect(targetsOf(cluster)).toHaveLength(1);
    expect(new Set([..."abcdefgh"].map((id) => route(cluster, 0, 5432, id).node)).size).toBeGreaterThan(1);
  });

  it.each([
    [true, 3, 0.5],
    [false, 1, 0.1],
    [false, 3, 2],
  ])("learns of a change late (without faults: %s, draw: %i)", (isCalm, drawn, seconds) => {
    const cluster = Object.assign(started(), { isCalm, drawn }).setReady("db-0", false);
    expect(targetsOf(cluster.wait(seconds - 0.001))).toContain("db-0");
    expect(targetsOf(cluster.wait(0.001))).not.toContain("db-0");
  });

  it("leads to the old address of a pod until its removal is known", () => {
    expect(route(started().remove("db-0").boot("db-0"), 0)).toMatchObject({ address: "10.244.0.2", isLost: true });
  });

  it("keeps a pod without power for 50 s, and does not drop it later if it is back by then", () => {
    const cluster = started().cutPower("db-0").cutPower("db-1");
    cluster.wait(10).boot("db-1").setReady("db-1");
    expect(targetsOf(cluster.wait(39.9))).toEqual(["db-0", "db-1", "db-2"]);
    expect(targetsOf(cluster.wait(0.1))).toEqual(["db-1", "db-2"]);
  });
});

it("refuses a connection to the API, and makes a failure of that run inconclusive", () => {
  const { addressing } = started().plane;
  const { hostLimit } = withHostLimit(() => {
    expect(addressing.route({ id: "db-1", draw: () => 0 }, apiAddress, 443)).toMatchObject({ port: refusingPort });
    return {} as Recording;
  });
  expect(hostLimit).toContain("db-1 has connected to the Kubernetes API");
});

it("lets a client find Services and ready pods by their names, and any pod by that of its node", () => {
  const cluster = started().setReady("db-0", false).remove("db-2").boot("db-2").setReady("db-2").wait(1);
  const machine = { id: "client", draw: () => 0, ctx: { servers: cluster.nodes, nodes: () => [] }, tcp: {} };
  const resolver = new Resolver(machine as never, () => ({ addressing: cluster.plane.addressing }));
  const names = ["DB", "db.default.svc.cluster.local.", "db-2.peers", "db-0.peers", "db-0", "other"];
  expect(names.map((name) => resolver.lookUp(name))).toEqual([
    clusterIP,
    clusterIP,
    "10.244.2.3",
    undefined,
    "10.244.0.2",
    undefined,
  ]);
  expect(resolver.route("db.default", 5432)).toEqual({ node: "db-1", port: 6000, address: "10.244.1.2" });
  expect(resolver.route("db-0.peers", 6000)).toBeUndefined();
  expect(["10.244.2.2", "10.244.2.3"].map((address) => resolver.resolve(address))).toEqual([undefined, "db-2"]);
});

describe("the node of a Service", () => {
  /** What a client sees that sends "ping" and then its end. A pod that listens responds with its name at that end. */
  function conversation(cluster: FakeCluster, listening: readonly string[]): string[] {
    const loop = new EventLoop(() => 0);
    const stacks = new Map<string, TcpStack>();
    let draws = 0;
    for (const id of ["client", "proxy", ...cluster.nodes]) {
      const send: TcpStack["send"] = (to, segment) => void loop.after(0, () => stacks.get(to)!.receive(id, segment));
      stacks.set(id, new TcpStack({ send, draw: () => ++draws }, loop, () => 0));
    }
    const seen: string[] = [];
    const quiet: SocketEnd = { connected() {}, data() {}, ended() {}, failed() {}, drained() {} };
    for (const node of listening)
      stacks.get(node)!.listen(6000, {
        accept(connection) {
          const ended = (): void => {
            connection.write(Buffer.from(node));
            connection.close();
          };
          connection.end = { ...quiet, data: (bytes) => void seen.push(`${node} gets ${bytes}`), ended };
        },
      });
    const host = { tcp: stacks.get("proxy"), draw: () => 1, ctx: { logEvent() {} } } as unknown as ProcessHost;
    new ServiceProxy(host, cluster.serviceNamed("db"), cluster.plane.addressing).start();
    const connection = stacks.get("client")!.connect("proxy", 5432, {
      ...quiet,
      connected() {
        connection.write(Buffer.from("ping"));
        connection.finish();
      },
      data: (bytes) => void seen.push(String(bytes)),
      ended: () => void seen.push("end"),
      failed: (code) => void seen.push(code),
    });
    for (let task = loop.takeDue(); task !== undefined; task = loop.takeDue()) task.run?.();
    return seen;
  }

  it("passes data and its end on in both directions", () => {
    expect(conversation(started(), ["db-0", "db-1"])).toEqual(["db-1 gets ping", "db-1", "end"]);
  });

  it("breaks a connection that the pod refuses, and refuses one if no pod is ready", () => {
    expect(conversation(started(), ["db-0"])).toEqual(["ECONNRESET"]);
    const cluster = started();
    for (const node of cluster.nodes) cluster.setReady(node, false);
    expect(conversation(cluster.wait(1), cluster.nodes)).toEqual(["ECONNREFUSED"]);
  });
});
