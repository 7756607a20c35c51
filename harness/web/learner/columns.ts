/** Takes a request's fields and their types from the table that it writes. A handler that passes its body to an ORM reads no field by name. */

import { wordsOf } from "../../text/data.ts";
import { nounOf } from "../races/names.ts";
import type { Exchange } from "./client.ts";
import type { Column, Database } from "./database.ts";
import {
  allowedValuesOf,
  type Choice,
  childOf,
  constant,
  type Field,
  generated,
  isLeaf,
  isPassword,
  isReference,
  isServerOwned,
  object,
  omit,
  oneOf,
} from "./fields.ts";
import { fieldsOf, nounOfOperation, type Operation } from "./operation.ts";
import { choose } from "./repair.ts";

const byType: readonly (readonly [RegExp, Choice])[] = [
  [/^_/, constant([])],
  [/bool|tinyint\(1\)/i, generated({ type: "boolean" })],
  [/^(?:\w*int\d?|integer|numeric|decimal|real|float\d?|double|money)\b/i, generated({ type: "integer" })],
  [/^date$/i, generated({ type: "string", format: "date" })],
  [/^(?:timestamp|datetime)/i, generated({ type: "string", format: "date-time" })],
  [/^time/i, constant("12:00:00")],
  [/^json/i, object],
];

const joined = (name: string): string => wordsOf(name).join("");
const camelCase = (name: string): string => name.replace(/(?<=[a-z\d])_([a-z])/g, (_, letter: string) => letter.toUpperCase());

/** The table that the request tried to write, or else the one that is named like the operation. */
function tableOf(operation: Operation, { statements }: Exchange, database: Database): string | undefined {
  const tables = database.tables();
  const written = statements.map(({ text }) =>
    /^\s*(?:insert\s+into|update)\s+(?:\S+\.)?["`]?(\w+)/i.exec(text)?.[1]?.toLowerCase(),
  );
  const noun = nounOfOperation(operation);
  return (
    tables.find((table) => table.toLowerCase() === written.findLast(Boolean)) ??
    tables.find((table) => [table, ...wordsOf(table).slice(0, 1)].some((word) => nounOf(joined(word)) === noun))
  );
}

/** The fields that a working request omits or sends with one fixed value, each with the values that its column allows. */
export function enumeratedColumns(operation: Operation, { changed }: Exchange, database: Database): Map<Field, string[]> {
  const fields = fieldsOf(operation).filter(
    (field) =>
      field.place[0] === "body" &&
      (field.choice === omit || field.choice.kind === "constant") &&
      allowedValuesOf(field).length === 0,
  );
  const found = new Map<Field, string[]>();
  for (const table of fields.length === 0 ? [] : changed)
    for (const column of database.columnsOf(table)) {
      const field = fields.find(({ name }) => joined(name) === joined(column.name));
      if (field === undefined || found.has(field)) continue;
      const allowed = database.allowedIn(table, column);
      if (allowed.length > 1) found.set(field, allowed);
    }
  return found;
}

/** Gives fields the types of their columns. If the handler has read none by name, adds the columns. Returns whether the next request will differ. */
export function applyColumns(operation: Operation, exchange: Exchange, database: Database): boolean {
  const table = tableOf(operation, exchange, database);
  if (table === undefined) return false;
  const choiceFor = (column: Column): Choice | undefined => {
    const typed = byType.find(([pattern]) => pattern.test(column.type))?.[1];
    return typed ?? oneOf(database.allowedIn(table, column))[0];
  };
  const known = fieldsOf(operation).filter((field) => field.place[0] === "body");
  const columns = database.columnsOf(table);
  const isColumn = ({ name }: Field): boolean => columns.some((column) => joined(column.name) === joined(name));
  const [only, second] = operation.roots.body.children.values();
  const holder = known.some(isColumn) ? undefined : known.find(({ isListed }) => isListed === true);
  const parent = holder ?? (second === undefined && only?.choice === object ? only : operation.roots.body);
  if (holder !== undefined) choose(holder, object);
  const isValidated = known.some(({ declared }) => declared !== undefined);
  let isChanged = false;
  for (const stored of columns) {
    const column = /^(?:password(?:hash|digest)|(?:hashed|encrypted)password)$/.test(joined(stored.name))
      ? { ...stored, name: "password" }
      : stored;
    const own = known.filter((field) => isLeaf(field) && joined(field.name) === joined(column.name));
    const isAdded = own.length === 0 && !isValidated && !isServerOwned(column);
    // An ORM may spell the column either way. The spelling that it ignores is dropped when the body is minimized.
    const fields = isAdded ? [...new Set([column.name, camelCase(column.name)])].map((name) => childOf(parent, name)) : own;
    for (const field of fields) {
      const isFree = field.declared?.enum === undefined && !isReference(field) && !isPassword(field) && !isServerOwned(field);
      const typed = isFree ? choiceFor(column) : undefined;
      const fits = field.declared?.type === undefined || typed?.kind === "constant";
      const choice =
        (fits ? typed : undefined) ?? (isAdded ? field.choices.find((one) => one.kind !== "trial" && one !== omit) : undefined);
      if (choice === undefined || (!isAdded && JSON.stringify(choice) === JSON.stringify(field.choice))) continue;
      choose(field, choice);
      isChanged = true;
    }
  }
  return isChanged;
}
