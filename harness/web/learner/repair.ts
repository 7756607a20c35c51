/**
 * Decides how to change a request that has failed. It first uses what the app was observed to do, then the app's error messages,
 * and finally trial and error.
 */

import { isIdempotencyKey } from "../races/call.ts";
import { allowedValuesIn } from "./allowed-values.ts";
import type { Exchange } from "./client.ts";
import {
  applySchema,
  array,
  type Choice,
  childOf,
  type Field,
  generated,
  isCredential,
  isLeaf,
  isPassword,
  object,
  omit,
  oneOf,
} from "./fields.ts";
import { addHeaders } from "./headers.ts";
import { choicesRequiredBy, fieldsNamedIn, mentions, messagesOf } from "./messages.ts";
import { fieldAt, fieldsOf, isGraphql, isRead, type Operation, sentFieldsOf } from "./operation.ts";

const maxFields = 60;
const maxDepth = 5;

export function choose(field: Field, choice: Choice): void {
  if (!field.choices.includes(choice)) {
    // The other allowed values are tried next, in case the row has this one already.
    const others = choice.kind === "constant" ? oneOf(choice.allowed ?? []) : [];
    field.choices.unshift(choice, ...others);
  }
  field.choice = choice;
}

/** Adds what the app read and validated to the operation. Returns whether the next request will differ. */
export function applyObservation(operation: Operation, exchange: Exchange): boolean {
  if (operation.isEdited === true) return false;
  if (isGraphql(operation)) return operation.narrow?.(exchange) ?? false;
  const { schemas, reads, types, listed } = exchange.observation;
  const trials = fieldsOf(operation).filter(({ choice }) => choice.kind === "trial");
  let isChanged = trials.length > 0;
  for (const { place, schema } of schemas) {
    const field = fieldAt(operation, place);
    if (field === undefined || place[0] === "header" || field.children.size > maxFields) continue;
    const before = [...field.children.values()].filter(({ declared }) => declared !== undefined).length;
    if (before > 0) continue;
    // Validators check what the handler has added, too, so a field that it only read is not lost.
    applySchema(field, schema, true);
    isChanged ||= [...field.children.values()].some(({ declared }) => declared !== undefined);
  }
  for (const place of reads) {
    const parent = place[0] === "header" ? undefined : fieldAt(operation, place.slice(0, -1));
    if (parent === undefined || place.length > maxDepth || fieldsOf(operation).length > maxFields) continue;
    if (parent.choice.kind === "trial") choose(parent, object);
    if (parent.children.has(place.at(-1)!)) continue;
    const field = childOf(parent, place.at(-1)!);
    if (parent.declared?.properties !== undefined && Object.keys(parent.declared.properties).length > 0 && place.length > 2)
      choose(field, omit);
    isChanged ||= field.choice !== omit;
  }
  // An idempotency key is sent even if it is optional, because the code that handles it can race.
  for (const field of addHeaders(operation, exchange).filter(({ name }) => isIdempotencyKey(name) && !isRead(operation))) {
    choose(field, generated({ type: "string" }));
    isChanged = true;
  }
  for (const field of trials.filter(({ choice }) => choice.kind === "trial")) {
    const type = types.find(({ place }) => fieldAt(operation, place) === field)?.type;
    field.isListed = listed.some((place) => fieldAt(operation, place) === field);
    const hasType = (choice: Choice): boolean =>
      choice.kind === "generated" && choice.schema.type === (type === "number" ? "integer" : type);
    field.choices = field.choices.filter((choice) => choice !== field.choice);
    choose(field, type === "array" ? array : (field.choices.find(hasType) ?? field.choices.find((choice) => choice !== omit)!));
  }
  return isChanged;
}

/** One change to a request. */
export type RepairAction = ReadonlyMap<Field, Choice>;

const keyOf = (action: RepairAction): string => JSON.stringify([...action.keys()].map(({ place }) => place));

export class Repair {
  private readonly operation: Operation;
  private readonly isUsable: (field: Field, choice: Choice) => boolean;
  private readonly tried = new Map<Field, Set<string>>();
  /** The sets of headers that have been added together. */
  private readonly triedHeaders = new Set<string>();

  /** `isUsable`: false for a link that leads to nothing. */
  constructor(operation: Operation, isUsable: (field: Field, choice: Choice) => boolean) {
    this.operation = operation;
    this.isUsable = isUsable;
  }

  /** The fields that the response's messages name. */
  fieldsNamedBy(exchange: Exchange): Field[] {
    const messages = messagesOf(exchange);
    const named = fieldsOf(this.operation).filter(
      (field) => field.place[0] !== "path" && messages.some((message) => this.isAbout(message, field)),
    );
    return named.filter(
      (field) => isLeaf(field) || !named.some((other) => other !== field && other.place.join().startsWith(field.place.join())),
    );
  }

  /** Changes the fields that the messages name, and adds those that are new. Returns false if that changes nothing. */
  followMessages(exchange: Exchange): boolean {
    const { operation } = this;
    const messages = messagesOf(exchange);
    let isChanged = false;
    const [password, confirmation] = sentFieldsOf(operation).filter(isPassword);
    const needsConfirmation = messages.some((message) => /password.*confirm|confirm.*password/i.test(message));
    if (
      needsConfirmation &&
      password !== undefined &&
      confirmation === undefined &&
      password.declared === undefined &&
      !operation.isEdited
    ) {
      const parent = fieldAt(operation, password.place.slice(0, -1))!;
      for (const name of ["passwordConfirmation", "confirmPassword"]) choose(childOf(parent, name), password.choice);
      return true;
    }
    for (const field of this.fieldsNamedBy(exchange)) {
      const requiredChoices = messages
        .filter((message) => this.isAbout(message, field))
        .flatMap((message) => this.requiredChoices(field, message));
      // An object that is named is usually named for something inside it.
      const others = isLeaf(field) || field.children.size === 0 ? field.choices : [];
      const next = [...requiredChoices, ...others].find(
        (choice) => this.isUntried(field, choice) && (choice !== omit || field.choice !== omit),
      );
      if (next === undefined) continue;
      this.apply(new Map([[field, next]]));
      isChanged = true;
    }
    if (isChanged || operation.isEdited === true || isGraphql(operation)) return isChanged;
    const root = operation.method === "GET" ? operation.roots.query : operation.roots.body;
    const [only, second] = root.children.values();
    const parent = second === undefined && only?.choice === object ? only : root;
    const isKnown = (name: string): boolean =>
      fieldsOf(operation).some((field) => mentions(field.name, name) || mentions(name, field.name));
    for (const name of messages.flatMap(fieldsNamedIn)) {
      if (isKnown(name) || parent.children.has(name)) continue;
      const field = childOf(parent, name);
      choose(field, field.choices.find(({ kind }) => kind !== "trial" && kind !== "omit")!);
      isChanged = true;
    }
    return isChanged;
  }

  /** Adds all omitted headers at once, since an app may give the same response until it has each of them. */
  missingHeaders(): RepairAction[] {
    const omitted = [...this.operation.roots.header.children.values()].filter(({ choice }) => choice === omit);
    const firstValueOf = (field: Field): Choice => field.choices.find((one) => one !== omit && this.isUsable(field, one)) ?? omit;
    const action = new Map(omitted.map((field) => [field, firstValueOf(field)]));
    return action.size === 0 || this.triedHeaders.has(keyOf(action)) ? [] : [action];
  }

  /** Single changes that may help where no message says what is wrong, the likeliest first. */
  guesses(exchange: Exchange): RepairAction[] {
    const { operation } = this;
    const sent = sentFieldsOf(operation).filter(isLeaf);
    const lastRead = exchange.observation.reads
      .map((place) => fieldAt(operation, place))
      .findLast((field) => field !== undefined && isLeaf(field) && (field.place[0] !== "header" || field.choice !== omit));
    const others = (field: Field): Choice[] => field.choices.filter((choice) => this.isUntried(field, choice));
    const single = (field: Field, choices: readonly Choice[]): RepairAction[] =>
      choices.map((choice) => new Map([[field, choice]]));
    const links = sent.filter(({ choice }) => choice.kind === "link").toReversed();
    const relinked = links.flatMap((field) =>
      single(
        field,
        others(field).filter(({ kind }) => kind === "link" || kind === "constant"),
      ),
    );
    if ([401, 403, 404].includes(exchange.status)) return [...relinked, ...this.missingHeaders()];
    const messages = messagesOf(exchange);
    const hinted = sent.flatMap((field) =>
      single(
        field,
        messages
          .flatMap((message) => this.requiredChoices(field, message).slice(0, 1))
          .filter((choice) => this.isUntried(field, choice)),
      ),
    );
    const omitted = fieldsOf(operation).filter((field) => field.choice === omit && !isCredential(field));
    const added = omitted.flatMap((field) =>
      single(
        field,
        others(field)
          .filter(({ kind }) => kind !== "trial")
          .slice(0, 1),
      ),
    );
    const byRank = [0, 1, 2, 3, 4, 5].flatMap((rank) =>
      sent.flatMap((field) => single(field, others(field).slice(rank, rank + 1))),
    );
    return [
      ...this.missingHeaders(),
      ...hinted.slice(0, 4),
      ...relinked,
      ...(lastRead === undefined ? [] : single(lastRead, others(lastRead).slice(0, 3))),
      ...added.slice(0, 6),
      ...byRank,
    ];
  }

  apply(action: RepairAction): void {
    this.triedHeaders.add(keyOf(action));
    for (const [field, choice] of action) {
      this.markTried(field, field.choice);
      this.markTried(field, choice);
      choose(field, choice);
      // A confirmation must equal its password.
      if (isPassword(field) && choice !== omit)
        for (const other of sentFieldsOf(this.operation).filter(isPassword)) choose(other, choice);
    }
  }

  /** "type must be one of: invoice.paid" is not about the field `invoice`. */
  private isAbout(message: string, field: Field): boolean {
    const subject = allowedValuesIn(message)?.subject ?? "";
    const hasSubject = subject !== "" && fieldsOf(this.operation).some(({ name }) => mentions(subject, name));
    return mentions(hasSubject ? subject : message, field.name);
  }

  private requiredChoices(field: Field, message: string): Choice[] {
    if (this.operation.isEdited === true || isPassword(field) || field.place[0] === "path") return [];
    const type = field.declared?.type;
    return choicesRequiredBy(message).filter((choice) =>
      choice === omit
        ? !field.isRequired
        : type === undefined || choice.kind === "constant" || (choice.kind === "generated" && choice.schema.type === type),
    );
  }

  private markTried(field: Field, choice: Choice): void {
    this.tried.set(field, (this.tried.get(field) ?? new Set()).add(JSON.stringify(choice)));
  }

  private isUntried(field: Field, choice: Choice): boolean {
    const key = JSON.stringify(choice);
    return key !== JSON.stringify(field.choice) && this.tried.get(field)?.has(key) !== true && this.isUsable(field, choice);
  }
}
