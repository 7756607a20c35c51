/** Finds the value by which an app recognizes a repeated request, such as an idempotency key, so that it can also be sent fresh. */

import type { Call } from "../../races/call.ts";
import type { Experiment } from "../../races/runner/runner.ts";
import type { Execution } from "../../races/runner/sequence.ts";
import { outcomeIn } from "./code-paths.ts";
import { type Input, inputsOf, isSamePlace, mapInputs, otherValue } from "./inputs.ts";
import { serially } from "./plans.ts";
import type { KnownRequest } from "./references.ts";

/** The headers whose meaning HTTP itself defines. */
const standardHeader =
  /^(?:host|connection|user-agent|authorization|cookie|origin|referer|te|cache-control|(?:accept|content|if|sec)(?:-.*)?)$/;
/** Each costs an execution. */
const maxCandidates = 4;

function freshValue(value: string | number, nth: number): string | number {
  const other = otherValue(value, nth);
  if (other !== value) return other;
  return String(value).replace(/\d\d?(?=\D*$)/, (digits) => String((Number(digits) + nth) % 100).padStart(digits.length, "0"));
}

/** The request with the nth fresh value in the place of `key`, if it has that place. */
export function withFreshKey(call: Call, key: Input | undefined, nth = 1): Call {
  if (key === undefined || nth === 0) return call;
  return mapInputs(call, (input) => (isSamePlace(input, key) ? freshValue(input.value, nth) : input.value));
}

/**
 * An input is the key if the app accepts another value there as it accepts the first, and then no longer treats the request as it treats
 * a copy. `twice`: the serial execution of the request and its copy. `stored`: the values that the request has written.
 */
export function* findKey(
  { call, references }: KnownRequest,
  twice: Execution,
  stored: ReadonlySet<string>,
): Experiment<Input | undefined> {
  const [first, repeated] = [outcomeIn(twice, "o1"), outcomeIn(twice, "o2")];
  if (first === repeated) return undefined;
  const lookUps = twice.activities.get("o2")?.steps.map(({ text }) => text) ?? [];
  const scoreOf = ({ part, name, value }: Input): number => {
    if (part === "header" ? standardHeader.test(name) : references.some(({ input }) => input.value === value)) return 0;
    if (typeof value !== "string" || freshValue(value, 1) === value) return 0;
    // The app may store only a hash of a header, so one that no statement shows is still tried.
    return 4 * Number(lookUps.some((text) => text.includes(value))) + 2 * Number(stored.has(value)) + Number(part === "header");
  };
  const candidates = inputsOf(call)
    .filter((input) => scoreOf(input) > 0)
    .sort((a, b) => scoreOf(b) - scoreOf(a));
  for (const input of candidates.slice(0, maxCandidates)) {
    const execution = yield* serially([withFreshKey(call, input), call]);
    if (outcomeIn(execution, "o1") === first && outcomeIn(execution, "o2") !== repeated) return input;
  }
  return undefined;
}
