/** Cuts a text that comes in pieces into its lines. */

import type { EventReader } from "./event.ts";

/** Reads a line where it stands in a longer text, and returns true, or leaves it to `take`. */
export type InPlace = (text: string, from: number, to: number, number: number) => boolean;

/** Calls `take` with each line and its number, without the line end ("\n", "\r\n", or the "\r" of old files). */
export function lineReader(take: (line: string, number: number) => void, inPlace?: InPlace): EventReader {
  let rest = "";
  let number = 0;
  const hand = (line: string): void => {
    const text = line.endsWith("\r") ? line.slice(0, -1) : line;
    if (!text.includes("\r")) take(text, ++number);
    else for (const part of text.split("\r")) take(part, ++number);
  };
  return {
    feed(chunk) {
      let from = 0;
      for (let to = chunk.indexOf("\n"); to !== -1; to = chunk.indexOf("\n", from)) {
        if (rest === "" && inPlace?.(chunk, from, chunk[to - 1] === "\r" ? to - 1 : to, number + 1) === true) number++;
        else hand(rest === "" ? chunk.slice(from, to) : rest + chunk.slice(from, to));
        rest = "";
        from = to + 1;
      }
      rest += chunk.slice(from);
    },
    end() {
      if (rest !== "") hand(rest);
      rest = "";
    },
  };
}
