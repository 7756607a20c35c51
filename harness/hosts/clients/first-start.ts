/** Explains why `ready` fails before it has ever succeeded, and marks the errors that waiting cannot cure. */

import type { Asked } from "../common/define.ts";
import type { BuiltInClient, ClientFunctions, Target } from "./client.ts";
import { chainOf, describeError, PermanentError } from "./errors.ts";
import { type Address, type Greeting, greet, listens, tlsGreeting } from "./greetings.ts";
import { findNeed, lacking } from "./needs.ts";
import { sleep } from "./primaries.ts";
import { mayBeOfTls } from "./tls.ts";

type Client = Pick<BuiltInClient, "needs" | "greeting" | "isHttpService">;

/** A server that is only starting gets few extra connections. */
const diagnoseEveryMs = 5_000;
const diagnosisTimeoutMs = 300;
const pauseMs = 250;
/** A job may still cure a permanent error, so the client retries. It does that ever less often, because handshakes and log-ins cost much CPU time. */
const maxBackOffMs = 8_000;
/** The start of an app without containers ends then, so the retries get more frequent again before that. */
const usualLimitMs = 30_000;
const lastBackOffMs = 1_000;

function retryTime(nowMs: number, backOffMs: number): number {
  if (nowMs >= usualLimitMs) return nowMs + backOffMs;
  return nowMs + Math.min(backOffMs, Math.max(lastBackOffMs, (usualLimitMs - nowMs) / 2));
}

const tlsNeeds = [
  {
    what: "a `date` on which the certificates are valid",
    sign: /CERT_NOT_YET_VALID|CERT_HAS_EXPIRED|alert.certificate.expired/i,
  },
  {
    what: "a host in `connect` that the server's certificate lists, or a string that does not ask to verify the name",
    sign: /ERR_TLS_CERT_ALTNAME_INVALID|altnames|cert's CN/,
  },
  {
    what: "the authority that has signed the server's certificate; name its file with cacert=PATH in `connect`, or add tlsInsecure=true",
    sign: /SELF_SIGNED|self.signed|UNABLE_TO_(?:GET_ISSUER|VERIFY_LEAF)|CERT_SIGNATURE_FAILURE|(?:issuer|first).certificate/,
  },
  {
    what: "a certificate that the server accepts; name its files with cert=PATH and key=PATH in `connect`",
    sign: /alert.(?:certificate|bad.certificate|unknown.ca|unsupported.certificate)/i,
  },
];

/** Returns the error itself if waiting may cure it. */
export function explainError({ needs }: Client, target: Target, error: unknown): unknown {
  if (chainOf(error).some(({ isPermanent }) => isPermanent === true)) return Object.assign(error as Error, { isPermanent: true });
  const need = findNeed([...Object.values(needs.server), ...(target.tls === undefined ? [] : tlsNeeds)], error);
  return need === undefined ? error : lacking(need, error);
}

const responds = (greeting: Greeting, address: Address): Promise<boolean> =>
  greet(greeting, address, AbortSignal.timeout(diagnosisTimeoutMs)).catch(() => false);

const isOpen = (address: Address): Promise<boolean> => listens(address, AbortSignal.timeout(diagnosisTimeoutMs));

/** Looks for what no error of a driver shows: a wrong port, and TLS on only one side. */
async function findMismatch(
  { greeting, isHttpService }: Client,
  target: Target,
  host: string,
  checksTls: boolean,
): Promise<string | undefined> {
  const address = { host, port: target.portOf(host) };
  const inner = target.innerPorts?.[host];
  if (inner !== undefined && !(await isOpen(address)) && (await isOpen({ host, port: inner })))
    return `${host} listens on the port ${inner}, which the compose file publishes as ${address.port}; write ${host}:${inner} in \`connect\``;
  if (!checksTls || greeting.precedesTls || (target.tls?.mode ?? "require") !== "require") return undefined;
  const isPlain = await responds(greeting, address);
  if (isPlain === (target.tls === undefined) || isPlain === (await responds(tlsGreeting, address))) return undefined;
  return isPlain
    ? `${host}:${address.port} does not speak TLS; remove TLS from \`connect\`, or write the port that has it`
    : `${host}:${address.port} speaks only TLS; ${isHttpService ? "write https:// in" : "add the option tls=true to"} \`connect\``;
}

/** Errors after the first success stay as they are, since they may be part of a violation. */
export function explainingStart(client: Client, target: Target, ready: ClientFunctions["ready"]): ClientFunctions["ready"] {
  let isOver = false;
  let mismatch: string | undefined;
  let diagnosedAtMs: number | undefined;
  let permanent: unknown;
  let [retryAtMs, backOffMs] = [0, pauseMs];

  const isDue = (): boolean => performance.now() - diagnosedAtMs! >= diagnoseEveryMs;

  async function diagnose(servers: readonly string[], checksTls: boolean): Promise<void> {
    diagnosedAtMs = performance.now();
    const found = await Promise.all(servers.map((server) => findMismatch(client, target, server, checksTls)));
    mismatch = found.find(Boolean);
  }

  return async (asked: Omit<Asked, "session">) => {
    if (isOver) return ready(asked);
    diagnosedAtMs ??= performance.now();
    // A diagnosis may outlast the timeout of `ready`, so a later call reports what it has found.
    if (mismatch !== undefined || performance.now() < retryAtMs) {
      const error = mismatch === undefined ? permanent : new PermanentError(mismatch);
      if (mismatch !== undefined && isDue()) void diagnose(asked.servers, true);
      await sleep(pauseMs);
      throw error;
    }
    try {
      const result = await ready(asked);
      isOver = true;
      return result;
    } catch (error) {
      const isGarbled = mayBeOfTls(error) || /timeout|protocol|\b400\b|UnknownError/i.test(describeError(error));
      const explained = explainError(client, target, error);
      if (Object(explained).isPermanent === true) {
        [permanent, retryAtMs] = [explained, retryTime(performance.now(), backOffMs)];
        backOffMs = Math.min(2 * backOffMs, maxBackOffMs);
      } else if (isDue()) void diagnose(asked.servers, isGarbled);
      throw explained;
    }
  };
}
