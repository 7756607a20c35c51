/** Finds the passwords inside the files of Secrets, and those in values, `env`, commands and ConfigMaps. */

import { isUtf8 } from "node:buffer";
import { credentialsAmong, credentialsInSecret } from "../../../../text/credentials.ts";
import type { Variables } from "../../../../text/secrets.ts";
import { secretContentsOf } from "./contents.ts";
import type { PodDraft } from "./draft.ts";
import { variableNameOf } from "./environment.ts";
import type { Objects } from "./objects.ts";
import { entriesOf } from "./secrets.ts";

export type NamedValue = readonly [name: string, value: string];

function settingsOf(objects: Objects, pods: readonly PodDraft[]): NamedValue[] {
  const settings: NamedValue[] = [];
  for (const { fields } of pods.flatMap(({ containers }) => containers)) {
    for (const { name, value } of fields.env) settings.push([name, value]);
    settings.push([fields.name, [...fields.command, ...fields.args].join(" ")]);
  }
  for (const { fields } of objects.all("ConfigMap")) settings.push(...Object.entries(fields.data));
  return settings;
}

/** The names that reports show anyway. A setting such as `secretKey` often has one as its value. */
function namesOf(objects: Objects, pods: readonly PodDraft[]): Set<string> {
  const containers = pods.flatMap((pod) => pod.containers).map(({ fields }) => fields);
  return new Set([
    ...objects.all("Secret", "ConfigMap", "Service").map(({ name }) => name),
    ...objects.all("Secret").flatMap((secret) => [...secretContentsOf(secret).keys()]),
    ...containers.flatMap(({ name, image }) => [name, ...image.split(/[/:]/)]),
    ...containers.flatMap(({ volumeMounts }) => volumeMounts.flatMap(({ mountPath }) => mountPath.split("/"))),
  ]);
}

/** Each password once, under the name that reports show. `values`: those of a chart. */
export function passwordsOf(objects: Objects, pods: readonly PodDraft[], values: readonly NamedValue[]): Variables[] {
  const publicNames = namesOf(objects, pods);
  const found = new Map<string, string>();
  const add = (name: string, password: string): void => {
    if (!found.has(password) && !publicNames.has(password)) found.set(password, variableNameOf(name));
  };
  for (const [name, bytes] of entriesOf(objects.all("Secret"))) {
    if (!isUtf8(bytes)) continue;
    for (const password of credentialsInSecret(bytes.toString())) add(`${name}_PASSWORD`, password);
  }
  for (const credential of credentialsAmong([...settingsOf(objects, pods), ...values]))
    for (const [name, password] of Object.entries(credential)) add(name, password);
  return [...found].map(([password, name]) => ({ [name]: password }));
}
