/**
 * esbuild renames a function or a class whose name another module has too, and restores its `name` with a call of `__name`. It adds that call
 * to all others as well, where it costs time whenever a closure is made. This file removes the calls that change nothing.
 */

import type { AnyNode, CallExpression } from "acorn";
import type { MappedText } from "./mapped-text.ts";

const nameOf = (node: AnyNode | null | undefined): string | undefined => (node?.type === "Identifier" ? node.name : undefined);

/** The name that JavaScript gives to an anonymous function or class that is a child of this node. */
function nameGivenBy(parent: AnyNode): string | undefined {
  switch (parent.type) {
    case "VariableDeclarator":
      return nameOf(parent.id);
    case "AssignmentPattern":
      return nameOf(parent.left);
    case "AssignmentExpression":
      return parent.operator === "=" ? nameOf(parent.left) : undefined;
    case "Property":
    case "PropertyDefinition":
      return parent.computed ? undefined : nameOf(parent.key);
    default:
      return undefined;
  }
}

/** `path`: from the program to the call. `declared`: the functions that the bundle declares at its top level. */
export function removeNeedlessNaming(
  call: CallExpression,
  path: readonly AnyNode[],
  declared: ReadonlySet<string>,
  text: MappedText,
): void {
  const [target, given] = call.arguments;
  if (nameOf(call.callee) !== "__name" || target === undefined || given?.type !== "Literal") return;
  const [parent, block] = [path.at(-2)!, path.at(-3)!];
  if (target.type === "FunctionExpression" || target.type === "ArrowFunctionExpression") {
    if ((nameOf(target.id) ?? nameGivenBy(parent)) !== given.value) return;
    // Parentheses make V8 compile a function at once, but a statement must not begin with one, nor a line break follow `return`.
    const needsParentheses =
      target.start > call.start + "__name(".length ||
      path.some(({ type, start }) => type === "ExpressionStatement" && start === call.start);
    text.replace({ start: call.start, end: target.start }, needsParentheses ? "(" : "");
    text.replace({ start: target.end, end: call.end }, needsParentheses ? ")" : "");
  } else if (target.type === "ThisExpression" && block.type === "StaticBlock" && block.body.length === 1) {
    const type = path.at(-5)!;
    if ((("id" in type && nameOf(type.id)) || nameGivenBy(path.at(-6)!)) === given.value) text.replace(block, "");
  } else if (parent.type === "ExpressionStatement" && target.type === "Identifier" && target.name === given.value) {
    const before = block.type === "BlockStatement" ? block.body[block.body.indexOf(parent) - 1] : undefined;
    if (declared.has(target.name) || (before?.type === "FunctionDeclaration" && before.id.name === target.name))
      text.replace(call, "");
  }
}
