/** Finds passwords by the name of their setting, or by their place in a file. */

const passwordName = /(?:PASS(?:WORD|WD|PHRASE)?|PWD|_PW|SECRET|TOKEN|AUTH|COOKIE|CREDENTIAL)S?$/;
const keyName = /(?:SECRET|ACCESS|API|AUTH|PRIVATE|ENCRYPTION|SIGNING|MASTER|SHARED|LICENSE)_?KEYS?$/;
/** These name a Secret or a server. */
const otherName = /EXISTING|PULL_?SECRET|(?:PROXY|CGI|SGI|GRPC)_PASS$|BYPASS$/;

/** Whether a setting holds a credential: `ADMIN_PASSWORD`, `auth.secretKey`, `passwords.anna`. */
export function namesCredential(name: string): boolean {
  const plain = name.toUpperCase().replace(/\W/g, "_");
  const owner = plain.replace(/_(?:\d+|VALUE)$|(?<=PASSWORDS|TOKENS)_.*/, "");
  return !otherName.test(owner) && (passwordName.test(owner) || keyName.test(owner));
}

const value = String.raw`(?:"(?<double>[^"]+)"|'(?<single>[^']+)'|(?<bare>[^\s"',;]+))`;
const name = String.raw`(?<name>[\w.-]+)`;
const pattern = (source: string): RegExp => new RegExp(source, "gi");

/** Where a line has a credential. A match with a `name` counts only if that names one. */
const places: readonly RegExp[] = [
  // Assignments may be nested, so these two consume only the name.
  String.raw`(?<![\w.$-])${name}(?=["']?\s*=\s*${value})`,
  String.raw`(?<![\w.$-])${name}(?=(?:["']\s*:\s*|:\s+)${value}\s*(?:$|[,;}#]))`,
  // A directive, an option, and an element of XML.
  String.raw`^${name}\s+${value}\s*(?:$|[;#])`,
  String.raw`(?<!\S)--${name}(?=\s+${value})`,
  `<${name}>(?<bare>[^<]+)</`,
  // A URL.
  String.raw`://[^\s:/@]*:(?<bare>[^\s@/]+)@`,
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

/** A variable, a template, an option, a path, a URL or a call. */
const reference = /^(?:\$[{(]|\$\w+$|\{\{|`|<.*>$|--|\.{0,2}\/[a-z/][\w./-]*$|\w+:\/\/|[\w.]+[([]$)/i;
const mode = /^(?:true|false|none|null|enabled|disabled|required|trust|scram-sha-256)$/i;

/** Whether the value of a setting can be a password itself. Fewer characters would match any text. */
export function mayBePassword(text: string): boolean {
  return text.length >= 4 && !reference.test(text) && !mode.test(text);
}

function linesOf(text: string): string[] {
  // A block scalar of YAML has its value on the next line.
  const joined = text.replace(/([\w.-]{1,100}): +[|>][+-]? *\r?\n(?= +(\S+) *$)/gm, "$1: $2\n");
  const lines = joined.split(/[\r\n]+/).map((line) => line.trim());
  return lines.filter((line) => !line.startsWith("#"));
}

function valuesAt(patterns: readonly RegExp[], line: string): string[] {
  const matches = patterns.flatMap((one) => [...line.matchAll(one)]);
  return matches.flatMap(({ groups }) => {
    const { name: setting, double, single, bare } = groups!;
    return setting === undefined || namesCredential(setting) ? (double ?? single ?? bare)! : [];
  });
}

/** The credentials in a configuration, a script or a command line. */
export function credentialsIn(text: string): string[] {
  return linesOf(text).flatMap((line) => valuesAt(places, line).filter(mayBePassword));
}

/** The long words that mix cases, or letters and digits. The names of settings are left out. */
function unusualWordsIn(line: string): string[] {
  const words = line.match(/(?<=[\s"'=:,(>])[a-z\d]{10,}(?=$|[\s"',;)<])(?!["']?\s*[=:])/gi) ?? [];
  return words.filter((word) => /[a-z][A-Z]|[a-zA-Z]\d/.test(word));
}

/** The credentials in a file that is known to be secret, so that weaker signs count too. */
export function credentialsInSecret(text: string): string[] {
  const others = linesOf(text).flatMap((line) => [...valuesAt([pair], line), ...unusualWordsIn(line)]);
  return [...new Set([...credentialsIn(text), ...others.filter(mayBePassword)])];
}
