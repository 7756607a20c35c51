/** Shortens the texts of a page. A part of a number reads as another number, so a number is shown whole or not at all. */

import { cut } from "../words/text.ts";

/** At most `width` characters, ending in "~" if something was left out. Empty if nothing but a part of a number fits. */
export function shorten(text: string, width: number): string {
  const short = cut(text, Math.max(1, width));
  if (short === text) return text;
  let end = short.length - 1;
  for (const { 0: number, index } of text.slice(0, end + 3).matchAll(/-?\d+(?:\.\d+)?(?:e[+-]?\d+)?/g))
    if (index < end && end < index + number.length) end = index;
  const kept = text.slice(0, end).replace(/(?:\s|->|[-=,:])+$/, "");
  return kept === "" ? "" : `${kept}~`;
}
