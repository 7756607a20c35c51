/** Lets the monitors of a run share what they learn, as following every entry and every message is most of their work. */

import type { ClusterView, Monitor } from "../../harness/protocol.ts";

type Hooks<Source> = Readonly<Record<string, (data: never, source: Source) => unknown>>;

/** Both sets of hooks, those of `first` first. Checks that they return for afterwards are kept. */
function chain<Source>(first: Hooks<Source> = {}, second: Hooks<Source> = {}): Hooks<Source> {
  const hooks = { ...first, ...second };
  for (const [name, before] of Object.entries(first)) {
    const after = second[name];
    if (after === undefined) continue;
    hooks[name] = (data, source) => {
      const one = before(data, source);
      const other = after(data, source);
      if (typeof one !== "function") return other;
      return typeof other === "function" ? () => [one(), other()] : one;
    };
  }
  return hooks;
}

/** `own`, with the hooks of `first` for facts, messages and crashes called before its own. */
export function inSequence(first: Monitor, own: Monitor): Monitor {
  return {
    ...own,
    facts: chain(first.facts, own.facts),
    messages: chain(first.messages, own.messages),
    receives: chain(first.receives, own.receives),
    onCrash(node) {
      first.onCrash?.(node);
      own.onCrash?.(node);
    },
    onClientCrash(client) {
      first.onClientCrash?.(client);
      own.onClientCrash?.(client);
    },
  };
}

/**
 * Returns a function that creates monitors with one shared value for each run. The first monitor keeps it up to date, by the hooks of its
 * `follow()`, so it is current whenever any monitor is called.
 */
export function sharedAmongMonitors<Shared extends { follow(): Monitor }>(createShared: (cluster: ClusterView) => Shared) {
  return (cluster: ClusterView, create: (shared: Shared) => Monitor): Monitor => {
    const known = cluster.shared?.get(createShared) as Shared | undefined;
    if (known !== undefined) return create(known);
    const shared = createShared(cluster);
    cluster.shared?.set(createShared, shared);
    return inSequence(shared.follow(), create(shared));
  };
}
