/** Finds the global names that a classic script declares, and the edits with which it shares those of earlier scripts. */

import type {
  AnyNode,
  ForInStatement,
  ForOfStatement,
  ForStatement,
  FunctionDeclaration,
  Pattern,
  Program,
  VariableDeclaration,
} from "acorn";
import { base, recursive, type WalkerCallback } from "acorn-walk";

/** "lexical" is `let`, `const` or `class`. Such a name is global, but it is not a property of the global object. */
export type DeclarationKind = "var" | "function" | "lexical";

type Loop = ForStatement | ForInStatement | ForOfStatement;

export type Edit = readonly [start: number, end: number, text: string];

export interface GlobalFunction extends FunctionDeclaration {
  /** The statement in whose scope it is declared. That is the function itself after a bare `if`, and undefined at the top level. */
  readonly scope: AnyNode | undefined;
}

export interface Declarations {
  readonly kinds: ReadonlyMap<string, DeclarationKind>;
  /** They turn each global `var` statement into assignments. */
  readonly varEdits: readonly Edit[];
  readonly functions: readonly GlobalFunction[];
}

export const ownPrefix = "__own_";

function namesIn(pattern: Pattern | null): string[] {
  switch (pattern?.type) {
    case "Identifier":
      return [pattern.name];
    case "ObjectPattern":
      return pattern.properties.flatMap((one) => namesIn(one.type === "Property" ? one.value : one));
    case "ArrayPattern":
      return pattern.elements.flatMap(namesIn);
    case "RestElement":
      return namesIn(pattern.argument);
    case "AssignmentPattern":
      return namesIn(pattern.left);
    default:
      return [];
  }
}

function lexicalNamesOf(node: AnyNode): string[] {
  if (node.type === "ClassDeclaration") return [node.id!.name];
  return node.type === "VariableDeclaration" && node.kind !== "var" ? node.declarations.flatMap(({ id }) => namesIn(id)) : [];
}

/** In a block, an async function or a generator is like a `let`. */
const isBlockScoped = (node: AnyNode): node is FunctionDeclaration =>
  node.type === "FunctionDeclaration" && (node.async || node.generator);

/** `parent`: its block, or the loop in whose head it stands. */
function toAssignments({ start, end }: VariableDeclaration, parent: AnyNode | undefined, text: string): Edit[] {
  const loop = parent?.type.startsWith("For") === true ? parent : undefined;
  // The comma lets a statement begin with a pattern, as in `0, { a } = b`.
  const keyword: Edit = [start, start + "var".length, loop === undefined || loop.type === "ForStatement" ? "0, " : "   "];
  // Without a semicolon, a parenthesis on the next line would call the last name.
  return loop === undefined && text[end - 1] !== ";" ? [keyword, [end, end, ";"]] : [keyword];
}

export function declarationsOf(program: Program, text: string, isStrict: boolean): Declarations {
  const kinds = new Map<string, DeclarationKind>();
  const varEdits: Edit[] = [];
  const functions: GlobalFunction[] = [];
  /** For each scope around the current node. */
  const lexicalNames: string[][] = [];
  const parents = new Map<unknown, AnyNode>();
  const visitScope = (node: AnyNode, names: string[], visit: WalkerCallback<undefined>): void => {
    lexicalNames.push(names);
    base[node.type]!(node as never, undefined, visit);
    lexicalNames.pop();
  };
  const visitParent = (node: AnyNode, children: readonly AnyNode[], visit: WalkerCallback<undefined>): void => {
    for (const child of children) parents.set(child, node);
    visitScope(
      node,
      children.flatMap((child) => (isBlockScoped(child) ? child.id!.name : lexicalNamesOf(child))),
      visit,
    );
  };
  const noteLoop = (node: Loop, _: undefined, visit: WalkerCallback<undefined>): void => {
    const head = node.type === "ForStatement" ? node.init : node.left;
    visitParent(node, head ? [head] : [], visit);
  };
  recursive<undefined>(program, undefined, {
    ...{ ForStatement: noteLoop, ForInStatement: noteLoop, ForOfStatement: noteLoop, Function() {}, Class() {} },
    BlockStatement: (node, _, visit) => visitParent(node, node.body, visit),
    SwitchStatement: (node, _, visit) =>
      visitParent(
        node,
        node.cases.flatMap(({ consequent }) => consequent),
        visit,
      ),
    // A plain name does not count, because `var` may declare it again.
    CatchClause: (node, _, visit) =>
      visitScope(node, node.param?.type === "Identifier" ? [] : namesIn(node.param ?? null), visit),
    FunctionDeclaration(given) {
      const node = given as FunctionDeclaration;
      if (program.body.includes(node)) functions.push({ ...node, scope: undefined });
      // In code that is not strict, an ordinary function in a block is also a variable, unless a scope around it has that name.
      else if (!isStrict && !isBlockScoped(given as AnyNode) && !lexicalNames.flat().includes(node.id.name))
        functions.push({ ...node, scope: parents.get(node) ?? node });
    },
    VariableDeclaration(node) {
      if (node.kind !== "var") return;
      varEdits.push(...toAssignments(node, parents.get(node), text));
      for (const name of node.declarations.flatMap(({ id }) => namesIn(id))) kinds.set(name, "var");
    },
  });
  for (const { id, scope } of functions) kinds.set(id.name, scope === undefined ? "function" : (kinds.get(id.name) ?? "var"));
  for (const name of program.body.flatMap(lexicalNamesOf)) kinds.set(name, "lexical");
  return { kinds, varEdits, functions };
}

/** A `let` around the scope of a function keeps the function from becoming a variable of the whole script. Returns the opening and the closing edit. */
function confine(name: string, { type, start, end }: AnyNode, names: string): readonly [Edit, Edit] {
  // The expression of a `switch` sees this variable.
  const open = `let ${name} = ${names}.${name}; {`;
  if (type === "BlockStatement")
    return [
      [start + 1, start + 1, open],
      [end - 1, end - 1, "}"],
    ];
  return [
    [start, start, `{ ${open}`],
    [end, end, "}}"],
  ];
}

/**
 * The edits for functions whose names are global already. One at the top level gets `ownPrefix`, and the caller assigns it. One in a block is
 * assigned to the object `names` when the script reaches it.
 */
export function editsOfFunctions(functions: readonly GlobalFunction[], names: string): Edit[] {
  const publish = ({ id, end, scope }: GlobalFunction): Edit =>
    scope === undefined ? [id.start, id.start, ownPrefix] : [end, end, `${names}.${id.name} = ${id.name};`];
  const outerFirst = functions.filter(({ scope }) => scope !== undefined).toSorted((a, b) => a.scope!.start - b.scope!.start);
  const pairs = outerFirst.map(({ id, scope }) => confine(id.name, scope!, names));
  return [...functions.map(publish), ...pairs.map(([, close]) => close), ...pairs.map(([open]) => open)];
}

/** Insertions at the same place keep their order. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let [result, last] = ["", 0];
  for (const [start, end, replacement] of edits.toSorted((a, b) => a[0] - b[0] || a[1] - b[1])) {
    result += text.slice(last, start) + replacement;
    last = end;
  }
  return result + text.slice(last);
}
