/** Formats the stacks of Linux servers. */

import type { CallStack, StackFrame } from "../../../../sim/servers/activity.ts";
import { shortSite } from "../../../words/events.ts";
import { visible } from "../../../words/text.ts";

export const ownFrames = (stack: CallStack = []): StackFrame[] => stack.filter(({ isLibrary }) => isLibrary !== true);

export const frameText = ({ name, line }: StackFrame): string =>
  `${visible(name)}${line === undefined ? "" : ` (${shortSite(line)})`}`;

const maxDependencyFrames = 2;

/** The function that the program's own code has called. If that is in a library other than the runtime, that library's innermost ones too. */
function calledNames(inner: CallStack): string[] {
  const first = inner.findIndex(({ isDependency }) => isDependency === true);
  const innermost = first < 0 ? [] : inner.slice(first, -1);
  const names = innermost.slice(0, maxDependencyFrames).map(({ name }) => visible(name));
  if (innermost.length > maxDependencyFrames) names.push("...");
  return [...names, ...inner.slice(-1).map(({ name }) => visible(name))];
}

/** "os.Rename < snap.Save (snap.go:88) < main.run (main.go:40)". Empty if it has only frames of libraries, as in an interpreter. */
export function stackText(stack: CallStack = [], maxFrames = 4): string {
  const firstOwn = stack.findIndex(({ isLibrary }) => isLibrary !== true);
  if (firstOwn < 0) return "";
  return [...calledNames(stack.slice(0, firstOwn)), ...ownFrames(stack).slice(0, maxFrames).map(frameText)].join(" < ");
}
