/**
 * Checks linearizability without a search for registers with unique values, with or without compare-and-set, by zones (Gibbons and
 * Korach).
 */

import type { Operation } from "../history.ts";
import type { Model } from "../model.ts";
import { Numbers, rankEvents } from "./columns.ts";
import { type ClosedFormResult, type Columns, type Form, invalid, VALID } from "./form.ts";
import { checkFailedCas } from "./misses.ts";
import { findClash } from "./sweep.ts";
import { orderZones, replay } from "./zones-order.ts";
import { CAS, chainsOf, MISS, READ, type Values, valuesOf, WRITE, withObservers } from "./zones-values.ts";

interface RegisterLike {
  readonly f: string;
  readonly value?: unknown;
  readonly from?: unknown;
  readonly to?: unknown;
}

/** Value 0 is the initial one. */
function read(operations: readonly Operation[], model: Model): Columns | string {
  const size = operations.length;
  const kind = new Uint8Array(size);
  const a = new Int32Array(size);
  const b = new Int32Array(size);
  const numbers = new Numbers(size);
  numbers.of(model.init);
  for (let i = 0; i < size; i++) {
    const { input, output, outcome } = operations[i]!;
    const { f, value, from, to } = input as RegisterLike;
    switch (f) {
      case "read":
      case "get":
        // An unknown response fits anything.
        if (output === undefined) continue;
        kind[i] = READ;
        a[i] = numbers.of(output);
        continue;
      case "write":
      case "put":
        kind[i] = WRITE;
        a[i] = numbers.of(value);
        continue;
      case "cas":
        if (outcome === "ok" && typeof output !== "boolean") return "a compare-and-set has no result";
        kind[i] = output === false ? MISS : CAS;
        a[i] = numbers.of(from);
        b[i] = numbers.of(to);
        continue;
      default:
        return `"${f}" derives the new value from the old one`;
    }
  }
  return { size, kind, a, b, ids: numbers.count, ...rankEvents(operations) };
}

function decide(columns: Columns): ClosedFormResult {
  const values = valuesOf(columns);
  if ("verdict" in values) return values;
  const { writer } = values;
  const chains = chainsOf(columns, values);
  if (chains.late >= 0) return reportBackwardChain(columns, values, chains.late, chains.root);
  if (chains.links > 0) return findCasCycle(columns, values);
  const { ret } = columns;
  const { f, s, earliest, latest } = chains;
  const clashing = findClash(f, s, columns.ids, columns.end);
  if (clashing !== undefined) {
    const [zone, other] = clashing;
    const carriers = [zone, other].flatMap((root) => [writer[root]!, earliest[root]!, latest[root]!]);
    const segment = [...chainUpTo(columns, values, zone, latest[zone]!), ...chainUpTo(columns, values, other, latest[other]!)];
    const before = zone === 0 ? "at the start" : "";
    return invalid(withObservers(columns, values, [...carriers, ...segment]), (say) => {
      const since = zone === 0 ? before : `since ${say(earliest[zone]!)}`;
      const overtaken = [earliest[other]!, latest[other]!, writer[other]!].filter((one) => one >= 0);
      const within = overtaken.find((one) => ret[one]! < s[zone]! && one !== latest[zone]) ?? overtaken[0]!;
      return `${say(latest[zone]!)} needs a value that was there ${since}, but ${say(within)} shows that another value was there in between, and nothing wrote the old one again`;
    });
  }
  return values.misses === 0 ? VALID : checkFailedCas(columns, values);
}

/** `late` comes after all before it in its chain, but returned before one of them was even invoked. */
function reportBackwardChain(columns: Columns, values: Values, late: number, root: number): ClosedFormResult {
  const { writer, lastRead, next } = values;
  const { kind, a, b, inv, ret } = columns;
  const target = kind[late] === READ ? a[late]! : kind[late] === WRITE ? a[late]! : b[late]!;
  let cause = -1;
  let since: number[] = [];
  for (let value = root; ; value = b[next[value]!]!) {
    since.push(writer[value]!);
    // Reads of the target value itself need not come before `late`.
    for (const one of value === target ? [writer[value]!] : [writer[value]!, lastRead[value]!]) {
      if (one < 0 || one === late || inv[one]! < ret[late]!) continue;
      cause = one;
      since = [writer[value]!];
    }
    if (value === target) break;
  }
  const cut = since.length > 12 ? since.slice(-12) : since;
  return invalid(withObservers(columns, values, [late, cause, ...cut]), (say) =>
    kind[late] === READ && writer[target] === cause
      ? `${say(late)} had returned before ${say(cause)} was invoked, the only operation that wrote that value`
      : `${say(late)} shows that a value had been replaced by then, but ${say(cause)}, invoked afterwards, still found it`,
  );
}

/** The compare-and-sets of a chain from its root to `last`, at most a dozen. */
function chainUpTo({ kind, a, b }: Columns, { writer, next }: Values, root: number, last: number): readonly number[] {
  const target = kind[last] === CAS ? b[last]! : a[last]!;
  const links: number[] = [];
  for (let value = root; value !== target && next[value]! >= 0 && links.length <= 12;) {
    const link = next[value]!;
    links.push(link);
    value = b[link]!;
  }
  return links.length > 12 ? [writer[root]!] : links;
}

/** Compare-and-sets that only have their values from each other. */
function findCasCycle(columns: Columns, values: Values): ClosedFormResult {
  const { size, kind, a, b, ids } = columns;
  const { writer, happened } = values;
  const reached = new Uint8Array(ids);
  for (let i = 0; i < size; i++) {
    if (kind[i] !== CAS || happened[b[i]!] === 0) continue;
    const path: number[] = [];
    let at = b[i]!;
    while (at !== 0 && reached[at] === 0 && kind[writer[at]!] === CAS) {
      reached[at] = 2;
      path.push(writer[at]!);
      at = a[writer[at]!]!;
    }
    if (at !== 0 && reached[at] === 2) {
      return invalid(
        withObservers(columns, values, path),
        (say) => `${say(path[0]!)} found a value that can only result from its own write`,
      );
    }
    for (const link of path) reached[b[link]!] = 1;
  }
  return VALID;
}

export const zones: Form = { name: "zones", pending: [0, 0, WRITE, CAS, CAS], read, decide, order: orderZones, replay };
