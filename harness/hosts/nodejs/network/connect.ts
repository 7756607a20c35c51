/** Opens the socket of a `fetch` or a WebSocket, with the keep-alive and the timeouts of its platform. */

import net from "node:net";
import type tls from "node:tls";
import type { AppProcess } from "../app-process.ts";
import { kernelTimeouts } from "../builtins/net.ts";
import { encrypts } from "../builtins/tls.ts";
import { markError } from "../fault-errors.ts";
import type { NetworkPolicy } from "./policy.ts";

export interface Dialer {
  readonly proc: AppProcess;
  readonly policy: NetworkPolicy;
  /** Returns a simulated module of Node.js. */
  builtin(name: string): unknown;
}

/** The error of undici for a step that has taken too long. */
export function timeoutError(step: "Connect" | "Headers" | "Body"): Error {
  const fields = { name: `${step}TimeoutError`, code: `UND_ERR_${step.toUpperCase()}_TIMEOUT` };
  return markError(Object.assign(new Error(`${step} Timeout Error`), fields), { what: "a timeout" });
}

/** Whether a request to this URL is really encrypted. Otherwise https differs from http only in its port. */
export function isEncrypted(proc: AppProcess, { protocol, hostname, port }: URL): boolean {
  return protocol === "https:" && encrypts(proc, { host: hostname, port: port || 443 });
}

/** `target` may have further options of `net.connect`. */
export function connect(
  { proc, policy, builtin }: Dialer,
  target: { readonly host: string; readonly port: number | string },
  isSecure: boolean,
): net.Socket {
  const { keepAliveMs, timeouts, connectMs } = policy;
  const ofTls = isSecure && { servername: net.isIP(target.host) === 0 ? target.host : "", ALPNProtocols: ["http/1.1"] };
  const options = { ...target, ...ofTls, keepAlive: true, keepAliveInitialDelay: keepAliveMs, [kernelTimeouts]: timeouts };
  const socket = (builtin(isSecure ? "tls" : "net") as typeof tls).connect(options as tls.ConnectionOptions);
  if (connectMs === undefined) return socket;
  const timer = proc.loop.after(connectMs, () => socket.destroy(timeoutError("Connect"))).unref();
  const cancel = (): void => timer.cancel();
  return socket.once(isSecure ? "secureConnect" : "connect", cancel).once("close", cancel);
}
