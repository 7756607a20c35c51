import { describe, expect, it } from "vitest";
import type { Recording } from "../../../check/checkers/recording.ts";
import type { Healthy } from "../../../sim/servers/health.ts";
import { withObservations } from "../../machine/observed.ts";
import { starts } from "../../machine/restart-invariant.ts";
import { confirmedPartOf } from "./control.ts";
import { describeServers, type Grouping, groupByProgram } from "./description.ts";
import { Recovery, type RecoverySetup } from "./recovery.ts";
import { FakeCluster, FakeServer, second } from "./testing/fakes.ts";
import { watchCluster } from "./watch.ts";

const watch = { forUs: 10 * second, maxEvents: Number.POSITIVE_INFINITY };
const three = (ports?: number[]): FakeServer[] => ["n1", "n2", "n3"].map((id) => new FakeServer(id, ports));

function healthOf(servers: FakeServer[], grouping?: Grouping, cluster = new FakeCluster()): Healthy {
  return describeServers({ servers: [] }, cluster, servers, watch, grouping);
}

function recover(healthy: Healthy, servers: FakeServer[], cluster = new FakeCluster(), more: Partial<RecoverySetup> = {}) {
  const setup = { healthy, invariants: [starts], scenario: { settleUs: 20 * second }, ...more };
  const recovery = new Recovery(setup, cluster, () => servers);
  const { observations = [] } = withObservations(() => {
    recovery.awaitListeners();
    recovery.awaitServers(watch);
    return {} as Recording;
  });
  return { ...recovery.result, stop: cluster.stop, warnings: observations.map(({ text }) => text) };
}

describe("recovery", () => {
  it("waits until each server is back, and then watches them", () => {
    const [servers, cluster] = [three(), new FakeCluster()];
    servers[1]!.listen();
    cluster.at(7, () => servers[1]!.listen(7000));
    cluster.gone.add("n3");
    const result = recover(healthOf(three()), servers, cluster);
    expect(result).toMatchObject({ stop: undefined, watchedUs: 10 * second, away: ["n3"], warnings: [] });
    expect(cluster.nowUs).toBe(17 * second);
  });

  it.each([
    [1, 19, true, []],
    [1, 21, true, ["late-start"]],
    [1, 21, false, []],
    [3, 21, true, ["unconfirmed-recovery"]],
  ])(
    "with %i servers, of which one listens after %i s, and a hard deadline (%s) observes %j",
    (count, seconds, isHard, codes) => {
      const [servers, cluster] = [three().slice(0, count), new FakeCluster()];
      const setup = { healthy: healthOf(three().slice(0, count)), invariants: [starts], scenario: { settleUs: 20 * second } };
      servers[0]!.listen();
      cluster.at(seconds, () => servers[0]!.listen(7000));
      const { observations = [] } = withObservations(() => {
        new Recovery(setup, cluster, () => servers).awaitListeners(isHard);
        return {} as Recording;
      });
      expect(observations.map(({ code }) => code)).toEqual(codes);
    },
  );

  it("violates `starts` if a server does not listen for clients again", () => {
    const servers = three();
    servers[1]!.listen();
    const { stop, blamed } = recover(healthOf(three()), servers);
    expect(stop?.sentence).toMatch(/^n2 does not serve again: 2m after .* does not listen on port 7000/);
    expect(blamed).toMatchObject({ id: "n2", isFailing: false, isDoubtful: false });
  });

  it("counts a wait before the heal towards the limit", () => {
    const [servers, cluster] = [three(), Object.assign(new FakeCluster(), { earlierWaitUs: 70 * second })];
    servers[1]!.listen();
    const { stop } = recover(healthOf(three()), servers, cluster);
    expect(stop?.sentence).toMatch(/^n2 does not serve again: 2m after /);
    expect(cluster.nowUs).toBe(50 * second);
  });

  it.each([
    ["another port", (server: FakeServer) => server.listen(7000), "n does not listen on port #"],
    ["a forked worker", (server: FakeServer) => server.processes.pop(), "n does not run db # times"],
  ])("has doubts about %s that is missing, and keeps its signature", (_name, lose, cause) => {
    const make = (): FakeServer[] => three([7000, 9100]).map((server) => server.withChild("db"));
    const servers = make();
    lose(servers[2]!);
    const { stop, blamed } = recover(healthOf(make()), servers);
    expect(stop?.data).toMatchObject({ node: "n3", cause });
    expect(blamed).toMatchObject({ id: "n3", isDoubtful: true, hasOtherPort: false });
  });

  it("blames a server that keeps failing during the watch", () => {
    const [servers, cluster] = [three(), new FakeCluster()];
    const { stability } = servers[0]!;
    for (let at = 5; at < 900; at += 5)
      cluster.at(at, () => {
        stability.onExit(cluster.nowUs, { code: 3 }, "failure", true);
        stability.onStart(cluster.nowUs);
      });
    const { stop, blamed } = recover(healthOf(three()), servers, cluster);
    expect(stop?.sentence).toMatch(/^n1 cannot be restarted: it exited \d+ times in a row, last with code 3/);
    expect(blamed).toMatchObject({ isFailing: true, isDoubtful: false });
  });

  it.each([
    [undefined, true],
    ["other", false],
  ])("passes only if the scenario allows it for that role (%s)", (at, passes) => {
    const scenario = { settleUs: 20 * second, allow: [{ code: "server-not-recovered", at } as const] };
    const { stop, warnings } = recover(healthOf(three()), three([]), undefined, { scenario });
    expect([stop === undefined, warnings.length > 0]).toEqual([passes, passes]);
  });

  it("does not require an incidental process, but lets one stand in", () => {
    const server = (...children: boolean[]): FakeServer[] => [
      children.reduce((one, isIncidental) => one.withChild("db", isIncidental), new FakeServer("n")),
    ];
    expect(recover(healthOf(server(true, false)), server(true)).stop).toBeUndefined();
    expect(recover(healthOf(server(true, false)), server()).stop?.sentence).toContain("does not run db 2 times");
  });

  it("requires a port that the run has never opened", () => {
    const { blamed } = recover(healthOf(three([7000, 9100])), three([7000, 9200]));
    expect(blamed?.hasOtherPort === true ? blamed.id : undefined).toBe("n1");
  });
});

describe("the leader's port", () => {
  const cluster = (leader: string, program = "db"): FakeServer[] =>
    ["primary", "replica1", "replica2"].map(
      (id) => new FakeServer(id, id === leader ? [7000, 8000] : [7000], id === "primary" ? "db" : program),
    );
  const afterFailover = (program?: string): FakeServer[] => {
    const servers = cluster("primary", program);
    servers[0]!.listen(7000);
    servers[1]!.listen(7000, 8000);
    return servers;
  };

  it("may move to a server that runs the same program", () => {
    expect(recover(healthOf(cluster("primary")), afterFailover()).stop).toBeUndefined();
  });

  it("may not move to a server that runs another", () => {
    expect(recover(healthOf(cluster("primary", "proxy")), afterFailover("proxy")).blamed?.id).toBe("primary");
  });
});

it("groups servers that have a program in common, also through a third", () => {
  const servers = [
    ["a", "db"],
    ["b", "sh"],
    ["c", "proxy"],
    ["d", "sh"],
  ].map(([id, name]) => new FakeServer(id!, [], name));
  servers[3]!.withChild("db");
  const groups = groupByProgram(servers).map((group) => group.map(({ id }) => id).sort());
  expect(groups.sort()).toEqual([["a", "b", "d"], ["c"]]);
});

it("describes only what lasts for the second half of the watch", () => {
  const [server, cluster] = [new FakeServer("n", [7000, 1]), new FakeCluster()];
  cluster.at(2, () => server.listen(7000, 2));
  cluster.at(8, () => server.listen(7000, 2, 3));
  const { roles, startUs } = healthOf([server], undefined, cluster);
  expect(roles["n"]!.flatMap(({ port }) => port ?? [])).toEqual([7000, 2]);
  expect(startUs).toBe(2 * second);
});

describe("a control run", () => {
  const required = (healthy: Healthy): string[] =>
    Object.keys(healthy.groups["n"]!.counts).filter((name) => /port|sender/.test(name));

  it("drops the processes that end because a server stays away, and keeps the others", () => {
    const healthy = healthOf(three().map((server) => server.withChild("sender").withChild("sender")));
    const cluster = new FakeCluster();
    cluster.gone.add("n1");
    const control = three().map((server) => server.withChild("sender").withChild("sender", true));
    expect(required(confirmedPartOf(healthy, cluster, control, watch))).toEqual(["listen on port 7000", "run sender"]);
  });

  it("drops the ports that fewer or more servers have, but never the one for clients", () => {
    const withPorts = (...ports: number[][]): FakeServer[] => ports.map((own, i) => new FakeServer(`n${i + 1}`, own));
    const healthy = healthOf(withPorts([7000, 1, 4], [7000, 2], [7000, 3]));
    const confirmed = confirmedPartOf(healthy, new FakeCluster(), withPorts([2], [7000, 2], [7000, 3, 4]), watch);
    expect(required(confirmed).sort()).toEqual(["listen on port 3", "listen on port 4", "listen on port 7000"]);
  });
});

it.each([
  ["a quiet cluster", 0, 0, 150],
  ["heartbeats", 100, 0, 3],
  ["heartbeats and a minimum", 100, 60, 60],
  ["a flood that would use up the run's budget", 50_000, 60, 10],
])("limits a watch with %s", (_name, eventsPerSecond, minSeconds, seconds) => {
  const cluster = Object.assign(new FakeCluster(), { eventsPerSecond });
  expect(watchCluster(cluster, { forUs: 150 * second, maxEvents: 300, minUs: minSeconds * second })).toBe(seconds * second);
});
