/** What clients cannot see of the file system: whether its replicas agree, and whether there are enough of them. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { FactSource, Invariant, NodeId } from "../../harness/protocol.ts";

interface Defined {
  readonly chunk: number;
  readonly version: number;
  readonly offset: number;
  readonly id: string;
}

interface Replica {
  readonly chunk: number;
  readonly version: number;
  readonly ids: readonly (string | null)[];
}

/** No one-line invariant can express this, since replicas may differ everywhere else. */
const replicasAgree: Invariant = {
  name: "defined regions agree",
  states: "Where an append has succeeded, every replica that is not stale has that record (§2.7.1).",
  monitor(_cluster, fail) {
    const regions: Defined[] = [];
    const replicas = new Map<string, Replica & { readonly node: NodeId }>();
    const compare = ({ chunk, version, offset, id }: Defined, replica: Replica & { readonly node: NodeId }): void => {
      if (replica.chunk !== chunk || replica.version < version || replica.ids[offset] === id) return;
      fail(
        `${id} was appended to chunk ${chunk} at offset ${offset} in version ${version}, but ${replica.node} has ${replica.ids[offset] ?? "nothing"} there in version ${replica.version}.`,
        "replicas-differ",
        { node: replica.node, chunk, offset },
      );
    };
    return {
      facts: {
        defined(region: Defined) {
          regions.push(region);
          for (const replica of replicas.values()) compare(region, replica);
        },
        replica(stated: Replica, { node }: FactSource) {
          const replica = { ...stated, node };
          replicas.set(`${node} ${stated.chunk}`, replica);
          for (const region of regions) compare(region, replica);
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  replicasAgree,
  invariant(
    { "at-most-one": "granted", per: ["chunk", "version"], once: true },
    { name: "one lease a version", states: "Each version of a chunk is leased once, also across restarts of the master." },
  ),
  {
    ...invariant(
      { after: "under-replicated", eventually: "replicated", per: "chunk" },
      { name: "re-replication", states: "A chunk that has too few replicas gets all of them again." },
    ),
    never: true,
  },
];
