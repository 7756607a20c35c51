/** What the controllers and Helm make of workloads: their pods, their names in the simulation, and the order of hooks. */

import { createHash } from "node:crypto";
import type { NodeId } from "../../../../protocol.ts";
import type { DraftContainer, PodDraft } from "./draft.ts";
import { fingerprintOf, isLasting } from "./immutable.ts";
import type { Alignment, Strategy, Workload } from "./model.ts";
import type { ObjectOf, Objects } from "./objects.ts";
import type { Place } from "./problems.ts";
import { type Template, workloadKinds } from "./schema.ts";

type Owner = ObjectOf<(typeof workloadKinds)[number]>;

export interface WorkloadDraft extends Omit<Workload, "pods"> {
  readonly pods: readonly PodDraft[];
}

const templateOf = (owner: Owner): Template => (owner.kind === "Pod" ? owner.fields : owner.fields.spec.template);
const placeOfSpec = ({ kind, place }: Owner): Place => (kind === "Pod" ? place.at("spec") : place.at("spec", "template", "spec"));
const revisionOf = (owner: Owner): string =>
  createHash("sha256")
    .update(JSON.stringify(templateOf(owner)))
    .digest("hex")
    .slice(0, 10);

/** Helm waits for these hooks to complete. */
const isAwaited = (owner: Owner): boolean =>
  owner.phase !== "install" && (owner.kind === "Job" || (owner.kind === "Pod" && owner.fields.spec.restartPolicy !== "Always"));

/** What the API server checks beyond single fields. @throws ImageError */
function check(owner: Owner): void {
  if (owner.kind === "Pod") return;
  const { metadata, spec } = templateOf(owner);
  if ((owner.kind === "Job") === (spec.restartPolicy === "Always"))
    throw placeOfSpec(owner)
      .at("restartPolicy")
      .error(`expected ${owner.kind === "Job" ? "OnFailure or Never" : "Always"}, found ${spec.restartPolicy}`);
  if (owner.kind === "Job") {
    const { parallelism, completions = parallelism } = owner.fields.spec;
    if (parallelism > 0 && completions > parallelism)
      throw owner.place
        .at("spec", "completions")
        .error(`the simulation starts all pods of a Job at once; set \`parallelism\` to ${completions}`);
  } else if (Object.entries(owner.fields.spec.selector.matchLabels).some(([key, value]) => metadata.labels[key] !== value))
    throw owner.place.at("spec", "selector").error("it does not match the labels of the template; make them agree");
}

/** See `ResolveFenceposts` of the Deployment controller. */
function strategyOf({ kind, fields }: Owner): Strategy {
  if (kind === "StatefulSet") {
    const { type, rollingUpdate } = fields.spec.updateStrategy;
    return type === "OnDelete" ? { kind: "on-delete" } : { kind: "ordinal", partition: rollingUpdate.partition };
  }
  if (kind !== "Deployment" || fields.spec.strategy.type === "Recreate") return { kind: "recreate" };
  const { replicas, strategy } = fields.spec;
  const podsOf = (share: number | string): number =>
    typeof share === "number" ? share : (Number.parseInt(share, 10) * replicas) / 100;
  const maxSurge = Math.ceil(podsOf(strategy.rollingUpdate.maxSurge));
  const maxUnavailable = Math.floor(podsOf(strategy.rollingUpdate.maxUnavailable));
  return { kind: "rolling", maxSurge, maxUnavailable: maxSurge + maxUnavailable === 0 ? 1 : maxUnavailable };
}

function ordinalsOf({ kind, fields }: Owner): number[] {
  const from = (start: number, length: number): number[] => Array.from({ length }, (_, i) => start + i);
  if (kind === "Pod") return [0];
  if (kind !== "Job") return from(kind === "StatefulSet" ? fields.spec.ordinals.start : 0, fields.spec.replicas);
  const { suspend, parallelism, completions = parallelism } = fields.spec;
  return from(0, suspend ? 0 : Math.min(parallelism, completions));
}

function nodesOf(owner: Owner, name: string): NodeId[] {
  const ordinals = ordinalsOf(owner);
  const isSingle = owner.kind === "Pod" || (owner.kind === "Job" && ordinals.length === 1);
  return isSingle ? [name] : ordinals.map((ordinal) => `${name}-${ordinal}`);
}

/** A name starts with a letter, has no dot, and is not that of a client. Of two that collide, the less important gets a suffix. */
function namesOf(owners: readonly Owner[], namespace: string): Map<Owner, string> {
  const rankOf = (one: Owner): number =>
    (one.namespace === namespace ? 0 : workloadKinds.length) + workloadKinds.indexOf(one.kind);
  const names = new Map<Owner, string>();
  const taken = new Set<string>();
  for (const owner of owners.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const plain = owner.name.replaceAll(".", "-").replace(/^(?![a-z])|^(?=c\d+$)/, "pod-");
    const suffix = owner.namespace === namespace ? owner.kind.toLowerCase() : owner.namespace;
    let name = plain;
    while ([name, ...nodesOf(owner, name)].some((one) => taken.has(one))) name += `-${suffix}`;
    for (const one of [name, ...nodesOf(owner, name)]) taken.add(one);
    names.set(owner, name);
  }
  return names;
}

/** Returns the owners in their order, each with its name. */
function aligned(owners: readonly Owner[], namespace: string, alignment: Alignment | undefined): Map<Owner, string> {
  const names = namesOf(owners, namespace);
  return new Map(
    owners.map((owner) => {
      const name = names.get(owner)!;
      const replicas = alignment?.replicas.get(name);
      const fields = replicas === undefined ? owner.fields : { ...owner.fields, spec: { ...owner.fields.spec, replicas } };
      return [{ ...owner, fields } as Owner, name];
    }),
  );
}

/** What a controller adds to its template. */
interface Additions {
  readonly podName?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec?: Partial<Template["spec"]>;
  readonly ownClaims?: readonly string[];
}

function additionsOfStatefulSet(owner: ObjectOf<"StatefulSet">, ordinal: number): Additions {
  const { serviceName, volumeClaimTemplates, template } = owner.fields.spec;
  const podName = `${owner.name}-${ordinal}`;
  const claims = volumeClaimTemplates.map(({ metadata: { name } }) => ({
    name,
    persistentVolumeClaim: { claimName: `${name}-${podName}`, readOnly: false },
  }));
  return {
    podName,
    labels: {
      "statefulset.kubernetes.io/pod-name": podName,
      "apps.kubernetes.io/pod-index": String(ordinal),
      "controller-revision-hash": `${owner.name}-${revisionOf(owner)}`,
    },
    spec: { hostname: podName, subdomain: serviceName, volumes: [...template.spec.volumes, ...claims] },
    ownClaims: claims.map(({ persistentVolumeClaim }) => persistentVolumeClaim.claimName),
  };
}

function additionsOfJob({ name, fields }: ObjectOf<"Job">, ordinal: number): Additions {
  const labels = { "job-name": name, "batch.kubernetes.io/job-name": name };
  if (fields.spec.completionMode !== "Indexed") return { labels };
  const annotations = { "batch.kubernetes.io/job-completion-index": String(ordinal) };
  const { containers, initContainers } = fields.spec.template.spec;
  const index = { name: "JOB_COMPLETION_INDEX", value: String(ordinal) };
  const indexed = (all: typeof containers): typeof containers =>
    all.map((one) => (one.env.some((variable) => variable.name === index.name) ? one : { ...one, env: [...one.env, index] }));
  const spec = { hostname: `${name}-${ordinal}`, containers: indexed(containers), initContainers: indexed(initContainers) };
  return { labels: { ...labels, ...annotations }, annotations, spec };
}

function additionsOf(owner: Owner, ordinal: number): Additions {
  if (owner.kind === "StatefulSet") return additionsOfStatefulSet(owner, ordinal);
  if (owner.kind === "Job") return additionsOfJob(owner, ordinal);
  return owner.kind === "Pod" ? { podName: owner.name } : { labels: { "pod-template-hash": revisionOf(owner) } };
}

function draftOf(objects: Objects, owner: Owner, node: NodeId, ordinal: number): PodDraft {
  const template = templateOf(owner);
  const added = additionsOf(owner, ordinal);
  const spec = { ...template.spec, ...added.spec };
  const place = placeOfSpec(owner);
  const listed = (key: "initContainers" | "containers"): DraftContainer[] =>
    spec[key].map((fields, i) => ({ fields, isInit: key === "initContainers", place: place.at(key, i) }));
  return {
    node,
    podName: added.podName,
    namespace: owner.namespace,
    phase: owner.phase,
    labels: new Map(Object.entries({ ...template.metadata.labels, ...added.labels })),
    annotations: new Map(Object.entries({ ...template.metadata.annotations, ...added.annotations })),
    spec,
    containers: [...listed("initContainers"), ...listed("containers")].filter(
      ({ fields }) => !objects.ignore.hasContainer(fields.name),
    ),
    ownClaims: added.ownClaims ?? [],
    place,
  };
}

/** Helm creates the hooks of a phase one at a time, by weight and then by name. */
function isBefore(a: Owner, b: Owner): boolean {
  const phases = ["pre-install", "install", "post-install"];
  const weightOf = ({ fields }: Owner): number => Math.trunc(Number(fields.metadata.annotations["helm.sh/hook-weight"])) || 0;
  const difference = phases.indexOf(a.phase) - phases.indexOf(b.phase) || weightOf(a) - weightOf(b);
  return difference === 0 ? a.name < b.name : difference < 0;
}

/** Leaves out those without pods, and those whose containers are all ignored. @throws ImageError */
export function workloadsOf(objects: Objects, alignment?: Alignment): WorkloadDraft[] {
  const all = objects.all(...workloadKinds);
  for (const owner of all) check(owner);
  const hasContainers = (owner: Owner): boolean =>
    templateOf(owner).spec.containers.some(({ name }) => !objects.ignore.hasContainer(name));
  const present = all.filter((owner) => ordinalsOf(owner).length > 0 && hasContainers(owner));
  const names = aligned(present, objects.namespace, alignment);
  const owners = [...names.keys()];
  return owners.map((owner) => {
    const { kind, fields } = owner;
    const name = names.get(owner)!;
    const ordinals = ordinalsOf(owner);
    const retriesOfPod = templateOf(owner).spec.restartPolicy === "Never" ? 0 : 6;
    return {
      kind: isAwaited(owner) ? "Job" : kind,
      name,
      pods: nodesOf(owner, name).map((node, i) => draftOf(objects, owner, node, ordinals[i]!)),
      isOrdered: kind === "StatefulSet" && fields.spec.podManagementPolicy === "OrderedReady",
      minReadyMs: kind === "StatefulSet" || kind === "Deployment" ? fields.spec.minReadySeconds * 1_000 : 0,
      strategy: strategyOf(owner),
      revision: fingerprintOf(kind === "Pod" ? fields.spec : templateOf(owner)),
      backoffLimit: kind === "Job" ? fields.spec.backoffLimit : retriesOfPod,
      after: owners.filter((other) => isAwaited(other) && isBefore(other, owner)).map((other) => names.get(other)!),
      isPreHook: owner.phase === "pre-install",
      isLasting: isLasting(owner),
      addedPods: owner.addedPods,
    };
  });
}
