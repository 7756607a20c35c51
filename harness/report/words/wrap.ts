/**
 * Breaks text into lines that fit a terminal.
 *
 * wrap-ansi would split a command in backquotes.
 */

/** What a terminal shows without breaking lines itself. */
export const usualWidth = 80;
/** The width of files, which are read in an editor or a browser. */
export const fileWidth = 120;

/**
 * Wraps text at word boundaries. `first` prefixes the first line, and `hanging` the others. An overlong word gets its
 * own line. A command in backquotes is never split, so that it can be copied.
 */
export function wrapped(text: string, first: string, hanging: string, width: number): string[] {
  const lines: string[] = [];
  let line = first;
  let isEmpty = true;
  for (const word of text.match(/[^\s`]*`[^`]*`[^\s`]*|\S+/g) ?? []) {
    if (!isEmpty && line.length + 1 + word.length > width) {
      lines.push(line);
      line = hanging;
      isEmpty = true;
    }
    line += `${isEmpty ? "" : " "}${word}`;
    isEmpty = false;
  }
  return [...lines, line];
}
