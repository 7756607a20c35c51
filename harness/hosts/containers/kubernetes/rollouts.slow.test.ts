/** Rollouts and upgrades of a web server, as its clients see them. */

import { expect, it } from "vitest";
import { composeProject, report } from "../common/testing/compose-project.ts";
import { controller, object } from "./manifests/testing/samples.ts";

const { read, write, seedquake, textOf } = composeProject();

/** Writes NAME.ts, an app whose pods run `lines` before they serve. `claim`: the names of a volume and of its claim. */
function app(name: string, lines: string, spec: object = {}, claim?: readonly [string, string]): string {
  const script = `trap exit TERM; ${lines}; nc -ll -p 80 -e sh -c 'read r; printf "HTTP/1.0 200 OK\\r\\n\\r\\n"; sleep 0.01' & wait`;
  const main = {
    name: "main",
    image: "shell",
    command: ["sh", "-c", script.replaceAll("$", () => "$$")],
    readinessProbe: { exec: { command: ["true"] }, initialDelaySeconds: 5 },
    lifecycle: { preStop: { sleep: { seconds: 3 } } },
    volumeMounts: [{ name: claim?.[0] ?? "data", mountPath: "/data" }],
  };
  const volumes = [{ name: claim?.[0] ?? "data", persistentVolumeClaim: claim && { claimName: claim[1] } }];
  const items = [
    controller("Deployment", "web", spec, { containers: [main], volumes }),
    object("Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } }),
    claim && object("PersistentVolumeClaim", claim[1], { spec: {} }),
  ];
  write(`${name}.json`, JSON.stringify({ kind: "List", items }));
  write(
    `${name}.ts`,
    `import { defineApp } from "seedquake/app";
    export default defineApp({ kubernetes: "./${name}.json", images: ["./images.tar"],
      operate: async (_op, { signal }) => void (await fetch("http://web/", { signal })) });`,
  );
  return `./${name}.ts`;
}

function run(scenario: object, options = "") {
  const workload = { requests: { operations: 30, within: "10s" } };
  write("s.yaml", JSON.stringify({ workload, runs: 1, start: "warm", ...scenario }));
  return seedquake(`run s.yaml --workers 1 --shrink none${options}`);
}

const faults = [{ upgrade: "web", at: "1s" }];

it("upgrades and rolls back with a surge, and fails no request", async () => {
  const versions = { app: app("new", ": 2", { replicas: 2 }), old: { app: app("old", ": 1", { replicas: 2 }) } };
  const { status, said } = await run({ ...versions, faults: [{ ...faults[0], rollback: true }] }, " --verbose");
  expect(said).toMatch(/100% of|30 of 30/);
  expect(status, said).toBe(0);
});

it("says that an upgrade has replaced nothing", async () => {
  const { status, said } = await run({ app: app("new", ": 1"), old: { app: app("old", ": 1") }, faults });
  expect(said).toMatch(/not tested:.*a rollout/s);
  expect(status, said).toBe(0);
});

it.each([
  ["renamed", "first", /web-0 was not ready \d+ s after it started with the new version/],
  ["data", "second", /✓ as expected/],
])("knows a claim by its name, with the volume %s and the claim %s", async (volume, claim, expected) => {
  const old = { app: app("old", "touch /data/old", {}, ["data", "first"]) };
  const { said } = await run({ app: app("new", "test ! -e /data/old || exit 0", {}, [volume, claim]), old, faults });
  expect(said).toMatch(expected);
  expect(said).not.toContain("fsGroup");
});

it("repeats the rollout of the table from its counterexample", async () => {
  // Only the power cut, which follows the rollout, keeps the emptyDir.
  const lines = `test ! -e /data/seen || ${report("rebooted")}; touch /data/seen; sync`;
  const web = app("new", lines, { replicas: 2, strategy: { type: "Recreate" } });
  await run({ app: web, supports: ["persistence"], faults: ["tolerated"] }, " --seed 2 --out first");
  await seedquake("replay first/s-2/counterexample.yaml --out again");
  const linesOf = (text: string): string[] => [...new Set(text.match(/"vt":[^}]*"msg":"rolling-restart/g))];
  const first = linesOf(textOf("first"));
  expect(first).toHaveLength(2);
  expect(linesOf(textOf("again"))).toEqual(first);
});

it("runs the pods of an autoscaler, also in a counterexample of an earlier format that lacks them", async () => {
  const web = app("new", report("started"));
  const { items } = JSON.parse(read("new.json"));
  const spec = { scaleTargetRef: { kind: "Deployment", name: "web" }, minReplicas: 3 };
  const autoscaler = object("HorizontalPodAutoscaler", "web", { apiVersion: "autoscaling/v2", spec });
  write("new.json", JSON.stringify({ kind: "List", items: [...items, autoscaler] }));
  await run({ app: web, faults: [] }, " --out scaled");
  const saved = read("scaled/s-1/counterexample.yaml");
  expect(saved).toContain("nodes: [web-0, web-1, web-2]");
  const calm = saved.replace(/^faults:\n(?: {2}- .*\n)*/m, "faults: []\n");
  write("earlier.yaml", calm.replace(/^format: \d+/m, "format: 9").replace(", web-1, web-2]", "]"));
  const { status, said } = await seedquake("replay earlier.yaml");
  expect([status, said]).toEqual([1, expect.stringContaining('"started"')]);
});
