/** Splits SQL into tokens, in linear time and constant space. A regular expression would overflow the stack on a large literal. */

export type Dialect = "postgres" | "mysql";
/** `name`: a quoted identifier. `symbol`: any other single character. */
export type TokenKind = "word" | "name" | "string" | "number" | "symbol";

const isDigit = (code: number): boolean => code >= 48 && code <= 57;
const isLetter = (code: number): boolean => ((code | 32) >= 97 && (code | 32) <= 122) || code === 95 || code >= 128;
const isWordPart = (code: number): boolean => isLetter(code) || isDigit(code) || code === 36;

function skipWhile(sql: string, from: number, test: (code: number) => boolean): number {
  let at = from;
  while (at < sql.length && test(sql.charCodeAt(at))) at++;
  return at;
}

function endOf(sql: string, terminator: string, from: number): number {
  const at = sql.indexOf(terminator, from);
  return at < 0 ? sql.length : at + terminator.length;
}

function endOfQuoted(sql: string, start: number, hasEscapes: boolean): number {
  const quote = sql.charCodeAt(start);
  for (let at = start + 1; at < sql.length; at++) {
    const code = sql.charCodeAt(at);
    if (code === 92 && hasEscapes) at++;
    else if (code === quote && sql.charCodeAt(++at) !== quote) return at;
  }
  return sql.length;
}

/** Returns `start` if no comment begins there. */
function endOfComment(sql: string, start: number, dialect: Dialect): number {
  const [first, second] = [sql[start], sql[start + 1]];
  const isMysql = dialect === "mysql";
  if (first === "#" && isMysql) return endOf(sql, "\n", start);
  if (first === "-" && second === "-" && !(isMysql && sql.charCodeAt(start + 2) > 32)) return endOf(sql, "\n", start);
  if (first !== "/" || second !== "*") return start;
  if (isMysql) {
    // The server executes the contents of these.
    const opening = ["/*!", "/*M!"].find((one) => sql.startsWith(one, start));
    return opening === undefined ? endOf(sql, "*/", start + 2) : skipWhile(sql, start + opening.length, isDigit);
  }
  let at = start + 2;
  for (let depth = 1; depth > 0 && at < sql.length;) {
    const change = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
    depth += change;
    at += change === 0 ? 1 : 2;
  }
  return at;
}

/** Calls `visit` for each token, until it returns false. Comments and white space are skipped. An unterminated token ends with the text. */
export function scan(sql: string, dialect: Dialect, visit: (kind: TokenKind, start: number, end: number) => unknown): void {
  const isMysql = dialect === "mysql";
  for (let at = 0, end = 0; at < sql.length; at = end) {
    const code = sql.charCodeAt(at);
    const char = sql[at];
    end = code <= 32 ? at + 1 : char === "-" || char === "/" || char === "#" ? endOfComment(sql, at, dialect) : at;
    if (end > at) continue;
    let kind: TokenKind = "string";
    if (char === "'") end = endOfQuoted(sql, at, isMysql);
    else if (!isMysql && (char === "E" || char === "e") && sql[at + 1] === "'") end = endOfQuoted(sql, at + 1, true);
    else if (char === '"' || (char === "`" && isMysql)) {
      // In MySQL, double quotes enclose a string, or a name in the mode ANSI_QUOTES.
      kind = "name";
      end = endOfQuoted(sql, at, isMysql && char === '"');
    } else if (char === "$" && !isMysql) {
      const tagEnd = isDigit(sql.charCodeAt(at + 1)) ? at : skipWhile(sql, at + 1, (one) => isLetter(one) || isDigit(one));
      if (tagEnd > at && sql[tagEnd] === "$") end = endOf(sql, sql.slice(at, tagEnd + 1), tagEnd + 1);
      else [kind, end] = ["symbol", at + 1];
    } else if (isWordPart(code)) {
      const digitsEnd = skipWhile(sql, at, isDigit);
      end = skipWhile(sql, digitsEnd, isWordPart);
      kind = end === digitsEnd ? "number" : "word";
      if (kind === "number" && sql[end] === "." && isDigit(sql.charCodeAt(end + 1))) end = skipWhile(sql, end + 1, isWordPart);
    } else {
      kind = "symbol";
      end = at + 1;
    }
    if (visit(kind, at, end) === false) return;
  }
}

/** No server allows a longer identifier. */
const maxNameLength = 256;

/** A word in lower case, or a quoted name without its quotes. Empty for any other token. */
export function identifierOf(sql: string, kind: TokenKind, start: number, end: number): string {
  if (end - start > maxNameLength) return "";
  if (kind === "word") return sql.slice(start, end).toLowerCase();
  return kind === "name" ? sql.slice(start + 1, end - 1).replaceAll(sql[start]!.repeat(2), sql[start]!) : "";
}

/** A shape is truncated after this many characters. */
export const maxShapeLength = 65_536;

/** The statement on one line, without comments, and with `''` for each string and 1 for each number. It is still valid SQL. */
export function shapeOf(sql: string, dialect: Dialect): string {
  let [shape, last] = ["", 0];
  scan(sql, dialect, (kind, start, end) => {
    if (start > last && shape !== "") shape += " ";
    shape += kind === "string" ? "''" : kind === "number" ? "1" : sql.slice(start, Math.min(end, start + maxNameLength));
    last = end;
    return shape.length < maxShapeLength;
  });
  return shape;
}
