/** Turns the syntax tree of a Lua 5.1 script into closures. */

import luaparse, {
  type BinaryExpression,
  type Expression,
  type FunctionDeclaration,
  type Identifier,
  type IfStatement,
  type Node,
  type Statement,
} from "luaparse";
import { notModelled } from "../errors.ts";
import { asNumber, asString, type Callable, fail, isTrue, running, Table, typeOf, type Value } from "./values.ts";

/** Each local variable is a cell, so that closures share it. Its index is its place among the names in scope. */
interface Frame {
  readonly cells: { value: Value }[];
  readonly rest: Value[];
  readonly globals: Table;
}
type Get<T = Value> = (frame: Frame) => T;
/** A statement gives the values of a `return`, "break", or nothing. */
type Step = Get<Value[] | "break" | undefined>;

const maxSteps = 20_000_000;
/** Lua allows about 20,000 nested calls. Ours lie on the stack of JavaScript, whose end differs from run to run and must not be reached. */
const maxDepth = 200;
const lineOf = (node: Node): number => node.loc!.start.line;
const endOf = (node: Node): number => (node as Node & { readonly range: [number, number] }).range[1];
const handler = (value: Value, event: string): Value => (value instanceof Table ? value.meta?.get(event) : undefined);

export function invoke(callee: Value, args: Value[], what = `a ${typeOf(callee)} value`): Value[] {
  if (typeof callee === "function") return callee(args);
  return invoke(handler(callee, "__call") ?? fail(`attempt to call ${what}`), [callee, ...args]);
}

function index({ globals }: Frame, base: Value, key: Value, what: (value: Value) => string): Value {
  for (let hops = 0; hops < 100; hops++) {
    if (typeof base === "string") base = globals.get("string");
    if (!(base instanceof Table)) fail(`attempt to index ${what(base)}`);
    const value = base.get(key);
    const next = value === undefined ? handler(base, "__index") : undefined;
    if (next === undefined) return value;
    if (typeof next === "function") return next([base, key])[0];
    base = next;
  }
  fail("loop in gettable");
}

export function isLess(a: Value, b: Value, orEqual = false): boolean {
  const [left, right] = [typeOf(a), typeOf(b)];
  if (left !== right) fail(`attempt to compare ${left} with ${right}`);
  if (left !== "number" && left !== "string") fail(`attempt to compare two ${left} values`);
  return orEqual ? a! <= b! : a! < b!;
}

const arithmetic: Readonly<Record<string, (a: number, b: number) => number>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a - Math.floor(a / b) * b,
  "^": (a, b) => a ** b,
};
const comparisons: Readonly<Record<string, (a: Value, b: Value) => boolean>> = {
  "==": (a, b) => a === b,
  "~=": (a, b) => a !== b,
  "<": (a, b) => isLess(a, b),
  ">": (a, b) => isLess(b, a),
  "<=": (a, b) => isLess(a, b, true),
  ">=": (a, b) => isLess(b, a, true),
};

/** Runs `turn` until it breaks or returns. */
function loop(turn: () => ReturnType<Step>): Value[] | undefined {
  for (;;) {
    const result = turn();
    if (result !== undefined) return result === "break" ? undefined : result;
  }
}

class Compiler {
  private readonly source: string;
  private readonly names: string[] = [];

  constructor(source: string) {
    this.source = source;
  }

  /** `until` is the condition of a `repeat`, which sees the block's variables. */
  block(body: readonly Statement[], declared: readonly string[] = [], until?: Expression): Step {
    const { length } = this.names;
    this.names.push(...declared);
    const steps = body.map((statement) => this.statement(statement));
    const isDone = until && this.one(until);
    this.names.length = length;
    return (frame) => {
      if (++running.steps > maxSteps) notModelled(`a script that runs for more than ${maxSteps} steps`);
      for (const step of steps) {
        const result = step(frame);
        if (result !== undefined) return result;
      }
      return isDone && isTrue(isDone(frame)) ? "break" : undefined;
    };
  }

  /** Gives new cells to the next `count` names that will be declared. */
  private binder(count: number): (frame: Frame, values: readonly Value[]) => undefined {
    const first = this.names.length;
    return ({ cells }, values) => {
      for (let i = 0; i < count; i++) cells[first + i] = { value: values[i] };
    };
  }

  private statement(node: Statement): Step {
    switch (node.type) {
      case "LocalStatement": {
        const [values, bind] = [this.list(node.init), this.binder(node.variables.length)];
        this.names.push(...node.variables.map(({ name }) => name));
        return (frame) => bind(frame, values(frame));
      }
      case "AssignmentStatement": {
        const [targets, values] = [node.variables.map((variable) => this.target(variable)), this.list(node.init)];
        return (frame) => {
          const [setters, given] = [targets.map((target) => target(frame)), values(frame)];
          for (let i = setters.length - 1; i >= 0; i--) setters[i]!(given[i]);
          return undefined;
        };
      }
      case "FunctionDeclaration": {
        const bind = this.binder(node.isLocal ? 1 : 0);
        if (node.isLocal) this.names.push((node.identifier as Identifier).name);
        const [target, value] = [this.target(node.identifier!), this.closure(node)];
        return (frame) => bind(frame, []) ?? void target(frame)(value(frame));
      }
      case "CallStatement": {
        const call = this.many(node.expression)!;
        return (frame) => void call(frame);
      }
      case "ReturnStatement":
        return this.list(node.arguments);
      case "BreakStatement":
        return () => "break";
      case "DoStatement":
        return this.block(node.body);
      case "IfStatement":
        return this.conditional(node);
      case "WhileStatement": {
        const [test, body] = [this.one(node.condition), this.block(node.body)];
        return (frame) => loop(() => (isTrue(test(frame)) ? body(frame) : "break"));
      }
      case "RepeatStatement": {
        const body = this.block(node.body, [], node.condition);
        return (frame) => loop(() => body(frame));
      }
      case "ForNumericStatement": {
        const parts = [this.one(node.start), this.one(node.end), node.step ? this.one(node.step) : () => 1];
        const [bind, body] = [this.binder(1), this.block(node.body, [node.variable.name])];
        return (frame) => {
          const [start, end, step] = ["initial value", "limit", "step"].map((name, i) => {
            const value = parts[i]!(frame);
            running.line = lineOf(node);
            return asNumber(value) ?? fail(`'for' ${name} must be a number`);
          }) as [number, number, number];
          let at = start - step;
          return loop(() => {
            at += step;
            return (step > 0 ? at <= end : at >= end) ? (bind(frame, [at]) ?? body(frame)) : "break";
          });
        };
      }
      case "ForGenericStatement": {
        const names = node.variables.map(({ name }) => name);
        const [parts, bind, body] = [this.list(node.iterators), this.binder(names.length), this.block(node.body, names)];
        return (frame) => {
          let [next, state, control] = parts(frame);
          return loop(() => {
            const values = invoke(next, [state, control]);
            control = values[0];
            return control === undefined ? "break" : (bind(frame, values) ?? body(frame));
          });
        };
      }
      default:
        throw new SyntaxError(`[${lineOf(node)}:0] unexpected symbol`);
    }
  }

  private conditional(node: IfStatement): Step {
    const clauses = node.clauses.map((clause) => ({
      test: clause.type === "ElseClause" ? () => true : this.one(clause.condition),
      body: this.block(clause.body),
    }));
    return (frame) => {
      for (const { test, body } of clauses) if (isTrue(test(frame))) return body(frame);
      return undefined;
    };
  }

  private closure({ identifier, parameters, body }: FunctionDeclaration): Get<Callable> {
    const names = parameters.flatMap((one) => (one.type === "Identifier" ? [one.name] : []));
    if (identifier?.type === "MemberExpression" && identifier.indexer === ":") names.unshift("self");
    const [bind, run] = [this.binder(names.length), this.block(body, names)];
    return ({ cells, globals }) => {
      const captured = cells.slice();
      return (args) => {
        const frame = { cells: captured.slice(), rest: args.slice(names.length), globals };
        try {
          if (++running.depth > maxDepth) fail("stack overflow");
          return (bind(frame, args) ?? run(frame) ?? []) as Value[];
        } finally {
          running.depth--;
        }
      };
    };
  }

  /** Names a value for a message, by the variable or field that it came from. */
  private naming(node: Expression): (value: Value) => string {
    let name: string | undefined;
    if (node.type === "Identifier") name = `${this.names.includes(node.name) ? "local" : "global"} '${node.name}'`;
    else if (node.type === "MemberExpression") name = `${node.indexer === ":" ? "method" : "field"} '${node.identifier.name}'`;
    else if (node.type === "IndexExpression") name = `field '${node.index.type === "StringLiteral" ? node.index.value : "?"}'`;
    return (value) => (name === undefined ? `a ${typeOf(value)} value` : `${name} (a ${typeOf(value)} value)`);
  }

  /** The table and the key of a global variable or a field. */
  private place(node: Expression): [base: Get, key: Get, what: (value: Value) => string] {
    if (node.type === "IndexExpression") return [this.one(node.base), this.one(node.index), this.naming(node.base)];
    if (node.type === "MemberExpression") return [this.one(node.base), () => node.identifier.name, this.naming(node.base)];
    return [({ globals }) => globals, () => (node as Identifier).name, typeOf];
  }

  private target(node: Expression): Get<(value: Value) => void> {
    const slot = node.type === "Identifier" ? this.names.lastIndexOf(node.name) : -1;
    if (slot >= 0) {
      return ({ cells }) =>
        (value) => {
          cells[slot]!.value = value;
        };
    }
    const [base, key, what] = this.place(node);
    return (frame) => {
      const [table, name] = [base(frame), key(frame)];
      return (value) => {
        running.line = lineOf(node);
        if (!(table instanceof Table)) fail(`attempt to index ${what(table)}`);
        table.set(name, value);
      };
    };
  }

  /** The last expression gives all its values, unless it stands in parentheses. The tree forgets those, so the source is asked. */
  private list(nodes: readonly Expression[], callEnd?: number): Get<Value[]> {
    const last = nodes.at(-1);
    const closing = /(?:\s|--.*\n)*\)/y;
    closing.lastIndex = last ? endOf(last) : 0;
    const tail = last && (!closing.test(this.source) || closing.lastIndex === callEnd) ? this.many(last) : undefined;
    const singles = (tail ? nodes.slice(0, -1) : nodes).map((node) => this.one(node));
    return (frame) => {
      const values: Value[] = [];
      for (const one of singles) values.push(one(frame));
      if (tail !== undefined) for (const value of tail(frame)) values.push(value);
      return values;
    };
  }

  private many(node: Expression): Get<Value[]> | undefined {
    if (node.type === "VarargLiteral") return ({ rest }) => rest;
    if (node.type !== "CallExpression" && node.type !== "StringCallExpression" && node.type !== "TableCallExpression")
      return undefined;
    const { base } = node;
    const args = this.list(node.type === "StringCallExpression" ? [node.argument] : [node.arguments].flat(), endOf(node));
    const method = base.type === "MemberExpression" && base.indexer === ":" ? this.place(base) : undefined;
    const [first, what] = [method ? method[0] : this.one(base), this.naming(base)];
    const line = lineOf(node);
    return (frame) => {
      const value = first(frame);
      const callee = method ? index(frame, value, method[1](frame), method[2]) : value;
      const given = method ? [value, ...args(frame)] : args(frame);
      running.line = line;
      return typeof callee === "function" ? callee(given) : invoke(callee, given, what(callee));
    };
  }

  private binary(node: BinaryExpression): Get {
    const line = lineOf(node);
    const [left, right, whatLeft, whatRight] = [
      this.one(node.left),
      this.one(node.right),
      this.naming(node.left),
      this.naming(node.right),
    ];
    const [compute, compare] = [arithmetic[node.operator], comparisons[node.operator]];
    return (frame) => {
      const a = left(frame);
      const b = right(frame);
      running.line = line;
      if (compare) return compare(a, b);
      const x = compute ? asNumber(a) : asString(a);
      const y = compute ? asNumber(b) : asString(b);
      if (x !== undefined && y !== undefined) return compute ? compute(x as number, y as number) : `${x}${y}`;
      fail(`attempt to ${compute ? "perform arithmetic on" : "concatenate"} ${x === undefined ? whatLeft(a) : whatRight(b)}`);
    };
  }

  private one(node: Expression): Get {
    const line = lineOf(node);
    switch (node.type) {
      case "NilLiteral":
        return () => undefined;
      case "StringLiteral":
      case "NumericLiteral":
      case "BooleanLiteral":
        return () => node.value;
      case "FunctionDeclaration":
        return this.closure(node);
      case "Identifier":
      case "MemberExpression":
      case "IndexExpression": {
        const slot = node.type === "Identifier" ? this.names.lastIndexOf(node.name) : -1;
        if (slot >= 0) return ({ cells }) => cells[slot]!.value;
        const [base, key, what] = this.place(node);
        return (frame) => {
          const table = base(frame);
          const name = key(frame);
          running.line = line;
          return index(frame, table, name, what);
        };
      }
      case "TableConstructorExpression": {
        const items = this.list(node.fields.flatMap((field) => (field.type === "TableValue" ? [field.value] : [])));
        const named = node.fields.flatMap((field): [Get, Get][] =>
          field.type === "TableValue"
            ? []
            : [[field.type === "TableKey" ? this.one(field.key) : () => field.key.name, this.one(field.value)]],
        );
        return (frame) => {
          const table = new Table(items(frame));
          for (const [key, value] of named) table.set(key(frame), value(frame));
          return table;
        };
      }
      case "LogicalExpression": {
        const [left, right] = [this.one(node.left), this.one(node.right)];
        return (frame) => {
          const value = left(frame);
          return isTrue(value) === (node.operator === "or") ? value : right(frame);
        };
      }
      case "UnaryExpression": {
        const [argument, what] = [this.one(node.argument), this.naming(node.argument)];
        return (frame) => {
          const value = argument(frame);
          running.line = line;
          if (node.operator === "not") return !isTrue(value);
          if (node.operator === "-") return -(asNumber(value) ?? fail(`attempt to perform arithmetic on ${what(value)}`));
          return typeof value === "string"
            ? value.length
            : value instanceof Table
              ? value.list.length
              : fail(`attempt to get length of ${what(value)}`);
        };
      }
      case "BinaryExpression":
        return this.binary(node);
      default: {
        const values = this.many(node)!;
        return (frame) => values(frame)[0];
      }
    }
  }
}

export type Script = (globals: Table) => Value;

/** @throws SyntaxError, whose message begins with `[line:column]` */
export function compile(source: string): Script {
  const { body } = luaparse.parse(source, {
    luaVersion: "5.1",
    encodingMode: "pseudo-latin1",
    comments: false,
    locations: true,
    ranges: true,
  });
  const run = new Compiler(source).block(body);
  return (globals) => (run({ cells: [], rest: [], globals }) as Value[] | undefined)?.[0];
}
