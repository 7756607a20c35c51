/** An app's connection string with the values of its variables. Each thread builds this itself, because it holds the password. */

import type { HttpRequests } from "../../../scenario/servers/http-requests.ts";
import type { PlatformSettings } from "../../../scenario/servers/platform.ts";
import type { Variables } from "../../../text/secrets.ts";
import { ConnectError, type ConnectionString, findPasswords, parseConnectionString } from "../../clients/connection-string.ts";
import type { Steps } from "../../clients/target.ts";
import { reportVariables } from "../../common/inputs.ts";
import { threadData } from "../../common/thread-data.ts";
import { namesIn } from "../../images/compose/sources.ts";
import { pick } from "../../images/compose/values.ts";
import { ImageError } from "../../images/error.ts";
import { connectableOf } from "../platforms.ts";
import { readSteps, withSavedNames } from "./steps.ts";

export interface Connection extends ConnectionString {
  /** The passwords, by the names under which reports show them. */
  readonly secrets: readonly Variables[];
  readonly steps: Steps | undefined;
}

/** Without a platform, the values come from the environment alone. @throws ConnectError */
function readVariables(names: readonly string[], settings: PlatformSettings | undefined): Variables {
  if (settings === undefined) return pick(process.env, (name) => names.includes(name));
  try {
    return connectableOf(settings).valuesOf(names);
  } catch (error) {
    throw error instanceof ImageError ? new ConnectError(error.message) : error;
  }
}

/** Workers get the values from the main thread. `isFresh`: reads them in any case. @throws ConnectError */
export function connectionOf(
  { written, requests }: { readonly written: string; readonly requests?: HttpRequests | undefined },
  settings: PlatformSettings | undefined,
  isFresh = false,
): Connection {
  const names = [...namesIn(written), ...namesIn(JSON.stringify(requests ?? {})).filter((name) => name !== "value")];
  reportVariables(names);
  const key = `seedquake connect ${JSON.stringify([names, settings])}`;
  if (isFresh || !threadData.has(key)) threadData.set(key, readVariables(names, settings));
  const variables = threadData.get(key) as Variables;
  const parsed = parseConnectionString(written, withSavedNames(requests ?? {}, variables));
  if (requests !== undefined && parsed.client.isHttpService !== true)
    throw new ConnectError(`expected the URL of an HTTP service, since the scenario has "${Object.keys(requests)[0]}"`);
  const { steps, secrets = [] } = requests === undefined ? {} : readSteps(requests, variables);
  return { ...parsed, steps, secrets: [...secretsOf(parsed, written), ...(parsed.requestSecrets ?? []), ...secrets] };
}

function secretsOf({ password, user, scheme, path, hosts, secretOptions, tls }: ConnectionString, written: string): Variables[] {
  const others = Object.entries({ ...secretOptions, ...(tls?.passphrase && { sslpassword: tls.passphrase }) });
  const secrets = others.map(([name, value]) => ({ [name]: value }));
  // Masking "postgres" in postgres://postgres:postgres@db would give the password away, and garble every path that has the word.
  if (password === undefined || [user, scheme, path, ...hosts.map(({ name }) => name)].includes(password)) return secrets;
  const variable = (others.length === 0 && /^\$\{?(\w+)/.exec(findPasswords(written.trim())?.[0]?.text ?? "")?.[1]) || "";
  // A short value is masked only under a name that marks it as a secret.
  return [{ ...(variable && { [variable]: password }), PASSWORD: password }, ...secrets];
}
