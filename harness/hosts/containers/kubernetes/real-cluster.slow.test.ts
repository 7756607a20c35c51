/** Compares the reader and the control plane with the real API server and controller manager. The test plays the kubelet of both. */

import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { controller, job, object, podSpec, read } from "./manifests/testing/samples.ts";
import { FakeCluster, service, statefulSet } from "./testing/fake-cluster.ts";
import { missingPrograms, RealCluster } from "./testing/real-cluster.ts";
import { updates } from "./testing/updates.ts";

interface ApiObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly generation: number;
    readonly deletionTimestamp?: string;
    readonly annotations?: object;
  };
  readonly spec: object;
  readonly status: Readonly<Record<string, unknown>>;
  readonly endpoints: readonly { targetRef: { name: string }; addresses: string[]; conditions: Record<string, boolean> }[] | null;
}

const changedTemplate = { spec: { template: { metadata: { annotations: { version: "2" } } } } };
const missing = missingPrograms();
const patiently = { timeout: 60_000, interval: 50 };
let real: RealCluster;
let namespaces = 0;

beforeAll(async () => {
  if (missing.length > 0) return;
  real = new RealCluster();
  await real.start();
  await real.call("POST", "/api/v1/nodes", object("Node", "node"));
}, 180_000);
afterAll(() => real?.stop());
beforeEach(({ skip }) => skip(missing.length > 0, `needs ${missing.join(", ")}; conda-forge has kubernetes-server and etcd`));

function pathOf(namespace: string, { apiVersion, kind }: Pick<ApiObject, "apiVersion" | "kind">): string {
  return `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}/namespaces/${namespace}/${kind.toLowerCase()}s`;
}

/** The StatefulSet "db" in both clusters. After each step, both must have the same pods. */
class Twins {
  readonly ours: FakeCluster;
  private readonly namespace = `test-${++namespaces}`;
  private readonly objects: readonly object[];
  private readonly podsPath = pathOf(this.namespace, { apiVersion: "v1", kind: "Pod" });
  private readonly setPath = `${pathOf(this.namespace, { apiVersion: "apps/v1", kind: "StatefulSet" })}/db`;
  private syncs = 100;

  constructor(spec: object = {}, services: readonly object[] = []) {
    this.objects = [statefulSet("db", spec), ...services];
    this.ours = new FakeCluster(this.objects);
  }

  async create(): Promise<string[]> {
    await real.call("POST", "/api/v1/namespaces", object("Namespace", this.namespace));
    for (const one of this.objects) {
      // Only a pod on a node has a grace period.
      const placed = JSON.parse(JSON.stringify(one).replace('"containers":', '"nodeName":"node","containers":'));
      await real.call("POST", pathOf(this.namespace, placed), placed);
    }
    return this.compare();
  }

  async start(): Promise<this> {
    await this.create();
    for (const node of this.ours.nodes) await this.setReady(node);
    return this;
  }

  /** `seconds`: how long it has been so. */
  async setReady(node: string, isReady = true, seconds = 1): Promise<string[]> {
    const podIP = this.ours.setReady(node, isReady).wait(seconds).addressOf(node);
    const lastTransitionTime = new Date(Date.now() - 1_000 * seconds).toISOString();
    const conditions = [{ type: "Ready", status: isReady ? "True" : "False", lastTransitionTime }];
    const status = { phase: "Running", podIP, podIPs: [{ ip: podIP }], conditions };
    await real.call("PATCH", `${this.podsPath}/${node}/status`, { status });
    return this.compare();
  }

  async terminate(node: string): Promise<string[]> {
    this.ours.terminate(node);
    await real.call("DELETE", `${this.podsPath}/${node}`);
    return this.compare();
  }

  async remove(...nodes: string[]): Promise<string[]> {
    for (const node of nodes) {
      this.ours.remove(node);
      await real.call("DELETE", `${this.podsPath}/${node}?gracePeriodSeconds=0`);
    }
    return this.compare();
  }

  async changeTemplate(): Promise<void> {
    this.ours.rollOut();
    await real.call("PATCH", this.setPath, changedTemplate);
    await this.compare();
  }

  async terminating(): Promise<string[]> {
    return (await this.list(this.podsPath)).flatMap(({ metadata }) => (metadata.deletionTimestamp ? metadata.name : []));
  }

  async compareEndpoints(name: string): Promise<void> {
    const { endpoints } = this.ours.wait(1).plane.addressing;
    const ready = endpoints.readyOf(this.ours.serviceNamed(name));
    const expected = this.ours.nodes
      .flatMap((node) => endpoints.of(node) ?? [])
      .map((one) => [
        one.node,
        [[one.address], { ready: ready.includes(one), serving: one.isServing, terminating: one.isTerminating }],
      ]);
    const path = pathOf(this.namespace, { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice" });
    const found = async (): Promise<object> => {
      const slices = await this.list(`${path}?labelSelector=kubernetes.io/service-name=${name}`);
      const all = slices.flatMap((slice) => slice.endpoints ?? []);
      return Object.fromEntries(all.map(({ targetRef, addresses, conditions }) => [targetRef.name, [addresses, conditions]]));
    };
    await expect.poll(found, patiently).toEqual(Object.fromEntries(expected));
  }

  private async list(path: string): Promise<ApiObject[]> {
    return (await real.call<{ items: ApiObject[] }>("GET", path)).items;
  }

  /** To show that the controller creates no further pod, it must have seen the pods and then a later change of the StatefulSet. */
  private async compare(): Promise<string[]> {
    const { pods } = this.ours.reconcile();
    const names = async (): Promise<string[]> => (await this.list(this.podsPath)).map(({ metadata }) => metadata.name);
    await expect.poll(names, patiently).toEqual(pods);
    const { metadata } = await real.call<ApiObject>("PATCH", this.setPath, { spec: { revisionHistoryLimit: ++this.syncs } });
    const readyReplicas = (await this.list(this.podsPath)).filter(({ status }) =>
      JSON.stringify(status).includes('"True"'),
    ).length;
    const status = async (): Promise<object> => ({
      readyReplicas: 0,
      ...(await real.call<ApiObject>("GET", this.setPath)).status,
    });
    await expect
      .poll(status, patiently)
      .toMatchObject({ observedGeneration: metadata.generation, replicas: pods.length, readyReplicas });
    expect(await names()).toEqual(pods);
    await expect.poll(() => this.terminating(), patiently).toEqual(this.ours.terminating);
    return pods;
  }
}

it("has the defaults that the API server fills in", async () => {
  const volumes = [
    { name: "a", configMap: { name: "files" } },
    { name: "b", secret: { secretName: "files" } },
    { name: "c", projected: { sources: [{ configMap: { name: "files" } }] } },
    { name: "d", downwardAPI: { items: [{ path: "name", fieldRef: { fieldPath: "metadata.name" } }] } },
  ];
  const container = {
    ports: [{ name: "sql", containerPort: 6000 }],
    startupProbe: { grpc: { port: 1 } },
    readinessProbe: { httpGet: { port: "sql" } },
    livenessProbe: { exec: { command: ["true"] }, periodSeconds: 0, timeoutSeconds: 0, failureThreshold: 0, successThreshold: 0 },
    lifecycle: { preStop: { httpGet: { port: 1 } } },
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
  };
  const written = [
    controller("StatefulSet", "db", { serviceName: "db" }, podSpec(container, { volumes })),
    controller("Deployment", "web", { replicas: 5 }),
    job("migrate", {}, { selector: undefined }),
    object("Pod", "single", { spec: podSpec() }),
    service("db", {
      ports: [
        { name: "a", port: 80 },
        { name: "b", port: 81, targetPort: "sql" },
      ],
    }),
  ] as ApiObject[];
  const filled: object[] = [];
  for (const one of written) {
    const { spec } = await real.call<ApiObject>("POST", `${pathOf("default", one)}?dryRun=All`, one);
    filled.push({ ...one, spec });
  }
  function modelOf(objects: readonly object[]): unknown {
    const files = [object("ConfigMap", "files", { data: { f: "" } }), object("Secret", "files", { data: { f: "" } })];
    const { workloads, services } = read([...objects, ...files]);
    const comparable = (key: string, value: unknown): unknown =>
      key === "revision" || key === "address" ? undefined : value instanceof Map ? [...value] : value;
    return JSON.parse(JSON.stringify({ workloads, services }, comparable));
  }
  for (const field of ["periodSeconds", "terminationGracePeriodSeconds", "podManagementPolicy", "defaultMode", "backoffLimit"])
    expect(JSON.stringify(filled)).toMatch(new RegExp(`"${field}":["1-9]`));
  expect(modelOf(written)).toEqual(modelOf(filled));
});

it("creates and replaces pods in order", async () => {
  const twins = new Twins();
  expect(await twins.create()).toEqual(["db-0"]);
  for (const node of twins.ours.nodes) await twins.setReady(node);
  await twins.setReady("db-0", false);
  expect(await twins.remove("db-2")).toEqual(["db-0", "db-1"]);
  expect(await twins.setReady("db-0")).toHaveLength(3);
  await twins.terminate("db-0");
  expect(await twins.remove("db-1")).toEqual(["db-0", "db-2"]);
  expect(await twins.remove("db-0")).toEqual(["db-0", "db-2"]);
  expect(await twins.setReady("db-0")).toHaveLength(3);
});

it("creates and replaces pods at once with Parallel", async () => {
  const twins = new Twins({ podManagementPolicy: "Parallel" });
  expect(await twins.create()).toHaveLength(3);
  expect(await twins.remove("db-1", "db-2")).toHaveLength(3);
});

it("waits for minReadySeconds", async () => {
  const twins = new Twins({ minReadySeconds: 3_600 });
  await twins.create();
  expect(await twins.setReady("db-0", true, 1_800)).toEqual(["db-0"]);
  expect(await twins.setReady("db-0", true, 3_700)).toEqual(["db-0", "db-1"]);
});

it.each([
  [{}, "db-2 db-1 db-0"],
  [{ podManagementPolicy: "Parallel" }, "db-2 db-1 db-0"],
  [{ updateStrategy: { rollingUpdate: { partition: 1 } } }, "db-2 db-1"],
  [{ updateStrategy: { type: "OnDelete" } }, ""],
])("rolls out a StatefulSet with %j", async (spec, expected) => {
  const twins = await new Twins(spec).start();
  await twins.changeTemplate();
  const order: string[] = [];
  while (twins.ours.terminating.length > 0) {
    order.push(...twins.ours.terminating);
    await twins.remove(order.at(-1)!);
    await twins.setReady(order.at(-1)!);
  }
  expect(order.join(" ")).toBe(expected);
});

it.each([
  ["OrderedReady", []],
  ["Parallel", ["db-2"]],
])("begins a rollout beside an unready pod only without order: %s", async (podManagementPolicy, deleted) => {
  const twins = await new Twins({ podManagementPolicy }).start();
  await twins.setReady("db-0", false);
  await twins.changeTemplate();
  expect(await twins.terminating()).toEqual(deleted);
});

it.each([
  [1, {}],
  [5, {}],
  [2, { rollingUpdate: { maxSurge: 0, maxUnavailable: "10%" } }],
  [4, { rollingUpdate: { maxSurge: 1, maxUnavailable: 2 } }],
  [3, { rollingUpdate: { maxSurge: "100%", maxUnavailable: 0 } }],
  [2, { type: "Recreate" }],
])("rolls out a Deployment of %i with %j", async (replicas, strategy) => {
  const namespace = `test-${++namespaces}`;
  const deployment = controller("Deployment", "web", { replicas, strategy }, podSpec({}, { nodeName: "node" })) as ApiObject;
  const podsPath = pathOf(namespace, { apiVersion: "v1", kind: "Pod" });
  const ours = new FakeCluster([deployment]).startAll();
  const list = async (): Promise<ApiObject[]> => (await real.call<{ items: ApiObject[] }>("GET", podsPath)).items;
  function stateOf({ metadata, status }: ApiObject): string {
    if (metadata.deletionTimestamp !== undefined) return "terminating";
    if (metadata.annotations === undefined) return "old";
    return JSON.stringify(status).includes('"True"') ? "new" : "starting";
  }
  const ready = { status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } };
  await real.call("POST", "/api/v1/namespaces", object("Namespace", namespace));
  await real.call("POST", pathOf(namespace, deployment), deployment);
  await expect.poll(list, patiently).toHaveLength(replicas);
  for (const { metadata } of await list()) await real.call("PATCH", `${podsPath}/${metadata.name}/status`, ready);
  const path = `${pathOf(namespace, deployment)}/web`;
  await expect.poll(() => real.call("GET", path), patiently).toMatchObject({ status: { availableReplicas: replicas } });
  await real.call("PATCH", path, changedTemplate);
  const replaced = ours.rollOut();
  function statesAt(node: string): string[] {
    const { predecessor, isTerminating, readySinceUs } = ours.plane.slotOf(node);
    if (!replaced.includes(node)) return [isTerminating ? "terminating" : "old"];
    const own = readySinceUs === undefined ? "starting" : "new";
    return predecessor === undefined ? [own] : [own, predecessor.isDeleted ? "terminating" : "old"];
  }
  // In each step, one new pod gets ready, or else one old pod ends.
  for (let step = 0; step < 2 * replicas; step++) {
    const states = ours.wait(1).reconcile().pods.flatMap(statesAt).sort();
    await expect.poll(async () => (await list()).map(stateOf).sort(), patiently).toEqual(states);
    const state = states.includes("starting") ? "starting" : "terminating";
    const node = ours.pods.find((one) => statesAt(one).includes(state))!;
    const pod = `${podsPath}/${(await list()).find((one) => stateOf(one) === state)!.metadata.name}`;
    if (state === "starting") ours.setReady(node);
    else ours.remove(node);
    await (state === "starting"
      ? real.call("PATCH", `${pod}/status`, ready)
      : real.call("DELETE", `${pod}?gracePeriodSeconds=0`));
  }
  expect(ours.wait(1).plane.controllers.progressUs).toBeUndefined();
});

it("has the conditions of EndpointSlices", async () => {
  const services = [service("db"), service("peers", { clusterIP: "None", publishNotReadyAddresses: true })];
  const twins = await new Twins({}, services).start();
  const steps = [
    () => twins.setReady("db-0", false),
    () => twins.terminate("db-1"),
    () => twins.terminate("db-0"),
    () => twins.remove("db-1"),
  ];
  for (const step of steps) {
    await step();
    for (const name of ["db", "peers"]) await twins.compareEndpoints(name);
  }
});

it.each(updates)("refuses the same updates as the reader: %s", async (field, before, after) => {
  const namespace = `test-${++namespaces}`;
  const path = pathOf(namespace, before as ApiObject);
  await real.call("POST", "/api/v1/namespaces", object("Namespace", namespace));
  const { metadata } = await real.call<ApiObject>("POST", path, before);
  const result = await real.call("PATCH", `${path}/${metadata.name}`, after).then(() => "accepted", String);
  expect(result).toMatch(field === undefined ? /^accepted$/ : /immutable|Forbidden/);
});
