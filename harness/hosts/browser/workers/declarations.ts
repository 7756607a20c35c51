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
  readonly isInBlock: boolean;
  /** Where its block begins. Undefined at the top level, and for a function directly in `case` or `if`. */
  readonly blockStart: number | undefined;
}

export interface Declarations {
  readonly kinds: ReadonlyMap<string, DeclarationKind>;
  /** They turn each global `var` statement into assignments. */
  readonly varEdits: readonly Edit[];
  readonly functions: readonly GlobalFunction[];
}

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

/** `parent`: its block, or the loop in whose head it stands. */
function toAssignments({ start, end }: VariableDeclaration, parent: AnyNode | undefined, text: string): Edit[] {
  const loop = parent?.type === "BlockStatement" ? undefined : parent;
  // The comma lets a statement begin with a pattern, as in `0, { a } = b`.
  const keyword: Edit = [start, start + "var".length, loop === undefined || loop.type === "ForStatement" ? "0, " : "   "];
  // Without a semicolon, a parenthesis on the next line would call the last name.
  return loop === undefined && text[end - 1] !== ";" ? [keyword, [end, end, ";"]] : [keyword];
}

export function declarationsOf(program: Program, text: string, isStrict: boolean): Declarations {
  const kinds = new Map<string, DeclarationKind>();
  const varEdits: Edit[] = [];
  const functions: GlobalFunction[] = [];
  const parents = new Map<unknown, AnyNode>();
  const noteLoop = (node: Loop, state: undefined, visit: WalkerCallback<undefined>): void => {
    parents.set(node.type === "ForStatement" ? node.init : node.left, node);
    base[node.type]!(node as never, state, visit);
  };
  recursive<undefined>(program, undefined, {
    ...{ ForStatement: noteLoop, ForInStatement: noteLoop, ForOfStatement: noteLoop, Function() {}, Class() {} },
    BlockStatement(node, state, visit) {
      for (const statement of node.body) parents.set(statement, node);
      base.BlockStatement!(node, state, visit);
    },
    FunctionDeclaration(node) {
      const isInBlock = !program.body.includes(node as FunctionDeclaration);
      if (!isInBlock || !isStrict)
        functions.push({ ...(node as FunctionDeclaration), isInBlock, blockStart: parents.get(node)?.start });
    },
    VariableDeclaration(node) {
      if (node.kind === "var") varEdits.push(...toAssignments(node, parents.get(node), text));
      else if (!program.body.includes(node)) return;
      for (const name of node.declarations.flatMap(({ id }) => namesIn(id)))
        kinds.set(name, node.kind === "var" ? "var" : "lexical");
    },
  });
  // In code that is not strict, a function in a block is also a variable.
  for (const { id, isInBlock } of functions) kinds.set(id.name, isInBlock ? (kinds.get(id.name) ?? "var") : "function");
  for (const node of program.body) if (node.type === "ClassDeclaration") kinds.set(node.id.name, "lexical");
  return { kinds, varEdits, functions };
}

export function applyEdits(text: string, edits: readonly Edit[]): string {
  let [result, last] = ["", 0];
  for (const [start, end, replacement] of edits.toSorted((a, b) => a[0] - b[0] || a[1] - b[1])) {
    result += text.slice(last, start) + replacement;
    last = end;
  }
  return result + text.slice(last);
}
