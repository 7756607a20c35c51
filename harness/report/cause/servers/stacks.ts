/** Formats the stacks of Linux servers. */

import type { CallStack, StackFrame } from "../../../sim/model/servers.ts";
import { shortSite } from "../../words/events.ts";
import { visible } from "../../words/text.ts";

export const ownFrames = (stack: CallStack = []): StackFrame[] => stack.filter(({ isLibrary }) => isLibrary !== true);

export const frameText = ({ name, line }: StackFrame): string =>
  `${visible(name)}${line === undefined ? "" : ` (${shortSite(line)})`}`;

/** "os.Rename < snap.Save (snap.go:88) < main.run (main.go:40)". Empty if it has only frames of libraries, as in an interpreter. */
export function stackText(stack: CallStack = [], maxFrames = 4): string {
  const library = stack[stack.findIndex(({ isLibrary }) => isLibrary !== true) - 1];
  const own = ownFrames(stack).slice(0, maxFrames).map(frameText);
  return (library === undefined ? own : [visible(library.name), ...own]).join(" < ");
}
