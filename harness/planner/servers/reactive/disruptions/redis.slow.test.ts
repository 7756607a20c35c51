/** The verdicts of the standard disruptions on the installed Redis. */

import { describe, expect, it } from "vitest";
import { composeProject } from "../../../../hosts/containers/common/testing/compose-project.ts";
import { installedFiles, shellFiles } from "../../../../hosts/images/testing/build.ts";

const layers = () => [shellFiles(), installedFiles(["redis-server"]), [{ name: "data", type: "directory" as const }]];
const { write, seedquake } = composeProject(() => [{ name: "redis:7", layers: layers(), settings: { WorkingDir: "/data" } }]);

const shell = (script: string) => ({ image: "redis:7", command: ["sh", "-c", script] });
const redis = (options = "") => shell(`exec redis-server --protected-mode no --hz 1 --repl-diskless-sync-delay 0 ${options}`);
const compose = (services: object) => ({ compose: `./${write("compose.yaml", JSON.stringify({ name: "test", services }))}` });

function run(scenario: object, seeds: string) {
  const common = { images: ["./images.tar"], faults: ["tolerated"], check: ["replicas-agree", "invariants"], settle: "10s" };
  write("s.yaml", JSON.stringify({ ...common, ...scenario }));
  return seedquake(`run s.yaml --workers 1 --shrink none ${seeds}`);
}

describe("a primary that stays down", () => {
  const pair = (priority = 0) => ({ a: redis(), b: redis(`--replicaof a 6379 --replica-priority ${priority}`) });
  const settings = ["resolve-hostnames yes", "monitor m a 6379 1", "down-after-milliseconds m 2000"];
  const sentinel = shell(
    `sleep 2; printf 'sentinel %s\\n' '${settings.join("' '")}' >s.conf; exec redis-server s.conf --sentinel`,
  );
  const lose = (system: object, url: string, seeds = "--runs 1 --seed 2") =>
    run({ ...system, connect: `${url}?wait=off`, supports: ["failover"] }, seeds);

  function manifests() {
    const objects = Object.entries(pair()).flatMap(([name, container]) => {
      const labels = { app: name };
      const template = { metadata: { labels }, spec: { containers: [{ name, ...container }] } };
      const spec = { serviceName: name, selector: { matchLabels: labels }, template };
      return [
        { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: `redis-${name}` }, spec },
        { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector: labels, ports: [{ port: 6379 }] } },
      ];
    });
    return { kubernetes: `./${write("manifests.yaml", objects.map((one) => JSON.stringify(one)).join("\n---\n"))}` };
  }

  async function expectFailure(system: object, url: string) {
    const { status, said } = await lose(system, url);
    expect(said).toMatch(/primary stays down never.*liveness/);
    expect(status).toBe(1);
  }

  it("must be replaced in a list of servers", () => expectFailure(compose(pair()), "redis://a,b"));

  it("must be replaced by Sentinel", () => expectFailure(compose({ ...pair(), sentinel }), "redis+sentinel://sentinel/m"));

  it("must be replaced behind a proxy", () =>
    expectFailure(compose({ ...pair(), proxy: shell("exec nc -ll -p 6379 -e nc a 6379") }), "redis://proxy"));

  it("must be replaced behind a Service", () => expectFailure(manifests(), "redis://a"));

  it("is replaced by a Sentinel that may promote the replica", async () => {
    const { status, said } = await lose(compose({ ...pair(100), sentinel }), "redis+sentinel://sentinel/m", "--runs 2");
    expect(said).toMatch(/primary stays down [\d.]+ s/);
    expect(status).toBe(0);
  });

  it("loses writes if it returns as Sentinel begins the failover", async () => {
    const durable = "--appendonly yes --appendfsync always";
    const server = (line: string) =>
      shell(
        `[ -e r.conf ] || echo ${line} >r.conf; exec redis-server r.conf --protected-mode no --repl-diskless-sync-delay 0 ${durable}`,
      );
    const system = compose({ a: server(""), b: server("replicaof a 6379"), sentinel });
    const keys = { connect: "redis+sentinel://sentinel/m?wait=off", supports: ["persistence", "failover"] };
    const { said } = await run({ ...system, ...keys }, "--runs 1");
    expect(said).toMatch(/killed and restarts [\d.]+ s 0 of/);
    expect(said).toMatch(/returns during failover [\d.]+ s [1-9]\d+ of \d+ \([\d.]+ s of writes\)/);
  });

  it("is spared if `connect` names no other server, which is inconclusive", async () => {
    const { status, said } = await lose(compose(pair()), "redis://a", "--runs 2");
    expect(said).toMatch(/not tested: `failover`, because clients cannot follow a takeover.* Add b to its hosts/);
    expect([status, said]).toEqual([3, expect.stringContaining("{ code: claim-not-tested, at: failover }")]);
  });
});

it.each([
  ["everysec", 1, /lost-writes was \d+ in the row "server loses power"/],
  ["always", 0, /loses power [\d.]+ s 0 of/],
])("the power cut shows what `appendfsync %s` loses", async (policy, exitStatus, text) => {
  const system = compose({ db: redis(`--appendonly yes --appendfsync ${policy}`) });
  const keys = { connect: "redis://db?wait=off", supports: ["persistence"], limits: { "lost-writes": 0 } };
  const { status, said } = await run({ ...system, ...keys }, "--runs 1");
  expect(said).toMatch(text);
  expect(status).toBe(exitStatus);
});

it("counts lost writes under the workload key-value", async () => {
  const system = compose({ db: redis("--appendonly yes --appendfsync no") });
  const workload = { "key-value": { operations: 40, within: "1s" } };
  const keys = { connect: "redis://db?wait=off", supports: ["persistence"], workload, check: ["linearizable"] };
  const { status, said } = await run({ ...system, ...keys, limits: { "lost-writes": 0 } }, "--runs 1");
  expect(said).toMatch(/stops and starts [\d.]+ s 0 of [1-9].* loses power [\d.]+ s [1-9]\d* of/);
  expect(status).toBe(1);
});
