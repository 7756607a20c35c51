/** Decides which requests of `fetch` are really encrypted. For all others, https differs from http only in its port. */

import type https from "node:https";
import type { AppProcess } from "../app-process.ts";
import { encrypts } from "../builtins/tls.ts";

export interface Encryption {
  /** Undefined if the connection is plain. */
  agentFor(url: URL): https.Agent | undefined;
  /** Whether the call is encrypted and has a `dispatcher`, which is how a program gives `fetch` its certificates. */
  needsOwnDispatcher(input: string | URL | Request, init: RequestInit | undefined): boolean;
}

export function makeEncryption(proc: AppProcess, builtin: (name: string) => unknown): Encryption {
  const isEncrypted = ({ protocol, hostname, port }: URL): boolean =>
    protocol === "https:" && encrypts(proc, { host: hostname, port: port || 443 });
  // Not the global agent of node:https, whose settings do not apply to fetch.
  let agent: https.Agent | undefined;
  const options = { keepAlive: true, scheduling: "lifo", timeout: 5_000, ALPNProtocols: ["http/1.1"] } as const;
  return {
    agentFor(url) {
      if (!isEncrypted(url)) return undefined;
      agent ??= new (builtin("https") as typeof https).Agent(options);
      return agent;
    },
    needsOwnDispatcher(input, init) {
      if (init?.dispatcher === undefined) return false;
      const url = input instanceof Request ? input.url : String(input);
      return URL.canParse(url) && isEncrypted(new URL(url));
    },
  };
}
