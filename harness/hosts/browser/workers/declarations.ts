/** Finds the global names that a classic script declares, and rewrites the script so that it shares a `var` with earlier scripts. */

import type { AnyNode, Pattern, Program, VariableDeclaration } from "acorn";
import { base, recursive } from "acorn-walk";

/** "lexical" is `let`, `const` or `class`. Such a name is global, but it is not a property of the global object. */
export type DeclarationKind = "var" | "function" | "lexical";

export interface Declarations {
  readonly kinds: ReadonlyMap<string, DeclarationKind>;
  /** Where each global `var` statement begins, and the three characters that turn it into assignments. */
  readonly varKeywords: readonly (readonly [start: number, replacement: string])[];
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

export function declarationsOf(program: Program): Declarations {
  const kinds = new Map<string, DeclarationKind>();
  const statements: VariableDeclaration[] = [];
  const loopVariables = new Set<AnyNode>();
  recursive(program, undefined, {
    Function() {},
    Class() {},
    ForInStatement(node, state, visit) {
      loopVariables.add(node.left);
      base.ForInStatement!(node, state, visit);
    },
    ForOfStatement(node, state, visit) {
      loopVariables.add(node.left);
      base.ForOfStatement!(node, state, visit);
    },
    VariableDeclaration(node) {
      if (node.kind === "var") statements.push(node);
      else if (!program.body.includes(node)) return;
      for (const name of node.declarations.flatMap(({ id }) => namesIn(id)))
        kinds.set(name, node.kind === "var" ? "var" : "lexical");
    },
  });
  for (const node of program.body) {
    if (node.type === "FunctionDeclaration") kinds.set(node.id.name, "function");
    if (node.type === "ClassDeclaration") kinds.set(node.id.name, "lexical");
  }
  // The comma lets a statement begin with a pattern, as in `0, { a } = b`.
  return { kinds, varKeywords: statements.map((node) => [node.start, loopVariables.has(node) ? "   " : "0, "]) };
}
