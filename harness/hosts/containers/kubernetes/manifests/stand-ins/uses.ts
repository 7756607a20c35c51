/** Finds the Secrets that a pod uses, and the keys that it expects in them. */

import { posix } from "node:path";
import type { PodDraft } from "../draft.ts";
import type { Objects } from "../objects.ts";
import type { Container, Projection, WrittenVolume } from "../schema.ts";

/** One reference of a container to a Secret. */
export interface SecretUse {
  readonly name: string;
  readonly optional: boolean;
  /** Each key comes with the name of the variable or the file that gets its value. */
  readonly keys: readonly (readonly [key: string, usedAs: string])[];
  /** It is set if the container takes all keys, so that its program may expect further ones. */
  readonly isWhole: boolean;
}

/** These images do not start without the variable. */
const requiredVariables = [
  [/postgres(?!t)|postgis|timescale|pgvector/, "POSTGRES_PASSWORD"],
  [/mysql|percona/, "MYSQL_ROOT_PASSWORD"],
  [/mariadb/, "MARIADB_ROOT_PASSWORD"],
  [/bitnami.*redis/, "REDIS_PASSWORD"],
  [/bitnami.*valkey/, "VALKEY_PASSWORD"],
] as const;

const credentialName = /(?:PASS|PASSWORD|SECRET|TOKEN|KEY|AUTH|_USER|USERNAME|_DB|DATABASE|_UR[LI]|DSN)$/;

function sourcesOf({ configMap, secret, projected }: WrittenVolume): readonly Projection[] {
  return projected?.sources ?? [{ configMap, secret: secret && { ...secret, name: secret.secretName } }];
}

function mountedSources({ spec }: PodDraft, volume: string): Projection[] {
  return spec.volumes.filter(({ name }) => name === volume).flatMap(sourcesOf);
}

function configMapData(objects: Objects, { namespace }: PodDraft, name = ""): [string, string][] {
  return Object.entries(objects.find("ConfigMap", namespace, name)?.fields.data ?? {});
}

/** Returns the container's commands and ConfigMaps, and its variables as assignments. */
function settingsOf(objects: Objects, draft: PodDraft, container: Container): string {
  const { command, args, env, envFrom, volumeMounts, startupProbe, readinessProbe, livenessProbe } = container;
  const mounted = volumeMounts.flatMap(({ name }) => mountedSources(draft, name));
  const maps = [...envFrom.map(({ configMapRef }) => configMapRef), ...mounted.map(({ configMap }) => configMap)];
  return [
    ...command,
    ...args,
    ...[startupProbe, readinessProbe, livenessProbe].flatMap((probe) => probe?.exec?.command ?? []),
    ...env.map(({ name, value }) => `${name}=${value}`),
    ...maps.flatMap((map) => configMapData(objects, draft, map?.name)).map((entry) => entry.join("=")),
  ].join("\n");
}

/** Returns the credentials that the container reads and that nothing sets. */
function unsetVariables({ image }: Container, settings: string): string[] {
  const read = [...settings.matchAll(/\$[({]?([A-Z]\w*)/g)].map(([, name]) => name!);
  const required = requiredVariables.flatMap(([pattern, name]) => (pattern.test(image) ? name : []));
  const isSet = (name: string): boolean => new RegExp(`\\b${name}(?:_FILE)?=(?!["']?\\$\\{?${name}\\b)`).test(settings);
  return [...read, ...required].filter((name) => credentialName.test(name) && !isSet(name));
}

function variableUses(container: Container, settings: string): SecretUse[] {
  const single = container.env.flatMap(({ name, valueFrom }): SecretUse[] => {
    const source = valueFrom?.secretKeyRef;
    if (source === undefined) return [];
    return [{ ...source, keys: [[source.key, name]], isWhole: false }];
  });
  const whole = container.envFrom.flatMap(({ prefix, secretRef }): SecretUse[] => {
    if (secretRef === undefined) return [];
    const names = unsetVariables(container, settings).filter((name) => name.startsWith(prefix));
    return [{ ...secretRef, keys: names.map((name) => [name.slice(prefix.length), name]), isWhole: true }];
  });
  return [...single, ...whole];
}

/** Returns the files of a folder that the settings name, and those of a TLS Secret if it seems to be one. */
function filesIn(folder: string, secret: string, settings: string): string[] {
  const rests = settings.split(posix.join(folder, "/")).slice(1);
  const named = rests.flatMap((rest) => /^\.?\w[\w.-]*(?![\w./$-])/.exec(rest)?.[0] ?? []);
  // A script may pass the name to a function, as in: get_password "default".
  if (rests.some((rest) => /^\$\{?\w+\}?["\s)]/.test(rest))) {
    const calls = settings.match(/(?<=_(?:password|secret))(?: "[\w.-]+")+/g) ?? [];
    named.push(...calls.flatMap((call) => call.match(/[\w.-]+/g)!));
  }
  const isTls = /\b(?:m?tls|ssl|certs?|certificates?)\b/.test([secret, folder, ...named].join(" "));
  return isTls ? [...named, "tls.crt", "tls.key", "ca.crt"] : named;
}

function volumeUses(draft: PodDraft, { volumeMounts }: Container, settings: string): SecretUse[] {
  return volumeMounts.flatMap(({ name, mountPath, subPath }) =>
    mountedSources(draft, name).flatMap(({ secret }): SecretUse[] => {
      if (secret === undefined) return [];
      if (secret.items.length > 0) return [{ ...secret, keys: secret.items.map(({ key, path }) => [key, path]), isWhole: false }];
      if (subPath) return [{ ...secret, keys: [[subPath, posix.basename(mountPath)]], isWhole: false }];
      return [{ ...secret, keys: filesIn(mountPath, secret.name, settings).map((file) => [file, file]), isWhole: true }];
    }),
  );
}

export function secretUsesOf(objects: Objects, draft: PodDraft): SecretUse[] {
  const settings = draft.containers.map(({ fields }) => settingsOf(objects, draft, fields));
  // An init container often writes the paths into the configuration of another.
  const ofPod = settings.join("\n");
  return draft.containers.flatMap(({ fields }, i) => [
    ...variableUses(fields, settings[i]!),
    ...volumeUses(draft, fields, ofPod),
  ]);
}
