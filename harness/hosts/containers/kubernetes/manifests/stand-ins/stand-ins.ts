/** Replaces the Secrets under `ignore` that pods need. A stand-in exists only in memory, so nobody can apply it to a cluster. */

import { storeClients } from "../../../../clients/index.ts";
import { type PodDraft, placeholderOf } from "../draft.ts";
import { invocationOf } from "../environment.ts";
import { clusterDomain, type Service, type StandIn } from "../model.ts";
import type { Objects } from "../objects.ts";
import { type Certificates, certificatesFor } from "./certificate.ts";
import { type SecretUse, secretUsesOf } from "./uses.ts";
import { fakeValueOf, type Key, type Store, storeValueOf } from "./values.ts";

interface Use extends SecretUse {
  readonly draft: PodDraft;
}

/** Returns the uses of each Secret that gets a stand-in. */
function findMissing(objects: Objects, drafts: readonly PodDraft[]): Use[][] {
  const bySecret = new Map<string, Use[]>();
  for (const draft of drafts) {
    for (const use of secretUsesOf(objects, draft)) {
      const { name, optional } = use;
      if (optional || objects.find("Secret", draft.namespace, name) !== undefined) continue;
      if (!objects.ignore.hasObject({ kind: "Secret", metadata: { name } })) continue;
      const id = `${draft.namespace}/${name}`;
      bySecret.set(id, [...(bySecret.get(id) ?? []), { ...use, draft }]);
    }
  }
  return [...bySecret.values()];
}

function keysOf(uses: readonly Use[]): Key[] {
  const byName = new Map(uses.flatMap(({ keys }) => keys));
  return [...byName].map(([name, usedAs]) => ({ secret: uses[0]!.name, name, usedAs }));
}

function hostsOf({ name, namespace, address, pods }: Service): string[] {
  const domains = [name, `${name}.${namespace}`, `${name}.${namespace}.svc`, `${name}.${namespace}.svc.${clusterDomain}`];
  const members = address === undefined ? pods : [];
  return [...domains, ...members.flatMap((pod) => [pod, ...domains.map((domain) => `${pod}.${domain}`)])];
}

function storesIn(objects: Objects, draft: PodDraft, services: readonly Service[]): Store[] {
  const suggestions = draft.containers.flatMap((container) => {
    if (container.isInit) return [];
    const { command = [], args = [], env } = invocationOf({ objects, draft, services: [] }, container, placeholderOf(draft.node));
    const described = { name: draft.node, image: container.fields.image, command: [...command, ...args], env, ports: [] };
    return storeClients.flatMap((client) => client.suggest(described) ?? []);
  });
  return suggestions.flatMap((suggestion) =>
    services.flatMap(({ name, namespace, ports }) => {
      const own = ports.find(({ targets }) => targets.get(draft.node) === suggestion.port);
      return own === undefined ? [] : { ...suggestion, host: `${name}.${namespace}.svc.${clusterDomain}`, port: own.port };
    }),
  );
}

/** Adds the stand-ins to `objects`, and describes them. @throws ImageError */
export function addStandIns(objects: Objects, drafts: readonly PodDraft[], services: readonly Service[]): StandIn[] {
  const missing = findMissing(objects, drafts);
  if (missing.length === 0) return [];
  let made: Certificates | undefined;
  const certificates = (): Certificates => (made ??= certificatesFor(services.flatMap(hostsOf)));
  function put(uses: readonly Use[], choose: (key: Key) => string | undefined): void {
    const values = keysOf(uses).map((key) => [key.name, choose(key) ?? fakeValueOf(key, certificates)]);
    objects.putStandIn(uses[0]!.draft.namespace, uses[0]!.name, Object.fromEntries(values));
  }
  // The stores get their credentials first, and their clients then get the same.
  for (const uses of missing) put(uses, () => undefined);
  const stores = new Map(drafts.map((draft) => [draft, storesIn(objects, draft, services)]));
  for (const uses of missing) {
    const fixed = keysOf(uses.filter(({ draft }) => stores.get(draft)!.length > 0)).map(({ name }) => name);
    put(uses, (key) => (fixed.includes(key.name) ? undefined : storeValueOf(key, [...stores.values()].flat())));
  }
  return missing.map((uses) => ({
    name: uses[0]!.name,
    keys: keysOf(uses).map(({ name }) => name),
    mayLackKeys: uses.some(({ isWhole }) => isWhole),
  }));
}

/** Returns a phrase such as "a stand-in with fake values for user, password". */
export function describeStandIn({ keys, mayLackKeys }: StandIn): string {
  if (keys.length === 0) return "an empty stand-in, since the manifests name none of its keys";
  const gap = mayLackKeys ? ", and without any key that only a program names" : "";
  return `a stand-in with fake values for ${keys.join(", ")}${gap}`;
}
