/** Whether the answers of a serial run are those of the run that is judged: the outcomes of its writes, and all of its last answers. */

import { type Answer, isRead, isRecord, isSuccess, pathOf, referencesIn } from "../call.ts";
import { isOutcomeName } from "../names.ts";
import { nounsOf } from "../requests/offers.ts";
import type { Settings } from "../settings.ts";
import { collectIds, type Difference, differencesOf, type Ids, isIgnored, ownIds, type Rules } from "./compare.ts";
import { type Asked, isAsked, type Observed, overlaps, type Step } from "./observed.ts";
import type { Serial } from "./serial.ts";

/** The first request whose answer the serial run does not give. */
export interface Mismatch {
  readonly asked: Asked;
  /** None if the serial run could not send the request, or got no answer. */
  readonly differences: readonly Difference[];
  /** For an id that two answers share: the other request. */
  readonly partner?: Asked | undefined;
  /** How many steps of the order it took to show. One more than all for a last request. */
  readonly steps: number;
}

export function rulesOf({ requests, last }: Observed, settings: Settings, volatile: ReadonlySet<string>): Rules {
  const calls = [...requests, ...last].map(({ call }) => call);
  const used = calls
    .flatMap(({ f, url }) => referencesIn({ f, url }))
    .map(([, place]) => place.slice(place.lastIndexOf(".") + 1));
  // A name that the client chose, such as a user's, is no id although it stands in a path.
  const idNames = new Set(used.filter((name) => !calls.some(({ body }) => JSON.stringify(body ?? "").includes(`"${name}":`))));
  return { settings, volatile, idNames, nouns: nounsOf(calls.map(pathOf)) };
}

export function idsOf(found: Iterable<Answer | undefined>, expected: Iterable<Answer | undefined>, rules: Rules): Ids {
  const ids = { found: new Set<string>(), expected: new Set<string>() };
  for (const answer of found) collectIds(answer?.body, rules, ids.found);
  for (const answer of expected) collectIds(answer?.body, rules, ids.expected);
  return ids;
}

/** An app may refuse for one reason when it checks and for another when it writes, and say "created" of what it found. */
function isSameOutcome(found: number, expected: number): boolean {
  const classOf = (status: number): number => (status >= 500 ? 500 : status >= 400 ? 400 : status === 201 ? 200 : status);
  return classOf(found) === classOf(expected);
}

/** Compares status and body. */
export function compareAnswers(f: string, found: Answer, expected: Answer, rules: Rules, ids: Ids): Difference[] {
  if (!isSameOutcome(found.status, expected.status))
    return [{ f, field: "", kind: "status", found: found.status, expected: expected.status }];
  return isSuccess(found) ? differencesOf(f, found.body, expected.body, rules, ids) : [];
}

/**
 * Before settling only the outcome of a write counts, since the rest of its answer may have been read after another request went on. That is
 * its status, whether there is a body, and a field such as `ok`.
 */
export function compareOutcomes(f: string, found: Answer, expected: Answer, rules: Rules): Difference[] {
  if (!isSameOutcome(found.status, expected.status))
    return [{ f, field: "", kind: "status", found: found.status, expected: expected.status }];
  const [own, other] = [found.body, expected.body];
  if (!isSuccess(found) || !isRecord(own) || !isRecord(other)) return [];
  return Object.keys(own)
    .filter(
      (name) => isOutcomeName(name) && typeof own[name] === "boolean" && own[name] === !other[name] && !isIgnored(f, name, rules),
    )
    .map((field) => ({ f, field, kind: "value", found: own[field], expected: other[field] }));
}

export function mismatchOf(observed: Observed, order: readonly Step[], { answers }: Serial, rules: Rules): Mismatch | undefined {
  const ids = idsOf(
    [...observed.requests, ...observed.last].map(({ answer }) => answer),
    answers.values(),
    rules,
  );
  const renaming = new Map<string, { readonly other: string; readonly asked: Asked }>();
  for (const [i, asked] of [...order, ...observed.last].entries()) {
    if (!isAsked(asked) || asked.fate === "read") continue;
    const { call, fate, answer: found } = asked;
    const expected = answers.get(asked.id);
    const mismatch = (differences: readonly Difference[], partner?: Asked): Mismatch => ({
      asked,
      differences,
      partner,
      steps: Math.min(i, order.length) + 1,
    });
    if (fate === "lost" || (fate === "refused" && !isSuccess(expected))) {
      if (answers.has(asked.id)) continue;
      return mismatch([]);
    }
    if (found === undefined || found.status === 429 || (fate === "last" && !isRead(call) && found.status >= 500)) continue;
    if (expected === undefined) return mismatch([]);
    // To delete what another request has just deleted does no harm, and many apps say that they did.
    const isDeletedTwice =
      call.f.startsWith("DELETE ") &&
      isSuccess(found) &&
      [404, 410].includes(expected.status) &&
      observed.requests.some((other) => other.call.f.startsWith("DELETE ") && overlaps(asked, other));
    if (isDeletedTwice) continue;
    const differences =
      fate === "last" ? compareAnswers(call.f, found, expected, rules, ids) : compareOutcomes(call.f, found, expected, rules);
    if (differences.length > 0) return mismatch(differences);
    if (isRead(call) || !isSuccess(found)) continue;
    const others = new Map(ownIds(call.f, expected.body, rules));
    for (const [field, id] of ownIds(call.f, found.body, rules)) {
      const other = others.get(field);
      if (other === undefined) continue;
      const [there, back] = [`${call.f} ${field} > ${id}`, `${call.f} ${field} < ${other}`];
      const shared = renaming.get(there)?.other !== other ? renaming.get(there) : undefined;
      const split = renaming.get(back)?.other !== id ? renaming.get(back) : undefined;
      if (shared ?? split)
        return mismatch([{ f: call.f, field, kind: "twice", found: id, expected: split?.other }], (shared ?? split)!.asked);
      renaming.set(there, { other, asked }).set(back, { other: id, asked });
    }
  }
  return undefined;
}
