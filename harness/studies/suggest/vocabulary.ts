/** Collects which facts and fields of state occur in runs, and lists the promises that can be written about them. */

import type { PromiseShape } from "../../promises/promise.ts";
import type { Invariant } from "../../protocol.ts";

interface Field {
  readonly first: unknown;
  /** A constant keeps every promise, and tells nothing. */
  varies: boolean;
  isNumber: boolean;
  /** Times and nested data make keys that never meet again. */
  isKey: boolean;
  isNested: boolean;
}
type Fields = Map<string, Field>;

/** The candidates grow with the cube of a fact's fields and the square of the facts. */
const mostFields = 10;
const mostFacts = 40;

export class Vocabulary {
  private readonly facts = new Map<string, Fields>();
  private readonly state: Fields = new Map();
  /** The facts that more than one node could state. That at most one node states any other is no promise. */
  private readonly shared = new Set<string>();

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
        ...(readsState && { onState: (state: unknown) => note(this.state, state) }),
      }),
    };
  }

  candidates(): readonly PromiseShape[] {
    const facts = [...this.facts].slice(0, mostFacts);
    const ofFacts = facts.flatMap(([fact, fields]) => [
      ...aboutFact(fact, fields, this.shared.has(fact)),
      ...facts.flatMap(([next, others]) => (next === fact ? [] : aboutPair(fact, fields, next, others))),
    ]);
    return [...ofFacts, ...aboutState(this.state)];
  }
}

function note(fields: Fields, data: unknown): void {
  if (typeof data !== "object" || data === null) return;
  for (const [name, value] of Object.entries(data)) {
    if (value === undefined || value === null || name.includes(".") || name === "") continue;
    const field = fields.get(name) ?? { first: value, varies: false, isNumber: true, isKey: true, isNested: false };
    fields.set(name, field);
    field.varies ||= value !== field.first;
    field.isNumber &&= typeof value === "number";
    field.isKey &&= typeof value === "string" || Number.isInteger(value);
    field.isNested ||= typeof value === "object";
  }
}

const namesOf = (fields: Fields, test: (field: Field) => boolean): string[] =>
  [...fields].flatMap(([name, field]) => (field.varies && test(field) ? [name] : [])).slice(0, mostFields);

const per = (keys: readonly string[]) => (keys.length === 0 ? {} : { per: keys.length === 1 ? keys[0]! : keys });

/** No key, each key, and each two. */
const upToTwo = (keys: readonly string[]): string[][] => [
  [],
  ...keys.flatMap((key, i) => [[key], ...keys.slice(i + 1).map((other) => [key, other])]),
];

function aboutFact(fact: string, fields: Fields, isShared: boolean): PromiseShape[] {
  const keys = namesOf(fields, ({ isKey }) => isKey);
  const withNode = [...new Set(["node", ...keys])];
  return [
    ...(isShared ? upToTwo(keys).map((some) => ({ "at-most-one": fact, ...per(some) })) : []),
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

function aboutPair(after: string, fields: Fields, eventually: string, others: Fields): PromiseShape[] {
  const shared = namesOf(fields, ({ isKey }) => isKey).filter((key) => others.has(key));
  return shared.flatMap((key) => [{ once: true }, {}].map((once) => ({ after, eventually, per: key, ...once })));
}

function aboutState(fields: Fields): PromiseShape[] {
  const counters = namesOf(fields, ({ isNumber, isKey }) => isNumber && isKey);
  return namesOf(fields, ({ isNested }) => !isNested).flatMap((field): PromiseShape[] => {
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
}
