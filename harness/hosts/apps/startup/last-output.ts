/** Keeps what a node has printed or received last, to explain a set-up that does not work. */

import type { NodeId } from "../../../protocol.ts";
import { shortenedInMiddle } from "../../../text/data.ts";
import { parseLogLine, patternOf } from "../../../text/log-lines.ts";
import type { Mask } from "../../../text/secrets.ts";
import type { Segment } from "../../machine/network/segment.ts";

/** An error may be followed by a usage text or by a long shutdown. */
const keptLines = 1_000;
const shown = { errors: 4, firstLines: 3, lastLines: 3, lineLength: 300 } as const;

export class LastLines {
  private lines: string[] = [];

  add(line: string): void {
    this.lines.push(line);
    if (this.lines.length > 2 * keptLines) this.lines = this.lines.slice(-keptLines);
  }

  get latest(): string | undefined {
    return this.lines.findLast((line) => line.trim() !== "");
  }

  /** Its last distinct errors. Without any, the first and the last of its distinct lines, because a usage text follows its reason. */
  select(): string[] {
    // Indented lines are the frames of a stack, or the entries of a list. The first one below a heading may be the reason.
    const outer = this.lines.filter((line, i) => /^\S/.test(line) || (line !== "" && this.lines[i - 1]?.endsWith(":")));
    const parsed = (outer.length > 0 ? outer : this.lines).map((line) => parseLogLine(line));
    const distinct = [...new Map(parsed.map((line) => [patternOf(line), line])).values()];
    const errors = distinct.filter(({ level }) => level === "error").slice(-shown.errors);
    const unusual = distinct.filter(({ level }) => level === undefined || level === "warning");
    const chosen =
      errors.length > 0
        ? [...errors, ...unusual.slice(-shown.lastLines)]
        : [...unusual.slice(0, shown.firstLines), ...unusual.slice(-shown.lastLines), ...distinct.slice(-1)];
    return distinct.filter((line) => chosen.includes(line)).map(({ text }) => shortenedInMiddle(text, shown.lineLength));
  }
}

const keptSegments = 8;
/** Of a long response, the status is at the beginning and the reason at the end. */
const quoted = { head: 100, tail: 240 } as const;
/** Random bytes seldom have so many printable characters in a row. */
const printableRun = /[ -~]{12,}/g;

/** The bytes that a client has received last, on one connection and since one request. */
export class LastResponse {
  private from: NodeId | undefined;
  private connection: number | undefined;
  /** By the segment's number. */
  private readonly parts = new Map<number, string>();

  onSent(segment: Segment): void {
    if (hasPayload(segment)) this.connection = undefined;
  }

  onReceived(from: NodeId, segment: Segment): void {
    if (!hasPayload(segment)) return;
    if (segment.c !== this.connection) this.parts.clear();
    this.from = from;
    this.connection = segment.c;
    if (this.parts.size < keptSegments) this.parts.set(segment.n, segment.bytes);
  }

  /** Such as "from db1: -NOAUTH Authentication required". Undefined if nothing was received. */
  describe(mask: Mask): string | undefined {
    if (this.from === undefined) return undefined;
    const ordered = [...this.parts].sort(([a], [b]) => a - b);
    const bytes = Buffer.from(ordered.map(([, part]) => part).join(""), "latin1");
    const whole = mask(bytes.toString()).replace(/\s+/g, " ").trim();
    const isBinary = /[\p{Cc}\ufffd]/u.test(whole);
    const text = isBinary ? ["(binary data)", ...(whole.match(printableRun) ?? [])].join(" ") : whole;
    const isLong = text.length > quoted.head + quoted.tail;
    return `from ${this.from}: ${isLong ? `${text.slice(0, quoted.head)} ... ${text.slice(-quoted.tail)}` : text}`;
  }
}

function hasPayload(segment: Segment): segment is Extract<Segment, { bytes: string }> {
  return "bytes" in segment && segment.bytes !== "";
}
