/** Formats the parts of a story that describe a lasting condition. */

import { wrapped } from "../words/wrap.ts";
import type { Section } from "./stall/index.ts";

export function sectionLines(sections: readonly Section[], width: number): string[] {
  return sections.flatMap(({ title, lines }) => [
    "",
    `${title}:`,
    ...lines.flatMap((line) => wrapped(line, "  ", "    ", width)),
  ]);
}
