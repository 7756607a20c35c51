/**
 * Lists the write operations for which no request succeeded, each with the place that the user should edit. Those that block the
 * most other operations come first.
 */

import { countOf as count } from "../../text/count.ts";
import { cut, wordsOf } from "../../text/data.ts";
import { wordsOfPage } from "../races/names.ts";
import { aboutTheServer } from "../races/requests/discovery.ts";
import { checksPassword, hasLogInPath, hasPassword, hasSignUpPath } from "./account/find.ts";
import { isDenied } from "./client.ts";
import { type Field, isIdentity } from "./fields.ts";
import { mentions, messagesOf } from "./messages.ts";
import { tableWithoutRow } from "./missing-rows.ts";
import { type Attempt, hasParameters, isLogOut, isRead, nounOfOperation, type Operation, sentFieldsOf } from "./operation.ts";

export interface Places {
  readonly appFile: string;
  /** "scenarios/shop.openapi.yaml:31". */
  inDocument(operation: Operation, field: Field | undefined): string;
}

/** Marks a write that got a 2xx and had no effect. */
export const noChange = ", but no store changed";

const uploadAdvice =
  "it reads an uploaded file, and uploads are not learned; seed any rows that other writes need from it. If the file is optional, ";

const readOnlyAdvice = "nothing is needed if it only reads or computes. Otherwise ";

const maxNamedReads = 8;
const width = 200;
/** Tokens and hashes are of no use to a reader, and a log of CI should not have them. */
const shown = (data: unknown): string =>
  cut(
    (typeof data === "string" ? wordsOfPage(data) : JSON.stringify(data))
      .replace(/(?=[\w.-]*\d)[\w.-]{40,}/g, "<token>")
      .replace(/\s+/g, " "),
    width,
  );

function exchangeLines({ request, response, errors, changed, status }: Attempt): string[] {
  const body = request.body ?? request.form;
  const payload = request.f.includes("#") ? Object(body).variables : body;
  const got =
    response === undefined ? "no response" : `${response.status}${response.body === undefined ? "" : ` ${shown(response.body)}`}`;
  return [
    `sent ${request.f.split(" ")[0]} ${shown(request.url)}${payload === undefined ? "" : ` ${shown(payload)}`}`,
    `got ${got}${status < 300 && status > 0 && changed.length === 0 ? noChange : ""}`,
    ...(response?.lacked === undefined
      ? errors.slice(0, 1).map((error) => `cause: ${shown(error)}`)
      : [`cause: ${response.lacked}`]),
  ];
}

/** Whether the first operation may need a resource that the second creates. */
function needs(one: Operation, create: Operation): boolean {
  if (one === create || create.method !== "POST") return false;
  const noun = nounOfOperation(create);
  return one.path.startsWith(`${create.path}/{`) || sentFieldsOf(one).some(({ name }) => wordsOf(name).join("") === `${noun}id`);
}

/** The error behind a 5xx, without the time stamps of a log. */
function causeOf({ last }: Operation): string | undefined {
  return last!.status < 500 ? undefined : (last!.response?.lacked ?? last!.errors[0]?.replace(/\d+/g, ""));
}

/** One item for all reads that never succeeded, with the first as an example. `document`: where the user can add them. */
export function stuckReads(operations: readonly Operation[], document: string): string | undefined {
  const stuck = operations.filter(
    (one) => isRead(one) && one.outcome !== "works" && !isLogOut(one) && !aboutTheServer.test(one.f),
  );
  if (stuck.length === 0) return undefined;
  const names = stuck.slice(0, maxNamedReads).map(({ f }) => f);
  const more = stuck.length > names.length ? `, and ${stuck.length - names.length} more` : "";
  const example = stuck.find(({ last }) => last !== undefined)?.last;
  return [
    `${names.join(", ")}${more}: never succeeded, so left out`,
    ...(example === undefined ? [] : exchangeLines(example)),
    `to test such a read, add it to ${document}, with an \`example\` for each parameter that no earlier response supplies`,
  ].join("\n");
}

/**
 * Among items whose fix helps equally many writes, this is the order. A write that was accepted comes last, as it may be correct that it
 * changes nothing.
 */
const problems = ["same-error", "rejected", "denied", "accepted"] as const;

interface Item {
  readonly problem: (typeof problems)[number];
  /** How many writes may work once it is fixed, including its own. */
  readonly writes: number;
  readonly lines: readonly string[];
}

/** The writes that never succeeded. `denied` and `failed` are disjoint parts of `all`. */
interface StuckWrites {
  readonly all: readonly Operation[];
  /** Those that lack only a session or a permission, such as a `POST /orders` that gets 401. */
  readonly denied: readonly Operation[];
  /** Those that need advice of their own. */
  readonly failed: readonly Operation[];
  /** Whether no sign-up works. Log-ins and denied writes then get no advice, since they cannot work before it does. */
  readonly lacksSignUp: boolean;
  isSignUp(operation: Operation): boolean;
  /** The last attempt of every operation, also of those that work. */
  readonly attempts: readonly Attempt[];
}

/** One item for each write, or for all that lack the same right or meet the same error. `isSignedIn`: whether the requests had a session. */
export function stuckWrites(operations: readonly Operation[], isSignedIn: boolean, places: Places): string[] {
  const stuck = classify(operations, isSignedIn);
  const byCause = new Map<unknown, Operation[]>();
  for (const one of stuck.failed) byCause.set(causeOf(one) ?? one, [...(byCause.get(causeOf(one) ?? one) ?? []), one]);
  const items = [...byCause.values()].map((alike) =>
    alike.length > 1 ? sameErrorItem(alike, stuck, places) : singleItem(alike[0]!, stuck, places),
  );
  if (stuck.denied.length > 0 && !stuck.lacksSignUp) items.push(deniedItem(stuck.denied, isSignedIn, places));
  return items
    .sort((a, b) => b.writes - a.writes || problems.indexOf(a.problem) - problems.indexOf(b.problem))
    .map(({ lines }) => lines.join("\n"));
}

function classify(operations: readonly Operation[], isSignedIn: boolean): StuckWrites {
  const all = operations.filter(
    (one) => !isRead(one) && one.outcome !== "works" && one.skipped === undefined && one.last !== undefined,
  );
  const isSignUp = (one: Operation): boolean =>
    !isSignedIn &&
    (hasSignUpPath(one) ||
      (hasPassword(one) && sentFieldsOf(one).some(isIdentity) && !hasLogInPath(one) && !isDenied(one.last!)));
  const hasWrongPassword = (one: Operation): boolean =>
    hasPassword(one) && messagesOf(one.last!).some((message) => mentions(message, "password"));
  const denied = all.filter((one) => isDenied(one.last!) && !isSignUp(one) && !checksPassword(one) && !hasWrongPassword(one));
  const lacksSignUp = all.some(isSignUp) && !operations.some((one) => one.outcome === "works" && isSignUp(one));
  const failed = all.filter((one) => !denied.includes(one) && !(lacksSignUp && hasLogInPath(one)));
  return { all, denied, failed, lacksSignUp, isSignUp, attempts: operations.flatMap(({ last }) => last ?? []) };
}

function sameErrorItem(alike: readonly Operation[], stuck: StuckWrites, places: Places): Item {
  const first = alike[0]!;
  return {
    problem: "same-error",
    writes: alike.length + (alike.some(stuck.isSignUp) ? stuck.denied.length : 0),
    lines: [
      `${alike.map(({ f }) => f).join(", ")}: fail with the same error`,
      ...exchangeLines(first.last!),
      rowAdvice(first, stuck, places) ?? appAdvice(places),
    ],
  };
}

function singleItem(operation: Operation, stuck: StuckWrites, places: Places): Item {
  const { all, denied, isSignUp } = stuck;
  const blocked = all.filter((one) => needs(one, operation) || (isSignUp(operation) && denied.includes(one))).length;
  return {
    problem: operation.outcome === "accepted" ? "accepted" : "rejected",
    writes: blocked + 1,
    lines: [
      `${operation.f}${blocked === 0 ? "" : `, which blocks ${count(blocked, "other write")}`}`,
      ...exchangeLines(operation.last!),
      orderAdvice(operation, stuck) ?? rowAdvice(operation, stuck, places) ?? requestAdvice(operation, places),
    ],
  };
}

function deniedItem(denied: readonly Operation[], isSignedIn: boolean, places: Places): Item {
  const advice = isSignedIn
    ? "let `login` sign in an account that may do this (docs/guides/api-races.md#several-accounts)"
    : "add a function `login` that signs a user in (docs/guides/api-races.md#flows-and-log-in)";
  const lines = [
    `${denied.map(({ f }) => f).join(", ")}: denied ${isSignedIn ? "to the test user" : "without an account"}`,
    ...exchangeLines(denied[0]!.last!),
    `edit ${places.appFile}: ${advice}`,
  ];
  return { problem: "denied", writes: denied.length, lines };
}

/** For example, `PUT /orders/{id}` gets 404 while `POST /orders` is stuck too. */
function orderAdvice(operation: Operation, { failed }: StuckWrites): string | undefined {
  if (operation.last!.status !== 404) return undefined;
  const create = failed.find((one) => needs(operation, one) && !needs(one, operation));
  return create && `first get ${create.f} to work`;
}

/** For example, `POST /orders` looks for a product, and no route adds products. */
function rowAdvice(operation: Operation, { all, attempts }: StuckWrites, { appFile }: Places): string | undefined {
  // Another write may add the row once it works.
  if (hasParameters(operation) || hasLogInPath(operation) || all.some((one) => needs(operation, one))) return undefined;
  const table = tableWithoutRow(operation.last!, attempts);
  return (
    table &&
    `add the rows of ${table} that this needs, since no request has added any: let the server insert them when it starts, or give the database a \`setup\` in ${appFile}`
  );
}

/** Names the field that the app's error message mentions, if there is one. */
function requestAdvice(operation: Operation, places: Places): string {
  const isAccepted = operation.outcome === "accepted";
  const messages = isAccepted ? [] : messagesOf(operation.last!);
  const field = sentFieldsOf(operation).findLast(({ name }) => messages.some((message) => mentions(message, name)));
  const general = isAccepted ? "give it values that change data" : "correct the request";
  const what = field === undefined ? general : `give ${field.name} an \`example\` that the app accepts`;
  const orTheApp = operation.last!.status >= 500 ? `. If the request is valid, ${appAdvice(places)}` : "";
  const edit = `edit ${places.inDocument(operation, field)}: ${what}${orTheApp}`;
  if (operation.readsUpload === true) return uploadAdvice + edit;
  return isAccepted ? readOnlyAdvice + edit : edit;
}

function appAdvice({ appFile }: Places): string {
  return `correct the app, or what ${appFile} gives it`;
}
