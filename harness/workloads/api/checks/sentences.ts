/** Says why no order explains a run: which requests overlapped or were interrupted, what was found, and what any order gives. */

import { countOf } from "../../../text/count.ts";
import { cut, formatData } from "../../../text/data.ts";
import { type Call, describeCall, isSuccess } from "../call.ts";
import { type Difference, placeOf } from "./compare.ts";
import { type Asked, type Observed, overlaps } from "./observed.ts";
import type { Attempt } from "./search.ts";

export interface Explanation {
  readonly sentence: string;
  /** Equal for violations of one operation. */
  readonly code: string;
  /** The requests that the sentence names, the overlapping ones first. */
  readonly involved: readonly Asked[];
}

const mostValues = 3;

const said = ({ operation }: Asked): string => describeCall(operation.input as Call, 60);
const got = ({ answer }: Asked): string => (answer === undefined ? "no answer" : String(answer.status));
const shown = (value: unknown): string => (value === undefined ? "nothing" : cut(formatData(value), 60));
const listed = (texts: readonly string[], word = "and"): string =>
  texts.length < 2 ? texts.join() : `${texts.slice(0, -1).join(", ")} ${word} ${texts.at(-1)}`;

/** "balance 5", "2 items in orders", "404". */
function valueText({ kind, field }: Difference, value: unknown, isNamed = true): string {
  if (kind === "length") return `${countOf(Number(value), "item")}${field === "" || !isNamed ? "" : ` in ${field}`}`;
  return kind === "status" || field === "" || !isNamed ? shown(value) : `${field} ${shown(value)}`;
}

/** "both requests POST /users {name: ann} got 201", "PUT /a got 200 and DELETE /a got 204 at the same time". */
function together(group: readonly Asked[]): string {
  const [first] = group as [Asked];
  if (group.length === 1) return `${said(first)} got ${got(first)}`;
  if (!group.every((one) => got(one) === got(first)))
    return `${listed(group.map((one) => `${said(one)} got ${got(one)}`))} at the same time`;
  const all = group.length === 2 ? "both" : `all ${group.length}`;
  if (group.every((one) => said(one) === said(first))) return `${all} requests ${said(first)} got ${got(first)}`;
  return `${listed(group.map(said))} ${group.length === 2 ? "both" : "all"} got ${got(first)}`;
}

/** Undefined if nothing overlapped and no fault had an effect: then the run is itself a serial one, and the app differs from itself. */
export function explanationOf(
  hasFault: boolean,
  { requests }: Observed,
  closest: Attempt,
  attempts: readonly Attempt[],
): Explanation | undefined {
  const { asked, differences, partner } = closest.mismatch;
  const [difference] = differences;
  const groupOf = (one: Asked): Asked[] => requests.filter((other) => other === one || overlaps(one, other));
  const earlier = requests.filter((one) => one.fate !== "read" && one.fromUs <= asked.guessUs);
  const raced = earlier.filter((one) => (one.fate === "lost" || isSuccess(one.answer)) && groupOf(one).length > 1);
  const lost = earlier.filter(({ fate }) => fate === "lost");
  if (difference === undefined || (!hasFault && !earlier.some((one) => groupOf(one).length > 1))) return undefined;
  const code = (one: Asked): string => one.call.f;

  if (difference.kind === "twice" && partner !== undefined) {
    const { field, found, expected } = difference;
    const what =
      expected === undefined
        ? `with ${field} ${shown(found)}; one after the other, each gets its own`
        : `with ${field} ${shown(expected)} and ${shown(found)}; one after the other, they get the same`;
    const cause = asked.fate === "last" ? groupOf(raced.findLast(({ call }) => call.f === asked.call.f) ?? partner) : [];
    return { sentence: `${together([partner, asked])}, ${what}`, code: code(asked), involved: [...cause, partner] };
  }
  const values = attempts.flatMap(({ mismatch }) =>
    mismatch.asked === asked ? mismatch.differences.filter((one) => placeOf(one) === placeOf(difference)).slice(0, 1) : [],
  );
  const expected = listed([...new Set(values.map((one) => valueText(one, one.expected, false)))].slice(0, mostValues), "or");
  const group =
    asked.fate === "last" ? [] : groupOf(asked).filter((one) => one === asked || (one.fate !== "read" && one.fate !== "refused"));
  if (group.length > 1) {
    const isAlike =
      group.every((one) => got(one) === got(asked)) &&
      attempts.every(
        ({ mismatch }) => mismatch.differences[0]?.expected === difference.expected || !group.includes(mismatch.asked),
      );
    const which = isAlike ? (group.length === 2 ? "the second" : "one") : said(asked);
    const field = difference.kind === "status" ? "" : ` with ${valueText(difference, difference.found)}`;
    return {
      sentence: `${together(group)}${field}; one after the other, ${which} gets ${difference.kind === "status" ? expected : valueText(difference, difference.expected)}`,
      code: code(asked),
      involved: group,
    };
  }

  const gives = difference.kind === "status" ? "gets" : "gives";
  const found =
    difference.kind === "twice"
      ? `${said(asked)} shows ${difference.field} ${shown(difference.found)} twice`
      : `${said(asked)} ${gives} ${valueText(difference, difference.found)}`;
  const should = difference.kind === "twice" ? "each has its own" : `it ${gives} ${expected}`;
  const without = attempts.find(
    ({ order, mismatch }) => mismatch.differences.length > 0 && lost.every((one) => !order.includes(one)),
  );
  const withIt = attempts.find(
    ({ order, mismatch }) => mismatch.differences.length > 0 && lost.some((one) => order.includes(one)),
  );
  if (without !== undefined && withIt !== undefined) {
    const cause = lost.find((one) => withIt.order.includes(one))!;
    const told = ({
      mismatch: {
        asked: read,
        differences: [own],
      },
    }: Attempt): string =>
      `${said(read)} ${own!.kind === "status" ? "gets" : "gives"} ${valueText(own!, own!.found)}, and not ${valueText(own!, own!.expected, false)}`;
    const [a, b] = [withIt, without].map(({ mismatch }) => mismatch.differences[0]!) as [Difference, Difference];
    const isOne = withIt.mismatch.asked === without.mismatch.asked && placeOf(a) === placeOf(b) && a.found === b.found;
    if (!isOne || a.expected !== b.expected) {
      const both = isOne
        ? `${told(withIt)} as with it or ${valueText(b, b.expected, false)} as without it`
        : `${told(withIt)} as with it; ${told(without)} as without it`;
      return {
        sentence: `${said(cause)} got ${got(cause)}, and took effect neither wholly nor not at all: ${both}`,
        code: code(cause),
        involved: [cause, withIt.mismatch.asked, without.mismatch.asked],
      };
    }
  }
  const partsOf = ({ operation }: Asked): string[] => String(operation.input["url"]).split("/");
  const nearness = (one: Asked): number => partsOf(one).filter((part, i) => i > 0 && part === partsOf(asked)[i]).length;
  const nearest = (all: readonly Asked[], score = nearness): Asked | undefined =>
    all.toSorted((a, b) => score(a) - score(b)).at(-1);
  const busiest = raced.filter((one) => groupOf(one).filter(({ answer }) => isSuccess(answer)).length > 1);
  const racer = nearest(busiest, (one) => Math.min(...groupOf(one).map(nearness))) ?? (hasFault ? undefined : raced.at(-1));
  if (racer !== undefined)
    return {
      sentence: `${together(groupOf(racer))}, and then ${found}; one after the other${hasFault ? " and without faults" : ""}, ${should}`,
      code: code(racer),
      involved: groupOf(racer),
    };
  const isRefusedInVain = (one: Asked): boolean =>
    one.fate === "refused" &&
    ![401, 403, 404].includes(one.answer!.status) &&
    attempts.some(({ mismatch }) => mismatch.asked === one);
  const done = earlier.filter((one) => one !== asked && (isSuccess(one.answer) || isRefusedInVain(one)));
  const write = nearest(done);
  const cause = write === undefined ? "" : `${together([write])}, and `;
  return {
    sentence: `${cause}${hasFault ? "after the faults" : "then"} ${found}; without ${hasFault ? "faults" : "overlap"}, ${should}`,
    code: code(write ?? asked),
    involved: write === undefined ? [] : [write],
  };
}

export function describeUnsteady(difference: Difference): string {
  const { f, field, kind, found, expected } = difference;
  const what = kind === "status" ? "the status" : field === "" ? "the body" : `the field ${field}`;
  const todo = kind === "status" || field === "" ? `list "${f}" under \`skip\`` : `write ignore: [${field}]`;
  const values =
    found === undefined && expected === undefined
      ? ""
      : ` (${valueText(difference, found, false)}, ${valueText(difference, expected, false)})`;
  return `${what} of ${f} differs between two runs of the same requests in the same order${values}, so no order can be ruled out; if it is meant to, ${todo}`;
}
