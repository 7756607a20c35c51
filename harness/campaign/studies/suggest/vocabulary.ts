/** Collects which facts and fields of state occur in runs, and lists the invariants that can be written about them. */

import type { InvariantShape } from "../../../check/invariants/shapes.ts";
import { textOf } from "../../../check/invariants/sightings.ts";
import type { Interval, Invariant, NodeId } from "../../../protocol.ts";

interface Field {
  readonly first: string;
  /** A constant keeps every invariant, and tells nothing. */
  varies: boolean;
  isNumber: boolean;
  /** Times and large data make keys that never meet again. */
  isKey: boolean;
  isNested: boolean;
}
type Fields = Map<string, Field>;

/** The candidates grow with the cube of a fact's fields and the square of the facts. */
const maxFields = 10;
const maxFacts = 40;
/** A field with more values than this is data, and not a state such as a role. */
const maxStates = 8;

export class Vocabulary {
  private readonly facts = new Map<string, Fields>();
  private readonly state: Fields = new Map();
  /** The facts that more than one node could state. That at most one node states any other is no invariant. */
  private readonly shared = new Set<string>();

  /** By field of the state and by its value, if that is a string or true: the nodes that have had it. */
  private readonly holders = new Map<string, Map<string | true, Set<NodeId>>>();

  /** An invariant that only listens. */
  listener(readsState: boolean): Invariant {
    return {
      name: "vocabulary",
      states: "",
      monitor: ({ nodes, role }) => ({
        onFact: (name, data, { node }) => {
          note(this.facts.get(name) ?? this.facts.set(name, new Map()).get(name)!, data);
          if (nodes.filter((other) => role(other) === role(node)).length !== 1) this.shared.add(name);
        },
        ...(readsState && {
          onState: (state: unknown) => note(this.state, state),
          onInterval: (interval: Interval) => {
            for (const node of interval.nodes) interval.readState(node, interval.fromMs, (state) => this.noteHolder(node, state));
          },
        }),
      }),
    };
  }

  private noteHolder(node: NodeId, state: unknown): void {
    for (const [name, value] of Object.entries(state ?? {}) as [string, unknown][]) {
      if ((value !== true && typeof value !== "string") || name.includes(".") || name === "") continue;
      const values = this.holders.get(name) ?? this.holders.set(name, new Map()).get(name)!;
      if (values.size <= maxStates) values.set(value, (values.get(value) ?? new Set<NodeId>()).add(node));
    }
  }

  /** A state that only one node has ever had, such as its own name, is exclusive by itself. */
  private exclusiveStates(): InvariantShape[] {
    const keySets = [[], ...countersOf(this.state).map((key) => [key])];
    return [...this.holders]
      .filter(([, values]) => values.size <= maxStates)
      .slice(0, maxFields)
      .flatMap(([field, values]) =>
        [...values]
          .filter(([, nodes]) => nodes.size > 1)
          .flatMap(([is]) => keySets.map((keys) => ({ "one-at-a-time": field, ...(is !== true && { is }), ...per(keys) }))),
      );
  }

  candidates(): readonly InvariantShape[] {
    const facts = [...this.facts].slice(0, maxFacts);
    const ofFacts = facts.flatMap(([fact, fields]) => [
      ...aboutFact(fact, fields, this.shared.has(fact)),
      ...facts.flatMap(([next, others]) => (next === fact ? [] : aboutPair(fact, fields, next, others, this.shared.has(next)))),
    ]);
    return [...ofFacts, ...aboutState(this.state), ...this.exclusiveStates()];
  }
}

const isPlainKey = (value: unknown): boolean => typeof value === "string" || Number.isInteger(value);

/** Such as a ballot, which is a round and a node. */
function isPair(value: unknown): boolean {
  const parts = typeof value === "object" && value !== null ? Object.values(value) : [];
  return parts.length === 2 && parts.every(isPlainKey);
}

function note(fields: Fields, data: unknown): void {
  if (typeof data !== "object" || data === null) return;
  for (const [name, value] of Object.entries(data)) {
    if (value === undefined || value === null || name.includes(".") || name === "") continue;
    const field = fields.get(name) ?? { first: textOf(value), varies: false, isNumber: true, isKey: true, isNested: false };
    fields.set(name, field);
    field.varies ||= textOf(value) !== field.first;
    // That time goes on is no invariant of the system.
    const isTime = /(?:Ms|Us|At)$/.test(name);
    field.isNumber &&= !isTime && typeof value === "number";
    field.isKey &&= !isTime && (isPlainKey(value) || isPair(value));
    field.isNested ||= typeof value === "object";
  }
}

const namesOf = (fields: Fields, test: (field: Field) => boolean): string[] =>
  [...fields].flatMap(([name, field]) => (field.varies && test(field) ? [name] : [])).slice(0, maxFields);

const countersOf = (fields: Fields): string[] => namesOf(fields, ({ isNumber, isKey }) => isNumber && isKey);

const per = (keys: readonly string[]) => (keys.length === 0 ? {} : { per: keys.length === 1 ? keys[0]! : keys });

/** No key, each key, and each two. */
const upToTwo = (keys: readonly string[]): string[][] => [
  [],
  ...keys.flatMap((key, i) => [[key], ...keys.slice(i + 1).map((other) => [key, other])]),
];

function aboutFact(fact: string, fields: Fields, isShared: boolean): InvariantShape[] {
  const keys = namesOf(fields, ({ isKey }) => isKey);
  const withNode = [...new Set(["node", ...keys])];
  return [
    ...(isShared ? upToTwo(keys).map((some) => ({ "at-most-one": fact, ...per(some) })) : []),
    // A list or an object may be a node's whole view. The last of many single values says little.
    ...namesOf(fields, ({ isNested, isKey }) => isShared && isNested && !isKey).map((field) => ({
      "equal-at-end": `${fact}.${field}`,
    })),
    ...upToTwo(withNode).map((some) => ({ "at-most-one": fact, ...per(some), once: true })),
    ...namesOf(fields, () => true).flatMap((field) =>
      upToTwo(withNode.filter((key) => key !== field)).map((some) => ({ agree: `${fact}.${field}`, ...per(some) })),
    ),
    ...namesOf(fields, ({ isNumber }) => isNumber).flatMap((field) =>
      [[], ...keys.filter((key) => key !== field).map((key) => [key])].flatMap((some) =>
        ([{ within: "cluster" }, {}, { within: "incarnation" }] as const).flatMap((within) =>
          [{ strictly: true }, {}].map((how) => ({ "only-grows": `${fact}.${field}`, ...per(some), ...within, ...how })),
        ),
      ),
    ),
  ];
}

/** `isShared`: whether several nodes could state the other fact. */
function aboutPair(fact: string, fields: Fields, other: string, others: Fields, isShared: boolean): InvariantShape[] {
  const keys = namesOf(fields, ({ isKey }) => isKey).filter((key) => others.has(key));
  const sets = [...upToTwo(keys).slice(1), ...(keys.length > 2 ? [keys] : [])];
  const before = { before: fact, always: other };
  return [
    ...keys.flatMap((key) => [{ once: true }, {}].map((once) => ({ after: fact, eventually: other, per: key, ...once }))),
    ...sets.flatMap((some): InvariantShape[] => [
      { ...before, ...per(some) },
      ...(isShared && !some.includes("node")
        ? [
            { ...before, ...per(["node", ...some]) },
            { ...before, ...per(some), by: "majority" as const },
          ]
        : []),
    ]),
  ];
}

function aboutState(fields: Fields): InvariantShape[] {
  const counters = countersOf(fields);
  const ofPlainFields = namesOf(fields, ({ isNested }) => !isNested).flatMap((field): InvariantShape[] => {
    const keys = counters.filter((key) => key !== field);
    return [
      ...(counters.includes(field) ? [{ "only-grows": field }, { "only-grows": field, within: "incarnation" } as const] : []),
      { "survives-restart": field },
      ...keys.flatMap((key) => [
        { "survives-restart": field, per: key },
        { agree: field, per: key },
        { agree: field, per: ["node", key] },
      ]),
    ];
  });
  return [...ofPlainFields, ...namesOf(fields, () => true).map((field) => ({ "equal-at-end": field }))];
}
