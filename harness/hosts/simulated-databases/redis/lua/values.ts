/** The values of Lua 5.1, and its errors. A string holds bytes, and nil is undefined. */

import { formatDouble, parseDouble } from "../numbers.ts";

export type Callable = (args: Value[]) => Value[];
/** `null` is cjson.null. */
export type Value = undefined | null | boolean | number | string | Table | Callable;

/** The line that is running, the steps so far and the depth of calls. Scripts never overlap, and each begins by resetting this. */
export const running = { line: 0, steps: 0, depth: 0 };

export class LuaError {
  readonly value: Value;
  readonly line = running.line;

  constructor(value: Value) {
    this.value = value;
  }
}

export function fail(text: string): never {
  throw new LuaError(`user_script:${running.line}: ${text}`);
}

/** `pairs` gives the list, then the other keys in the order of their creation. Lua leaves that order open. */
export class Table {
  readonly list: Value[];
  readonly others = new Map<Value, Value>();
  meta: Table | undefined;
  isReadOnly = false;

  constructor(list: Value[] = [], named?: Readonly<Record<string, Value>>) {
    this.list = list;
    while (list.length > 0 && list.at(-1) === undefined) list.pop();
    if (named !== undefined) for (const [key, value] of Object.entries(named)) this.others.set(key, value);
  }

  get(key: Value): Value {
    return (typeof key === "number" ? this.list[key - 1] : undefined) ?? this.getOther(key);
  }

  private getOther(key: Value): Value {
    return typeof key === "number" && this.list[key - 1] === null ? null : this.others.get(key);
  }

  set(key: Value, value: Value): void {
    if (this.isReadOnly) fail("Attempt to modify a readonly table");
    if (key === undefined || Number.isNaN(key)) fail(`table index is ${key === undefined ? "nil" : "NaN"}`);
    const { list, others } = this;
    if (typeof key === "number" && Number.isInteger(key) && key >= 1 && key <= list.length + 1) {
      list[key - 1] = value;
      while (list.length > 0 && list.at(-1) === undefined) list.pop();
      while (others.has(list.length + 1)) {
        list.push(others.get(list.length + 1));
        others.delete(list.length);
      }
    } else if (value === undefined) others.delete(key);
    else others.set(key, value);
  }

  entries(): [Value, Value][] {
    return [...this.list.flatMap((value, i): [Value, Value][] => (value === undefined ? [] : [[i + 1, value]])), ...this.others];
  }
}

export const isTrue = (value: Value): boolean => value !== undefined && value !== false;

export function typeOf(value: Value): string {
  return value === undefined ? "nil" : value === null ? "userdata" : value instanceof Table ? "table" : typeof value;
}

export const asNumber = (value: Value): number | undefined =>
  typeof value === "number" ? value : typeof value === "string" ? parseDouble(value.trim()) : undefined;

export const asString = (value: Value): string | undefined =>
  typeof value === "string" ? value : typeof value === "number" ? formatDouble(value, "g", 14) : undefined;

/** The arguments of a library function, counted from 0. */
export class Given {
  readonly name: string;
  readonly all: Value[];

  constructor(name: string, all: Value[]) {
    this.name = name;
    this.all = all;
  }

  number(at: number, otherwise?: number): number {
    return asNumber(this.all[at] ?? otherwise) ?? this.expected(at, "number");
  }

  integer(at: number, otherwise?: number): number {
    return Math.trunc(this.number(at, otherwise));
  }

  string(at: number, otherwise?: string): string {
    return asString(this.all[at] ?? otherwise) ?? this.expected(at, "string");
  }

  table(at: number): Table {
    const value = this.all[at];
    return value instanceof Table ? value : this.expected(at, "table");
  }

  private expected(at: number, type: string): never {
    fail(
      `bad argument #${at + 1} to '${this.name}' (${type} expected, got ${at < this.all.length ? typeOf(this.all[at]) : "no value"})`,
    );
  }
}

/** A function returns one value, or an array of several. */
export type Functions = Readonly<Record<string, (given: Given) => Value | Value[]>>;

export function library(functions: Functions, constants: Readonly<Record<string, Value>> = {}): Table {
  const table = new Table([], constants);
  for (const [name, run] of Object.entries(functions)) {
    table.set(name, (args) => {
      const result = run(new Given(name, args));
      return Array.isArray(result) ? result : [result];
    });
  }
  table.isReadOnly = true;
  return table;
}
