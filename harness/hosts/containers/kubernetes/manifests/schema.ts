/** The fields of Kubernetes objects that the simulation supports, with the defaults of the API server. Any other field is refused. */

import { isIP, isIPv4 } from "node:net";
import { z } from "zod";
import { HarmlessKeys } from "../../../images/unread-keys.ts";

/** `inert`: the names of further fields, which have no effect. A note lists those that are not among `harmlessFields`. */
function fields<Shape extends z.ZodRawShape>(shape: Shape, inert = ""): z.ZodObject<Shape, z.core.$strict> {
  const others = (inert.match(/\S+/g) ?? []).map((name) => [name, z.unknown().optional()]);
  return z.strictObject({ ...Object.fromEntries(others), ...shape }) as z.ZodObject<Shape, z.core.$strict>;
}

export const harmlessFields: HarmlessKeys = new HarmlessKeys(
  {
    "they identify or describe an object": `apiVersion kind status volumeClaimTemplate.metadata os appProtocol
      matchExpressions Job.spec.selector manualSelector`,
    "they only change what Kubernetes reports or remembers": `terminationMessagePath terminationMessagePolicy
      progressDeadlineSeconds revisionHistoryLimit`,
    "the images exist already": "imagePullPolicy imagePullSecrets",
    "the clients are inside the cluster": `nodePort hostIP externalTrafficPolicy healthCheckNodePort loadBalancerIP
      loadBalancerClass loadBalancerSourceRanges allocateLoadBalancerNodePorts`,
    "they choose the disk of a new claim, which has one pod": `accessModes storageClassName volumeAttributesClassName
      PersistentVolumeClaim.spec.resources volumeClaimTemplates.spec.resources volumeClaimTemplate.spec.resources`,
    "a connection to the API server gets a warning of its own": "audience expirationSeconds ServiceAccount.secrets",
    "nothing is resized, attached to, scaled down or run on Windows": `resizePolicy stdinOnce
      persistentVolumeClaimRetentionPolicy windowsOptions`,
    "only an upgrade depends on them, and it reads them": "immutable ttlSecondsAfterFinished",
  },
  {
    hostUsers: "true",
    allowPrivilegeEscalation: "true",
    schedulerName: "default-scheduler",
    ipFamilies: "IPv4",
    ipFamilyPolicy: "SingleStack",
  },
);

/** The API server drops these fields, because their feature gates are off by default in the version that is simulated. */
export const featureGates: ReadonlyMap<string, string> = new Map([
  ["lifecycle.stopSignal", "ContainerStopSignals"],
  ["updateStrategy.rollingUpdate.maxUnavailable", "MaxUnavailableStatefulSet"],
]);

/** The version whose defaults and rules the simulation has. */
export const kubernetesVersion = "1.34";

export const maxReplicas = 100;

const text = z.string();
const flag = z.boolean();
const count = z
  .int()
  .min(0)
  .max(2 ** 31 - 1);
const userId = z
  .int()
  .min(0)
  .max(2 ** 32 - 1);
const list = <Item extends z.ZodType>(item: Item) => z.array(item).default([]);
const strings = z.record(text, text);
/** In Go, an empty string and zero are the same as an absent field. */
const orElse = <Type extends z.ZodType>(type: Type, usual: z.input<Type>) =>
  z.preprocess((value) => (value === "" || value === 0 ? usual : value), type).prefault(usual);
const optional = <Type extends z.ZodType>(type: Type) =>
  z.preprocess((value) => (value === "" || value === 0 ? undefined : value), type.optional()).optional();

const label = text.regex(/^(?=.{1,63}$)[a-z\d](?:[a-z\d-]*[a-z\d])?$/, "at most 63 lowercase letters, digits and hyphens");
const domain = text.regex(
  /^(?=.{1,253}$)[a-z\d](?:[a-z\d.-]*[a-z\d])?$/,
  "a name of lowercase letters, digits, dots and hyphens",
);
const word = text.regex(/^\S+$/, "a text without spaces");
const key = text.regex(/^(?!\.$|\.\.)[\w.-]{1,253}$/, "keys of letters, digits, dots, hyphens and underscores");
const innerPath = text.refine((path) => !/^\/|\0|(?:^|\/)\.\.(?:\/|$)/.test(path), "a relative path without ..");
const filePath = innerPath.refine((path) => /[^./]/.test(path), "the name of a file");
const base64 = text.refine((one) => {
  const joined = one.replace(/[\r\n]/g, "");
  return joined.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(joined);
}, "base64");
const portNumber = z.int().min(1).max(65_535);
const port = z.union([portNumber, text.min(1)], "the number or the name of a port");
const protocol = orElse(z.enum(["TCP", "UDP"]), "TCP");
const mode = z.int().min(0).max(0o777, "a mode of at most 0777, which is 511 in decimal");
const replicas = z.int().min(0).max(maxReplicas, `at most ${maxReplicas} pods`);
const share = z.union([count, text.regex(/^\d+%$/)], "a number or a percentage");

export const quantityPattern = /^\+?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?\d{1,2})?$/;
const quantity = z.union([z.number().min(0), text.trim().regex(quantityPattern)], "a quantity such as 500m or 1Gi");

const metadata = z.object({ labels: strings.default({}), annotations: strings.default({}) });
const object = <Shape extends z.ZodRawShape>(shape: Shape, inert = "") =>
  fields(
    { metadata: metadata.extend({ name: domain, namespace: optional(label) }), ...shape },
    `apiVersion kind status ${inert}`,
  );

const exec = fields({ command: z.array(text).min(1) }).optional();
const httpGet = fields({
  host: optional(text),
  port,
  path: orElse(text, "/"),
  scheme: orElse(z.enum(["HTTP", "HTTPS"]), "HTTP"),
  httpHeaders: list(fields({ name: word, value: text.default("") })),
}).optional();
const hook = fields({ exec, httpGet, sleep: fields({ seconds: count }).optional() });
const probe = fields({
  exec,
  httpGet,
  tcpSocket: fields({ host: optional(text), port }).optional(),
  grpc: fields({ port: portNumber, service: text.default("") }).optional(),
  initialDelaySeconds: count.default(0),
  periodSeconds: orElse(count, 10),
  timeoutSeconds: orElse(count, 1),
  successThreshold: orElse(count, 1),
  failureThreshold: orElse(count, 3),
  terminationGracePeriodSeconds: count.optional(),
});

const fieldRef = fields({ fieldPath: text }, "apiVersion");
const resourceFieldRef = fields({
  containerName: optional(text),
  resource: text.regex(
    /^(?:limits|requests)\.(?:cpu|memory|ephemeral-storage|hugepages-\w+)$/,
    "a resource such as limits.memory",
  ),
  divisor: quantity.default(1),
});
const downward = { fieldRef: fieldRef.optional(), resourceFieldRef: resourceFieldRef.optional() };
const reference = { name: text, optional: flag.default(false) };
const keyRef = fields({ ...reference, key }).optional();
const variable = fields({
  name: text.regex(/^[ -<>-~]+$/, "printable characters other than ="),
  value: text.default(""),
  valueFrom: fields({ ...downward, configMapKeyRef: keyRef, secretKeyRef: keyRef }).optional(),
});

const user = { runAsUser: userId.optional(), runAsGroup: userId.optional() };
const hardening = "runAsNonRoot seLinuxOptions seccompProfile appArmorProfile windowsOptions";
const amounts = z.record(text, quantity).default({});

const container = fields(
  {
    name: label,
    image: text.trim().pipe(word),
    command: list(text),
    args: list(text),
    workingDir: optional(text),
    env: list(variable),
    envFrom: list(
      fields({ prefix: text.default(""), configMapRef: fields(reference).optional(), secretRef: fields(reference).optional() }),
    ),
    ports: list(fields({ name: optional(text), containerPort: portNumber, protocol }, "hostPort hostIP")),
    resources: fields({ limits: amounts, requests: amounts }).prefault({}),
    volumeMounts: list(
      fields(
        {
          name: text,
          mountPath: text.regex(/^[^\0]*[^\0./][^\0]*$/, "a path below /"),
          subPath: innerPath.default(""),
          subPathExpr: innerPath.default(""),
          readOnly: flag.default(false),
        },
        "mountPropagation recursiveReadOnly",
      ),
    ),
    startupProbe: probe.optional(),
    readinessProbe: probe.optional(),
    livenessProbe: probe.optional(),
    lifecycle: fields({ postStart: hook.optional(), preStop: hook.optional(), stopSignal: z.unknown().optional() }).prefault({}),
    securityContext: fields(
      { ...user, readOnlyRootFilesystem: flag.default(false) },
      `${hardening} capabilities privileged allowPrivilegeEscalation procMount`,
    ).prefault({}),
    restartPolicy: optional(z.literal("Always")),
    stdin: flag.default(false),
  },
  "imagePullPolicy terminationMessagePath terminationMessagePolicy resizePolicy stdinOnce tty",
);

const items = list(fields({ key, path: filePath, mode: mode.optional() }));
const downwardItems = list(fields({ ...downward, path: filePath, mode: mode.optional() }));
const defaultMode = mode.default(0o644);
const projection = fields({
  configMap: fields({ ...reference, items }).optional(),
  secret: fields({ ...reference, items }).optional(),
  downwardAPI: fields({ items: downwardItems }).optional(),
  serviceAccountToken: fields({ path: filePath }, "audience expirationSeconds").optional(),
});
const claimSpec = fields(
  { volumeMode: optional(z.literal("Filesystem")) },
  "accessModes resources selector storageClassName volumeName volumeAttributesClassName",
);
const volume = fields({
  name: label,
  emptyDir: fields({ medium: text.default("") }, "sizeLimit").optional(),
  ephemeral: fields({ volumeClaimTemplate: fields({ spec: claimSpec }, "metadata") }).optional(),
  persistentVolumeClaim: fields({ claimName: text, readOnly: flag.default(false) }).optional(),
  configMap: fields({ ...reference, items, defaultMode }).optional(),
  secret: fields({ secretName: text, optional: flag.default(false), items, defaultMode }).optional(),
  downwardAPI: fields({ items: downwardItems, defaultMode }).optional(),
  projected: fields({ sources: list(projection), defaultMode }).optional(),
});

const address = text.refine((one) => isIP(one) !== 0, "an IP address");
const podSpec = fields(
  {
    containers: z.array(container).min(1),
    initContainers: list(container),
    volumes: list(volume),
    restartPolicy: orElse(z.enum(["Always", "OnFailure", "Never"]), "Always"),
    terminationGracePeriodSeconds: count.default(30),
    hostname: optional(label),
    subdomain: optional(label),
    setHostnameAsFQDN: flag.default(false),
    hostAliases: list(fields({ ip: address, hostnames: list(word) })),
    dnsPolicy: orElse(z.enum(["ClusterFirst", "ClusterFirstWithHostNet", "None"]), "ClusterFirst"),
    dnsConfig: fields({
      nameservers: list(address),
      searches: list(word),
      options: list(fields({ name: word, value: optional(word) })),
    }).prefault({}),
    enableServiceLinks: flag.default(true),
    serviceAccountName: optional(text),
    serviceAccount: optional(text),
    automountServiceAccountToken: flag.optional(),
    securityContext: fields(
      { ...user, fsGroup: userId.optional(), supplementalGroups: list(userId) },
      `${hardening} sysctls fsGroupChangePolicy supplementalGroupsPolicy seLinuxChangePolicy`,
    ).prefault({}),
  },
  `affinity nodeSelector nodeName tolerations topologySpreadConstraints schedulerName priority priorityClassName preemptionPolicy
  runtimeClassName overhead os hostUsers imagePullSecrets resources activeDeadlineSeconds`,
);

const template = fields({ metadata: metadata.prefault({}), spec: podSpec });
const controller = {
  replicas: replicas.default(1),
  minReadySeconds: count.default(0),
  selector: fields({ matchLabels: strings.default({}) }, "matchExpressions"),
  template,
};

const statefulSetSpec = fields(
  {
    ...controller,
    serviceName: optional(label),
    ordinals: fields({ start: count.default(0) }).prefault({}),
    podManagementPolicy: orElse(z.enum(["OrderedReady", "Parallel"]), "OrderedReady"),
    updateStrategy: fields({
      type: orElse(z.enum(["RollingUpdate", "OnDelete"]), "RollingUpdate"),
      rollingUpdate: fields({ partition: count.default(0) }, "maxUnavailable").prefault({}),
    }).prefault({}),
    volumeClaimTemplates: list(fields({ metadata: z.object({ name: label }), spec: claimSpec }, "apiVersion kind status")),
  },
  "revisionHistoryLimit persistentVolumeClaimRetentionPolicy",
);

const deploymentSpec = fields(
  {
    ...controller,
    strategy: fields({
      type: orElse(z.enum(["RollingUpdate", "Recreate"]), "RollingUpdate"),
      rollingUpdate: fields({ maxSurge: share.default("25%"), maxUnavailable: share.default("25%") }).prefault({}),
    }).prefault({}),
  },
  "revisionHistoryLimit progressDeadlineSeconds",
);

const jobSpec = fields(
  {
    template,
    parallelism: replicas.default(1),
    completions: replicas.optional(),
    completionMode: orElse(z.enum(["NonIndexed", "Indexed"]), "NonIndexed"),
    backoffLimit: count.default(6),
    suspend: flag.default(false),
  },
  "selector manualSelector ttlSecondsAfterFinished activeDeadlineSeconds podReplacementPolicy",
);

const clusterIP = text.refine((one) => one === "None" || isIPv4(one), "None or an IPv4 address");
const serviceSpec = fields(
  {
    type: orElse(z.enum(["ClusterIP", "NodePort", "LoadBalancer", "ExternalName"]), "ClusterIP"),
    clusterIP: optional(clusterIP),
    clusterIPs: list(clusterIP),
    externalName: optional(word),
    selector: strings.default({}),
    ports: list(
      fields({ name: text.default(""), protocol, port: portNumber, targetPort: optional(port) }, "nodePort appProtocol"),
    ),
    publishNotReadyAddresses: flag.default(false),
    sessionAffinity: orElse(z.enum(["None", "ClientIP"]), "None"),
    internalTrafficPolicy: optional(z.literal("Cluster")),
  },
  `sessionAffinityConfig externalIPs externalTrafficPolicy healthCheckNodePort loadBalancerIP loadBalancerClass ipFamilies
  loadBalancerSourceRanges allocateLoadBalancerNodePorts ipFamilyPolicy trafficDistribution`,
);

const texts = z.record(key, text).default({});
const bytes = z.record(key, base64).default({});

export const schemas = {
  StatefulSet: object({ spec: statefulSetSpec }),
  Deployment: object({ spec: deploymentSpec }),
  Job: object({ spec: jobSpec }),
  Pod: object({ spec: podSpec }),
  Service: object({ spec: serviceSpec }),
  ConfigMap: object({ data: texts, binaryData: bytes }, "immutable"),
  Secret: object({ data: bytes, stringData: texts, type: optional(text) }, "immutable"),
  PersistentVolumeClaim: object({ spec: claimSpec }),
  ServiceAccount: object({ automountServiceAccountToken: flag.optional() }, "secrets imagePullSecrets"),
};

export type Kind = keyof typeof schemas;
export type Parsed<K extends Kind> = z.infer<(typeof schemas)[K]>;
export type Template = z.infer<typeof template>;
export type Container = z.infer<typeof container>;
type Variable = z.infer<typeof variable>;
export type WrittenVolume = z.infer<typeof volume>;
export type Projection = z.infer<typeof projection>;
type WrittenProbe = z.infer<typeof probe>;
export type Handler = Pick<WrittenProbe, "exec" | "httpGet" | "tcpSocket" | "grpc"> & z.infer<typeof hook>;
export type Downward = Pick<NonNullable<Variable["valueFrom"]>, "fieldRef" | "resourceFieldRef">;

export const workloadKinds = ["StatefulSet", "Deployment", "Job", "Pod"] as const;

export function apiVersionOf(kind: Kind): string {
  if (kind === "Job") return "batch/v1";
  return kind === "StatefulSet" || kind === "Deployment" ? "apps/v1" : "v1";
}

/** The kinds that are accepted and have no effect, by API group. */
export const inertKinds: ReadonlyMap<string, readonly string[]> = new Map([
  ["", ["Namespace", "PersistentVolume", "LimitRange", "ResourceQuota"]],
  ["batch", ["CronJob"]],
  ["autoscaling", ["HorizontalPodAutoscaler"]],
  ["policy", ["PodDisruptionBudget", "PodSecurityPolicy"]],
  ["networking.k8s.io", ["NetworkPolicy", "Ingress", "IngressClass"]],
  ["extensions", ["Ingress"]],
  ["gateway.networking.k8s.io", ["Gateway", "HTTPRoute"]],
  ["route.openshift.io", ["Route"]],
  ["rbac.authorization.k8s.io", ["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"]],
  ["scheduling.k8s.io", ["PriorityClass"]],
  ["storage.k8s.io", ["StorageClass"]],
]);
