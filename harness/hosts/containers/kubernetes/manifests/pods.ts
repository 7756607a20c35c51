/** Resolves a pod: its containers with their probes and hooks, and its resolver. */

import { UnsupportedError } from "../../../images/error.ts";
import { type DraftContainer, type PodDraft, placeholderOf } from "./draft.ts";
import { expand, invocationOf, type Surroundings } from "./environment.ts";
import { type Action, clusterDomain, dnsAddress, type PodContainer, type PodSpec, type Probe, type Volume } from "./model.ts";
import { type Place, printable } from "./problems.ts";
import type { Container, Handler } from "./schema.ts";
import { mountsOf, volumesOf } from "./volumes.ts";

function portOf({ ports }: Container, port: number | string, place: Place): number {
  const number = typeof port === "number" ? port : ports.find(({ name }) => name === port)?.containerPort;
  if (number === undefined)
    throw place.error(`the container has no port named ${printable(String(port))}; add it, or write a number without quotes`);
  return number;
}

function actionOf(container: Container, { exec, httpGet, tcpSocket, grpc, sleep }: Handler, place: Place): Action {
  const count = [exec, httpGet, tcpSocket, grpc, sleep].filter(Boolean).length;
  if (count !== 1) throw place.error(`expected one action, such as \`exec\` or \`httpGet\`, found ${count}`);
  if (exec !== undefined) return { kind: "exec", argv: exec.command };
  if (sleep !== undefined) return { kind: "sleep", ms: sleep.seconds * 1_000 };
  if (grpc !== undefined) return { kind: "grpc", ...grpc };
  if (tcpSocket !== undefined) return { kind: "tcp", host: tcpSocket.host, port: portOf(container, tcpSocket.port, place) };
  const { host, port, path, scheme, httpHeaders } = httpGet!;
  return {
    kind: "http",
    host,
    port: portOf(container, port, place),
    path: path.replace(/^\/?/, "/"),
    headers: httpHeaders.map(({ name, value }) => [name, value]),
    isSecure: scheme === "HTTPS",
  };
}

function probeOf({ fields, place }: DraftContainer, name: `${"startup" | "readiness" | "liveness"}Probe`): Probe | undefined {
  const probe = fields[name];
  if (probe === undefined) return undefined;
  const { successThreshold, failureThreshold, terminationGracePeriodSeconds: grace } = probe;
  if (name !== "readinessProbe" && successThreshold !== 1)
    throw place.at(name, "successThreshold").error(`expected 1, as Kubernetes does, found ${successThreshold}`);
  const action = actionOf(fields, probe, place.at(name));
  // The kubelet expands a probe's command with the values as they are written, so one from `valueFrom` is empty.
  const lookUp = (variable: string): string | undefined => fields.env.findLast((one) => one.name === variable)?.value;
  return {
    action: action.kind === "exec" ? { kind: "exec", argv: action.argv.map((word) => expand(word, lookUp)) } : action,
    initialDelayMs: probe.initialDelaySeconds * 1_000,
    periodMs: probe.periodSeconds * 1_000,
    timeoutMs: probe.timeoutSeconds * 1_000,
    successThreshold,
    failureThreshold,
    graceMs: grace === undefined ? undefined : grace * 1_000,
  };
}

function kindOf({ fields, isInit, place }: DraftContainer): PodContainer["kind"] {
  if (fields.restartPolicy !== undefined) {
    if (isInit) return "sidecar";
    throw place.at("restartPolicy").error("only an init container may have a policy of its own; set that of the pod");
  }
  const { startupProbe, readinessProbe, livenessProbe, lifecycle } = fields;
  if (isInit && (startupProbe ?? readinessProbe ?? livenessProbe ?? lifecycle.postStart ?? lifecycle.preStop) !== undefined)
    throw place.error("an init container may have probes and hooks only with `restartPolicy: Always`");
  return isInit ? "init" : "main";
}

function containerOf(around: Surroundings, container: DraftContainer, volumes: ReadonlyMap<string, Volume>): PodContainer {
  const { fields, place } = container;
  const { securityContext: own, lifecycle } = fields;
  const { securityContext: shared } = around.draft.spec;
  const hookOf = (name: "postStart" | "preStop"): Action | undefined =>
    lifecycle[name] && actionOf(fields, lifecycle[name], place.at("lifecycle", name));
  // A broken reference must be found before a run.
  invocationOf(around, container, placeholderOf(around.draft.node));
  return {
    name: fields.name,
    kind: kindOf(container),
    image: fields.image,
    place: place.line,
    invocationIn: (pod) => invocationOf(around, container, pod),
    directory: fields.workingDir,
    uid: own.runAsUser ?? shared.runAsUser,
    gid: own.runAsGroup ?? shared.runAsGroup,
    hasReadOnlyRoot: own.readOnlyRootFilesystem,
    hasInput: fields.stdin,
    ports: fields.ports.filter(({ protocol }) => protocol === "TCP").map(({ containerPort }) => containerPort),
    portNames: new Map(fields.ports.map(({ containerPort, name = "" }) => [containerPort, name])),
    mounts: mountsOf(around, container, volumes),
    startupProbe: probeOf(container, "startupProbe"),
    readinessProbe: probeOf(container, "readinessProbe"),
    livenessProbe: probeOf(container, "livenessProbe"),
    postStart: hookOf("postStart"),
    preStop: hookOf("preStop"),
  };
}

function resolverLinesOf({ spec: { dnsPolicy, dnsConfig }, namespace, place }: PodDraft): string[] {
  const isOwn = dnsPolicy === "None";
  if (isOwn && dnsConfig.nameservers[0] !== dnsAddress)
    throw new UnsupportedError(
      `${place.at("dnsPolicy").text}: the simulation has only the cluster's name server, ${dnsAddress}; name it first, or add ignore: ["dnsPolicy"] to the settings under \`kubernetes\``,
      ["dnsPolicy"],
    );
  const usual = isOwn ? [] : [`${namespace}.svc.${clusterDomain}`, `svc.${clusterDomain}`, clusterDomain];
  const searches = [...new Set([...usual, ...dnsConfig.searches])];
  const options = new Map(isOwn ? [] : [["ndots", "ndots:5"]]);
  for (const { name, value } of dnsConfig.options) options.set(name, value === undefined ? name : `${name}:${value}`);
  return [
    ["search", ...searches],
    ["options", ...options.values()],
  ]
    .filter((words) => words.length > 1)
    .map((words) => words.join(" "));
}

/** @throws ImageError */
export function podOf(around: Surroundings): PodSpec {
  const { node, podName, namespace, spec, annotations, containers } = around.draft;
  const twin = containers.find(({ fields }, i) => containers.findIndex((other) => other.fields.name === fields.name) < i);
  if (twin !== undefined) throw twin.place.error(`another container is named ${twin.fields.name} too; rename one`);
  const volumes = volumesOf(around);
  const preferred = containers.find(({ fields }) => fields.name === annotations.get("kubectl.kubernetes.io/default-container"));
  return {
    node,
    podName,
    namespace,
    hostname: spec.hostname ?? podName?.slice(0, 63).replace(/[-.]+$/, ""),
    subdomain: spec.subdomain,
    hasQualifiedHostname: spec.setHostnameAsFQDN,
    restartPolicy: spec.restartPolicy,
    graceMs: spec.terminationGracePeriodSeconds * 1_000,
    fsGroup: spec.securityContext.fsGroup,
    supplementalGroups: spec.securityContext.supplementalGroups,
    containers: containers.map((container) => containerOf(around, container, volumes)),
    defaultContainer: (preferred ?? containers.find(({ isInit }) => !isInit)!).fields.name,
    volumes,
    hostAliases: spec.hostAliases.map(({ ip, hostnames }) => ({ address: ip, names: hostnames })),
    resolverLines: resolverLinesOf(around.draft),
  };
}
