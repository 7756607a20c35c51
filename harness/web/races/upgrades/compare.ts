/** Compares the responses during an upgrade with those that each version gives alone. Only what all of those agree on is required. */

import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import type { Observation } from "../../../observations/observation.ts";
import { cut, formatData } from "../../../text/data.ts";
import { type ApiResponse, type Call, describeResponse, isRead, isServerError, isSuccess } from "../call.ts";
import { undecided } from "../checks/accepted.ts";
import { responseOf } from "../runner/sequence.ts";
import { isNamed, type Settings } from "../settings.ts";

/** The requests of one run, by their ids in the plan, in order. */
export type Attempts = ReadonlyMap<string, RecordedOperation>;

export interface Deviation {
  readonly id: string;
  readonly kind: "server-error" | "refused" | "wrong-data";
  /** Follows the description of the request. */
  readonly text: string;
  /** The path of the field that differs, if it is one. */
  readonly field?: string;
}

/** The values in a body by their paths, which leave out positions in lists. */
function leavesOf(value: unknown, path = "", leaves = new Map<string, unknown[]>()): Map<string, unknown[]> {
  if (Array.isArray(value)) for (const item of value) leavesOf(item, path, leaves);
  else if (typeof value === "object" && value !== null)
    for (const [key, field] of Object.entries(value)) leavesOf(field, path === "" ? key : `${path}.${key}`, leaves);
  else if (value !== undefined) leaves.set(path, [...(leaves.get(path) ?? []), value]);
  return leaves;
}

/** The order does not count, because a migration that rewrites rows may change it. */
const keyOf = (values: readonly unknown[] = []): string => JSON.stringify(values.map((value) => JSON.stringify(value)).sort());

const show = (values: readonly unknown[] = []): string =>
  values.length === 0 ? "nothing" : cut(formatData(values.length === 1 ? values[0] : values), 80);

/** Requests from `firstFaultUs` on may fail because of another fault, so of those only the final ones are checked, for server errors. */
export function* deviationsOf(
  actual: Attempts,
  baselines: readonly Attempts[],
  settings: Settings,
  firstFaultUs: number,
): Generator<Deviation> {
  // Baselines after the first two may end early.
  const expectedOf = (id: string) =>
    baselines.filter((baseline, i) => i < 2 || baseline.has(id)).map((baseline) => responseOf(baseline.get(id)));
  const unstable = new Set(
    [...actual].flatMap(([id, { input }]) => differingPaths(expectedOf(id)).map((path) => `${input.f} ${path}`)),
  );
  const written = new Set<unknown>();
  /** Whether every write so far has had the same outcome in all runs, so that they must have the same data. */
  let isComparable = true;
  for (const [id, operation] of actual) {
    const [call, response, expected] = [operation.input as Call, responseOf(operation), expectedOf(id)];
    const isDisturbed = (operation.infoAtUs ?? operation.returnedAtUs) >= firstFaultUs;
    if (isDisturbed) isComparable = false;
    const got = response === undefined ? `no response (${operation.reason})` : describeResponse(response, 120);
    const failsAlone = baselines.some((baseline) => hasFailed(baseline.get(id))) || expected.every((one) => one === undefined);
    if (hasFailed(operation)) {
      if (!failsAlone && (!isDisturbed || call.last) && !settings.allow?.includes("server-errors"))
        yield { id, kind: "server-error", text: `got ${got}, which neither version gives alone` };
    } else if (isComparable && response !== undefined && response.status < 500 && response.status !== 429) {
      if (expected.every(isSuccess) && !isSuccess(response))
        yield { id, kind: "refused", text: `got ${got}, but succeeds with either version alone` };
      else if (expected.every(isSuccess)) {
        const wrong = findWrongData(
          response,
          expected as ApiResponse[],
          written,
          (path) => unstable.has(`${call.f} ${path}`),
          settings,
        );
        if (wrong !== undefined) yield { id, kind: "wrong-data", ...wrong };
      }
    }
    if (isRead(call)) continue;
    isComparable &&= response !== undefined && expected.every((one) => isSuccess(one) === isSuccess(response));
    for (const value of [...leavesOf([call.body, call.form]).values()].flat()) if (typeof value === "string") written.add(value);
  }
}

/**
 * Notes on the fields that only the new version returns. Old data may rightly have a default there, so an unexpected value is only a
 * warning. Only null and booleans get one, because other values may be random or depend on time.
 */
export function newFieldGaps(actual: Attempts, oldAlone: Attempts, newAlone: Attempts, { ignore }: Settings): Observation[] {
  const fieldsOf = (attempts: Attempts, f: string) => {
    const responses = [...attempts.values()].filter(({ input }) => input.f === f).map(responseOf);
    return leavesOf(responses.filter(isSuccess).map((response) => response!.body));
  };
  return [...new Set([...actual.values()].map(({ input }) => input.f))].flatMap((f) => {
    const [found, before, after] = [fieldsOf(actual, f), fieldsOf(oldAlone, f), fieldsOf(newAlone, f)];
    if (before.size === 0) return [];
    return [...after].flatMap(([path, values]) => {
      // A path that the actual run lacks may be a random key.
      if (path === "" || before.has(path) || !found.has(path) || isNamed(ignore, path)) return [];
      const unexpected = [null, false, true].find((value) => found.get(path)!.includes(value) && !values.includes(value));
      const text = `the values of the field ${path}, because only the new version returns it`;
      const gap = { code: "undecided-difference", text, times: 0 } as const;
      if (unexpected === undefined) return [gap];
      const advice = 'if that is correct for data that the old version wrote, list the field under "ignore"';
      return [gap, undecided(`${f} returned ${unexpected} as ${path}, which the new version alone did not; ${advice}`)];
    });
  });
}

/** A 5xx or a broken connection. A timeout is only a long wait. */
export function hasFailed(operation: RecordedOperation | undefined): boolean {
  return isServerError(responseOf(operation)) || (operation?.infoAtUs !== undefined && operation.timedOut !== true);
}

function differingPaths(responses: readonly (ApiResponse | undefined)[]): string[] {
  const all = responses.filter(isSuccess).map((response) => leavesOf(response!.body));
  return all.flatMap((leaves) =>
    [...leaves.keys()].filter((path) => all.some((other) => keyOf(other.get(path)) !== keyOf(leaves.get(path)))),
  );
}

function findWrongData(
  response: ApiResponse,
  expected: readonly ApiResponse[],
  written: ReadonlySet<unknown>,
  isUnstable: (path: string) => boolean,
  { ignore }: Settings,
): Pick<Deviation, "text" | "field"> | undefined {
  const [found, ...alone] = [response, ...expected].map(
    ({ body }) => new Map([...leavesOf(body)].filter(([path]) => !isNamed(ignore, path))),
  );
  for (const [path, values] of alone[0]!)
    if (!isUnstable(path) && keyOf(found!.get(path)) !== keyOf(values))
      return {
        field: path,
        text: `returned ${show(found!.get(path))}${path && ` as ${path}`}, but either version alone returns ${show(values)}`,
      };
  // The versions may name a field differently.
  const [present, ...required] = [found!, ...alone].map((leaves) => [...leaves.values()].flat());
  const count = (values: readonly unknown[], wanted: unknown): number => values.filter((value) => value === wanted).length;
  const lost = [...written].find((value) => required.every((values) => count(values, value) > count(present!, value)));
  return lost === undefined
    ? undefined
    : { text: `lacks an occurrence of ${show([lost])}, which was written before and which either version alone returns` };
}
