/** Parses the list of allowed values in an error message, such as "type must be one of: invoice.paid, invoice.failed". */

const introduction =
  /(?:(?:one|any) of(?: the following| these)?(?: (?:values|options)|(?: \w+){1,2}(?=:))?|\beither|\b(?:allowed|valid|accepted|supported|possible|permitted)(?: values(?: are)?|(?: \w+){1,2} are|(?: \w+s)?(?=: .*[,|]))|(?:expected|(?:must|should) be(?: in)?)(?=:? ["'`([])|(?:must|should) be(?= \S+(?:, \S+)* or \S+$))[: [({]+/i;
const quotedItem = /(["'`])(.*?)\1(?:\s*[,|]?\s*(?:(?:or|and) )?)/gy;
/** "must be 1 or more" and "must be string or null" state a range or a type. */
const rangeOrType = / or (?:more|less|fewer|greater|higher|lower|above|below|later|null|empty|string|number|array)\.?$/;

export interface AllowedValues {
  /** The text before the list, which usually names the field. */
  readonly subject: string;
  readonly values: readonly (string | number | boolean)[];
}

/** Returns undefined if the message has no such list. A quoted value is always a string. */
export function allowedValuesIn(message: string): AllowedValues | undefined {
  const match = introduction.exec(message);
  if (match === null || (/ be $/.test(match[0]) && rangeOrType.test(message))) return undefined;
  const list = message.slice(match.index + match[0].length);
  const quoted = [...list.matchAll(quotedItem)].map(([, , value]) => value!);
  const values = [...new Set(quoted.length > 0 ? quoted : unquotedItems(list).map(parseScalar))];
  return values.length === 0 ? undefined : { subject: message.slice(0, match.index), values };
}

function unquotedItems(list: string): string[] {
  const items = list
    .replace(/(?:[\])}]| \(|[.!](?: |$)|,? but |, (?:got|found|not|received) | (?:for|when|if|unless) ).*/s, "")
    .split(/,? (?:or|and) |[,|]| \/ /)
    .map((item) => item.trim());
  // Several messages may be joined by commas.
  const nextMessage = items.findIndex((item) => / (?:must|should|is|are|cannot) /.test(item));
  return items.slice(0, nextMessage < 0 ? undefined : nextMessage).filter((item) => /[\p{L}\d]/u.test(item));
}

function parseScalar(text: string): string | number | boolean {
  if (text === "true" || text === "false") return text === "true";
  return /^-?\d/.test(text) && String(Number(text)) === text ? Number(text) : text;
}
