/** What a set of manifests describes, after every default and reference is resolved. It holds secrets, so it is never written to a file. */

import type { Observation } from "../../../../observations/observation.ts";
import type { NodeId } from "../../../../protocol.ts";
import type { Variables } from "../../../../text/secrets.ts";

/** What a probe or a hook does. Named ports are resolved. Without `host`, the pod's own address is used. */
export type Action =
  | { readonly kind: "exec"; readonly argv: readonly string[] }
  | { readonly kind: "sleep"; readonly ms: number }
  | { readonly kind: "tcp"; readonly host?: string | undefined; readonly port: number }
  | { readonly kind: "grpc"; readonly port: number; readonly service: string }
  | {
      readonly kind: "http";
      readonly host?: string | undefined;
      readonly port: number;
      readonly path: string;
      readonly headers: readonly (readonly [name: string, value: string])[];
      readonly isSecure: boolean;
    };

export interface Probe {
  readonly action: Action;
  readonly initialDelayMs: number;
  readonly periodMs: number;
  readonly timeoutMs: number;
  readonly successThreshold: number;
  readonly failureThreshold: number;
  /** Replaces the pod's grace period when this probe stops the container. */
  readonly graceMs?: number | undefined;
}

/** A file of a ConfigMap, a Secret, the downward API or a projected volume. */
export interface VolumeFile {
  /** Relative to the volume. */
  readonly path: string;
  readonly contents: Buffer;
  readonly mode: number;
  /** Replaces `contents` for a file of the downward API, which may differ in a pod's replacement. */
  readonly contentsIn?: (pod: PodIdentity) => Buffer;
}

export type Volume =
  | { readonly kind: "claim"; readonly claimName: string }
  | { readonly kind: "emptyDir"; readonly isInMemory: boolean }
  | { readonly kind: "files"; readonly files: readonly VolumeFile[] };

export interface VolumeMount {
  /** A key of the pod's `volumes`. */
  readonly volume: string;
  readonly target: string;
  /** Relative to the volume, with `subPathExpr` expanded. Empty for the whole volume. */
  readonly subPath: string;
  /** Replaces `subPath` for a `subPathExpr`, which may differ in a pod's replacement. */
  readonly subPathIn?: (pod: PodIdentity) => string;
  readonly isReadOnly: boolean;
}

/** What differs between a pod and its replacement. */
export interface PodIdentity {
  readonly name: string;
  readonly uid: string;
  readonly address: string;
  readonly hostAddress: string;
}

/** With $(NAME) expanded. `command` and `args` are undefined where the image decides. `env` has the variables of Services too. */
export interface Invocation {
  readonly command: readonly string[] | undefined;
  readonly args: readonly string[] | undefined;
  readonly env: Readonly<Record<string, string>>;
}

export interface PodContainer {
  readonly name: string;
  /** "init": it runs to its end before the next one starts. "sidecar": an init container with `restartPolicy: Always`. */
  readonly kind: "init" | "sidecar" | "main";
  readonly image: string;
  /** Its place for messages: "manifests.yaml:31". */
  readonly place: string;
  invocationIn(pod: PodIdentity): Invocation;
  readonly directory?: string | undefined;
  /** From its own security context, or else from the pod's. */
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly hasReadOnlyRoot: boolean;
  readonly hasInput: boolean;
  /** The TCP ports that it declares. */
  readonly ports: readonly number[];
  readonly portNames?: ReadonlyMap<number, string>;
  /** With that of the service account's token, unless the pod does without it. */
  readonly mounts: readonly VolumeMount[];
  readonly startupProbe?: Probe | undefined;
  readonly readinessProbe?: Probe | undefined;
  readonly livenessProbe?: Probe | undefined;
  readonly postStart?: Action | undefined;
  readonly preStop?: Action | undefined;
}

export interface PodSpec {
  /** The name of its first pod, if that is stable. The pods of a Deployment are numbered from 0, as those of a StatefulSet are. */
  readonly node: NodeId;
  /** The name in Kubernetes, if it is stable. It differs from `node` if it has a dot, say, or occurs in two namespaces. */
  readonly podName?: string | undefined;
  readonly namespace: string;
  /** Undefined if it is the pod's name, and that changes with each replacement. */
  readonly hostname: string | undefined;
  readonly subdomain: string | undefined;
  /** `setHostnameAsFQDN`. */
  readonly hasQualifiedHostname: boolean;
  readonly restartPolicy: "Always" | "OnFailure" | "Never";
  readonly graceMs: number;
  readonly fsGroup: number | undefined;
  readonly supplementalGroups: readonly number[];
  /** In the order in which they start. */
  readonly containers: readonly PodContainer[];
  /** The one that `kubectl exec` would choose. */
  readonly defaultContainer: string;
  readonly volumes: ReadonlyMap<string, Volume>;
  readonly hostAliases: readonly { readonly address: string; readonly names: readonly string[] }[];
  /** The lines of /etc/resolv.conf after that of the name server. */
  readonly resolverLines: readonly string[];
}

/** How a controller replaces pods whose template has changed. Percentages are resolved. */
export type Strategy =
  | { readonly kind: "rolling"; readonly maxSurge: number; readonly maxUnavailable: number }
  | { readonly kind: "recreate" }
  /** The first `partition` pods keep their template. */
  | { readonly kind: "ordinal"; readonly partition: number }
  | { readonly kind: "on-delete" };

export interface Workload {
  readonly kind: "StatefulSet" | "Deployment" | "Pod" | "Job";
  /** Unique among the workloads, and usable as the name of a role. */
  readonly name: string;
  /** By ascending ordinal. */
  readonly pods: readonly PodSpec[];
  /** `podManagementPolicy: OrderedReady`. */
  readonly isOrdered: boolean;
  readonly minReadyMs: number;
  readonly strategy: Strategy;
  /** It changes with the template of its pods. */
  readonly revision: string;
  /** For a Job: how many failures it may have. */
  readonly backoffLimit: number;
  /** The Jobs that must have completed before its pods are created, as Helm's hooks demand. */
  readonly after: readonly string[];
  /** Whether it is a hook that must have completed before Helm applies the other objects. */
  readonly isPreHook: boolean;
  /** Whether an upgrade finds it still installed. Helm creates a hook again, and a Job with a time to live deletes itself. */
  readonly isLasting: boolean;
  /** How many of its pods an autoscaler has added. */
  readonly addedPods: number;
}

export interface ServicePort {
  /** Empty if it has none. */
  readonly name: string;
  readonly protocol: "TCP" | "UDP";
  readonly port: number;
  /** By pod. A pod that lacks a named port is absent. */
  readonly targets: ReadonlyMap<NodeId, number>;
}

export interface Service {
  readonly name: string;
  readonly namespace: string;
  /** In 10.96.0.0/12, unless the manifest states it. Undefined for a headless Service and for an ExternalName. */
  readonly address: string | undefined;
  readonly externalName: string | undefined;
  readonly publishesUnready: boolean;
  /** `sessionAffinity: ClientIP`. */
  readonly isSticky: boolean;
  /** The pods that its selector matches. */
  readonly pods: readonly NodeId[];
  readonly ports: readonly ServicePort[];
}

/** The fields of one object that no update may change. */
export interface FixedFields {
  /** "StatefulSet db". */
  readonly title: string;
  readonly namespace: string;
  /** "manifests.yaml:31". */
  readonly place: string;
  /** A claim has this size, which may only grow. */
  readonly storageBytes?: number;
  /** By the name of the field. */
  readonly fingerprints: ReadonlyMap<string, string>;
}

/** A rule of an Ingress, an HTTPRoute or a Route, as its Service sees a request. */
export interface Route {
  /** "Ingress shop". */
  readonly title: string;
  readonly service: string;
  readonly namespace: string;
  /** A rule names a port of the Service, one of its pods, or none. */
  readonly port: number | string | undefined;
  readonly targetPort: number | string | undefined;
  readonly host: string | undefined;
  readonly path: string;
  readonly isSecure: boolean;
}

/** A Secret with fake values, which replaces one under `ignore`. */
export interface StandIn {
  readonly name: string;
  readonly keys: readonly string[];
  /** Whether a container takes all its keys, so that the manifests need not name them. */
  readonly mayLackKeys: boolean;
}

/** It puts the workloads of an old version on the nodes of the new one. The keys are their own names. */
export interface Alignment {
  readonly replicas: ReadonlyMap<string, number>;
}

/** An object that a cluster would have, and the simulation does not. */
export interface LeftOut {
  /** "Job/migrate". */
  readonly title: string;
  /** Whether it is a Job or a hook. */
  readonly isJob: boolean;
}

export interface Manifests {
  /** That of the release, in which clients look names up. */
  readonly namespace: string;
  readonly workloads: readonly Workload[];
  readonly services: readonly Service[];
  readonly routes: readonly Route[];
  readonly standIns: readonly StandIn[];
  readonly fixed: readonly FixedFields[];
  readonly leftOut: readonly LeftOut[];
  /** The values to mask, also in base64. */
  readonly secrets: readonly Variables[];
  /** What `connect` may use as ${NAME}. */
  readonly variables: Variables;
  /** For the reports: what is ignored. */
  readonly notes: readonly string[];
  readonly observations: readonly Observation[];
  /** Changes with everything that a run depends on, apart from secret values. */
  readonly hash: string;
}

export const clusterDomain = "cluster.local";
/** The addresses of the Services `kubernetes` and `kube-dns`. */
export const apiAddress = "10.96.0.1";
export const dnsAddress = "10.96.0.10";
