/** Splits a stream of text chunks into lines. */

import type { EventReader } from "./event.ts";

/** Reads a whole line where it stands in the piece that is being fed, and returns where the next begins; or -1, to leave it to `take`. */
export type InPlace = (from: number, number: number) => number;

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
      for (;;) {
        const next = rest === "" && inPlace !== undefined ? inPlace(from, number + 1) : -1;
        if (next !== -1) {
          number++;
          from = next;
          continue;
        }
        const to = chunk.indexOf("\n", from);
        if (to === -1) break;
        hand(rest + chunk.slice(from, to));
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
