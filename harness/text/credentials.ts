/** Finds the credentials among settings, by their names, their shapes or their place in a command line, a script or a configuration file. */

import { kindOfName, namesCredential, variableNameFor } from "./credential-names.ts";
import { isCommonWord, isShort, looksGenerated } from "./ordinary-values.ts";

/** Values by name, as in a .env file. */
export type Variables = Readonly<Record<string, string>>;

const value = String.raw`(?:"(?<double>(?:[^"\\]|\\.)+)"|'(?<single>[^']+)'|(?<bare>[^\s"',;]+))`;
const name = String.raw`(?<name>[\w.-]+)`;
const pattern = (source: string): RegExp => new RegExp(source, "gi");

/** Where a line has a credential. A match with a `name` counts only if that names one. */
const places: readonly RegExp[] = [
  // Assignments may be nested, so these two consume only the name.
  String.raw`(?<![\w.$?&-])${name}(?=["']?\s*=\s*${value})`,
  String.raw`[?&]${name}(?==(?<bare>[^\s"'&#]+))`,
  String.raw`(?<![\w.$-])${name}(?=(?:["']\s*:\s*|:\s+)${value}\s*(?:$|[,;}#]))`,
  // An argument in GraphQL, which needs no comma after it.
  String.raw`(?<![\w.$-])${name}(?=:\s*"(?<double>(?:[^"\\]|\\.)+)"\s*(?:\)|\w+:))`,
  // A directive, an option, an option in a list, and an element of XML.
  String.raw`^${name}\s+${value}\s*(?:$|[;#])`,
  String.raw`(?<!\S)--${name}(?=\s+${value})`,
  String.raw`["']--${name}(?=["'],\s*${value})`,
  `<${name}>(?<bare>[^<]+)</`,
  // The options of curl, redis-cli and mysql.
  String.raw`\s(?:-u|--user)[\s=]+["']?[\w.@-]+:(?<bare>[^\s"']+)`,
  String.raw`\b(?:redis|valkey)-cli\s.{0,200}?(?<=\s)-a\s+${value}`,
  String.raw`\b(?:mysql|mariadb)[\w-]*\s.{0,200}?(?<=\s)-p${value}`,
  // A header.
  String.raw`\bauthorization["']?:\s*["'\x60]?(?:bearer|basic|token)\s+(?<bare>[^\s"'\x60]+)`,
  // A URL. Its host begins after the last @, so the user and the password may have that sign too.
  String.raw`://[^\s:/@]*(?:@[\w.-]+)?:(?<bare>[^\s@/]+(?:@[^\s@/?"',]*)*)@`,
  // A slash in the password makes the URL invalid, so that a program prints it. A port is followed by a slash too.
  String.raw`://[\w.-]*:(?!\d+[/,;]|[$%{<])(?<bare>[^\s@/"',]*/[^\s@"',]*)@`,
  // A long user without a password is a key, as in the DSN of Sentry.
  String.raw`://(?<bare>[^\s:/@]{16,}):?@`,
  // Go's connection string for MySQL.
  String.raw`:(?<bare>[^\s:@]+)@tcp\(`,
  // SQL.
  String.raw`\b(?:identified\s+(?:with\s+\w+\s+)?(?:by|as)|password)[\s(]+'(?<single>[^']+)'`,
  // Redis and Sentinel.
  String.raw`\b(?:requirepass|masterauth|primaryauth|sentinel-pass|auth-pass\s+\S+)\s+${value}`,
  String.raw`\s>(?<=^user\s.{0,200})(?<bare>\S+)`,
  // PostgreSQL's .pgpass, and PgBouncer's userlist.txt.
  String.raw`^[^\s:]+:(?:\d+|\*):[^\s:]+:[^\s:]+:(?<bare>.+)`,
  String.raw`^"[\w.@-]+"\s+"(?<double>[^"]+)"$`,
].map(pattern);

/** "user:password", which elsewhere than in a secret file is more often an image or an address. */
const pair = pattern(String.raw`^[\w.@-]+:(?!//|\d+(?:$|[,/:]))(?<bare>\S+)$`);

/** A variable, a template, a placeholder or a path. */
const reference = /^(?:\$\{.*\}|\$\(.*\)|\$[A-Z_]+\d?|\{\{.*\}\}|\{\w+\.\w+\}|<[\w -]+>|(?:[.~]{1,2}|\/[a-z]+)\/[a-z\d_./-]*)$/;
/** Without quotes, a value ends at the first space. So this is the beginning of an expression, the next option, or a call. */
const expression = /^(?:\$[{(]|\$[a-z_]+$|\{\{|`|--|[\w.]+[([]$)/;
const mode = /^(?:true|false|none|null|enabled|disabled|required|trust|scram-sha-256)$/i;

/** Whether the value of a setting can be a password itself. Fewer characters would match any text. */
function mayBePassword(text: string): boolean {
  return text.length >= 4 && !reference.test(text) && !mode.test(text);
}

/** Issuers give their keys a prefix so that scanners can recognize them. The prefixes of public identifiers, such as `cus_`, are not listed. */
const shapes = [
  String.raw`(?:[rs]k_(?:live|test)_|whsec_|gh[oprsu]_|github_pat_|glpat-|xox[abeprs]-|shp(?:at|ss)_)[\w-]{10,}`,
  String.raw`(?:sk[_-]|AIza|SG\.[\w-]{16,}\.)[\w-]{20,}`,
  String.raw`(?:npm|hf)_[A-Za-z\d]{30,}`,
  String.raw`A[KS]IA[A-Z\d]{16}\b`,
  // A JSON Web Token.
  String.raw`eyJ[\w-]{8,}\.eyJ[\w.-]*`,
].join("|");
const wholeShape = new RegExp(`^(?:(?:${shapes})$|-----BEGIN [A-Z ]*PRIVATE KEY)`);
const shapeInText = new RegExp(String.raw`(?:\b|(?<=\\[nrt]))(?:${shapes})`, "g");

/** Whether the value is a well-known kind of key, whatever its name. */
export const hasCredentialShape = (text: string): boolean => wholeShape.test(text) && looksGenerated(text);

/** The name `key` alone mostly belongs to a map. */
const namesKeyOfMap = (name: string): boolean => /(?:^|\.)keys?$/.test(name);

/**
 * The generated words and segments of a route such as `POST /hooks/k3x9q7w2z8.json`. A server gets each as a parameter. The setting `webhooks` of
 * a workload lists routes, which may leave out the method and the start of the path.
 */
export function keysInRoute(name: string, text: string): string[] {
  if (name !== "webhooks" && !/^[A-Z]+ \//.test(text)) return [];
  const words = [/[\w-]{8,}/g, /[a-z\d]{8,}/gi].flatMap((word) => text.match(word) ?? []).filter(looksGenerated);
  const segments = text.split("/").slice(1).filter(looksGenerated);
  return words.length === 0 ? [] : [...new Set([...segments, ...words])];
}

/** Whether this setting holds a credential as its whole value. */
export function isCredential(name: string, text: string): boolean {
  if (hasCredentialShape(text)) return true;
  if (name === "webhooks" && !text.includes("://")) return keysInRoute(name, text).length > 0;
  const kind = kindOfName(name);
  if (kind === undefined || !mayBePassword(text)) return false;
  if (/^\w+:\/\//.test(text)) return /hook/i.test(name);
  if (kind === "credential" || looksGenerated(text)) return true;
  return kind === "key" && text.length >= 12 && !namesKeyOfMap(name);
}

/** A credential in a program's output, which begins at the index `at`. */
export interface PrintedCredential {
  readonly name: string;
  readonly value: string;
  readonly at: number;
}

const printedName = /(?<![\w-])([\w-]+)\\?["']?(?:: ?| ?= ?)\\?["']?(?=[^\s"'`\\,;&$*)}\]][^\s"'`\\]{11})/g;
/** Without quotes, punctuation ends a value, and a call of a function is none. */
const printedValue = /(?<=["'])[^\s"'`\\]+|(?!\w*\()[^\s"'`\\,;&)}\]]{12,}/y;
/** What follows a colon in a URL but is no password: a placeholder, a mask, or a port with more text after it. */
const noPassword = String.raw`[*{<[]|\$(?:[{(]|(?:[A-Z\d_]+|[a-z_]+)@)|\d{1,5}[/?,;|]`;
/** The password of a URL. The user may be a mail address. After a plain user, the password may have a slash, as one in base64 does. */
const printedPasswords: readonly RegExp[] = [
  String.raw`(://[^\s:/@"'\x60]*(?:@[\w.-]+)?:)(?!${noPassword})([^\s@/"'\x60\\]+(?:@[^\s@/?"'\x60\\,]*)*)@`,
  String.raw`(://[\w.-]*:)(?!${noPassword})([\w+]*/[\w+/]*[\w+]=*)@`,
].map((source) => new RegExp(source, "g"));

/**
 * The credentials in a program's output, such as `stripeKey: 'k3x9q7w2z8v4'`, in order and without overlaps. Output has such names for its data
 * too, so only a generated value counts, and no number, such as a fencing token. The password of a URL need not be generated.
 */
export function printedCredentialsIn(text: string): PrintedCredential[] {
  const named = [...text.matchAll(printedName)].flatMap(({ 0: start, 1: name = "", index }) => {
    if (!namesCredential(name) || namesKeyOfMap(name)) return [];
    const at = index + start.length;
    printedValue.lastIndex = at;
    const value = printedValue.exec(text)?.[0] ?? "";
    return /[a-z]/i.test(value) && looksGenerated(value) && isCredential(name, value) ? { name, value, at } : [];
  });
  const shaped = [...text.matchAll(shapeInText)].map(({ 0: value, index: at }) => ({ name: "SECRET", value, at }));
  const inUrls = printedPasswords.flatMap((one) => [...text.matchAll(one)]);
  const passwords = inUrls.flatMap(({ 1: start = "", 2: value = "", index }) =>
    !mayBePassword(value) || isCommonWord(value) || isShort(value) ? [] : { name: "PASSWORD", value, at: index + start.length },
  );
  const found: PrintedCredential[] = [];
  for (const one of [...named, ...passwords, ...shaped.filter(({ value }) => looksGenerated(value))].sort(
    (a, b) => a.at - b.at,
  )) {
    const last = found.at(-1);
    if (last === undefined || one.at >= last.at + last.value.length) found.push(one);
  }
  return found;
}

/** The value of each Basic `Authorization` header in a text, and the password that it encodes. */
export function basicCredentialsIn(text: string): Variables[] {
  const headers = [...text.matchAll(/\bauthorization["']?: *["'`]?basic +([\w+/]+=*)/gi)];
  return asVariables(headers.flatMap(([, encoded]) => foundInBasic(Buffer.from(encoded!, "base64").toString())));
}

/** `login`: "user:password". A user without a password is a key. */
function foundInBasic(login: string): Found[] {
  const [, user, password] = /^([^:]*):(.*)$/.exec(login) ?? [];
  if (user === undefined) return [];
  const both: Found[] = [
    ["PASSWORD", password || user],
    ["AUTHORIZATION", Buffer.from(login).toString("base64")],
  ];
  return both.filter(([, text]) => mayBePassword(text));
}

function linesOf(text: string): string[] {
  // A block scalar of YAML has its value on the next line.
  const joined = text.replace(/([\w.-]{1,100}): +[|>][+-]? *\r?\n(?= +(\S+) *$)/gm, "$1: $2\n");
  const lines = joined.split(/[\r\n]+/).map((line) => line.trim());
  return lines.filter((line) => !line.startsWith("#"));
}

/** A credential with the name under which reports show it. */
type Found = readonly [name: string, value: string];

function foundAt(patterns: readonly RegExp[], line: string, needsQuotes = false): Found[] {
  const matches = patterns.flatMap((one) => [...line.matchAll(one)]);
  return matches.flatMap(({ groups, index }): Found[] => {
    const { name: setting, double, single, bare } = groups!;
    // In code, only a text such as "--api-key=..." has a value without quotes of its own.
    const isInText = /["'`]/.test(line[index - 1] ?? "") && line[index + (setting?.length ?? 0)] === "=";
    const isExpression = needsQuotes && setting !== undefined && !isInText;
    if (bare !== undefined && (expression.test(bare) || isExpression)) return [];
    const text = (double?.replace(/\\(["\\])/g, "$1") ?? single ?? bare)!;
    return isCredential(setting ?? "PASSWORD", text) ? [[variableNameFor(setting ?? "PASSWORD"), text]] : [];
  });
}

/** Each value once, under its first name. */
function asVariables(found: readonly Found[]): Variables[] {
  const names = new Map<string, string>();
  for (const [name, text] of found) if (!names.has(text)) names.set(text, name || "SECRET");
  return [...names].map(([text, name]) => ({ [name]: text }));
}

const foundIn = (text: string, needsQuotes = false): Found[] =>
  linesOf(text).flatMap((line) => foundAt(places, line, needsQuotes));

/** What gives the next text in source code its name. The previous item of a list does not, unless it is an option. */
const namesInCode: readonly RegExp[] = [
  // An assignment, a field or a default.
  /(?<![\w-])([\w-]+)["'`\]]{0,2}\s*(?:[:=]|\?\?|\|\|)\s*$/,
  // The first argument of a call, the first half of an entry in a list of entries, or an option.
  /(?:(?:\(|(?:\[|\],)\s*\[)\s*["'`]|["'`]--)([\w-]+)["'`],\s*$/,
];
/** A login that the code encodes for a Basic header. */
const encodedLogin = /\b(?:btoa\(|Buffer\.from\((?=.*base64))\s*(["'`])((?:(?!\1|\$\{)[^\\\n])+)\1/g;

/** The credentials in a configuration, a script or a command line. */
export function credentialsIn(text: string): Variables[] {
  return asVariables(foundIn(text));
}

/** The credentials in source code, where only a quoted text is a value. */
export function credentialsInCode(text: string): Variables[] {
  return [...asVariables(foundIn(text, true)), ...generatedCredentialsInCode(text)];
}

/**
 * The texts in source code that follow the name of a credential, in an assignment, a default or a call, and that are not ordinary words. Code
 * has such names for other things too, as in `credentials: "include"`.
 */
export function generatedCredentialsInCode(text: string): Variables[] {
  const found = [...text.matchAll(/(["'`])(?:(?:Bearer|Basic|Token) )?([^\s"'`]{8,})\1/g)].flatMap(
    ({ 2: literal = "", index }): Found[] => {
      const before = text.slice(Math.max(0, index - 100), index).replace(/: *string\b/, "");
      const name = namesInCode.map((one) => one.exec(before)?.[1]).find((one) => one !== undefined) ?? "";
      const isLikely = looksGenerated(literal) || (kindOfName(name) === "credential" && !/^[a-z-]{1,11}$/.test(literal));
      const isWhole = isLikely && !/^--|\$\{/.test(literal) && isCredential(name, literal);
      return isWhole ? [[variableNameFor(name), literal]] : foundIn(literal);
    },
  );
  const logins = [...text.matchAll(encodedLogin)].filter(([, , login]) => /^[\w.@+-]+:/.test(login!));
  return asVariables([...found, ...logins.flatMap(([, , login]) => foundInBasic(login!))]);
}

/** The credentials among the words of a command. A word with spaces stays one value. */
export function credentialsInArguments(words: readonly string[]): Variables[] {
  const whole = words.flatMap((word, i): Found[] => {
    const [, name, text = words[i + 1] ?? ""] = /^--?([\w.-]{2,})(?:=(.*))?$/s.exec(word) ?? [];
    return name !== undefined && isCredential(name, text) && !/^(?:--|-[a-z]$)/i.test(text)
      ? [[variableNameFor(name), text]]
      : [];
  });
  return asVariables([...whole, ...foundIn(words.join(" "))]);
}

/** The credentials among variables or settings: those that are named like one, and those inside the other values, such as the password of a URL. */
export function credentialsAmong(settings: Iterable<readonly [name: string, value: unknown]>): Variables[] {
  const found = [...settings].flatMap(([setting, given]): Found[] => {
    if (typeof given !== "string" && typeof given !== "number") return [];
    const [name, text] = [/^\w+$/.test(setting) ? setting : variableNameFor(setting), String(given).trim()];
    const isWhole = isCredential(setting, text);
    const inside =
      namesCredential(setting) && text.includes("\n") ? credentialsInSecret(text).map((one) => ["PASSWORD", one]) : foundIn(text);
    const parts = inside.map(([inner, part]): Found => [inner === "PASSWORD" ? `${name}_PASSWORD` : inner!, part!]);
    // Of a file with several settings, only the credentials are secret. A key in PEM is secret as a whole.
    return isWhole && (!text.includes("\n") || text.includes("PRIVATE KEY")) ? [[name, text], ...parts] : parts;
  });
  return asVariables(found);
}

/** The credentials in nested settings, such as those of a workload. A list of texts may be a command line. */
export function credentialsInData(data: unknown, name = ""): Variables[] {
  if (typeof data !== "object" || data === null) return credentialsAmong([[name, data]]);
  if (!Array.isArray(data)) return Object.entries(data).flatMap(([key, inner]) => credentialsInData(inner, key));
  const words = data.every((item) => typeof item === "string") ? credentialsInArguments(data) : [];
  return [...words, ...data.flatMap((item) => credentialsInData(item, name))];
}

/** The long words that mix cases, or letters and digits. The names of settings are left out. */
function unusualWordsIn(line: string): string[] {
  const words = line.match(/(?<=[\s"'=:,(>])[a-z\d]{10,}(?=$|[\s"',;)<])(?!["']?\s*[=:])/gi) ?? [];
  return words.filter((word) => /[a-z][A-Z]|[a-zA-Z]\d/.test(word));
}

/** The credentials in a file that is known to be secret, so that weaker signs count too. */
export function credentialsInSecret(text: string): string[] {
  const paired = linesOf(text).flatMap((line) => foundAt([pair], line));
  const unusual = linesOf(text).flatMap(unusualWordsIn);
  return [...new Set([...[...foundIn(text), ...paired].map(([, found]) => found), ...unusual])];
}
