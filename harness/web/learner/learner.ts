/**
 * Learns one operation at a time. It first finds a request that succeeds, and then reduces it to the smallest one that still
 * does.
 */

import { wordsOf } from "../../text/data.ts";
import { withoutVolatile } from "../../text/volatile.ts";
import { isIdempotencyKey } from "../races/call.ts";
import { nounOf } from "../races/names.ts";
import { nounsOf } from "../races/requests/outputs.ts";
import type { TestUser } from "./account/test-user.ts";
import { type Client, type Exchange, isDenied, isOk, newSession } from "./client.ts";
import { applyColumns, enumeratedColumns } from "./columns.ts";
import { Database } from "./database.ts";
import {
  allowedValuesOf,
  type Field,
  isAmount,
  isIdentity,
  isLeaf,
  isPassword,
  isReference,
  isServerOwned,
  omit,
  oneOf,
  unlinked,
} from "./fields.ts";
import { fieldsNamedIn, messagesOf } from "./messages.ts";
import {
  type Attempt,
  build,
  type Choices,
  choicesOf,
  fieldsOf,
  isDeletion,
  isGraphql,
  isRead,
  linkOf,
  nounOfOperation,
  type Operation,
  restore,
  sentFieldsOf,
} from "./operation.ts";
import { Pool } from "./pool.ts";
import { applyObservation, choose, Repair } from "./repair.ts";

/** How many requests one search may send. */
const maxAttempts = 24;
/** How many levels above a resource are made again with it. */
const maxAncestors = 2;
/** The first words are the names of the test users. */
const firstWord = 3;

interface Best {
  readonly attempt: Attempt;
  readonly choices: Choices;
  readonly score: number;
}

export class Learner {
  readonly client: Client;
  readonly pool: Pool<Operation>;
  /** The accounts that are logged in, by name. The first is the default sender. */
  readonly accounts = new Map<string, TestUser>();
  /** The session while there is no account. */
  readonly anonymous = newSession();
  /** It is sent without a session, which it would replace. */
  signUp: Operation | undefined;
  private readonly operations: readonly Operation[];
  private word = firstWord;

  constructor(client: Client, operations: readonly Operation[]) {
    this.client = client;
    this.operations = operations;
    this.pool = new Pool(nounsOf(operations.map(({ path }) => path)));
  }

  /** Undefined if no account is logged in. */
  accountOf(sender: string | undefined): TestUser | undefined {
    return this.accounts.get(sender ?? "") ?? this.accounts.values().next().value;
  }

  private otherSenders(sender: string | undefined): string[] {
    return [...this.accounts.keys()].filter((name) => this.accounts.get(name) !== this.accountOf(sender));
  }

  /** Sends the operation with its current choices. If the `preferred` account is denied, the others are tried. */
  send(operation: Operation, isTracked = false, preferred = operation.sender): Attempt {
    const { request, values, linked } = build(operation, this.pool, this.word++);
    const sendAs = (name: string | undefined): Exchange => {
      const account = this.accountOf(name);
      const once = (): Exchange =>
        this.client.send(
          request,
          operation === this.signUp ? newSession() : (account?.session ?? this.anonymous),
          isTracked && operation.isUntracked !== true && !isGraphql(operation),
        );
      const first = once();
      return first.status === 401 && account?.isSignedIn() === false && account.logInAgain() === true ? once() : first;
    };
    let [sender, exchange] = [preferred, sendAs(preferred)];
    for (const name of this.otherSenders(preferred)) {
      if (!isDenied(exchange)) break;
      const other = sendAs(name);
      if (!isDenied(other)) [sender, exchange] = [name, other];
    }
    operation.readsUpload ||= exchange.observation.readsUpload === true;
    if (preferred === operation.sender) operation.sender = sender;
    if (isRead(operation) && !operation.f.includes("{")) this.client.ignoreChanges(exchange);
    const hasTrials = fieldsOf(operation).some(({ choice }) => choice.kind === "trial");
    if (this.outcomeOf(operation, exchange) !== "refused" && !isDeletion(operation) && !hasTrials) {
      const [noun, source] = [nounOfResult(operation, exchange), isRead(operation) ? undefined : operation];
      this.pool.add(exchange, "request", noun, source, -0.2, linked);
      this.pool.add(exchange, "response", noun, source, undefined, linked);
      for (const header of ["location", "etag"] as const) this.pool.add(exchange, header, noun, source, 0);
    }
    return { ...exchange, values, linked, sender };
  }

  /** A handler that asks for a password again wants that of the sign-up, so each such field tries it first. */
  private useOwnPassword(operation: Operation): void {
    const own = this.signUp && sentFieldsOf(this.signUp).find(isPassword)?.choice;
    if (own?.kind !== "constant" || operation.isEdited === true || operation === this.signUp) return;
    for (const field of sentFieldsOf(operation).filter(isPassword)) if (!field.choices.includes(own)) choose(field, own);
  }

  /** Sends the operation once, to see whether it needs a session. */
  tryOnce(operation: Operation): void {
    operation.last = this.send(operation, true);
    operation.outcome = this.outcomeOf(operation, operation.last);
  }

  /** Without a database, a change cannot be seen, and the status decides. */
  outcomeOf(operation: Operation, exchange: Exchange): NonNullable<Operation["outcome"]> {
    const { status, changed } = exchange;
    if (isRead(operation)) return isOk(exchange) ? "works" : "refused";
    // A GraphQL mutation may return null, and a form gets a redirect.
    const mayHaveWorked =
      isOk(exchange) || (status >= 300 && status < 400) || (status === 404 && exchange.response?.status === 200);
    const { ok, success } = Object(exchange.response?.body) as Readonly<Record<string, unknown>>;
    // A form that is rejected leaves its message in the session.
    const isOnlyFlash = status >= 300 && changed.every((store) => /\bsess/i.test(store)) && !fieldsOf(operation).some(isPassword);
    if (ok === false || success === false) return isOk(exchange) ? "accepted" : "refused";
    if (mayHaveWorked && changed.length > 0 && !isOnlyFlash) return "works";
    return !isOk(exchange) ? "refused" : this.client.host.hasDatabase ? "accepted" : "works";
  }

  /** Sends what was learned before, without proxies. If that fails, it first makes the resources that the operation needs. */
  replay(operation: Operation): void {
    let attempt = this.send(operation);
    if (this.outcomeOf(operation, attempt) !== "works" && operation.outcome === "works") {
      const before = choicesOf(operation);
      for (const siblings of new Set([...siblingCounts(operation), 0]))
        if (this.outcomeOf(operation, attempt) !== "works" && this.prepare(operation, operation.last, siblings))
          attempt = this.send(operation);
      // In this run, the right resource may have another rank.
      const repair = this.repairOf(operation);
      for (const action of repair.guesses({ ...attempt, status: 404 })) {
        if (this.outcomeOf(operation, attempt) === "works") break;
        restore(operation, before);
        repair.apply(action);
        attempt = this.send(operation);
      }
      if (this.outcomeOf(operation, attempt) !== "works") restore(operation, before);
    }
    operation.outcome = this.outcomeOf(operation, attempt);
    operation.last = attempt;
  }

  /** Searches for a request that works. Without one, it keeps the request that got furthest. Further approaches begin only while `hasTime`. */
  learn(operation: Operation, hasTime = (): boolean => true): void {
    if (operation.method !== "POST" && operation.isEdited !== true && this.accounts.size > 0) omitCredentials(operation, true);
    // Only other links can help a request that gets the same response as before.
    const repeated = operation.stuckAt === undefined ? undefined : this.send(operation);
    const isAsBefore =
      repeated !== undefined && this.outcomeOf(operation, repeated) !== "works" && signatureOf(repeated) === operation.stuckAt;
    const hasLinks = sentFieldsOf(operation).some(({ choice }) => choice.kind === "link" && !choice.isExact);
    if (repeated !== undefined && (isAsBefore ? !hasLinks : this.outcomeOf(operation, repeated) === "works")) {
      operation.outcome = this.outcomeOf(operation, repeated);
      operation.last = repeated;
      return;
    }
    let best = this.search(operation, isAsBefore ? maxAttempts / 3 : maxAttempts);
    let isPostponed = false;
    const retryWith = (change: () => boolean, limit = maxAttempts): void => {
      if (isAsBefore || this.outcomeOf(operation, best.attempt) === "works" || [401, 405, 501].includes(best.attempt.status))
        return;
      isPostponed = !hasTime();
      if (isPostponed) return;
      restore(operation, best.choices);
      const next = change() ? this.search(operation, limit) : best;
      if (next.score > best.score) best = next;
    };
    const withNewResources = (siblings: number): boolean => {
      for (const field of sentFieldsOf(operation))
        if (field.place[0] === "path" && field.choices[0]!.kind === "link") field.choice = field.choices[0]!;
      return this.prepare(operation, best.attempt, siblings);
    };
    if (!isRead(operation)) {
      // An earlier write may have closed the resource.
      retryWith(() => !isDeletion(operation) && withNewResources(0), maxAttempts / 4);
      retryWith(() => !isDenied(best.attempt) && this.tryForm(operation, best.attempt));
      if (best.attempt.request.form === undefined && operation.documented === undefined) operation.encoding = "body";
      retryWith(() => this.borrowFields(operation));
      retryWith(() => mayLackFields(operation, best.attempt) && applyColumns(operation, best.attempt, new Database(this.client)));
      retryWith(
        () => best.attempt.status >= 400 && !isDenied(best.attempt) && best.attempt.status !== 404 && omitOptional(operation),
      );
      for (const siblings of siblingCounts(operation)) retryWith(() => withNewResources(siblings));
    }
    // The resource may have to be the sender's own, and an app may refuse a role with any status.
    for (const sender of this.otherSenders(best.attempt.sender))
      retryWith(() => {
        operation.sender = sender;
        this.prepare(operation, best.attempt, isDeletion(operation) ? 0 : 5);
        return true;
      }, maxAttempts / 4);
    operation.sender = best.attempt.sender;
    restore(operation, best.choices);
    operation.outcome = this.outcomeOf(operation, best.attempt);
    operation.last = best.attempt;
    operation.stuckAt =
      operation.outcome === "works" || isPostponed || [401, 403, 404].includes(best.attempt.status)
        ? undefined
        : signatureOf(best.attempt);
    if (operation.outcome !== "works") return;
    // A link that led to nothing must not find something in a later run.
    for (const field of fieldsOf(operation)) if (!best.attempt.linked.has(field)) field.choice = unlinked(field);
  }

  private repairOf(operation: Operation): Repair {
    return new Repair(
      operation,
      (field, choice) => choice.kind !== "link" || linkOf(operation, field, choice, this.pool) !== undefined,
    );
  }

  private search(operation: Operation, limit = maxAttempts): Best {
    const repair = this.repairOf(operation);
    const signatures = new Set<string>();
    let best: Best | undefined;
    let hasGuessed = false;
    /** The request from which single changes are tried. */
    let base: (Best & { readonly guessed: readonly Field[] }) | undefined;
    for (let tries = 0; tries < (isRead(operation) ? maxAttempts / 3 : limit); tries++) {
      this.useOwnPassword(operation);
      const choices = choicesOf(operation);
      const hasTrials = fieldsOf(operation).some(({ choice }) => choice.kind === "trial");
      let attempt = this.send(operation, true);
      if (messagesOf(attempt).some((message) => message.includes("could not be cloned"))) operation.isUntracked = true;

      const outcome = this.outcomeOf(operation, attempt);
      // A request about a resource that does not exist can never work, although many handlers accept it.
      const links = [...attempt.linked.keys()].filter(({ place }) => place[0] === "path").length;
      const score = hasTrials ? -1 : { works: 3e6, accepted: 2e6 + links, refused: progressOf(attempt) + links / 10 }[outcome];
      const isNewResponse = !signatures.has(signatureOf(attempt));
      signatures.add(signatureOf(attempt));
      // A guess that is accepted and changes nothing either only makes the request stranger.
      const winsTie = { works: true, accepted: !hasGuessed, refused: isNewResponse }[outcome];
      if (best === undefined || score > best.score || (score === best.score && winsTie)) best = { attempt, choices, score };
      // An empty object in place of a text may have spoiled the resource that it was written to.
      if (hasTrials && attempt.changed.length > 0 && attempt.linked.size > 0) this.prepare(operation, attempt, 0);
      // The app has read further fields in a request that worked. They are worth a few more tries.
      if (outcome === "works" && !hasTrials) tries = Math.max(tries, maxAttempts - 8);
      if (applyObservation(operation, attempt)) {
        if (operation.method !== "POST") omitCredentials(operation);
        base = undefined;
        continue;
      }
      if (outcome === "works" || [405, 429, 501].includes(attempt.status)) break;
      const isWorse =
        base !== undefined &&
        score <= base.score &&
        (score < base.score ||
          signatureOf(attempt) === signatureOf(base.attempt) ||
          base.guessed.some((field) => field.choice === omit || repair.fieldsNamedBy(attempt).includes(field)));
      if (base !== undefined && isWorse) {
        restore(operation, base.choices);
        ({ attempt } = base);
      } else {
        base = undefined;
        const hasError = outcome === "refused" || messagesOf(attempt).some((message) => fieldsNamedIn(message).length > 0);
        if (hasError && ![401, 403, 404].includes(attempt.status) && repair.followMessages(attempt)) continue;
      }
      const [action] = attempt.status === 401 ? repair.missingHeaders() : repair.guesses(attempt);
      if (action === undefined) break;
      base = { ...(base ?? { attempt, choices, score }), guessed: [...action.keys()] };
      hasGuessed ||= outcome === "accepted";
      repair.apply(action);
    }
    return best!;
  }

  /** An app that never parsed the JSON may take forms. */
  private tryForm(operation: Operation, { observation }: Attempt): boolean {
    if (observation.isParsed || operation.documented !== undefined || isGraphql(operation) || operation.method === "DELETE")
      return false;
    operation.encoding = "form";
    return true;
  }

  /** A handler that passes the whole body on reads no field by name. An update then takes the fields of the matching create. */
  private borrowFields(operation: Operation): boolean {
    if (operation.isEdited === true || !/^(?:PUT|PATCH)$/.test(operation.method)) return false;
    const collection = operation.path.replace(/\/\{[^/]*\}$/, "");
    const create = this.operations.find(({ f, outcome }) => f === `POST ${collection}` && outcome === "works");
    const { children } = operation.roots.body;
    const missing = [...(create?.roots.body.children ?? [])].filter(([key]) => !children.has(key));
    const copy = (field: Field): Field => ({
      ...field,
      isRequired: field.place.at(-1) === "0",
      choices: [...field.choices, omit],
      children: new Map([...field.children].map(([key, child]) => [key, copy(child)])),
    });
    for (const [key, field] of missing) children.set(key, copy(field));
    return missing.length > 0;
  }

  /** Makes new resources for the operation's links. `maxSiblings`: how many of the other writes to those resources it repeats. */
  private prepare(operation: Operation, attempt: Attempt | undefined, maxSiblings: number, depth = 0): boolean {
    const isUsable = (one: Operation): boolean =>
      one !== operation && one.outcome === "works" && one.skipped === undefined && !isRead(one) && !isDeletion(one);
    const sources = [...(attempt?.linked.values() ?? [])].flatMap(({ source }) => source ?? []);
    const parent = operation.path.replace(/(?<=\})\/[^/{]+$/, "");
    const siblings = this.operations
      .filter(({ path }) => parent.includes("{") && path.startsWith(parent) && !isGraphql(operation))
      .filter(isUsable)
      .slice(0, maxSiblings);
    const creates = this.operations.filter(({ f }) => f.startsWith("POST ") && `POST ${operation.path}`.startsWith(`${f}/{`));
    const needed = [...new Set([...creates, ...sources, ...siblings])].filter(isUsable);
    for (const one of needed.slice(0, 5)) {
      const sender = operation.sender ?? one.sender;
      let attempt = this.send(one, false, sender);
      if (attempt.sender !== one.sender && this.outcomeOf(one, attempt) !== "works") attempt = this.send(one);
      // Its own parent may have been deleted.
      const hasFailed = this.outcomeOf(one, attempt) !== "works" && !siblings.includes(one);
      if (hasFailed && depth < maxAncestors && this.prepare(one, one.last, 0, depth + 1)) this.send(one, false, attempt.sender);
    }
    return needed.length > 0;
  }

  /** Gives fields the values that their columns allow, if the request still works with one of them. */
  private addColumnValues(operation: Operation): void {
    for (const [field, allowed] of enumeratedColumns(operation, operation.last!, new Database(this.client))) {
      const before = field.choice;
      const works = oneOf(allowed).some((choice) => {
        field.choice = choice;
        this.prepare(operation, operation.last, 0);
        const attempt = this.send(operation);
        if (this.outcomeOf(operation, attempt) === "works") operation.last = attempt;
        return operation.last === attempt;
      });
      if (!works) field.choice = before;
    }
  }

  /** Leaves out each field without which the request changes the same stores, unless the field is likely to matter in a race. */
  minimize(operation: Operation): void {
    if (isRead(operation) || operation.isEdited === true) return;
    // An optional role must not change the rights of the test users.
    const keepsLists = !fieldsOf(operation).some(isPassword);
    if (keepsLists) this.addColumnValues(operation);
    const full = operation.last!;
    const spellings = sentFieldsOf(operation).map(({ place }) => wordsOf(place.join(" ")).join());
    const isSpelledTwice = ({ place, declared }: Field): boolean =>
      declared === undefined && spellings.filter((one) => one === wordsOf(place.join(" ")).join()).length > 1;
    // A documented request is kept as it is, except for added headers and for a column that was added in two spellings.
    const isAdded = (field: Field): boolean =>
      isSpelledTwice(field) || (field.place[0] === "header" && field.declared === undefined);
    const optional = sentFieldsOf(operation).filter(
      (field) => !field.isRequired && isLeaf(field) && (operation.documented === undefined || isAdded(field)),
    );
    const isUpdate = operation.method !== "POST" || /#mutation\.(?:update|edit|set)/.test(operation.f);
    const plain = optional.filter(
      (field) =>
        field.place[0] !== "header" &&
        !isIdentity(field) &&
        !isPassword(field) &&
        !isReference(field) &&
        !isServerOwned(field) &&
        !full.linked.has(field),
    );
    const isUseful = (field: Field): boolean =>
      (keepsLists && allowedValuesOf(field).length > 1) ||
      (isAmount(field) && !isServerOwned(field)) ||
      (isUpdate
        ? plain.slice(0, 2).includes(field)
        : isIdentity(field) || isPassword(field) || (full.linked.has(field) && field.declared === undefined));
    const kept = optional.filter((field) =>
      field.place[0] === "header" ? isIdempotencyKey(field.name) : isUseful(field) && !isSpelledTwice(field),
    );
    const isEmptyWithout = sentFieldsOf(operation)
      .filter((field) => isLeaf(field) && field.place[0] === "body")
      .every((field) => optional.includes(field));
    const content = optional.filter(({ place }) => place[0] !== "header");
    if (isEmptyWithout && content.length > 0 && !content.some((field) => kept.includes(field)))
      kept.push(plain[0] ?? content[0]!);
    const worksWithout = (fields: readonly Field[]): boolean => {
      const before = choicesOf(operation);
      for (const field of fields) field.choice = omit;
      if (operation.method === "POST" || isDeletion(operation)) this.prepare(operation, full, 0);
      const attempt = this.send(operation);
      const works = this.outcomeOf(operation, attempt) === "works" && String(attempt.changed) === String(full.changed);
      if (works) operation.last = attempt;
      else restore(operation, before);
      return works;
    };
    const candidates = optional.filter((field) => !kept.includes(field));
    if (candidates.length === 0 || worksWithout(candidates)) return;
    for (const field of candidates) if (candidates.length === 1 || !worksWithout([field])) field.isRequired = true;
  }
}

/** What a response is about. For POST /comments/post/{id}, only the table of the new row shows that it is not a post. */
function nounOfResult(operation: Operation, { statements }: Exchange): string {
  const inserted = statements.flatMap(({ verb, writes = [] }) => (/^insert$/i.test(verb) ? writes.map(nounOf) : []));
  const own = nounOfOperation(operation);
  return [own, ...operation.path.split("/").map(nounOf).reverse()].find((noun) => inserted.includes(noun)) ?? own;
}

/** How many other writes to repeat first. An undo needs them; a cancellation may be refused after them. */
const siblingCounts = (operation: Operation): number[] => (isDeletion(operation) ? [5, 0, 1] : [5]);

/** Whether a request may have failed for a field that is missing or has the wrong type. */
const mayLackFields = (operation: Operation, { status }: Exchange): boolean =>
  operation.isEdited !== true && !isGraphql(operation) && !isDeletion(operation) && ![403, 404].includes(status);

/** Starts over with the fields that must be sent, so that messages add the others one by one. */
function omitOptional(operation: Operation): boolean {
  const optional = sentFieldsOf(operation).filter((field) => !field.isRequired && isLeaf(field));
  for (const field of optional) field.choice = omit;
  return optional.length > 1;
}

/** A new password or address may lock the test user out, so an update changes other fields if it has any. */
function omitCredentials(operation: Operation, onlyOptional = false): void {
  const leaves = sentFieldsOf(operation).filter((field) => isLeaf(field) && field.place[0] === "body");
  const risky = leaves.filter(
    (field) => (isPassword(field) || isIdentity(field)) && field.choice.kind !== "trial" && !(onlyOptional && field.isRequired),
  );
  if (risky.length < leaves.length) for (const field of risky) field.choice = omit;
}

/** Scores how far the handler got before it refused the request. */
function progressOf({ status, statements, observation, changed }: Exchange): number {
  const reads = new Set(observation.reads.filter(([root]) => root !== "header").map(String)).size;
  // A handler that throws after its first write has accepted the request, and its error is the one to show.
  return (
    (status === 0 && changed.length === 0 ? 0 : 1e3) +
    10 * Math.min(50, statements.filter(({ error }) => error === undefined).length) +
    reads
  );
}

const signatureOf = (exchange: Exchange): string =>
  withoutVolatile(`${exchange.status} ${messagesOf(exchange)}`).replace(/(?<=\D)\d+/g, "");
