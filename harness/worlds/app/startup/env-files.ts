/** A role's `envFile`. Each thread reads its values itself, so that they are in no bundle, and are masked in what runs record. */

import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { World } from "../../world.ts";

type Recording = ReturnType<World["run"]>;

export type Variables = Readonly<Record<string, string>>;

/** Whether a file is called as those are that hold a project's secrets: ".env", ".env.local", "prod.env". */
export function isEnvFile(path: string): boolean {
  return /(?:^|[\\/])\.env\.(?!(?:example|sample|template)$)[^\\/]+$|\.env$/.test(path);
}

export function readEnvFile(path: string): Variables {
  const bytes = readFileSync(path);
  // Windows PowerShell writes UTF-16. The decoder drops the byte order mark.
  const encoding = bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8";
  const lines = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
  // Node 20 takes a line of spaces, or an indented comment, for the beginning of the next name.
  return parseEnv(lines.replace(/^[ \t]+(?=#|$)/gm, "")) as Variables;
}

/** Shorter values, such as "true" or "3000", would be found in every text. */
const shortest = { usual: 8, ofSecret: 4 };
const namesSecret = /KEY|SECRET|PASS|PW|TOKEN|AUTH|CREDENTIAL|PRIVATE|SALT|PIN/i;
/** A text may be cut in the middle of a value, so a beginning or end of this length counts as the value. */
const shortestPart = 12;

export type Mask = (text: string) => string;

/** Returns a function that writes `$NAME` in place of each value, or undefined if there is none to hide. */
export function maskOf(files: readonly Variables[]): Mask | undefined {
  const names = new Map<string, string>();
  for (const [name, value] of files.flatMap((file) => Object.entries(file))) {
    const password = /^[a-z][\w+.-]*:\/\/[^:/@]*:(.{4,})@/.exec(value)?.[1];
    const isLong = value.length >= (namesSecret.test(name) ? shortest.ofSecret : shortest.usual);
    for (const secret of [isLong ? value : "", password ?? ""].filter(Boolean)) {
      const forms = [
        secret,
        JSON.stringify(secret).slice(1, -1),
        encodeURIComponent(secret),
        Buffer.from(secret).toString("latin1"),
      ];
      for (const form of forms) names.set(form, `$${name}`);
      // A key in PEM is printed line by line.
      for (const line of secret.split("\n")) if (line.length >= shortestPart) names.set(line, `$${name}`);
    }
  }
  if (names.size === 0) return undefined;
  const secrets = [...names].sort(([a], [b]) => b.length - a.length);
  return (text) => {
    let masked = text.replace(/(?<=authorization: Basic )[\w+/=]+/gi, "***");
    for (const [secret, name] of secrets) {
      masked = masked.replaceAll(secret, () => name);
      if (secret.length > shortestPart) masked = withoutParts(masked, secret, name);
    }
    return masked;
  };
}

function withoutParts(text: string, secret: string, name: string): string {
  const begun = text.lastIndexOf(secret.slice(0, shortestPart));
  const rest = text.slice(begun).replace(/(?:…|\.\.\.)$/, "");
  const cut = begun >= 0 && secret.startsWith(rest) ? text.slice(0, begun) + name : text;
  const ended = cut.indexOf(secret.slice(-shortestPart));
  return ended >= 0 && secret.endsWith(cut.slice(0, ended + shortestPart)) ? name + cut.slice(ended + shortestPart) : cut;
}

/** The fields of trace records that hold what programs print, send, store or answer. */
const said = ["message", "name", "request", "data", "value", "text", "result", "error", "output", "sentence"];
/** The fields of segments and of writes to files that say what they are. */
const structure = ["kind", "type"];

/** The answers in the history stay as they are, because the checkers judge them. */
export function masked(recording: Recording, mask: Mask): Recording {
  const deep = (value: unknown): unknown => {
    if (typeof value === "string") return mask(value);
    if (Array.isArray(value)) return value.map(deep);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, structure.includes(key) ? one : deep(one)]));
  };
  const inRecord = (record: TraceRecord): TraceRecord =>
    Object.fromEntries(Object.entries(record).map(([key, one]) => [key, said.includes(key) ? deep(one) : one])) as never;
  const { trace, history, stop, facts } = recording;
  return {
    ...recording,
    trace: trace.map(inRecord),
    history: history.map((one) => (one.reason === undefined ? one : { ...one, reason: mask(one.reason) })),
    stop: stop && { ...stop, sentence: mask(stop.sentence), ...(stop.data && { data: deep(stop.data) as typeof stop.data }) },
    ...(facts && { facts: new Set([...facts].map(mask)) }),
  };
}
