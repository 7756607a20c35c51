/** An upgrade whose new pods wait for a migration. */

import { expect, it } from "vitest";
import { composeProject } from "../common/testing/compose-project.ts";
import { controller, object, podSpec } from "./manifests/testing/samples.ts";

const { write, seedquake } = composeProject();

const shell = (lines: string): object => ({ image: "shell", command: ["sh", "-c", lines.replaceAll("$", () => "$$")] });
const service = (name: string): object => object("Service", name, { spec: { selector: { app: name }, ports: [{ port: 80 }] } });

/** The database keeps each line that it gets, and responds with all of them. Only version 2 needs a migration. */
function version(number: number, hook: string, migration: string): object {
  const db = shell("touch /tmp/rows; nc -ll -p 80 -e sh -c 'head -1 >> /tmp/rows; cat /tmp/rows'");
  const wait = number === 1 ? "" : "until echo | nc db 80 | grep -q migrated; do sleep 5; done;";
  const web = {
    ...shell(`${wait} trap exit TERM; touch /tmp/index.html; httpd -f -h /tmp & wait`),
    readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 },
  };
  const annotations = { "helm.sh/hook": `post-install,${hook}` };
  const job = controller(
    "Job",
    "migrate",
    { backoffLimit: 1 },
    podSpec(shell(number === 1 ? "true" : migration), { restartPolicy: "Never" }),
    {
      annotations,
    },
  );
  const check = controller("Job", "check", {}, podSpec(shell("true"), { restartPolicy: "Never" }), {
    annotations: { "helm.sh/hook": "pre-upgrade" },
  });
  const items = [controller("Deployment", "db", {}, podSpec(db)), controller("Deployment", "web", {}, podSpec(web))];
  return { kind: "List", items: [...items, service("db"), service("web"), job, check] };
}

const migrate = "until echo migrated | nc db 80; do sleep 1; done";

function run(hook: string, migration: string, ignore: string[] = [], scenario: object = {}) {
  for (const number of [1, 2]) write(`v${number}.json`, JSON.stringify(version(number, hook, migration)));
  const keys = {
    kubernetes: { file: "./v2.json", ignore },
    old: { kubernetes: { file: "./v1.json", ignore } },
    images: ["./images.tar"],
    connect: "http://web/",
    workload: { requests: { operations: 30, within: "150s" } },
    faults: [{ upgrade: "web", at: "1s" }],
  };
  write("s.yaml", JSON.stringify({ ...keys, runs: 1, ...scenario }));
  return seedquake();
}

it.each([
  ["pre-upgrade", migrate],
  ["post-upgrade", `sleep 100; ${migrate}`],
])("runs a %s hook, and lets the pods wait for it", async (hook, migration) => {
  const { status, said } = await run(hook, migration);
  expect(status, said).toBe(0);
});

/** Each version waits for the migration of its own Job, and has an autoscaler with another minimum. */
function namedVersion(number: number): object {
  const migration = `until echo v${number} | nc db 80; do sleep 1; done`;
  const db = shell("touch /tmp/rows; nc -ll -p 80 -e sh -c 'head -1 >> /tmp/rows; cat /tmp/rows'");
  const wait = `until echo | nc db 80 | grep -q v${number}; do sleep 5; done`;
  const web = {
    ...shell(`${wait}; trap exit TERM; touch /tmp/index.html; httpd -f -h /tmp & wait`),
    readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 },
  };
  const spec = { scaleTargetRef: { kind: "Deployment", name: "web" }, minReplicas: number };
  const items = [
    controller("Deployment", "db", {}, podSpec(db)),
    controller("Deployment", "web", {}, podSpec(web)),
    controller("Job", `migrate-${number}`, {}, podSpec(shell(migration), { restartPolicy: "Never" })),
    object("HorizontalPodAutoscaler", "web", { apiVersion: "autoscaling/v2", spec }),
  ];
  return { kind: "List", items: [...items, service("db"), service("web")] };
}

it("runs a Job that is named after its version, although the autoscaler changes too", async () => {
  write("old.json", JSON.stringify(namedVersion(1)));
  write("new.json", JSON.stringify(namedVersion(2)));
  const faults = [{ upgrade: "all", at: "1s", rollback: true }];
  const { status, said } = await run("test", "", [], { kubernetes: "./new.json", old: { kubernetes: "./old.json" }, faults });
  expect(said).toContain("not tested: the change of the autoscaler of web");
  expect(status, said).toBe(0);
});

/** The web server exits unless the database has exactly these lines, each from a Job of its own. */
function withJobs(expected: string, jobs: Readonly<Record<string, object>>): object {
  const db = shell("touch /tmp/rows; nc -ll -p 80 -e sh -c 'head -1 >> /tmp/rows; cat /tmp/rows'");
  const web = {
    ...shell(`until test "$(echo $(echo | nc db 80))" = "${expected}"; do sleep 5; done
      trap exit TERM; touch /tmp/index.html; httpd -f -h /tmp & wait`),
    readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 },
  };
  const own = Object.entries(jobs).map(([name, annotations]) => {
    const spec = podSpec(shell(`until echo ${name} | nc db 80; do sleep 1; done`), { restartPolicy: "Never" });
    return controller("Job", name, {}, spec, { annotations });
  });
  const early = { annotations: { "helm.sh/hook": "pre-install", "helm.sh/hook-weight": "-1" } };
  const items = [controller("Deployment", "db", {}, podSpec(db), early), controller("Deployment", "web", {}, podSpec(web))];
  return { kind: "List", items: [...items, service("db"), service("web"), ...own] };
}

const before = { "helm.sh/hook": "pre-install,pre-upgrade" };

it.each([
  ["adds a Job", withJobs("", {}), withJobs("fill", { fill: {} })],
  ["adds a hook", withJobs("", {}), withJobs("fill", { fill: before })],
  ["removes a hook", withJobs("seed", { seed: before }), withJobs("seed", {})],
])("runs an upgrade that %s", async (_name, old, current) => {
  write("old.json", JSON.stringify(old));
  write("new.json", JSON.stringify(current));
  const { status, said } = await run("test", "", [], {
    kubernetes: "./new.json",
    old: { kubernetes: "./old.json" },
    faults: [{ upgrade: "all", at: "1s" }],
  });
  expect(status, said).toBe(0);
});

it("blames a version that cannot start after a Job that only the old one has", async () => {
  write("old.json", JSON.stringify(withJobs("seed", { seed: before })));
  write("new.json", JSON.stringify(withJobs("fill", { fill: {} })));
  const keys = { kubernetes: "./new.json", old: { kubernetes: "./old.json" }, faults: [{ upgrade: "all", at: "1s" }] };
  const { status, said } = await run("test", "", [], keys);
  expect(said).toMatch(/web-0 was not ready \d+ s after it started with the new version/);
  expect(status, said).toBe(1);
});

it("runs a hook again after a rollback, and has no verdict if it fails", async () => {
  const faults = [{ upgrade: "web", at: "1s", rollback: true, again: true }];
  const { status, said } = await run("pre-upgrade", `if echo | nc db 80 | grep -q migrated; then exit 7; fi; ${migrate}`, [], {
    faults,
  });
  expect(said).toMatch(/the Job migrate of the upgrade has reached its backoffLimit: its container main exits with code 7/);
  expect(status, said).toBe(3);
});

it("has no verdict if the pods may wait for a Job that is left out, and blames them otherwise", async () => {
  const ignored = await run("test", migrate, ["Job/check"]);
  expect(ignored.said).toContain("web-0 never got ready, and may wait for what is not simulated: Job/check");
  expect(ignored.status, ignored.said).toBe(3);
  const useless = await run("test", migrate);
  expect(useless.said).toMatch(/web-0 was not ready \d+ s after it started with the new version/);
  expect(useless.status, useless.said).toBe(1);
});

it("names such a Job in an installation too", async () => {
  const { status, said } = await run("test", migrate, ["Job/migrate"], { old: undefined, faults: [] });
  expect(said).toContain("may wait for what is not simulated: Job/migrate");
  expect(status, said).toBe(3);
});
