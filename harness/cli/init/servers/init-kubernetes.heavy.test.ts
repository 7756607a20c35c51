import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { parse } from "yaml";
import { controller, job, object, podSpec } from "../../../hosts/containers/kubernetes/manifests/testing/samples.ts";
import { initKubernetes } from "../kubernetes/init-kubernetes.ts";
import { kubernetesInputsOf } from "../kubernetes/inputs.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "init-kubernetes-"));
  // So that no engine is asked for images.
  vi.stubEnv("PATH", folder);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

function write(name: string, text: string): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function initWith(...objects: object[]): Promise<{ said: string; text: string; scenario: Record<string, unknown> }> {
  write("m.yaml", objects.map((one) => JSON.stringify(one)).join("\n---\n"));
  const { lines, next } = await initKubernetes(kubernetesInputsOf(folder, ["m.yaml"])!, {
    project: folder,
    limitMs: 0,
    progress() {},
  });
  const path = join(folder, "scenarios/pods.yaml");
  const text = existsSync(path) ? readFileSync(path, "utf8") : "";
  return { said: [...lines, ...next].join("\n"), text, scenario: parse(text) };
}

const claim = {
  volumeClaimTemplates: [
    { metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } },
  ],
};
const service = (name: string, app: string, spec: object = {}): object =>
  object("Service", name, { spec: { selector: { app }, ports: [{ port: 80, targetPort: 6379 }], ...spec } });
const redis = { image: "redis:7", volumeMounts: [{ name: "data", mountPath: "/data" }] };

it("keeps the store and its job, names the password, and lists only their images", async () => {
  const env = [{ name: "REDIS_PASSWORD", valueFrom: { secretKeyRef: { name: "auth", key: "password" } } }];
  const containers = [
    { name: "main", ...redis, env },
    { name: "metrics", image: "redis_exporter:1" },
  ];
  const user = (image: string, spec: object): object => podSpec({ image, args: ["db-0.peers.default.svc"] }, spec);
  const { said, text, scenario } = await initWith(
    object("Secret", "auth", { stringData: { password: "correct-horse" } }),
    service("peers", "db", { clusterIP: "None" }),
    controller("StatefulSet", "db", { ...claim, replicas: 2 }, { containers, shareProcessNamespace: true }),
    controller("Deployment", "box", {}, user("box:1", { hostNetwork: true })),
    controller("Job", "seed", {}, user("seed:1", { restartPolicy: "Never" })),
    job("unrelated"),
  );
  expect(scenario).toMatchObject({
    kubernetes: {
      file: ["../m.yaml"],
      ignore: ["Deployment/box", "Job/unrelated", "Container/metrics", "shareProcessNamespace"],
    },
    connect: `redis://:\${REDIS_PASSWORD}@peers`,
    supports: ["persistence", "maintenance"],
    faults: ["tolerated"],
  });
  expect(said.match(/(?<= {2}docker pull ).*/g)).toEqual(["redis:7", "seed:1"]);
  expect(said).toMatch(/left out: box, unrelated.*metrics.*shareProcessNamespace/s);
  expect(said).toMatch(/are a guess, and are not checked.*add failover/);
  expect(said + text).not.toContain("correct-horse");
});

it("goes through the Service of a Deployment, and claims no persistence without a claim", async () => {
  const template = podSpec({ image: "redis:7", args: ["--requirepass", "correct-horse"] });
  const { said, scenario } = await initWith(service("entry", "cache"), controller("Deployment", "cache", {}, template));
  expect(scenario).toMatchObject({ kubernetes: "../m.yaml", connect: `redis://:\${SEEDQUAKE_PASSWORD}@entry:80` });
  expect(scenario).toHaveProperty("supports", ["maintenance"]);
  expect(said).toMatch(/lacks persistence.*set SEEDQUAKE_PASSWORD/s);
});

it("prefers a Sentinel in the store's pod, and names pods whose workload has the name of a ClusterIP", async () => {
  const containers = [
    { name: "main", ...redis, env: [{ name: "REDIS_PASSWORD", value: "correct-horse" }] },
    { name: "sentinel", image: "redis:7", command: ["redis-sentinel"] },
  ];
  const { scenario } = await initWith(
    service("db", "db"),
    controller("StatefulSet", "db", { ...claim, replicas: 2 }, { containers }),
  );
  expect(scenario["connect"]).toBe(`redis+sentinel://:\${REDIS_PASSWORD}@db-0,db-1`);
});

it("passes on the refusal of an operator", async () => {
  const cluster = object("Cluster", "db", { apiVersion: "postgresql.example.io/v1" });
  const { said, text } = await initWith(cluster, controller("Deployment", "manager"));
  expect(said).toMatch(/nothing was written.*Cluster\/db is not supported: it is a custom resource/s);
  expect(text).toBe("");
});

it("tells charts, values and manifests apart by their contents", () => {
  const chart = dirname(write("chart/Chart.yaml", "apiVersion: v2\nname: db"));
  const [beside, own] = [write("values.yaml", "a: 1"), write("ha.yaml", "extra:\n  - apiVersion: v1\n    kind: Secret")];
  const secret = write("k8s/secret.yaml", "# A comment\napiVersion: v1\nkind: Secret");
  expect(kubernetesInputsOf(folder, ["chart"])).toEqual({ chart, values: [beside] });
  expect(kubernetesInputsOf(folder, ["ha.yaml", "chart", "k8s"])).toEqual({ chart, values: [own], file: [dirname(secret)] });
  write("k8s/compose.yaml", "services: {}");
  expect(kubernetesInputsOf(folder, ["k8s"])).toEqual({ file: [secret] });
  expect(kubernetesInputsOf(folder, ["k8s/compose.yaml"])).toBeUndefined();
  expect(() => kubernetesInputsOf(folder, ["chart", "typo.yaml"])).toThrow(/typo.yaml: expected a file of values.*no such file/);
  write("k8s/main.go", "package main");
  expect(kubernetesInputsOf(folder, ["k8s"])).toBeUndefined();
});

it("writes a scenario for the service and for each store, with stand-ins, and keeps a file of the user", async () => {
  const secret = (name: string) => ({ env: [{ name, valueFrom: { secretKeyRef: { name: "made", key: "password" } } }] });
  const web = podSpec({ ...secret("DB_PASSWORD"), readinessProbe: { httpGet: { path: "/up", port: 80 } } });
  const objects = [
    controller("Deployment", "web", {}, web),
    controller("StatefulSet", "db", claim, podSpec({ ...redis, ...secret("REDIS_PASSWORD") })),
    controller("Deployment", "sql", {}, podSpec({ image: "postgres" })),
  ];
  const written = (name: string) => parse(readFileSync(join(folder, "scenarios", name), "utf8"));
  const { said, scenario } = await initWith(...objects);
  expect(scenario["connect"]).toBe(`redis://:\${REDIS_PASSWORD}@db`);
  expect(written("pods-sql.yaml").connect).toBe("postgres://postgres@sql");
  expect(written("http.yaml")).toMatchObject({
    kubernetes: { ignore: ["Secret/made"], unharmed: ["sql"] },
    connect: "http://web/up",
  });
  expect(said).toMatch(/from the readiness probe of web.*uses the database.*Secret made is missing.*fake values for password/s);
  write("scenarios/http.yaml", "mine");
  await initWith(...objects);
  expect(written("http.yaml")).toBe("mine");
});
