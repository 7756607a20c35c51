/** Reads the lines that servers log: their level, their message without the header, and the pattern that one statement's lines share. */

type Severity = "debug" | "info" | "warning" | "error";

export interface LogLine {
  /** Undefined if the line has no level. */
  readonly level: Severity | undefined;
  /** The line without its time, process id and level. Of a structured line, the message comes first and its fields follow. */
  readonly text: string;
  /** The part of `text` that the program's source has, as far as the format separates it from the fields. */
  readonly message: string;
}

const levelNames: Readonly<Record<Severity, string>> = {
  debug: "d debug dbg trace trc fine finer finest verbose",
  info: "i info inf notice log detail hint statement context",
  warning: "w warn warning wrn",
  error: "e f err error erro severe crit critical fatal ftl panic dpanic alert emerg",
};
const levels = new Map(
  Object.entries(levelNames).flatMap(([level, names]) => names.split(" ").map((name) => [name, level as Severity] as const)),
);

/** PostgreSQL and MongoDB number their debug levels, and slog writes "WARN+2". */
const levelOf = (name: unknown): Severity | undefined =>
  levels.get(
    String(name)
      .toLowerCase()
      .replace(/[+-]?\d+$/, ""),
  );

const levelFields = ["level", "severity", "error_severity", "log.level", "lvl", "s"];
const messageFields = ["msg", "message"];
const headerFields = new Set([
  ...levelFields,
  ...messageFields,
  ...["t", "ts", "time", "timestamp", "@timestamp", "caller", "source", "logger", "pid", "c", "id", "ctx", "svc", "stacktrace"],
]);

function structured(fields: Readonly<Record<string, unknown>>): LogLine | undefined {
  const message = messageFields.map((name) => fields[name]).find((value) => typeof value === "string");
  if (message === undefined) return undefined;
  // MongoDB keeps the fields of a line under "attr".
  const { attr, ...others } = fields;
  const own = [...Object.entries(others).filter(([name]) => !headerFields.has(name)), ...Object.entries(Object(attr))];
  const pairs = own.map(
    ([name, value]) => `${name}=${typeof value === "string" && /^\S+$/.test(value) ? value : JSON.stringify(value)}`,
  );
  const level = levelFields.map((name) => levelOf(fields[name])).find((found) => found !== undefined);
  return { level, message, text: [message, ...pairs].join(" ") };
}

function fromJson(line: string): LogLine | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    return structured(JSON.parse(line));
  } catch {
    return undefined;
  }
}

/** slog's text handler, and logrus: `time=... level=WARN msg="slow disk" took=2s`. */
function fromPairs(line: string): LogLine | undefined {
  if (!/^\w+=/.test(line)) return undefined;
  const pairs = [...line.matchAll(/([\w.-]+)=(?:"((?:[^"\\]|\\.)*)"|(\S*))/g)];
  return structured(
    Object.fromEntries(pairs.map(([, name, quoted, bare]) => [name, quoted?.replace(/\\(["\\])/g, "$1") ?? bare])),
  );
}

const redisLevels: Readonly<Record<string, Severity>> = { ".": "debug", "-": "debug", "*": "info", "#": "warning" };

/** "7:M 01 Jan 2026 00:00:01.250 # Bad file format" */
function fromRedis(line: string): LogLine | undefined {
  const [, mark, text] = /^\d+:[A-Z] \d\d \w{3} \d{4} [\d:.]+ ([.*#-]) (.*)/.exec(line) ?? [];
  return text === undefined ? undefined : plain(redisLevels[mark!], text);
}

/** glog and klog: "W0101 00:00:01.250000  7 store.go:88] slow disk" */
function fromGlog(line: string): LogLine | undefined {
  const [, letter, text] = /^([IWEF])\d{4} [\d:.]+ +(?:\d+ )?\S+?\]? (.*)/.exec(line) ?? [];
  return text === undefined ? undefined : plain(levelOf(letter), text);
}

/** A level stands within so many characters of the start of its line. */
const maxHeaderLength = 100;
/** What may come before a level: words with a digit, brackets, dashes, and names in capitals such as a time zone's. */
const headerWord = /^(?:\S*\d\S*|\[.*|.*\]|\W+|[A-Z]{2,5}|\S+[@:]\S*)$/;
const timestamp = /^(?:\[\d+\] )?\[?(?:\d{4}[/-]\d\d[/-]\d\d[T ]?)?\d\d:\d\d:\d\d[\d.,:+Z-]*\]? */;

/** log4j, PostgreSQL, zap's console, env_logger and most others: a header, of which one word is the level. */
function fromHeader(line: string): LogLine | undefined {
  for (const { 0: word, index } of line.slice(0, maxHeaderLength).matchAll(/\S+/g)) {
    const name = word.replace(/^\[|\]?:?$/g, "");
    // Without a header or a mark, a word in lower case begins a sentence.
    const isMarked = name !== word || name === name.toUpperCase() || line.startsWith("  ", index + word.length);
    const level = name.length > 1 && isMarked ? levelOf(name) : undefined;
    if (level !== undefined) return plain(level, withoutLogger(line.slice(index + word.length)));
    if (!headerWord.test(word)) return undefined;
  }
  return undefined;
}

/** Removes what follows a level: log4j's "[thread:Class@12] - ", env_logger's "module]", or zap's "file.go:12". */
function withoutLogger(rest: string): string {
  return rest.trim().replace(/^(?:\[.*?\] (?:\S+ +)?- |\S+ +- |[\w:]+\] |(?:\S+ {2})?\S+\.go:\d+:? +)/, "");
}

function plain(level: Severity | undefined, text: string): LogLine {
  return { level, text, message: text.replace(/(?<! ) +\{".*/s, "") };
}

export function parseLogLine(printed: string): LogLine {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character begins a colour
  const line = printed.replace(/\u001b\[[\d;]*m/g, "").replaceAll("\t", "  ");
  const known = fromJson(line) ?? fromPairs(line) ?? fromRedis(line) ?? fromGlog(line) ?? fromHeader(line);
  return known ?? plain(undefined, line.replace(timestamp, ""));
}

/** An error may be followed by so many lines with details, as PostgreSQL's is by a hint. */
const maxDetailLines = 2;

/** Why a program has ended, by the lines that it has printed last: an error without its header, or the last line. */
export function reasonAmong(lines: readonly string[]): string | undefined {
  const last = lines.filter((line) => line.trim() !== "").slice(-1 - maxDetailLines);
  const reason = last.findLast((line) => parseLogLine(line).level !== "info");
  const { level, text } = parseLogLine(reason ?? "");
  return level === "error" ? text : last.at(-1);
}

/** A longer message is known by its beginning. */
const maxPatternLength = 160;

/** Equal for the lines that one statement of the program prints. Numbers, ids, paths, and what is in quotes or brackets do not count. */
export function patternOf({ level, message }: LogLine): string {
  const constant = message
    .slice(0, 2 * maxPatternLength)
    .replace(/"[^"]*"|'[^']*'|\[[^\]]*\]|\{[^}]*\}/g, "#")
    .replace(/\S+/g, (word) => (/[\d/#]|[a-z][A-Z].*[a-z][A-Z].*[a-z][A-Z]|^[a-f]{6,}$/.test(word) ? "#" : word))
    .replace(/#(?:\s+#)+/g, "#");
  return `${level ?? ""} ${constant.slice(0, maxPatternLength)}`;
}

/** Stands among the patterns of a run in which a server has restarted. No line has it. */
export const restartPattern = "restart";
