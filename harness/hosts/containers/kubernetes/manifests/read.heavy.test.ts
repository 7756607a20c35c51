/** What the reader makes of files, workloads, Services and Secrets, and what it refuses. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { Secrets } from "../../../../text/secrets.ts";
import { readManifests } from "./read.ts";
import { controller, firstContainerOf, identity, job, object, pod, podSpec, podsOf, read, store } from "./testing/samples.ts";

function folderWith(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-manifests-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, contents] of Object.entries(files)) writeFileSync(join(folder, name), contents);
  return folder;
}

describe("files", () => {
  const podWith = (fields: string): string =>
    `{ apiVersion: v1, kind: Pod, metadata: { name: p }, spec: { containers: [{ name: a, image: a, ${fields} }] } }`;

  it("are YAML 1.1 as Go reads it", () => {
    const container = firstContainerOf(
      read(
        podWith("args: [., e1, 2024-01-01, 1:30, null], stdin: yes, ports: [{ containerPort: 010 }, { containerPort: 0o11 }]"),
      ),
    );
    expect(container.invocationIn(identity).args).toEqual([".", "e1", "2024-01-01", "1:30", ""]);
    expect(container).toMatchObject({ hasInput: true, ports: [8, 9] });
  });

  it("may have lists, empty documents, nulls, merges and repeated keys", () => {
    const text = `---\n# nothing\n---\nkind: List\nitems:\n- ${podWith("env: null, <<: { workingDir: /w }, image: b")}\n---\n`;
    expect(firstContainerOf(read(text))).toMatchObject({ image: "b", directory: "/w", place: "m.yaml:6" });
  });

  it("may be in a folder, in JSON, and in UTF-16 with CRLF", () => {
    const utf16 = Buffer.from(`\ufeff${store.replaceAll("\n", "\r\n")}`, "utf16le");
    const folder = folderWith({ "a.yml": utf16, "b.json": JSON.stringify(pod(), null, "\t"), "README.md": "# no" });
    expect(readManifests({ file: [folder] }).hash).toBe(read(`${store}---\n${JSON.stringify(pod())}`).hash);
  });

  it("are read once, unless a fresh read is requested", () => {
    const file = join(folderWith({ "m.yaml": store }), "m.yaml");
    expect(podsOf(readManifests({ file: [file] }))).toHaveLength(2);
    writeFileSync(file, store.replace("replicas: 2", "replicas: 3"));
    expect(podsOf(readManifests({ file: [file] }))).toHaveLength(2);
    expect(podsOf(readManifests({ file: [file] }, undefined, true))).toHaveLength(3);
  });

  it("must exist, and be no chart", () => {
    const folder = folderWith({ "Chart.yaml": "" });
    expect(() => readManifests({ file: [folder] })).toThrow("is a Helm chart");
    expect(() => readManifests({ file: [join(folder, "none")] })).toThrow(/there is no file or folder .*none/);
    expect(() => readManifests({ chart: "oci://registry.example/chart" })).toThrow("seedquake downloads nothing");
  });
});

describe("workloads", () => {
  it("have the names, labels and claims that a StatefulSet gives", () => {
    const selector = { "statefulset.kubernetes.io/pod-name": "db-6", "apps.kubernetes.io/pod-index": "6" };
    const service = object("Service", "one", { spec: { selector, ports: [{ port: 1 }] } });
    const manifests = read(
      `${store.replace("replicas: 2", "replicas: 2\n  ordinals: { start: 5 }")}---\n${JSON.stringify(service)}`,
    );
    expect(manifests.workloads[0]).toMatchObject({ kind: "StatefulSet", name: "db", isOrdered: true });
    expect(podsOf(manifests).map((one) => [one.node, one.hostname, one.subdomain, one.volumes.get("data")?.kind])).toEqual([
      ["db-5", "db-5", "db", "claim"],
      ["db-6", "db-6", "db", "claim"],
    ]);
    expect(manifests.services[1]!.pods).toEqual(["db-6"]);
  });

  it("list a rollout that keeps old pods as not tested", () => {
    const notesOf = (updateStrategy: object) => read([controller("StatefulSet", "db", { updateStrategy })]).notes.join();
    expect(notesOf({ type: "OnDelete" })).toContain("updateStrategy");
    expect(notesOf({ rollingUpdate: { partition: 1 } })).toContain("updateStrategy");
    expect(notesOf({ type: "RollingUpdate" })).not.toContain("updateStrategy");
  });

  it("of a Deployment have no host name of their own", () => {
    const [web] = read([controller("Deployment", "web", { replicas: 3 })]).workloads;
    expect(web!.pods[2]).toMatchObject({ node: "web-2", hostname: undefined, graceMs: 30_000 });
  });

  it("get valid names that differ, and keep their own in Kubernetes", () => {
    const named = (name: string): object => object("Pod", name, { spec: podSpec() });
    const other = controller("StatefulSet", "db", {}, podSpec(), { namespace: "backup" });
    const manifests = read([job("db"), other, named("db-0"), controller("StatefulSet", "db"), named("c1"), named("1.a")]);
    expect(podsOf(manifests).map(({ node, podName }) => [node, podName])).toEqual([
      ["db-job", undefined],
      ["db-backup-0", "db-0"],
      ["db-0-pod", "db-0"],
      ["db-0", "db-0"],
      ["pod-c1", "c1"],
      ["pod-1-a", "1.a"],
    ]);
  });

  it("give the clients their namespace, if they agree on one", () => {
    const db = controller("StatefulSet", "db", {}, podSpec(), { namespace: "shop" });
    expect([read([db]), read([db, pod()]), read([db], { namespace: "x" })].map((one) => one.namespace)).toEqual([
      "shop",
      "default",
      "x",
    ]);
  });

  it("wait for Helm's hooks in the order of their weights", () => {
    const hook = (name: string, when: string, weight = "0"): object =>
      job(name, { "helm.sh/hook": when, "helm.sh/hook-weight": weight });
    const hooks = [hook("a", "pre-upgrade, pre-install", "10"), hook("b", "pre-install", "9"), hook("z", "post-install", "-1")];
    const { workloads, notes } = read([...hooks, pod(), hook("check", "test")]);
    expect(Object.fromEntries(workloads.map(({ name, after }) => [name, after]))).toEqual({
      a: ["b"],
      b: [],
      p: ["a", "b"],
      z: ["a", "b"],
    });
    expect(notes).toContain("not tested: Job/check (Helm hooks that an installation does not run)");
  });

  it.each([
    [undefined, {}, 3],
    [2, {}, 3],
    [5, {}, 5],
    [0, {}, 0],
    [undefined, { namespace: "other" }, 1],
  ])("with %s replicas and an autoscaler in %j have %i pods", (replicas, metadata, count) => {
    const spec = { scaleTargetRef: { kind: "Deployment", name: "web" }, minReplicas: 3, maxReplicas: 9 };
    const autoscaler = object("HorizontalPodAutoscaler", "h", { apiVersion: "autoscaling/v2", spec }, metadata);
    const objects = [autoscaler, controller("Deployment", "web", { replicas }), controller("StatefulSet", "web")];
    const { notes } = read(objects);
    expect(podsOf(read(objects))).toHaveLength(count + 1);
    expect(notes.includes("web has 3 pods, the minReplicas of its autoscaler")).toBe(count === 3);
  });

  it("keep their replicas, with an observation, if the pods of an autoscaler would share a claim", () => {
    const spec = { scaleTargetRef: { kind: "Deployment", name: "web" }, minReplicas: 2 };
    const volumes = [{ name: "d", persistentVolumeClaim: { claimName: "d" } }];
    const manifests = read([
      object("HorizontalPodAutoscaler", "h", { apiVersion: "autoscaling/v2", spec }),
      object("PersistentVolumeClaim", "d", { spec: {} }),
      controller("Deployment", "web", {}, podSpec({ volumeMounts: [{ name: "d", mountPath: "/d" }] }, { volumes })),
    ]);
    expect(podsOf(manifests)).toHaveLength(1);
    expect(manifests.observations[0]!.text).toContain("Deployment/web has 1 of the 2 pods of its autoscaler");
  });

  it("lose a field whose feature gate is off", () => {
    const objects = [controller("Deployment", "web", {}, podSpec({ lifecycle: { stopSignal: "SIGQUIT" } }))];
    expect(read(objects).observations).toMatchObject([
      { text: expect.stringMatching(/^lifecycle.stopSignal .* ContainerStopSignals/) },
    ]);
  });

  it("number the pods of an indexed Job", () => {
    const [, second] = podsOf(read([job("load", {}, { completionMode: "Indexed", completions: 2, parallelism: 5 })]));
    expect(second).toMatchObject({ node: "load-1", hostname: "load-1" });
    expect(second!.containers[0]!.invocationIn(identity).env["JOB_COMPLETION_INDEX"]).toBe("1");
  });
});

describe("Services", () => {
  const service = (name: string, spec: object, metadata = {}): object =>
    object("Service", name, { spec: { selector: { app: "web" }, ports: [{ port: 80 }], ...spec } }, metadata);
  const web = controller("Deployment", "web");

  it("have an address and pods by their type, selector and namespace", () => {
    const annotations = { "service.alpha.kubernetes.io/tolerate-unready-endpoints": "true" };
    const { services } = read([
      web,
      service("a", { type: "LoadBalancer" }),
      service("b", { clusterIP: "None" }, { annotations }),
      service("c", { type: "ExternalName", externalName: "db.example." }),
      service("d", { clusterIP: "10.96.0.50", selector: {} }),
      service("e", { publishNotReadyAddresses: true }, { namespace: "other" }),
    ]);
    expect(services).toMatchObject([
      { address: expect.stringMatching(/^10\.(?:9[6-9]|10\d|11[01])\./), pods: ["web-0"] },
      { address: undefined, pods: ["web-0"], publishesUnready: false },
      { address: undefined, pods: [], externalName: "db.example" },
      { address: "10.96.0.50", pods: [] },
      { pods: [], publishesUnready: true },
    ]);
    expect(read([web, service("new", {}), service("a", {})]).services[1]!.address).toBe(services[0]!.address);
  });

  it("resolve a named port in each pod", () => {
    expect(Object.fromEntries(read(store).services[0]!.ports[0]!.targets)).toEqual({ "db-0": 6000, "db-1": 6000 });
    expect(read([web, service("a", { ports: [{ port: 80, targetPort: "http" }] })]).services[0]!.ports[0]!.targets.size).toBe(0);
  });
});

describe("Secrets", () => {
  const maskOf = (stringData: object): Secrets["mask"] =>
    new Secrets(read([pod(), object("Secret", "s", { stringData })]).secrets).mask;

  it("are masked, also in base64", () => {
    expect(new Secrets(read(store).secrets).mask("correct-horse battery-staple YmF0dGVyeS1zdGFwbGU=")).toBe(
      "$DB_AUTH_PASSWORD $DB_AUTH_TOKEN $DB_AUTH_TOKEN",
    );
    expect(maskOf({ password: "abcd" })("'abcd' YWJjZA==")).toBe("'$S_PASSWORD' $S_PASSWORD");
  });

  it("hide the credentials in a file, but not its ordinary lines", () => {
    const mask = maskOf({
      conf: "# ------------\nappendonly yes\nrequirepass opensesame\nuser app on >letmeinplease ~* +@all\n",
      run: '#!/bin/sh\nredis-cli -h localhost ping\nTOKEN="abracadabra"\necho password rejected',
    });
    expect(mask("opensesame, abracadabra, user app on >letmeinplease ~* +@all")).toBe("$S_CONF, $S_RUN, $S_CONF");
    const ordinary = "appendonly yes; redis-cli -h localhost ping; rejected; # ------------";
    expect(mask(ordinary)).toBe(ordinary);
  });

  it("hide the password in a file of one line", () => {
    expect(maskOf({ conf: "requirepass opensesame\n" })("wrong: opensesame")).toBe("wrong: $S_CONF");
  });

  it("are variables for `connect`, as are those on which all containers agree", () => {
    const { variables } = read(store);
    expect(variables).toMatchObject({ DB_AUTH_TOKEN: "battery-staple", PASSWORD: "correct-horse" });
    expect(variables).not.toHaveProperty("NAME");
  });

  it("do not enter the hash", () => {
    const hashWith = (from: string, to: string): string => read(store.replace(from, to)).hash;
    expect(hashWith("correct-horse", "another")).toBe(read(store).hash);
    expect(hashWith("exec server", "exec other")).not.toBe(read(store).hash);
  });

  it.each([
    "data: { a: hunter2!! }",
    "stringData: { a:hunter2 }",
    "stringData: hunter2",
    'stringData: { a: "\\hunter2" }',
    "stringData: { a: *hunter2 }",
    "stringData: { a: 2222222 }",
  ])("are not quoted by the error for %s", (line) => {
    expect(() => read(`apiVersion: v1\nkind: Secret\nmetadata: { name: s }\n${line}`)).toThrow(
      /^m\.yaml:\d: (?!.*(?:unter2|2222))/s,
    );
  });
});

describe("what is not supported", () => {
  const claim = { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "c" } }] };
  const mount = { volumeMounts: [{ name: "v", mountPath: "/v" }] };

  it("is refused at once, with its places and with an `ignore` that works", () => {
    const operator = JSON.stringify(object("Cluster", "pg", { apiVersion: "db.example.com/v1" }));
    const text = `${store.replace("      dnsConfig", "      hostNetwork: true\n      hostPID: false\n      dnsConfig")}---\n${operator}`;
    expect(() => read(text)).toThrow(
      'm.yaml:65: Cluster/pg is not supported: it is a custom resource, and no operator runs in the simulation. m.yaml:33: `spec.template.spec.hostNetwork` of StatefulSet/db is not supported: each pod has an address of its own. If the test does not depend on them, add ignore: ["Cluster","hostNetwork"] to the settings under `kubernetes`',
    );
    const { notes, observations } = read(text, { ignore: ["Cluster", "hostNetwork", "typo"] });
    expect(observations).toEqual([{ code: "unmatched-name", text: "`ignore` lists typo, which the manifests do not have" }]);
    expect(notes).toEqual([
      "not tested: fsGroup on existing files, resources (without effect in the simulation)",
      "not tested: Cluster, hostNetwork (listed under `ignore`)",
    ]);
  });

  it.each<[string, object[]]>([
    ["DaemonSet/d is not supported", [controller("DaemonSet", "d")]],
    ["Endpoints/e is not supported", [pod(), object("Endpoints", "e")]],
    ["StatefulSet/s is not supported: it is a custom", [{ ...controller("StatefulSet", "s"), apiVersion: "apps.example.io/v1" }]],
    ["`spec.volumes[0].hostPath` of Pod/p is not supported", [pod(mount, { volumes: [{ name: "v", hostPath: { path: "/" } }] })]],
    ["`spec.containers[0].comand` of Pod/p is not supported", [pod({ comand: ["a"] })]],
    ['expected ClusterFirst or ClusterFirstWithHostNet or None, found "Default"', [pod({}, { dnsPolicy: "Default" })]],
    ["expected at most 100 pods, found 101", [controller("Deployment", "d", { replicas: 101 })]],
    ["expected a string, found a number; put it in quotes", [pod({ env: [{ name: "A", value: 1 }] })]],
    ["there is no Secret s in the namespace default", [pod({ envFrom: [{ secretRef: { name: "s" } }] })]],
    [
      "expected the key b in the ConfigMap c, found a",
      [
        object("ConfigMap", "c", { data: { a: "" } }),
        pod({ env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "c", key: "b" } } }] }),
      ],
    ],
    ["there is no PersistentVolumeClaim c", [pod(mount, claim)]],
    [
      "the pods d-0 and d-1 both mount the claim c",
      [object("PersistentVolumeClaim", "c", { spec: {} }), controller("Deployment", "d", { replicas: 2 }, podSpec(mount, claim))],
    ],
    ["expected a relative path without ..", [pod({ volumeMounts: [{ name: "v", mountPath: "/v", subPath: "a/../.." }] })]],
    ["the container has no port named http", [pod({ livenessProbe: { tcpSocket: { port: "http" } } })]],
    ["m.yaml:3: Pod/p: m.yaml:1 has another object of this name", [pod(), pod({ image: "b" })]],
    ["expected OnFailure or Never, found Always", [controller("Job", "j")]],
    ["with a pod to run in m.yaml, found none", [controller("Deployment", "d", { replicas: 0 })]],
  ])("is refused: %s", (message, objects) => {
    expect(() => read(objects)).toThrow(message);
  });

  it("is ignored only where it is refused", () => {
    const misplaced = pod({ securityContext: { fsGroup: 1 } }, { securityContext: { fsGroup: 2 } });
    expect(podsOf(read([misplaced], { ignore: ["fsGroup"] }))[0]!.fsGroup).toBe(2);
  });

  it("may be in an ignored workload, container or field", () => {
    const exporter = { name: "env", image: "b", volumeDevices: [{}] };
    const main = {
      name: "main",
      image: "a",
      env: [{ name: "A", value: "1" }],
      lifecycle: { preStop: { tcpSocket: { port: 1 } } },
    };
    const objects = [pod({}, { containers: [exporter, main] }), controller("Deployment", "ui", { paused: true })];
    const manifests = read(objects, { ignore: ["env", "Deployment/ui", "lifecycle.preStop"] });
    expect(podsOf(manifests).map(({ containers }) => containers.map(({ image }) => image))).toEqual([["a"]]);
    expect(manifests.variables).toEqual({ A: "1" });
  });

  it("is listed if it is harmless", () => {
    const role = object("Role", "r", { apiVersion: "rbac.authorization.k8s.io/v1" });
    const { notes } = read([
      role,
      object("CronJob", "c", { apiVersion: "batch/v1" }),
      pod({ resources: {} }, { tolerations: [{ key: "a" }] }),
    ]);
    expect(notes).toEqual([
      "not tested: CronJob, RBAC, tolerations (without effect in the simulation)",
      expect.stringContaining("the permanent loss of p "),
    ]);
  });
});
