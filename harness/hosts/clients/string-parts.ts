/** Reads the parts that all connection strings have: variables, percent-encoding and hosts. */

import type { Variables } from "../../text/secrets.ts";
import { ConnectError } from "./connect-error.ts";
import { reference } from "./written-string.ts";

export interface Host {
  readonly name: string;
  /** Undefined if the string gives none. */
  readonly port: number | undefined;
}

export function decode(text: string, what: string): string {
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
export function fill(written: string, variables: Variables, convert = (text: string) => text): string {
  const parts = written.split(reference).map((part, i) => {
    if (i % 2 === 1) return part === "$$" ? "$" : valueOfReference(part, variables);
    if (part.includes("${")) throw new ConnectError('a variable has no closing brace; add one, or write "$$" for a dollar sign');
    return convert(part);
  });
  return parts.join("");
}

export function parseHost(text: string): Host {
  const [, name, port] = /^([\w.-]+)(?::(.*))?$/s.exec(text) ?? [];
  if (name === undefined)
    throw new ConnectError(
      `expected the name of a service or a role as the host, found ${text === "" ? "none" : "other characters"}`,
    );
  if (port === undefined) return { name, port };
  // Nothing is quoted, because these are the credentials if the "@" was forgotten.
  if (!/^\d{1,5}$/.test(port) || Number(port) < 1 || Number(port) > 65_535)
    throw new ConnectError('expected a port from 1 to 65535 after the host; a password is followed by "@" and the host');
  return { name, port: Number(port) };
}
