/** What an upgrade changes. The controllers and Services of its run are those of the new version throughout. */

import type { NodeId } from "../../../protocol.ts";
import { notTested } from "../../../text/notes.ts";
import { jobPodsOnlyIn } from "./alignment.ts";
import { placeholderOf } from "./manifests/draft.ts";
import type { FixedFields, Manifests, PodSpec, Service, Workload } from "./manifests/model.ts";

const nodesOf = ({ workloads }: Manifests): string[] => workloads.flatMap(({ pods }) => pods.map(({ node }) => node));

/** What a client of the Service may rely on. A version may add to that. */
function routesOf(service: Service, { workloads }: Manifests): string[] {
  const { namespace, name, address, externalName, publishesUnready } = service;
  // A selector may match the pods of Jobs too, whose names often have the revision.
  const lasting = workloads.flatMap(({ kind, pods }) => (kind === "Job" ? [] : pods.map(({ node }) => node)));
  const pods = service.pods.filter((node) => lasting.includes(node));
  const kind = [namespace, name, address === undefined, externalName, publishesUnready, pods];
  const ports = service.ports.map(({ protocol, port, targets }) => [protocol, port, pods.map((node) => targets.get(node))]);
  return [[], ...ports].map((one) => JSON.stringify([kind, one]));
}

/** Returns why one run cannot have both versions, if it cannot. */
export function whyIncompatible(old: Manifests, current: Manifests): string | undefined {
  const [before, after] = [nodesOf(old), nodesOf(current)];
  const jobs = [...jobPodsOnlyIn(old, current), ...jobPodsOnlyIn(current, old)];
  const single = [...before, ...after].find((node) => !jobs.includes(node) && !(before.includes(node) && after.includes(node)));
  if (single !== undefined)
    return `only one version has the pod ${single}; give both the same workloads and replicas, or list that workload under \`ignore\``;
  const routes = current.services.flatMap((service) => routesOf(service, current));
  const changed = old.services.find((service) => routesOf(service, old).some((route) => !routes.includes(route)));
  if (changed === undefined) return undefined;
  return `the new version changes or removes the Service ${changed.name}, which cannot be simulated; give both versions the same, or add Service/${changed.name} to \`ignore\``;
}

/** The pod that mounts each claim. */
function claimsOf({ workloads }: Manifests): Map<string, NodeId> {
  const claims = new Map<string, NodeId>();
  for (const { node, namespace, volumes } of workloads.flatMap(({ pods }) => pods))
    for (const volume of volumes.values()) if (volume.kind === "claim") claims.set(`${namespace}/${volume.claimName}`, node);
  return claims;
}

function refusedFields(before: FixedFields, after: FixedFields): string[] {
  const refused: string[] = [];
  for (const [field, value] of before.fingerprints) {
    const next = after.fingerprints.get(field);
    if (next === undefined ? field === "immutable" : next !== value) refused.push(field);
  }
  if ((after.storageBytes ?? 0) < (before.storageBytes ?? 0)) refused.push("resources.requests.storage");
  return refused;
}

/** Why the new objects cannot be applied to the installed ones. */
export function whyRefused(old: Manifests, current: Manifests): string | undefined {
  for (const after of current.fixed) {
    const { title, namespace, place } = after;
    const before = old.fixed.find((one) => one.title === title && one.namespace === namespace);
    const changed = before === undefined ? [] : refusedFields(before, after);
    if (changed.length > 0)
      return `${place}: the API server refuses to change ${changed.join(" and ")} of the ${title}; keep what the old version has`;
  }
  const owners = claimsOf(old);
  const moved = [...claimsOf(current)].find(([claim, node]) => (owners.get(claim) ?? node) !== node);
  return moved && `the claim ${moved[0]} moves to ${moved[1]}, and the simulation has no shared disks; leave it with its pod`;
}

/** What a pod gets from ConfigMaps and Secrets. */
function settingsOf({ node, volumes, containers }: PodSpec): string {
  return JSON.stringify([[...volumes], containers.map((one) => one.invocationIn(placeholderOf(node)))]);
}

/** `unchanged`: the workloads of `current` whose pods are not replaced. */
export function notesOnPods(old: Manifests, current: Manifests, unchanged: readonly Workload[]): string[] {
  const notes: string[] = [];
  const oldPodOf = ({ name }: Workload): PodSpec | undefined => old.workloads.find((one) => one.name === name)?.pods[0];
  const add = (workloads: readonly Workload[], sentence: (names: string) => string): void => {
    if (workloads.length > 0) notes.push(notTested(sentence(workloads.map(({ name }) => name).join(", "))));
  };
  const running = current.workloads.filter((one) => one.kind !== "Job" && oldPodOf(one) !== undefined);
  if (running.every((one) => unchanged.includes(one)))
    add(running, (names) => `a rollout, because the upgrade changes no pod template of ${names}`);
  add(
    running.filter((one) => unchanged.includes(one) && settingsOf(one.pods[0]!) !== settingsOf(oldPodOf(one)!)),
    (names) =>
      `the new settings of ${names}, whose pods the upgrade does not replace; add a checksum of them to the pod template`,
  );
  add(
    running.filter((one) => hasRefreshedFiles(oldPodOf(one)!, one.pods[0]!)),
    (names) => `the update of mounted ConfigMaps and Secrets in the running pods of ${names}`,
  );
  return notes;
}

/** A kubelet updates such files within a minute or two, unless they are mounted with `subPath`. */
function hasRefreshedFiles(old: PodSpec, current: PodSpec): boolean {
  const filesOf = ({ volumes }: PodSpec, name: string): string | undefined => {
    const volume = volumes.get(name);
    return volume?.kind === "files" ? JSON.stringify(volume.files.filter((one) => !one.contentsIn)) : undefined;
  };
  const whole = old.containers.flatMap(({ mounts }) => mounts).filter(({ subPath }) => subPath === "");
  return whole.some(({ volume }) => (filesOf(current, volume) ?? filesOf(old, volume)) !== filesOf(old, volume));
}
