/** Cuts a connection string into its parts as it is written, before its variables have values. */

/** As in a compose file: $$, $NAME, and ${...} with one level of nesting. */
export const reference = /(\$\$|\$[A-Za-z_]\w*|\$\{(?:[^{}]|\{[^{}]*\})*\})/;

/** A part of the written string, which knows its place in it. */
export class Piece {
  readonly text: string;
  readonly start: number;
  /** The text with dollar signs in place of each variable, because a default value may contain separators. */
  readonly outline: string;

  constructor(text: string, start = 0) {
    this.text = text;
    this.start = start;
    this.outline = text.replace(new RegExp(reference, "g"), (found) => "$".repeat(found.length));
  }

  get end(): number {
    return this.start + this.text.length;
  }

  slice(from: number, to?: number): Piece {
    return new Piece(this.text.slice(from, to), this.start + from);
  }

  /** Returns what is before the first separator, and what is after it if there is one. */
  cut(separator: string): [Piece, Piece | undefined] {
    const at = this.outline.indexOf(separator);
    return at < 0 ? [this, undefined] : [this.slice(0, at), this.slice(at + 1)];
  }

  /** `separator` has the flag g. */
  split(separator: RegExp): Piece[] {
    const found = [...this.outline.matchAll(separator)];
    const starts = [0, ...found.map((match) => match.index + match[0].length)];
    return starts.map((start, i) => this.slice(start, found[i]?.index));
  }
}

/** The value is undefined without "=". */
export type WrittenOption = readonly [key: Piece, value: Piece | undefined];

export interface WrittenUrl {
  /** In lower case, and without "jdbc:". */
  readonly scheme: string;
  readonly user: Piece | undefined;
  /** Undefined if the credentials have no colon. */
  readonly password: Piece | undefined;
  /** The hosts and the path. */
  readonly location: Piece;
  readonly options: readonly WrittenOption[];
  /** Whether the credentials could end at more than one place. */
  readonly isAmbiguous: boolean;
}

const schemePattern = "(?:jdbc:)?([a-z][\\w+.-]*)://";
const nextUrl = new RegExp(`,\\s*(?=${schemePattern})`, "gi");
const hostsFirst = /^[\w.$-]+(?::[\d$]+)?(?:,\s*[\w.$-]+(?::[\d$]+)?)*(?:[/?][^#]*)?$/;

/** Whether the value of an option is masked, as the password is. */
export const isSecretOption = (key: string): boolean => /password$|^pwd$/i.test(key);

/**
 * Returns the place of the "@" that ends the credentials, or -1. In RFC 3986 they end before the first "/" or "?". Where that leaves no
 * hosts, the password has such characters, and ends at the last "@".
 */
function findCredentialsEnd(outline: string): { readonly at: number; readonly isAmbiguous: boolean } {
  const places = [-1, ...[...outline.matchAll(/@/g)].map(({ index }) => index)];
  const at = places.find((place) => hostsFirst.test(outline.slice(place + 1))) ?? places.at(-1)!;
  const outsideValues = outline.slice(at + 1).replace(/(\?.*)/s, (query) => query.replace(/=[^&]*/g, ""));
  // As in "u:p@a,u:p@b".
  const hasHostInside = /@[\w.$-]+(?::\d+)?,/.test(outline.slice(0, Math.max(0, at)));
  return { at, isAmbiguous: outsideValues.includes("@") || hasHostInside };
}

function cutUrl(url: Piece): WrittenUrl {
  const [start, scheme] = new RegExp(`^${schemePattern}`, "i").exec(url.outline)!;
  const body = url.slice(start.length);
  const { at, isAmbiguous } = findCredentialsEnd(body.outline);
  const [user, password] = at < 0 ? [] : body.slice(0, at).cut(":");
  const [location, query] = body.slice(at + 1).cut("?");
  const options = (query?.split(/&/g) ?? []).map((option) => option.cut("="));
  return { scheme: scheme!.toLowerCase(), user, password, location, options, isAmbiguous };
}

/** Returns one URL, or several if the hosts repeat the scheme. Undefined if the string has no scheme. */
export function cutUrls(written: string): WrittenUrl[] | undefined {
  const whole = new Piece(written);
  return new RegExp(`^${schemePattern}`, "i").test(whole.outline) ? whole.split(nextUrl).map(cutUrl) : undefined;
}

/** Cuts libpq's form, such as "host=db password='a b'". The values are without their quotes. Undefined if the string has another form. */
export function cutKeywords(written: string): WrittenOption[] | undefined {
  const whole = new Piece(written);
  const pairs = [...whole.outline.matchAll(/(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)+))(?:\s+|$)/dgsy)];
  if (pairs.length === 0 || pairs.at(-1)!.indices![0]![1] < written.length) return undefined;
  return pairs.map(({ indices }) => [whole.slice(...indices![1]!), whole.slice(...(indices![2] ?? indices![3])!)]);
}
