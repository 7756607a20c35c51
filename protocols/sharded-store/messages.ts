/** What the groups of a sharded store say to each other. A message goes to all members of a group, and only its leader acts on it. */

export type Key = string;
type List = readonly number[];
export type Lists = Readonly<Record<Key, List>>;

/** A read has null until it is done. */
export type Step = readonly [f: "r", key: Key, found: List | null] | readonly [f: "append", key: Key, value: number];

export interface Transaction {
  readonly f: "txn";
  readonly value: readonly Step[];
}

/** Where a shard is. The version counts its moves, so the greater one is the newer. */
interface Placement {
  readonly group: number;
  readonly version: number;
}

/** By shard. */
export type Directory = readonly Placement[];

export type Outcome = "commit" | "abort";

/** `txn` names one attempt at a client's request. */
export interface Prepare {
  readonly type: "Prepare";
  readonly txn: string;
  readonly coordinator: number;
  readonly steps: readonly Step[];
}

/** Yes, with the lists that it has locked; or no, with what the group knows of where the shards are. */
export type Vote = { readonly type: "Vote"; readonly txn: string; readonly group: number } & (
  | { readonly lists: Lists }
  | { readonly directory: Directory }
);

export interface Decision {
  readonly type: "Decision";
  readonly txn: string;
  readonly outcome: Outcome;
}

/** A participant that has waited long asks the coordinator's group for the decision. */
export interface Inquiry {
  readonly type: "Inquiry";
  readonly txn: string;
  readonly group: number;
}

/** A shard on its way from one group to another. */
export interface Handover {
  readonly type: "Handover";
  readonly shard: number;
  readonly from: number;
  readonly to: Placement;
  readonly lists: Lists;
}

export interface Installed {
  readonly type: "Installed";
  readonly shard: number;
  readonly version: number;
}

export type Message = Prepare | Vote | Decision | Inquiry | Handover | Installed;
