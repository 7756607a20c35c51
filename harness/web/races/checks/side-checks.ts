/** The checks that come with as-if-serial: no 5xx without a fault, and one effect for one idempotency key. */

import { type Checker, type Finding, valid } from "../../../check/checkers/checker.ts";
import type { RecordedOperation, Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { classOf } from "../../../observations/allow.ts";
import type { Observation } from "../../../observations/observation.ts";
import { cut, formatData } from "../../../text/data.ts";
import {
  type Call,
  describeCall,
  describeResponse,
  idempotencyKeyOf,
  isRead,
  isRepetition,
  isServerError,
  isSuccess,
  redirected,
} from "../call.ts";
import { Comparer } from "../compare/comparer.ts";
import { type Difference, GeneratedValues } from "../compare/generated-values.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { ScriptedRunner } from "../runner/scripted-runner.ts";
import { type RequestSequence, responseOf, responseTo } from "../runner/sequence.ts";
import type { Settings } from "../settings.ts";
import { serverErrorOf } from "./accepted.ts";
import { asIfSerial, observedIn } from "./as-if-serial.ts";
import { type ObservedRequest, overlaps, serialSequence } from "./observed.ts";
import { isDeadlock } from "./severity.ts";

type Found =
  | {
      readonly sentence: string;
      readonly operations: readonly RecordedOperation[];
      readonly remedy?: string;
      readonly observation?: Observation;
    }
  | undefined;

/** The last of the operations that `find` returns is the one whose response is wrong. Without `allowedAs`, `find` applies `allow` itself. */
export function sideCheck(
  name: string,
  demands: string,
  allowedAs: NonNullable<Settings["allow"]>[number] | undefined,
  find: (recording: Recording, reruns: Reruns) => Found | Pick<Finding, "notes" | "observations">,
): Checker {
  const judge = (recording: Recording, reruns?: Reruns): Finding => {
    const found =
      reruns === undefined || (reruns.settings as Settings).allow?.some((one) => one === allowedAs)
        ? undefined
        : find(recording, reruns);
    if (found === undefined) return valid;
    if (!("sentence" in found)) return { verdict: "valid", ...found };
    const { input, returnedAtUs } = found.operations.at(-1)!;
    const core = found.operations.map((operation) => recording.history.indexOf(operation));
    return {
      verdict: "invalid",
      violation: {
        family: "checker",
        check: name,
        sentence: found.sentence,
        code: input.f,
        atUs: returnedAtUs,
        ...(found.remedy !== undefined && { data: { remedy: found.remedy } }),
      },
      ...(found.observation && { observations: [{ ...found.observation, hasDecided: true }] }),
      evidence: () => ({ core, culprit: core.at(-1)! }),
    };
  };
  return { name, demands, comesWith: asIfSerial.name, judge };
}

export const describeRequest = ({ input }: RecordedOperation): string => describeCall(input as Call, 60);

export const noServerErrors = sideCheck(
  "no-server-errors",
  "No request gets a 5xx other than 501 or 503 before the first fault.",
  undefined,
  (recording, reruns) => {
    const settings = reruns.settings as Settings;
    const isAllowed = settings.allow?.includes("server-errors") === true;
    // A deadlock counts as wrong data, which `allow` never accepts.
    const hasDeadlocked = ({ id }: RecordedOperation): boolean =>
      recording.readings?.activities.get(id)?.steps.some(isDeadlock) === true;
    const { execution, requests } = observedIn(recording, reruns);
    const whatOf = (one: RecordedOperation): string => `${describeRequest(one)} got ${describeResponse(responseOf(one)!, 80)}`;
    const observationOf = (one: RecordedOperation): Observation => serverErrorOf(one.input.f, whatOf(one));
    const errors = recording.history.filter((one) => one.returnedAtUs < execution.firstFaultUs && isServerError(responseOf(one)));
    const failed = errors.find(
      (one) => hasDeadlocked(one) || (!isAllowed && classOf(observationOf(one), reruns.allow) !== "allowed"),
    );
    if (failed === undefined) return isAllowed || errors.length === 0 ? undefined : { observations: errors.map(observationOf) };
    const what = whatOf(failed);
    const accepting = hasDeadlocked(failed) ? {} : { observation: observationOf(failed) };
    const observedRequest = requests.find(({ operation }) => operation === failed);
    const beside = observedRequest === undefined ? [] : requests.filter((other) => overlaps(observedRequest, other));
    if (beside.length === 0)
      return {
        sentence: `${what}, although there was no fault and no other request in progress`,
        operations: [failed],
        ...accepting,
      };
    const before = requests.filter(
      (one) => one !== observedRequest && !beside.includes(one) && one.fromUs < observedRequest!.fromUs,
    );
    const failsAfter = (others: readonly ObservedRequest[]): boolean => {
      const sequence = serialSequence([...before, ...others, observedRequest!], []);
      return reruns.keep(JSON.stringify(["5xx", sequence]), () =>
        isServerError(responseTo(new ScriptedRunner(reruns, false).run(execute(sequence)), observedRequest!.id)),
      );
    };
    // It has collided with the request that is most like it.
    const likeness = ({ operation: { input } }: ObservedRequest): number =>
      ["f", "url", "body", "form", "text"].filter((field) => JSON.stringify(input[field]) === JSON.stringify(failed.input[field]))
        .length;
    const partner = beside.reduce((best, one) => (likeness(one) > likeness(best) ? one : best));
    const name =
      describeRequest(partner.operation) === describeRequest(failed) ? "the same request" : describeRequest(partner.operation);
    if (hasDeadlocked(failed))
      return {
        sentence: `${what} while ${name} was in progress, because the two deadlocked`,
        operations: [partner.operation, failed],
        remedy: "lock rows in the same order in every transaction, for example by id, or retry the transaction after a deadlock",
      };
    const how = failsAfter([partner])
      ? `after ${name}, also when they are sent one at a time`
      : `while ${name} was in progress, although there was no fault`;
    return { sentence: `${what} ${how}`, operations: [partner.operation, failed], ...accepting };
  },
);

export const idempotent = sideCheck(
  "idempotent",
  "A request that is repeated with its idempotency key has no further effect.",
  "repeated-effects",
  (recording, reruns) => {
    const observed = observedIn(recording, reruns);
    const done = observed.requests
      .filter(({ response, category }) => category === "read" || isSuccess(response))
      .sort((a, b) => a.guessUs - b.guessUs);
    const firstOf = (call: Call) => done.find((other) => isRepetition(other.call, call))!;
    const repeat = done.find((one) => !isRead(one.call) && idempotencyKeyOf(one.call) !== undefined && firstOf(one.call) !== one);
    if (repeat === undefined || recording.settled === undefined) return undefined;
    // What builds on the response to the repetition takes the first response instead, or it would be missing together with it.
    const first = firstOf(repeat.call);
    const relinked = (one: ObservedRequest): ObservedRequest => ({
      ...one,
      call: redirected(one.call, (id) => (id === repeat.id ? first.id : id)),
    });
    const reads = observed.last.filter(({ call }) => isRead(call)).map(relinked);
    const twice = serialSequence(done.map(relinked), reads);
    const once = serialSequence(done.filter((one) => one !== repeat).map(relinked), reads);
    const runner = new ScriptedRunner(reruns, false);
    const effect = runner.run(effectOfRepetition(runner, twice, once));
    if (effect === undefined) return undefined;
    const { field, kind, found, expected } = effect;
    const read = reads.find(({ id }) => effect.store === undefined && id === effect.id)!;
    const what = kind === "length" ? `${found} items` : `${field === "" ? "" : `${field} `}${cut(formatData(found), 60)}`;
    return {
      sentence: `${describeRequest(repeat.operation)} takes effect again when it is repeated: ${describeRequest(read.operation)} then gives ${what}, and without the repetition ${cut(formatData(expected), 60)}`,
      operations: [first.operation, repeat.operation, read.operation],
    };
  },
);

/** What the final reads show of the repetition, apart from values that differ between two executions anyway. */
function* effectOfRepetition(
  runner: AppRunner,
  twice: RequestSequence,
  once: RequestSequence,
): Experiment<Difference | undefined> {
  const evidence = new GeneratedValues();
  const comparer = new Comparer(runner.settings, evidence);
  const calls = new Map(once.last.map(({ id, call }) => [id, call]));
  const repeated = yield* execute(twice);
  const plain = yield* execute(once);
  const effects = (): Difference[] => (plain.stop === undefined ? comparer.differencesOfReads(repeated, plain, calls) : []);
  const repeat = (variation: number) => execute(once, { variation });
  for (let variation = 1; variation <= 4 && effects().length > 0; variation++) {
    const unsteady = yield* evidence.learnByRepeating(plain, repeat, (one) => comparer.isListedAsIgnored(one), variation);
    if (unsteady.length > 0) return undefined;
  }
  return effects()[0];
}
