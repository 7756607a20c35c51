/** The checks that come along with as-if-serial: no 5xx without a fault, answers as the schema says, one effect for one idempotency key. */

import { type Schema as JsonSchema, Validator } from "jsonschema";
import { type Checker, type Finding, valid } from "../../../check/checkers/checker.ts";
import type { RecordedOperation, Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { cut, formatData } from "../../../text/data.ts";
import {
  type Call,
  describeAnswer,
  describeCall,
  idempotencyKeyOf,
  isRead,
  isRecord,
  isRepetition,
  isServerError,
  isSuccess,
  redirected,
} from "../call.ts";
import type { Api, Schema } from "../requests/openapi.ts";
import { apiOf } from "../requests/survey.ts";
import type { Settings } from "../settings.ts";
import { asIfSerial } from "./as-if-serial.ts";
import { compareAnswers, idsOf, rulesOf } from "./match.ts";
import { type Asked, answerOf, observe } from "./observed.ts";
import { runSerially } from "./serial.ts";

type Found = { readonly sentence: string; readonly operations: readonly RecordedOperation[] } | undefined;

/** The last of the operations that `find` returns is the one whose answer is wrong. */
function sideCheck(
  name: string,
  demands: string,
  allowedAs: NonNullable<Settings["allow"]>[number],
  find: (recording: Recording, reruns: Reruns) => Found,
): Checker {
  const judge = (recording: Recording, reruns?: Reruns): Finding => {
    const found =
      reruns === undefined || (reruns.settings as Settings).allow?.includes(allowedAs) ? undefined : find(recording, reruns);
    if (found === undefined) return valid;
    const { input, returnedAtUs } = found.operations.at(-1)!;
    const core = found.operations.map((operation) => recording.history.indexOf(operation));
    return {
      verdict: "invalid",
      violation: { family: "checker", check: name, sentence: found.sentence, code: input.f, atUs: returnedAtUs },
      evidence: () => ({ core, culprit: core.at(-1)! }),
    };
  };
  return { name, demands, comesWith: asIfSerial.name, judge };
}

const said = ({ input }: RecordedOperation): string => describeCall(input as Call, 60);

export const noServerErrors = sideCheck(
  "no-server-errors",
  "No request gets a 5xx other than 501 or 503 before the first fault.",
  "server-errors",
  (recording, reruns) => {
    const [{ history }, calmUs] = [recording, reruns.firstFaultUs(recording)];
    const failed = history.find((one) => one.returnedAtUs < calmUs && isServerError(answerOf(one)));
    if (failed === undefined) return undefined;
    const beside = history.filter((one) => one !== failed && one.invoked < failed.returned && failed.invoked < one.returned);
    const overlap =
      beside.length === 0
        ? ""
        : ` while ${said(beside[0]!) === said(failed) ? "the same request" : said(beside[0]!)} was under way`;
    return {
      sentence: `${said(failed)} got ${describeAnswer(answerOf(failed)!, 80)}${overlap}, although there was no fault`,
      operations: [...beside, failed],
    };
  },
);

export const matchesSchema = sideCheck(
  "matches-schema",
  "The body of each successful answer is as the OpenAPI document says.",
  "schema-mismatches",
  ({ history }, reruns) => {
    const api = apiOf(reruns);
    if (typeof api !== "object") return undefined;
    for (const operation of history) {
      const answer = answerOf(operation);
      const schemas = api.endpoints.find(({ f }) => f === operation.input.f)?.answers;
      const schema = answer !== undefined && answer.status < 300 ? (schemas?.[answer.status] ?? schemas?.["2XX"]) : undefined;
      const flaw =
        schema && answer!.body !== undefined
          ? reruns.keep(`schema ${operation.input.f} ${answer!.status}`, () => validatorOf(api, schema))(answer!.body)
          : undefined;
      if (flaw !== undefined)
        return {
          sentence: `${said(operation)} got ${answer!.status}, and its body is not as the schema says: ${flaw}`,
          operations: [operation],
        };
    }
    return undefined;
  },
);

/** The function gives the innermost flaw of a body. Formats are not checked, and several of `oneOf` may fit. */
function validatorOf({ document }: Api, schema: Schema): (body: unknown) => string | undefined {
  const { components } = document as { readonly components?: { readonly schemas?: unknown } };
  const lenient = (key: string, value: unknown): unknown => {
    if (key === "$ref" && typeof value === "string") return value.replace("#/components/schemas/", "#/definitions/");
    if (!isRecord(value) || key === "properties" || key === "definitions") return value;
    const { format: _, id: __, $id: ___, oneOf, required, example, examples, nullable, prefixItems, ...rest } = value;
    const isSent = (name: string): boolean =>
      (rest["properties"] as Record<string, { writeOnly?: boolean } | undefined> | undefined)?.[name]?.writeOnly !== true;
    const own = {
      ...rest,
      ...(oneOf !== undefined && { anyOf: oneOf }),
      ...(prefixItems !== undefined && { items: prefixItems }),
      ...(Array.isArray(required) && { required: required.filter(isSent) }),
    };
    return Array.isArray(rest["type"]) && rest["type"].includes("null") && Array.isArray(rest["enum"])
      ? { ...own, enum: [...rest["enum"], null] }
      : nullable === true
        ? { anyOf: [own, { type: "null" }] }
        : own;
  };
  const root = JSON.parse(JSON.stringify({ allOf: [schema], definitions: components?.schemas ?? {} }), lenient) as JsonSchema;
  const validator = new Validator();
  return (body) => {
    try {
      if (validator.schemas["/answer"] === undefined) validator.addSchema(root, "/answer");
      const { errors } = validator.validate(body, { $ref: "/answer" });
      const flaw = errors.filter(({ name }) => name !== "allOf").sort((a, b) => b.path.length - a.path.length)[0];
      return (
        flaw &&
        `${flaw.path.length === 0 ? "it" : flaw.path.join(".")} ${cut(flaw.message.replace(/ of a type\(s\)/, " of type"), 160)}`
      );
    } catch {
      // A schema that the validator cannot read, such as one with a reference that leads nowhere, says nothing.
      return undefined;
    }
  };
}

export const idempotent = sideCheck(
  "idempotent",
  "A request that is repeated with its idempotency key has no further effect.",
  "repeated-effects",
  (recording, reruns) => {
    const observed = observe(recording, reruns);
    const done = observed.requests
      .filter(({ answer, fate }) => fate === "read" || isSuccess(answer))
      .sort((a, b) => a.guessUs - b.guessUs);
    const firstOf = (call: Call) => done.find((other) => isRepetition(other.call, call))!;
    const repeat = done.find((one) => !isRead(one.call) && idempotencyKeyOf(one.call) !== undefined && firstOf(one.call) !== one);
    if (repeat === undefined || recording.settled === undefined) return undefined;
    // What builds on the answer to the repetition takes the first answer instead, or it would be missing together with it.
    const first = firstOf(repeat.call);
    const relinked = (one: Asked): Asked => ({ ...one, call: redirected(one.call, (id) => (id === repeat.id ? first.id : id)) });
    const reads = observed.last.filter(({ call }) => isRead(call)).map(relinked);
    const rules = rulesOf(observed, reruns.settings as Settings, new Set());
    const once = done.filter((one) => one !== repeat).map(relinked);
    const between = (order: typeof done, variation: number) => {
      const [one, other] = [
        runSerially(reruns, order, reads, { pace: "usual", variation }),
        runSerially(reruns, once, reads, { pace: "usual" }),
      ];
      const ids = idsOf(one.answers.values(), other.answers.values(), rules);
      return reads.flatMap((read) => {
        const [found, expected] = [one.answers.get(read.id), other.answers.get(read.id)];
        return found && expected
          ? compareAnswers(read.call.f, found, expected, rules, ids).map((difference) => ({ read, ...difference }))
          : [];
      });
    };
    const effects = between(done.map(relinked), 0);
    const volatile = effects.length === 0 ? [] : [1, 2, 3, 4, 5, 6].flatMap((variation) => between(once, variation));
    const effect = effects.find(({ f, field }) => !volatile.some((one) => one.f === f && one.field === field));
    if (effect === undefined) return undefined;
    const { read, field, kind, found, expected } = effect;
    const what = kind === "length" ? `${found} items` : `${field === "" ? "" : `${field} `}${cut(formatData(found), 60)}`;
    return {
      sentence: `${said(repeat.operation)} takes effect again when it is repeated: ${said(read.operation)} then gives ${what}, and without the repetition ${cut(formatData(expected), 60)}`,
      operations: [first.operation, repeat.operation, read.operation],
    };
  },
);
