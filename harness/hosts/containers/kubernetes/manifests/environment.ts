/** The environment and the command of a container, as the kubelet computes them. */

import { contentsOf, valueOfKey } from "./contents.ts";
import { downwardValueOf } from "./downward.ts";
import type { DraftContainer, PodDraft } from "./draft.ts";
import { apiAddress, type Invocation, type PodIdentity, type Service } from "./model.ts";
import type { Objects } from "./objects.ts";

/** What a pod's references lead to. */
export interface Surroundings {
  readonly objects: Objects;
  readonly draft: PodDraft;
  /** Those that exist when the pod is created. */
  readonly services: readonly Service[];
}

/** Replaces $(NAME) if it is defined, and $$ with $. */
export const expand = (text: string, lookUp: (name: string) => string | undefined): string =>
  text.replace(/\$\$|\$\(([^)]*)\)/g, (whole, name?: string) => (name === undefined ? "$" : (lookUp(name) ?? whole)));

const maxVariableBytes = 128 * 1024;

type Linked = Pick<Service, "name" | "address" | "ports">;

const api: Linked = {
  name: "kubernetes",
  address: apiAddress,
  ports: [{ name: "https", protocol: "TCP", port: 443, targets: new Map() }],
};

export const variableNameOf = (name: string): string => name.toUpperCase().replace(/\W/g, "_");

function linksOf({ name, address, ports }: Linked): [string, string][] {
  if (address === undefined) return [];
  const links: Record<string, string | number> = { SERVICE_HOST: address, SERVICE_PORT: ports[0]!.port };
  for (const { name: portName, protocol, port } of ports) {
    const [prefix, scheme] = [`PORT_${port}_${protocol}`, protocol.toLowerCase()];
    if (portName !== "") links[`SERVICE_PORT_${variableNameOf(portName)}`] = port;
    links["PORT"] ??= `${scheme}://${address}:${port}`;
    links[prefix] = `${scheme}://${address}:${port}`;
    links[`${prefix}_PROTO`] = scheme;
    links[`${prefix}_PORT`] = port;
    links[`${prefix}_ADDR`] = address;
  }
  return Object.entries(links).map(([suffix, value]) => [`${variableNameOf(name)}_${suffix}`, String(value)]);
}

function serviceVariablesOf({ draft: { spec, namespace }, services }: Surroundings): Map<string, string> {
  const linked = spec.enableServiceLinks ? services.filter((service) => service.namespace === namespace) : [];
  return new Map([api, ...linked].flatMap(linksOf));
}

/** Those that the container itself sets. @throws ImageError */
export function ownVariablesOf(around: Surroundings, { fields, place }: DraftContainer, pod: PodIdentity): Map<string, string> {
  const { objects, draft } = around;
  const links = serviceVariablesOf(around);
  const own = new Map<string, string>();
  const common = { namespace: draft.namespace, isVolume: false };
  for (const [i, { prefix, configMapRef, secretRef }] of fields.envFrom.entries()) {
    const source = configMapRef ?? secretRef;
    if (source === undefined) continue;
    const kind = configMapRef ? "ConfigMap" : "Secret";
    for (const [key, value] of contentsOf(objects, { ...common, ...source, kind, place: place.at("envFrom", i) }))
      own.set(prefix + key, value.toString());
  }
  for (const [i, { name, value, valueFrom }] of fields.env.entries()) {
    const at = place.at("env", i, "valueFrom");
    const source = valueFrom?.configMapKeyRef ?? valueFrom?.secretKeyRef;
    if (value !== "" || valueFrom === undefined)
      own.set(
        name,
        expand(value, (other) => own.get(other) ?? links.get(other)),
      );
    else if (source === undefined) own.set(name, downwardValueOf(draft, valueFrom, pod, at, fields));
    else {
      const kind = valueFrom.configMapKeyRef ? "ConfigMap" : "Secret";
      const found = valueOfKey(objects, { ...common, ...source, kind, place: at }, source.key);
      if (found !== undefined) own.set(name, found.toString());
    }
    if ((own.get(name) ?? "").length > maxVariableBytes)
      throw place.at("env", i).error("its value is longer than the 128 KiB that Linux allows");
  }
  return own;
}

/** @throws ImageError */
export function invocationOf(around: Surroundings, container: DraftContainer, pod: PodIdentity): Invocation {
  const env = new Map([...serviceVariablesOf(around), ...ownVariablesOf(around, container, pod)]);
  const expanded = (words: readonly string[]): string[] | undefined =>
    words.length === 0 ? undefined : words.map((word) => expand(word, (name) => env.get(name)));
  return { command: expanded(container.fields.command), args: expanded(container.fields.args), env: Object.fromEntries(env) };
}
