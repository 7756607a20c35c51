/** The volumes of a pod, and where its containers mount them. */

import { posix } from "node:path";
import { contentsOf, rootCertificateMap, tokenOf, valueOfKey } from "./contents.ts";
import { downwardValueOf } from "./downward.ts";
import { accountOf, type DraftContainer, type PodDraft, placeholderOf } from "./draft.ts";
import { expand, invocationOf, type Surroundings } from "./environment.ts";
import type { PodIdentity, Volume, VolumeFile, VolumeMount } from "./model.ts";
import type { Objects } from "./objects.ts";
import { type Place, printable } from "./problems.ts";
import type { Projection, WrittenVolume } from "./schema.ts";

const accountVolume = "kube-api-access";
const accountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";
const accountSources: readonly Projection[] = [
  { serviceAccountToken: { path: "token" } },
  { configMap: { name: rootCertificateMap, optional: false, items: [] } },
  { downwardAPI: { items: [{ path: "namespace", fieldRef: { fieldPath: "metadata.namespace" } }] } },
];

const tidy = (path: string): string => posix.join("/", path, ".").slice(1);

function filesOf({ objects, draft }: Surroundings, source: Projection, defaultMode: number, place: Place): VolumeFile[] {
  const { configMap, secret, downwardAPI, serviceAccountToken } = source;
  const { namespace } = draft;
  if (serviceAccountToken !== undefined)
    return [{ path: serviceAccountToken.path, contents: tokenOf(namespace, accountOf(draft)), mode: defaultMode }];
  const named = configMap ?? secret;
  if (named === undefined) {
    return (downwardAPI?.items ?? []).map((item) => {
      const contentsIn = (pod: PodIdentity): Buffer => Buffer.from(downwardValueOf(draft, item, pod, place));
      return { path: item.path, contents: contentsIn(placeholderOf(draft.node)), mode: item.mode ?? defaultMode, contentsIn };
    });
  }
  const reference = { ...named, kind: configMap ? "ConfigMap" : "Secret", namespace, isVolume: true, place } as const;
  if (named.items.length === 0)
    return [...contentsOf(objects, reference)].map(([path, contents]) => ({ path, contents, mode: defaultMode }));
  return named.items.flatMap(({ key, path, mode = defaultMode }) => {
    const contents = valueOfKey(objects, reference, key);
    return contents === undefined ? [] : [{ path, contents, mode }];
  });
}

function projectedVolume(around: Surroundings, sources: readonly Projection[], defaultMode: number, place: Place): Volume {
  // With `fsGroup`, the kubelet lets the owner and the group read every file.
  const added = around.draft.spec.securityContext.fsGroup === undefined ? 0 : 0o440;
  const all = sources.flatMap((source) => filesOf(around, source, defaultMode, place));
  const files = [...new Map(all.map((file) => [tidy(file.path), file]))].map(([path, file]) => ({
    ...file,
    path,
    mode: file.mode | added,
  }));
  const folder = files.find(({ path }) => files.some((other) => other.path.startsWith(`${path}/`)));
  if (folder !== undefined) throw place.error(`${printable(folder.path)} is both a file and a folder; rename one`);
  return { kind: "files", files };
}

function volumeOf(around: Surroundings, { name: _, ...sources }: WrittenVolume, place: Place): Volume {
  const { emptyDir, persistentVolumeClaim, configMap, secret, downwardAPI, projected } = sources;
  const kinds = Object.keys(sources);
  if (kinds.length > 1) throw place.error(`expected one kind of volume, found ${kinds.join(" and ")}`);
  if (persistentVolumeClaim !== undefined) return { kind: "claim", claimName: persistentVolumeClaim.claimName };
  const defaultMode = (configMap ?? secret ?? downwardAPI ?? projected)?.defaultMode;
  // An ephemeral claim lives as long as its pod, and a volume without a source is an emptyDir.
  if (defaultMode === undefined) return { kind: "emptyDir", isInMemory: Boolean(emptyDir?.medium) };
  const single = { configMap, downwardAPI, secret: secret && { ...secret, name: secret.secretName } };
  return projectedVolume(around, projected?.sources ?? [single], defaultMode, place);
}

/** The first of the volumes that name the same claim stands for all. */
function keyOf({ spec }: PodDraft, volume: WrittenVolume): string {
  const claim = volume.persistentVolumeClaim?.claimName;
  return claim === undefined ? volume.name : spec.volumes.find((one) => one.persistentVolumeClaim?.claimName === claim)!.name;
}

/** The kubelet skips a volume that no container mounts. */
function mountedVolumesOf({ spec, containers, place }: PodDraft): (readonly [WrittenVolume, Place])[] {
  const names = containers.flatMap(({ fields }) => fields.volumeMounts.map(({ name }) => name));
  const all = spec.volumes.map((volume, i) => [volume, place.at("volumes", i)] as const);
  return all.filter(([{ name }], i) => names.includes(name) && spec.volumes.findLastIndex((one) => one.name === name) === i);
}

function hasToken({ objects, draft }: Surroundings): boolean {
  const account = objects.find("ServiceAccount", draft.namespace, accountOf(draft));
  return draft.spec.automountServiceAccountToken ?? account?.fields.automountServiceAccountToken ?? true;
}

/** @throws ImageError */
export function volumesOf(around: Surroundings): Map<string, Volume> {
  const { draft } = around;
  const volumes = new Map<string, Volume>();
  if (hasToken(around)) volumes.set(accountVolume, projectedVolume(around, accountSources, 0o644, draft.place));
  for (const [volume, place] of mountedVolumesOf(draft)) volumes.set(keyOf(draft, volume), volumeOf(around, volume, place));
  return volumes;
}

/** @throws ImageError */
export function mountsOf(around: Surroundings, container: DraftContainer, volumes: ReadonlyMap<string, Volume>): VolumeMount[] {
  const { draft } = around;
  const mounts = container.fields.volumeMounts.map(({ name, mountPath, subPath, subPathExpr, readOnly }, i): VolumeMount => {
    const place = container.place.at("volumeMounts", i);
    const written = draft.spec.volumes.findLast((one) => one.name === name);
    if (written === undefined) throw place.error(`the pod has no volume ${printable(name)}; add it, or correct the name`);
    const volume = keyOf(draft, written);
    const isReadOnly = readOnly || written.persistentVolumeClaim?.readOnly === true || volumes.get(volume)!.kind === "files";
    const mount = { volume, target: `/${tidy(mountPath)}`, subPath: tidy(subPath), isReadOnly };
    if (subPathExpr === "") return mount;
    const subPathIn = (pod: PodIdentity): string => {
      const env = new Map(Object.entries(invocationOf(around, container, pod).env));
      const lookUp = (variable: string): string => {
        if (!env.get(variable)) throw place.error(`\`subPathExpr\` uses ${printable(variable)}, which is empty or not set`);
        return env.get(variable)!;
      };
      return tidy(expand(subPathExpr, lookUp));
    };
    return { ...mount, subPath: subPathIn(placeholderOf(draft.node)), subPathIn };
  });
  if (!hasToken(around) || mounts.some(({ target }) => target === accountFolder)) return mounts;
  return [...mounts, { volume: accountVolume, target: accountFolder, subPath: "", isReadOnly: true }];
}

/** Each claim must exist, and belong to one pod, since a node's disk is its own. @throws ImageError */
export function checkClaims(objects: Objects, drafts: readonly PodDraft[]): void {
  const users = new Map<string, PodDraft>();
  for (const draft of drafts) {
    for (const [{ persistentVolumeClaim }, place] of mountedVolumesOf(draft)) {
      if (persistentVolumeClaim === undefined) continue;
      const { claimName } = persistentVolumeClaim;
      const { namespace } = draft;
      const isCreated = drafts.some((other) => other.namespace === namespace && other.ownClaims.includes(claimName));
      if (!isCreated && objects.find("PersistentVolumeClaim", namespace, claimName) === undefined)
        throw place.error(
          `there is no PersistentVolumeClaim ${printable(claimName)} in the namespace ${namespace}; add a manifest with it under \`file\``,
        );
      const other = users.get(`${namespace}/${claimName}`) ?? draft;
      if (other !== draft)
        throw place.error(
          `the pods ${other.node} and ${draft.node} both mount the claim ${claimName}, and the simulation has no shared disks; use \`volumeClaimTemplates\` or one replica, or list one of the workloads under \`ignore\``,
        );
      users.set(`${namespace}/${claimName}`, draft);
    }
  }
}
