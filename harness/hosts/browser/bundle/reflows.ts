/**
 * Finds the reads of an element's size whose value is not used.
 *
 * The simulated browser has no layout, so a violation is inconclusive if the page has measured an element. But libraries also read a size
 * only to make a browser apply styles before a transition, which is called forcing a *reflow*:
 *
 *   void element.offsetWidth;
 *   function forceReflow() { return document.body.offsetHeight; }   // if no caller uses the result
 *
 * Nothing can depend on such a value, so the read does not count as a measurement.
 */

import type { AnyNode, MemberExpression, Program } from "acorn";
import { ancestor } from "acorn-walk";
import { sizes } from "../dom/limits.ts";

/** `path`: from the program to an expression. Returns the path to the node that gets the expression's value, which is empty if none does. */
function consumerOf(path: readonly AnyNode[]): readonly AnyNode[] {
  const [node, parent, above] = [path.at(-1), path.at(-2)!, path.slice(0, -1)];
  switch (parent.type) {
    case "ExpressionStatement":
      return [];
    case "UnaryExpression":
      return parent.operator === "void" ? [] : above;
    case "SequenceExpression":
      return node === parent.expressions.at(-1) ? consumerOf(above) : [];
    case "LogicalExpression":
      return node === parent.left ? above : consumerOf(above);
    case "ConditionalExpression":
      return node === parent.test ? above : consumerOf(above);
    default:
      return above;
  }
}

/** The name of the top-level function that returns the value, if `consumer` is its `return`. */
function returnerOf(consumer: readonly AnyNode[]): string | undefined {
  const owner = consumer.findLast(({ type }) => type.includes("Function"));
  const isReturned = consumer.at(-1)!.type === "ReturnStatement" && owner === consumer[1];
  return isReturned && owner?.type === "FunctionDeclaration" ? owner.id?.name : undefined;
}

/** Whether this use of a function's name leaves its result unused. esbuild passes each function to `__name`. */
function dropsResult(path: readonly AnyNode[]): boolean {
  const call = path.at(-2)!;
  if (call.type !== "CallExpression" || call.callee.type !== "Identifier") return false;
  const isKnown = call.callee === path.at(-1) || call.callee.name === "__name";
  return isKnown && consumerOf(path.slice(0, -1)).length === 0;
}

export function findReflows(program: Program): MemberExpression[] {
  const reflows: MemberExpression[] = [];
  const returned = new Map<string, MemberExpression[]>();
  ancestor(program, {
    MemberExpression(node, _, path) {
      if (node.computed || node.object.type === "Super" || node.property.type !== "Identifier") return;
      if (!sizes.includes(node.property.name)) return;
      const consumer = consumerOf(path as AnyNode[]);
      if (consumer.length === 0) reflows.push(node);
      else {
        const name = returnerOf(consumer);
        if (name !== undefined) returned.getOrInsert(name, []).push(node);
      }
    },
  });
  if (returned.size > 0)
    ancestor(program, {
      Identifier({ name }, _, path) {
        if (returned.has(name) && !dropsResult(path as AnyNode[])) returned.delete(name);
      },
    });
  return [...reflows, ...returned.values()].flat();
}
