/** The table of old spellings in scenario files, and the search for them in a file, its cases and its matrix. See migrate.ts. */

import { isRecord } from "../../text/data.ts";
import type { Path } from "../problems/problems.ts";

export type Keys = Readonly<Record<string, unknown>>;
type Renames = Readonly<Record<string, string>>;

/** Each table maps an old name to the current one. */
const scenarioKeys: Renames = { promises: "invariants" };
const faultWords: Renames = { "delay-goroutine": "delay-thread" };
const faultOptions: Renames = { "back-after": "for" };
const strategies: Renames = { failovers: "reactive", "rolling-outages": "reactive", recovery: "reactive" };
const loadBalancerMutants: Renames = {
  "seed-article": "never-counts-down",
  "seed-article-2": "ring-ignores-deaths",
  "seed-article-3": "stays-with-the-dead",
};
const mutantsByProtocol: Readonly<Record<string, Renames>> = {
  "load-balancer": loadBalancerMutants,
  "load-balancer-on-streams": loadBalancerMutants,
  "lock-redis": { "seed-article": "setnx-expire-del" },
  "lock-ticket": { "seed-article": "keeps-one-number" },
  "lock-token": { "seed-article": "token-never-expires" },
  paxos: { "seed-article": "no-proposal-numbers", "seed-article-2": "one-acceptance-decides", "seed-article-3": "never-decides" },
  raft: { "seed-article": "commits-without-copies", "seed-article-2": "leads-without-votes" },
};

/** Renames the key at `path`, or sets the value there. Edits apply in their order. */
export type Edit = { readonly path: Path } & ({ readonly key: string } | { readonly value: unknown });

export interface Conflict {
  readonly path: Path;
  readonly message: string;
}

const entriesOf = (value: unknown): [string, unknown][] => (isRecord(value) ? Object.entries(value) : []);

const lookUp = <T>(table: Readonly<Record<string, T>>, name: unknown): T | undefined =>
  typeof name === "string" && Object.hasOwn(table, name) ? table[name] : undefined;

/** The edits that remove all old spellings from the data of a scenario file. */
export function findOldSpellings(file: unknown): { readonly edits: readonly Edit[]; readonly conflicts: readonly Conflict[] } {
  const search = new SpellingSearch(isRecord(file) ? file["protocol"] : undefined);
  if (!isRecord(file)) return search;
  search.inScenario(file, []);
  for (const [name, keys] of entriesOf(file["cases"])) search.inScenario(keys, ["cases", name]);
  search.inMatrix(file["matrix"]);
  return search;
}

class SpellingSearch {
  readonly edits: Edit[] = [];
  readonly conflicts: Conflict[] = [];
  /** By the key of a scenario: its old values. */
  private readonly values: Readonly<Record<string, Renames>>;

  constructor(protocol: unknown) {
    this.values = { strategy: strategies, mutant: lookUp(mutantsByProtocol, protocol) ?? {} };
  }

  inScenario(keys: unknown, path: Path): void {
    for (const [key, value] of entriesOf(keys)) this.inValue(key, value, [...path, key]);
    this.renameKeys(keys, scenarioKeys, path);
  }

  inMatrix(matrix: unknown): void {
    for (const [key, axis] of entriesOf(matrix)) {
      const path = ["matrix", key];
      for (const [name, value] of entriesOf(axis)) this.inValue(key, value, [...path, name]);
      // The values of a list name their cases. A map keeps those names.
      if (Array.isArray(axis) && axis.some((value) => this.currentValue(key, value) !== undefined))
        this.edits.push({
          path,
          value: Object.fromEntries(axis.map((value) => [value, this.currentValue(key, value) ?? value])),
        });
    }
    this.renameKeys(matrix, scenarioKeys, ["matrix"]);
  }

  private currentValue(key: string, value: unknown): string | undefined {
    return lookUp(lookUp(this.values, key) ?? {}, value);
  }

  private inValue(key: string, value: unknown, path: Path): void {
    const current = this.currentValue(key, value);
    if (current !== undefined) this.edits.push({ path, value: current });
    if (key !== "faults") return;
    // A case changes the faults of its file through a map of their names.
    for (const [step, item] of Array.isArray(value) ? value.entries() : entriesOf(value))
      this.renameKeys(item, { ...faultWords, ...faultOptions }, [...path, step]);
  }

  private renameKeys(keys: unknown, renames: Renames, path: Path): void {
    if (!isRecord(keys)) return;
    for (const [old, key] of Object.entries(renames).filter(([name]) => name in keys)) {
      const message = `expected either "${key}" or its former name "${old}", found both; remove "${old}"`;
      if (key in keys) this.conflicts.push({ path: [...path, old], message });
      else this.edits.push({ path: [...path, old], key });
    }
  }
}
