/** The values of the flags that say how a test suite is run. A race file stores them as they were typed, apart from credentials. */

import { type Allowance, classOf } from "../../observations/allow.ts";
import { didYouMean } from "../../text/suggest.ts";
import { type DatabaseKind, databaseKinds, type SuiteOptions } from "../../web/test-suites/result.ts";

/** The classes of findings that leave the data correct. Only a 5xx fails by default. */
export const lesserSeverities = ["server-errors", "extra-rows", "status-differences"] as const;
export type LesserSeverity = (typeof lesserSeverities)[number];

export interface Invocation {
  readonly command: readonly string[];
  readonly setup?: string | undefined;
  readonly start?: string | undefined;
  /** "postgres=db.test:5433". */
  readonly hosts: readonly string[];
  /** "NAME=value". */
  readonly env: readonly string[];
  readonly skip: readonly string[];
  readonly ignore: readonly string[];
  readonly failOn: readonly LesserSeverity[];
  readonly allow?: readonly AllowableCode[] | undefined;
}

/** The observations of `race` that prevent a pass. */
export const allowableCodes = [
  "server-errors",
  "left-by-refusal",
  "unconfirmed-race",
  "write-not-raced",
  "saved-race-not-raced",
] as const;
export type AllowableCode = (typeof allowableCodes)[number];

export const allowancesOf = ({ allow = [] }: Invocation): Allowance[] => allow.map((code) => ({ code }));

export function failsOn(invocation: Invocation, severity: LesserSeverity): boolean {
  if (invocation.failOn.includes(severity)) return true;
  return severity === "server-errors" && classOf({ code: severity, text: "" }, allowancesOf(invocation)) === "failure";
}

const hostForm = /^([^=]+)=([a-z\d_][\w.-]*)?(?::(\d+))?$/i;

/** What is wrong with a value of --host, if anything. */
export function hostProblem(text: string): string | undefined {
  const [, kind, host, port] = hostForm.exec(text) ?? [];
  if (kind === undefined || (host ?? port) === undefined)
    return "expected a database with a host, a port or both, such as postgres=db.test:5433 or redis=:6380";
  if (!databaseKinds.some((known) => known === kind)) return `there is no database "${kind}"; ${didYouMean(kind, databaseKinds)}`;
  if (port !== undefined && (Number(port) < 1 || Number(port) > 65_535)) return `expected a port from 1 to 65535, found ${port}`;
  return port === undefined && /^\d+$/.test(host!) ? `expected a colon before the port, as in ${kind}=:${host}` : undefined;
}

const placeholders = databaseKinds.flatMap((kind) => ["url", "host", "port"].map((part) => `{${kind}.${part}}`));

/** What is wrong with a value of --env, if anything. */
export function variableProblem(text: string): string | undefined {
  if (!/^[A-Za-z_][\w.-]*=[^\0]*$/.test(text)) return "expected a name and a value, such as 'APP_DB_URL={postgres.url}'";
  const candidates = new RegExp(`\\{(?:\\w+\\.(?:url|host|port)|(?:${databaseKinds.join("|")})\\.\\w+)\\}`, "g");
  const unknown = text.match(candidates)?.find((found) => !placeholders.includes(found));
  return unknown && `there is no placeholder ${unknown}; ${didYouMean(unknown, placeholders)}`;
}

/** The invocation must be valid. */
export function suiteOptionsOf(
  invocation: Invocation,
): Pick<SuiteOptions, "command" | "setup" | "hosts" | "variables" | "settings" | "allow"> {
  const { command, setup, hosts, env, skip, ignore } = invocation;
  return {
    command,
    setup,
    hosts: hosts.map((text) => {
      const [, kind, host, port] = hostForm.exec(text)!;
      return { kind: kind as DatabaseKind, ...(host && { host }), ...(port && { port: Number(port) }) };
    }),
    variables: Object.fromEntries(env.map((text) => [text.slice(0, text.indexOf("=")), text.slice(text.indexOf("=") + 1)])),
    settings: { skip: [...skip], ignore: [...ignore], allow: lesserSeverities.filter((one) => !failsOn(invocation, one)) },
    allow: allowancesOf(invocation),
  };
}
