/** Changes a text, and keeps its source map correct. */

import { decode, encode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";

/** Offsets in the original text. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

interface Edit extends Range {
  readonly text: string;
}

interface Line {
  readonly text: string;
  readonly segments: readonly SourceMapSegment[];
}

export class MappedText {
  /** Each with its line break. */
  private readonly lines: readonly string[];
  private readonly starts: number[] = [0];
  private readonly mappings: string;
  /** By line, with columns as offsets. */
  private readonly edits = new Map<number, Edit[]>();
  private readonly moves: { first: number; last: number; before: string; after: string }[] = [];

  /** `mappings`: that field of its source map. */
  constructor(text: string, mappings: string) {
    this.lines = text.split(/(?<=\n|\r(?!\n)|[\u2028\u2029])/);
    for (const line of this.lines) this.starts.push(this.starts.at(-1)! + line.length);
    this.mappings = mappings;
  }

  /** `text` has no line break, and those in the range stay. Ranges must not overlap. */
  replace({ start, end }: Range, text: string): void {
    const first = this.lineAt(start);
    for (let line = first; line === first || this.starts[line]! < end; line++) {
      const offset = this.starts[line]!;
      const edit = { start: Math.max(0, start - offset), end: Math.min(end - offset, this.lines[line]!.length - 1) };
      const edits = this.edits.get(line) ?? this.edits.set(line, []).get(line)!;
      edits.push({ ...edit, text: line === first ? text : "" });
    }
  }

  /** Moves the whole lines of a range to the end, and puts them between two further lines. */
  moveToEnd({ start, end }: Range, before: string, after: string): void {
    this.moves.push({ first: this.lineAt(start), last: this.lineAt(end - 1), before, after });
  }

  /** `tail`: a line that follows the text, before the moved lines. */
  finish(tail: string): { readonly code: string; readonly mappings: string } {
    const segments = decode(this.mappings);
    const lines = this.lines.map((text, i): Line | undefined => edited({ text, segments: segments[i] ?? [] }, this.edits.get(i)));
    // Without a segment of its own, a line would belong to the source before it.
    const added = (text: string): Line => ({ text: `${text}\n`, segments: [[0]] });
    const moved = this.moves.flatMap(({ first, last, before, after }) => {
      const own = lines.slice(first, last + 1);
      lines.fill(undefined, first, last + 1);
      return [added(before), ...own, added(after)];
    });
    const all = [...lines, added(tail), ...moved].filter((line) => line !== undefined);
    return {
      code: all.map(({ text }) => text).join(""),
      // Node.js misreads a segment without a source at the very end.
      mappings: `${encode(all.map((line) => line.segments as SourceMapSegment[]))};`,
    };
  }

  private lineAt(offset: number): number {
    let [low, high] = [0, this.lines.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.starts[middle]! <= offset) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}

function edited(line: Line, edits: readonly Edit[] | undefined): Line {
  if (edits === undefined) return line;
  let { text, segments } = line;
  for (const { start, end, text: added } of edits.toSorted((a, b) => b.start - a.start || b.end - a.end)) {
    text = text.slice(0, start) + added + text.slice(end);
    const shifted = (column: number): number => (column < end ? Math.min(column, start) : column + added.length - (end - start));
    segments = segments.map(([column, ...rest]) => [shifted(column), ...rest] as SourceMapSegment);
  }
  return { text, segments };
}
