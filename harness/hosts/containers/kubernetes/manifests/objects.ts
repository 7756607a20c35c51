/** Decides which of the written objects an installation creates and the simulation supports, and checks their fields. */

import type { Observation } from "../../../../observations/observation.ts";
import type { KubernetesSettings } from "../../../../scenario/servers/kubernetes.ts";
import { notTested } from "../../../../text/notes.ts";
import { ImageError } from "../../../images/error.ts";
import { endsWith, isUnset } from "../../../images/unread-keys.ts";
import { type Scaling, scaleUp } from "./autoscalers.ts";
import type { Written } from "./documents.ts";
import { forEachField, IgnoreList } from "./ignore.ts";
import type { Alignment, LeftOut } from "./model.ts";
import { errorOf, fieldRemedies, Place, problemOf, type Refusal, refusalOf, titleOf, valueAt } from "./problems.ts";
import {
  apiVersionOf,
  featureGates,
  harmlessFields,
  inertKinds,
  type Kind,
  kubernetesVersion,
  type Parsed,
  schemas,
  workloadKinds,
} from "./schema.ts";

/** When Helm creates an object. Those of "install" are no hooks. The hooks of an upgrade have the phases of their counterparts. */
export type Phase = "pre-install" | "install" | "post-install";

/** How to read the objects. */
export interface Reading extends Pick<KubernetesSettings, "namespace" | "ignore"> {
  /** Whether the Jobs and Pods among the hooks are those of an upgrade. */
  readonly hasUpgradeHooks?: boolean;
  readonly alignment?: Alignment;
}

export type ObjectOf<K extends Kind> = {
  [One in K]: {
    readonly kind: One;
    readonly name: string;
    readonly namespace: string;
    readonly phase: Phase;
    readonly fields: Parsed<One>;
    readonly place: Place;
    /** How many of its replicas an autoscaler has added. */
    readonly addedPods: number;
  };
}[K];

const noEndpoints = "a Service leads only to the pods that its selector matches";
const noOperators = "no API server or operator runs in the simulation, so describe the pods with a StatefulSet";

/** The kinds that are known and refused. */
export const kindRemedies: ReadonlyMap<string, string> = new Map([
  ["DaemonSet", "each pod has a machine of its own, so use a StatefulSet or a sidecar"],
  ["ReplicaSet", "use a Deployment"],
  ["ReplicationController", "use a Deployment"],
  ["Endpoints", noEndpoints],
  ["EndpointSlice", noEndpoints],
  ["CustomResourceDefinition", noOperators],
  ["Kustomization", "name a file with the output of `kubectl kustomize` instead"],
]);

const isJobOrPod = ({ data: { kind } }: Written): boolean => kind === "Job" || kind === "Pod";

/** Undefined for a hook that does not run. What other hooks of the installation have created is still there in an upgrade. */
function phaseOf(written: Written, isUpgrade: boolean): Phase | undefined {
  const hooks = valueAt(written.data, ["metadata", "annotations", "helm.sh/hook"]);
  if (typeof hooks !== "string") return "install";
  const names = hooks.split(",").map((one) => one.trim().toLowerCase());
  if (isUpgrade && names.includes("pre-upgrade")) return "pre-install";
  if (isUpgrade && names.includes("post-upgrade")) return "post-install";
  if (isUpgrade && isJobOrPod(written)) return undefined;
  return (["pre-install", "post-install"] as const).find((phase) => names.includes(phase));
}

/** @throws ImageError */
function typeOf({ data: { kind, apiVersion }, placeOf }: Written): { kind: string; apiVersion: string; group: string } {
  if (typeof kind === "string" && typeof apiVersion === "string")
    return { kind, apiVersion, group: apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/"))) };
  const missing = typeof kind === "string" ? "apiVersion" : "kind";
  throw new ImageError(
    `${placeOf([])}: expected a Kubernetes object, found a map without \`${missing}\`; name only manifests under \`file\`, and a Helm chart under \`chart\``,
  );
}

/** The unknown fields, and those with a value that is not among the supported ones. */
function unsupportedIn(written: Written): Refusal[] {
  const issues = schemas[written.data["kind"] as Kind].safeParse(written.data).error?.issues ?? [];
  return issues.flatMap((issue): Refusal[] => {
    const place = new Place(written, issue.path);
    if (issue.code === "invalid_value") return [{ place, entry: String(issue.path.at(-1)), remedy: problemOf(written, issue) }];
    if (issue.code !== "unrecognized_keys") return [];
    return issue.keys.map((key) => ({ place: place.at(key), entry: key, remedy: fieldRemedies.get(key) }));
  });
}

function keepsOldPods({ fields }: ObjectOf<"StatefulSet">): boolean {
  const { type, rollingUpdate } = fields.spec.updateStrategy;
  return type === "OnDelete" || rollingUpdate.partition > 0;
}

export class Objects {
  /** That of the release. */
  readonly namespace: string;
  readonly ignore: IgnoreList;
  private readonly hasUpgradeHooks: boolean;
  private readonly ignored: LeftOut[] = [];
  private readonly autoscalers: Written[] = [];
  private readonly scaling: Scaling;
  /** The fields that a feature gate turns off. */
  private readonly gated = new Set<string>();
  private readonly upgradeHooks = new Set<string>();
  private readonly byKey = new Map<string, ObjectOf<Kind>>();
  private readonly refusals: Refusal[] = [];
  /** The kinds and fields without effect. */
  private readonly inert = new Set<string>();
  private readonly skippedHooks = new Set<string>();
  /** These entries of `ignore` get a note of their own. */
  private readonly standIns = new Set<string>();
  private readonly barePods: string[] = [];

  /** It changes `written`. @throws ImageError */
  constructor(written: readonly Written[], { namespace, ignore = [], hasUpgradeHooks = false }: Reading) {
    this.hasUpgradeHooks = hasUpgradeHooks;
    this.ignore = new IgnoreList(
      ignore,
      written.map(({ data }) => data),
    );
    const supported = written.filter((one) => this.isSupported(one));
    const workloads = supported.filter(({ data }) => workloadKinds.some((kind) => kind === data["kind"]));
    const [named, ...others] = new Set(workloads.map(({ data }) => valueAt(data, ["metadata", "namespace"])));
    this.namespace = namespace ?? (typeof named === "string" && named !== "" && others.length === 0 ? named : "default");
    for (const one of supported) this.removeUnsupported(one);
    for (const { data } of supported) this.ignore.removeSupported(data);
    this.refusals.push(...supported.flatMap(unsupportedIn));
    if (this.refusals.length > 0) throw refusalOf(this.refusals);
    for (const { data } of this.autoscalers) this.ignore.removeSupported(data);
    this.scaling = scaleUp(this.autoscalers, supported, this.namespace);
    for (const one of supported) this.add(one);
  }

  /** In the order in which they are written. */
  all<K extends Kind>(...kinds: readonly K[]): ObjectOf<K>[] {
    return [...this.byKey.values()].filter((one) => kinds.some((kind) => kind === one.kind)) as ObjectOf<K>[];
  }

  find<K extends Kind>(kind: K, namespace: string, name: string): ObjectOf<K> | undefined {
    return this.byKey.get(`${kind}/${namespace}/${name}`) as ObjectOf<K> | undefined;
  }

  /** Adds a Secret that no manifest has, or replaces its values. */
  putStandIn(namespace: string, name: string, stringData: Readonly<Record<string, string>>): void {
    this.byKey.delete(`Secret/${namespace}/${name}`);
    this.standIns.add(`Secret/${name}`);
    const data = { apiVersion: "v1", kind: "Secret", metadata: { name, namespace }, stringData };
    this.add({ data, placeOf: () => "a stand-in" });
  }

  /** The objects that `ignore` has removed, and that have no stand-in. */
  get leftOut(): LeftOut[] {
    return this.ignored.filter(({ title }) => !this.standIns.has(title));
  }

  get observations(): Observation[] {
    const { unused } = this.ignore;
    const unmatched = `\`ignore\` lists ${unused.join(", ")}, which the manifests do not have`;
    return [
      ...this.scaling.observations,
      ...[...this.gated].map(
        (field): Observation => ({
          code: "platform-advice",
          text: `${field} has no effect, because Kubernetes ${kubernetesVersion} drops it unless the feature gate ${featureGates.get(field)} is on`,
        }),
      ),
      ...(unused.length === 0 ? [] : [{ code: "unmatched-name", text: unmatched } as const]),
    ];
  }

  get notes(): string[] {
    const used = [...this.ignore.used].filter((entry) => !this.standIns.has(entry));
    const sentence = (names: Iterable<string>, why: string): string[] =>
      [...names].length === 0 ? [] : [`${[...names].sort().join(", ")} (${why})`];
    const left = [
      ...sentence(used, "listed under `ignore`"),
      ...sentence(this.skippedHooks, "Helm hooks that an installation does not run"),
    ];
    const kept = this.all("StatefulSet")
      .filter(keepsOldPods)
      .map(({ name }) => name);
    const scaled = this.all("Deployment", "StatefulSet").filter(({ addedPods }) => addedPods > 0);
    return [
      ...scaled.map(({ name, fields }) => `${name} has ${fields.spec.replicas} pods, the minReplicas of its autoscaler`),
      ...[...this.upgradeHooks].map((title) => `the Helm hook ${title} runs only in an upgrade, which the key \`old\` tests`),
      ...sentence(kept, "its updateStrategy keeps old pods; to replace them, list that field under `ignore`").map((one) =>
        notTested(`a complete rollout of ${one}`),
      ),
      ...sentence(this.inert, "without effect in the simulation").map(notTested),
      ...sentence(this.barePods, "Pods without a controller, which the test restarts and replaces like any other").map((one) =>
        notTested(`the permanent loss of ${one}`),
      ),
      ...(left.length === 0 ? [] : [notTested(left.join("; "))]),
    ];
  }

  private isSupported(written: Written): boolean {
    const { kind, apiVersion, group } = typeOf(written);
    const phase = phaseOf(written, this.hasUpgradeHooks);
    const isInert = inertKinds.get(group)?.includes(kind) === true;
    if (this.ignore.hasObject(written.data)) {
      if (phase !== undefined && !isInert)
        this.ignored.push({ title: titleOf(written), isJob: kind === "Job" || phase !== "install" });
      return false;
    }
    const isKnown = Object.hasOwn(schemas, kind);
    const isCustom = group.includes(".") && !group.endsWith(".k8s.io");
    if (phase === undefined) {
      const hooks = phaseOf(written, true) === undefined ? this.skippedHooks : this.upgradeHooks;
      if (isJobOrPod(written)) hooks.add(titleOf(written));
    } else if (kind === "HorizontalPodAutoscaler" && isInert) {
      this.autoscalers.push(written);
      this.inert.add("HorizontalPodAutoscaler beyond minReplicas");
    } else if (isInert) {
      if (kind !== "Namespace") this.inert.add(group.startsWith("rbac.") ? "RBAC" : kind);
    } else if (isKnown && !isCustom) {
      const expected = apiVersionOf(kind as Kind);
      if (apiVersion === expected) return true;
      throw new Place(written, ["apiVersion"]).error(`expected ${expected}, the only version that Kubernetes serves`);
    } else {
      const meant = Object.keys(schemas).find((one) => one.toLowerCase() === kind.toLowerCase());
      if (meant !== undefined && !isCustom) throw new Place(written, ["kind"]).error(`expected ${meant}, found ${kind}`);
      const remedy =
        kindRemedies.get(kind) ?? (isCustom ? "it is a custom resource, and no operator runs in the simulation" : undefined);
      this.refusals.push({ place: new Place(written), entry: isKnown ? titleOf(written) : kind, remedy });
    }
    return false;
  }

  private removeUnsupported(written: Written): void {
    const { data } = written;
    this.ignore.emptyContainers(data);
    const { metadata } = data as { metadata?: { name?: unknown; generateName?: unknown } };
    if (typeof metadata?.generateName === "string") metadata.name ??= metadata.generateName.replace(/[-.]+$/, "");
    for (const { place } of unsupportedIn(written)) {
      const { path } = place;
      if (isUnset(valueAt(data, path)) || this.ignore.hasUnsupported(path))
        delete Object(valueAt(data, path.slice(0, -1)))[path.at(-1)!];
    }
  }

  /** Collects the fields that have no effect, or only a part of it. */
  private noteFields(kind: Kind, { data }: Written): void {
    for (const path of harmlessFields.othersIn(schemas[kind], data, [kind])) {
      const gated = [...featureGates.keys()].find((field) => endsWith(path, field));
      if (gated === undefined) this.inert.add(path.at(-1)!);
      else this.gated.add(gated);
    }
    if (!isUnset(valueAt(data, ["metadata", "finalizers"]))) this.inert.add("finalizers");
    forEachField(data["spec"], (owner, names) => {
      if (names.at(-2)?.toLowerCase().endsWith("containers") && names.at(-1) === "resources" && !isUnset(owner["resources"]))
        this.inert.add("resources");
      if (names.at(-1) === "fsGroup") this.inert.add("fsGroup on existing files");
    });
  }

  private add(written: Written): void {
    const kind = written.data["kind"] as Kind;
    const { data: fields, error } = schemas[kind].safeParse(written.data);
    if (fields === undefined) throw errorOf(written, error.issues[0]!);
    this.noteFields(kind, written);
    const { name, namespace = this.namespace } = fields.metadata;
    const [phase, addedPods] = [phaseOf(written, this.hasUpgradeHooks)!, this.scaling.gains.get(written) ?? 0];
    const object = { kind, name, namespace, fields, phase, place: new Place(written), addedPods } as ObjectOf<Kind>;
    if (kind === "Pod" && object.phase === "install") this.barePods.push(name);
    const earlier = this.find(kind, namespace, name);
    if (earlier?.phase === object.phase && JSON.stringify(earlier.fields) !== JSON.stringify(fields))
      throw object.place.error(`${earlier.place.line} has another object of this name; remove or rename one`);
    // A hook may have a copy of an object that the release creates later.
    if (earlier?.phase !== "install") this.byKey.set(`${kind}/${namespace}/${name}`, object);
  }
}
