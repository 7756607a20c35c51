/** Parses connection strings, such as "postgres://app:${PASSWORD}@db1,db2:5433/shop". No message contains the password. */

import type { Variables } from "../../text/secrets.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { BuiltInClient, Target } from "./client.ts";
import { reference, splitCredentials } from "./credentials.ts";
import { builtInClients, clientOf } from "./index.ts";

/** The message follows the name of the key `connect`. */
export class ConnectError extends Error {}

export interface Host {
  readonly name: string;
  /** Undefined if the string gives none. */
  readonly port: number | undefined;
}

export interface ConnectionString extends Omit<Target, "portOf"> {
  readonly client: BuiltInClient;
  readonly hosts: readonly Host[];
}

const example = "postgres://app:$PASSWORD@db:5432/shop";
const maxLength = 2_000;

function decode(text: string, what: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new ConnectError(`the ${what} has an invalid percent-encoding; write a percent sign as %25`);
  }
}

/** An empty variable counts as not set, since no part of a connection string is meant to be empty. */
function valueOfReference(written: string, variables: Variables): string {
  const [, name, operator, operand = ""] = /^\$\{?([A-Za-z_]\w*)(?::?([-?])(.*))?(?:\}$|(?<!\{.*)$)/s.exec(written) ?? [];
  if (name === undefined) throw new ConnectError(`expected a variable as \${NAME} or \${NAME:-default}, found another form`);
  if (Object.hasOwn(variables, name) && variables[name] !== "") return variables[name]!;
  if (operator === "-") return fill(operand, variables);
  // Without braces, the name may be the rest of a password that has a dollar sign.
  if (!written.startsWith("${"))
    throw new ConnectError(
      'a "$" begins a variable that has no value; set it in the environment or the .env file, or write "$$" or %24 for a dollar sign',
    );
  throw new ConnectError(
    `the variable ${name} has no value; set it in the environment, or in the .env file beside a compose file`,
  );
}

/** `convert` gets the text between the references. The value of a variable is taken as it is. */
function fill(written: string, variables: Variables, convert = (text: string) => text): string {
  const parts = written.split(reference).map((part, i) => {
    if (i % 2 === 1) return part === "$$" ? "$" : valueOfReference(part, variables);
    if (part.includes("${")) throw new ConnectError('a variable has no closing brace; add one, or write "$$" for a dollar sign');
    return convert(part);
  });
  return parts.join("");
}

function parseHost(text: string): Host {
  const [, name, port] = /^([\w.-]+)(?::(.*))?$/s.exec(text) ?? [];
  if (name === undefined)
    throw new ConnectError(
      `expected the name of a service or a role as the host, found ${text === "" ? "none" : "other characters"}`,
    );
  if (port === undefined) return { name, port };
  // The text is not quoted, because it is a password if the "@" was forgotten.
  if (!/^\d{1,5}$/.test(port) || Number(port) < 1 || Number(port) > 65_535)
    throw new ConnectError(`expected a port from 1 to 65535 after "${name}:"; a password is followed by "@" and the host`);
  return { name, port: Number(port) };
}

function parseOptions(query: string, { name, options: known }: BuiltInClient): Record<string, string> {
  const options: Record<string, string> = {};
  for (const [key, value] of new URLSearchParams(query)) {
    if (!Object.hasOwn(known, key)) {
      const advice = Object.keys(known).length === 0 ? "it has none, so remove it" : didYouMean(key, Object.keys(known));
      throw new ConnectError(`the ${name} client has no option ${JSON.stringify(key)}; ${advice}`);
    }
    if (Object.hasOwn(options, key)) throw new ConnectError(`the option ${key} is given twice; remove one`);
    const allowed = known[key]!;
    if (allowed !== "any" && !allowed.includes(value))
      throw new ConnectError(`expected one of ${allowed.join(", ")} as the option ${key}, found ${JSON.stringify(value)}`);
    if (value === "") throw new ConnectError(`the option ${key} has no value; write ${key}=VALUE, or remove it`);
    options[key] = value;
  }
  return options;
}

/** Fills in the variables, and checks everything but the names of the hosts. @throws ConnectError */
export function parseConnectionString(written: string, variables: Variables): ConnectionString {
  if (written.length > maxLength) throw new ConnectError(`expected at most ${maxLength} characters, found ${written.length}`);
  // A variable may hold the whole string. Its value has no further variables.
  const parts = splitCredentials(written.trim()) ?? splitCredentials(fill(written, variables).trim().replaceAll("$", "$$$$"));
  if (parts === undefined) throw new ConnectError(`expected a connection string that begins with a scheme, such as ${example}`);
  const scheme = parts.start.slice(0, -"://".length).toLowerCase();
  const client = clientOf(scheme);
  if (client === undefined) {
    const schemes = builtInClients.flatMap((one) => Object.keys(one.schemes));
    throw new ConnectError(`no built-in client has the scheme "${scheme}"; ${didYouMean(scheme, schemes)}`);
  }
  const rest = fill(parts.rest, variables);
  if (/[\s#\p{C}]/u.test(rest))
    throw new ConnectError('found a space, a control character or "#" after the host begins; remove it, or percent-encode it');
  const [, hosts = "", path = "", query = ""] = /^([^/?]*)\/?([^?]*)\??(.*)$/.exec(rest)!;
  return {
    client,
    scheme,
    user: fill(parts.user, variables, (text) => decode(text, "user")) || undefined,
    password: fill(parts.password ?? "", variables, (text) => decode(text, "password")) || undefined,
    hosts: hosts.split(",").map(parseHost),
    path: decode(path, "path") || undefined,
    options: parseOptions(query, client),
  };
}
