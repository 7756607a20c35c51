/** The environment, volumes, probes and resolver of pods. */

import { X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import { expand } from "./environment.ts";
import type { PodSpec } from "./model.ts";
import { controller, firstContainerOf, identity, object, pod, podSpec, podsOf, read, store } from "./testing/samples.ts";

const envOf = (...objects: object[]): Readonly<Record<string, string>> =>
  firstContainerOf(read(objects)).invocationIn(identity).env;
const field = (name: string, fieldPath: string): object => ({ name, valueFrom: { fieldRef: { fieldPath } } });

describe("the environment", () => {
  it.each([
    ["$(A)-$(A)", "1-1"],
    ["$$(A) $$$(A) $$$$", "$(A) $1 $$"],
    ["$(B) $() $A $", "$(B) $() $A $"],
    ["$(A $$", "$(A $"],
    ["$(x$(A)) $(A))", "$(x$(A)) 1)"],
  ])("expands %s", (text, expected) => {
    expect(expand(text, (name) => (name === "A" ? "1" : undefined))).toBe(expected);
  });

  it("is built in order, and does not expand what comes from a ConfigMap", () => {
    const map = object("ConfigMap", "c", { data: { A: "$(B)", B: "b" }, binaryData: { BIN: "AA==" } });
    const optional = { name: "P_B", valueFrom: { secretKeyRef: { name: "none", key: "k", optional: true } } };
    const env = [{ name: "C", value: "$(P_A) $(P_B) $(D)" }, { name: "D", value: "d" }, optional];
    const manifests = read([map, pod({ envFrom: [{ prefix: "P_", configMapRef: { name: "c" } }], env, args: ["$(D)"] })]);
    expect(manifests.variables).toEqual({ P_A: "$(B)", P_B: "b", C: "$(B) b $(D)", D: "d" });
    expect(firstContainerOf(manifests).invocationIn(identity)).toMatchObject({ command: undefined, args: ["d"] });
  });

  it("follows the pod's identity", () => {
    const env = [field("N", "metadata.name"), field("IP", "status.podIP"), field("L", "metadata.labels['app']")];
    expect(envOf(controller("Deployment", "web", {}, podSpec({ env })))).toMatchObject({
      N: "web-x7k2p",
      IP: "10.244.0.5",
      L: "web",
    });
    expect(envOf(controller("StatefulSet", "db", {}, podSpec({ env })))["N"]).toBe("db-0");
  });

  it.each([
    ["limits.cpu", 1, "2"],
    ["limits.cpu", "1m", "1100"],
    ["requests.cpu", "1m", "1100"],
    ["limits.memory", "1Mi", "1536"],
    ["requests.memory", "1M", "129"],
    ["requests.ephemeral-storage", "0", "0"],
  ])("has %s in units of %s", (resource, divisor, expected) => {
    const resources = { limits: { cpu: 1.1, memory: "1.5Gi" }, requests: { memory: "1281e5" } };
    expect(envOf(pod({ resources, env: [{ name: "R", valueFrom: { resourceFieldRef: { resource, divisor } } }] }))["R"]).toBe(
      expected,
    );
  });

  it("links the Services of the namespace, and always the API", () => {
    const service = object("Service", "my-db", { spec: { clusterIP: "10.96.1.1", ports: [{ name: "sql-a", port: 5 }] } });
    expect(envOf(service, pod())).toMatchObject({
      MY_DB_SERVICE_HOST: "10.96.1.1",
      MY_DB_SERVICE_PORT_SQL_A: "5",
      MY_DB_PORT: "tcp://10.96.1.1:5",
      MY_DB_PORT_5_TCP_ADDR: "10.96.1.1",
    });
    const without = envOf(service, pod({}, { enableServiceLinks: false }));
    expect([without["MY_DB_PORT"], without["KUBERNETES_SERVICE_HOST"]]).toEqual([undefined, "10.96.0.1"]);
  });
});

describe("volumes", () => {
  function filesOf({ volumes }: PodSpec, name: string): Record<string, [string, number]> {
    const volume = volumes.get(name);
    const files = volume?.kind === "files" ? volume.files : [];
    return Object.fromEntries(files.map(({ path, contents, mode }) => [path, [contents.toString(), mode]]));
  }
  const mounting = (source: object, spec = {}): object =>
    pod({ volumeMounts: [{ name: "v", mountPath: "v/" }] }, { volumes: [{ name: "v", ...source }], ...spec });

  it("project files, and expand `subPathExpr`", () => {
    const second = podsOf(read(store))[1]!;
    expect(filesOf(second, "scripts")).toEqual({
      "bin/start": ["#!/bin/sh\nexec server\n", 0o755],
      labels: [expect.stringMatching(/^app="db"\napps.kubernetes.io\/pod-index="1"\n/), 0o755],
    });
    expect(second.containers[1]!.mounts).toMatchObject([
      { target: "/data", subPath: "db-1", isReadOnly: false },
      { target: "/scripts", isReadOnly: true },
      { target: "/var/run/secrets/kubernetes.io/serviceaccount" },
    ]);
  });

  it("let `fsGroup` read a private file", () => {
    const secret = object("Secret", "s", { data: { a: "eA==", b: "eA==" }, stringData: { a: "y" } });
    const filesWith = (spec: object): object =>
      filesOf(podsOf(read([secret, mounting({ secret: { secretName: "s", defaultMode: 0o400 } }, spec)]))[0]!, "v");
    expect(filesWith({})).toEqual({ a: ["y", 0o400], b: ["x", 0o400] });
    expect(filesWith({ securityContext: { fsGroup: 1 } })).toMatchObject({ a: ["y", 0o440] });
  });

  it.each([
    [{ emptyDir: { medium: "Memory" } }, { kind: "emptyDir", isInMemory: true }],
    [{ ephemeral: { volumeClaimTemplate: { spec: {} } } }, { kind: "emptyDir", isInMemory: false }],
    [{ hostPath: { path: "/etc" } }, { kind: "emptyDir", isInMemory: false }],
    [{ configMap: { name: "none", optional: true } }, { kind: "files", files: [] }],
  ])("read %j", (source, expected) => {
    const [first] = podsOf(read([mounting(source)], { ignore: ["hostPath"] }));
    expect([first!.containers[0]!.mounts[0]!.target, first!.volumes.get("v")]).toEqual(["/v", expected]);
  });

  it("have the service account's files, unless the pod or the account declines", () => {
    const files = filesOf(podsOf(read([pod()], { namespace: "shop" }))[0]!, "kube-api-access");
    expect(files["namespace"]![0]).toBe("shop");
    expect(new X509Certificate(files["ca.crt"]![0]).subject).toBe("CN=kubernetes");
    const account = object("ServiceAccount", "default", { automountServiceAccountToken: false });
    expect(firstContainerOf(read([account, pod()])).mounts).toEqual([]);
    expect(firstContainerOf(read([account, pod({}, { automountServiceAccountToken: true })])).mounts).toHaveLength(1);
  });

  it("have a root certificate that is valid on every simulated date", () => {
    const { validFrom, validTo } = new X509Certificate(filesOf(podsOf(read([pod()]))[0]!, "kube-api-access")["ca.crt"]![0]);
    expect(Date.parse(validFrom)).toBeLessThan(Date.UTC(1980, 0));
    expect(Date.parse(validTo)).toBeGreaterThan(Date.UTC(2200, 0));
  });
});

describe("containers", () => {
  it("have the defaults of probes", () => {
    const readinessProbe = { httpGet: { port: "web", path: "ready" }, timeoutSeconds: 0 };
    expect(firstContainerOf(read([pod({ ports: [{ name: "web", containerPort: 80 }], readinessProbe })])).readinessProbe).toEqual(
      {
        action: { kind: "http", port: 80, path: "/ready", headers: [], isSecure: false },
        initialDelayMs: 0,
        periodMs: 10_000,
        timeoutMs: 1_000,
        successThreshold: 1,
        failureThreshold: 3,
      },
    );
  });

  it("expand only written values in a probe, and nothing in a hook", () => {
    const exec = { command: ["$(A)", "$(N)", "$(hostname)"] };
    const env = [{ name: "A", value: "a" }, field("N", "metadata.name")];
    expect(firstContainerOf(read([pod({ env, livenessProbe: { exec }, lifecycle: { preStop: { exec } } })]))).toMatchObject({
      livenessProbe: { action: { argv: ["a", "", "$(hostname)"] } },
      preStop: { argv: exec.command },
    });
  });

  it("start in order, and inherit the pod's user", () => {
    const initContainers = [
      { name: "proxy", image: "a", restartPolicy: "Always" },
      { name: "prepare", image: "a", securityContext: { runAsUser: 0 } },
    ];
    const [first] = podsOf(read([pod({}, { initContainers, securityContext: { runAsUser: 7 } })]));
    expect(first!.containers.map(({ kind, uid }) => `${kind} ${uid}`)).toEqual(["sidecar 7", "init 0", "main 7"]);
    expect(first!.defaultContainer).toBe("main");
  });
});

it("merges `dnsConfig` into the resolver's settings", () => {
  const dnsConfig = { searches: ["example.com"], options: [{ name: "ndots", value: "2" }, { name: "rotate" }] };
  expect(podsOf(read([pod({}, { dnsConfig })]))[0]!.resolverLines).toEqual([
    "search default.svc.cluster.local svc.cluster.local cluster.local example.com",
    "options ndots:2 rotate",
  ]);
});
