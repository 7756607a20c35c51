/** The connections of a process's `fetch`. As in Node.js, they are not those of node:http, whose keep-alive probes after only a second. */

import type { Agent, ClientRequest, IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { AppProcess } from "../app-process.ts";
import type { HttpModule } from "../builtins/http.ts";
import { connect, isEncrypted } from "../network/connect.ts";
import { nodePolicy } from "../network/policy.ts";
import type { Send } from "./dispatcher.ts";
import { exchange } from "./exchange.ts";

/** Replaces the method of node:http's agent, which lets a Keep-Alive header only shorten the time for which a connection is kept. */
function keepSocketAlive(socket: Socket & { _httpMessage?: ClientRequest & { res?: IncomingMessage } }): boolean {
  const { marginMs, maxMs } = nodePolicy.statedIdle;
  const seconds = /timeout=(\d+)/.exec(String(socket._httpMessage?.res?.headers["keep-alive"]))?.[1];
  const idleMs = seconds === undefined ? nodePolicy.idleMs : Math.min(Number(seconds) * 1_000 - marginMs, maxMs);
  if (idleMs <= 0) return false;
  socket.setKeepAlive(true, nodePolicy.keepAliveMs).unref();
  if (socket.timeout !== idleMs) socket.setTimeout(idleMs);
  return true;
}

/** A client is not under test, and each of its operations has a timeout. So it gets none from `fetch`, and uses the agent of node:http. */
export function createSender(proc: AppProcess, http: () => HttpModule, builtin: (name: string) => unknown): Send {
  const { isClient } = proc.host;
  const agents = new Map<boolean, Agent>();
  const agentFor = (isSecure: boolean): Agent => {
    if (!agents.has(isSecure)) {
      const agent = http().newAgent({
        keepAlive: true,
        keepAliveMsecs: nodePolicy.keepAliveMs,
        scheduling: "lifo",
        timeout: nodePolicy.idleMs,
      });
      const createConnection = (target: Parameters<typeof connect>[1]): unknown =>
        connect({ proc, builtin, policy: nodePolicy }, target, isSecure);
      agents.set(isSecure, Object.assign(agent, { createConnection, keepSocketAlive }));
    }
    return agents.get(isSecure)!;
  };
  return (outgoing, receive) => {
    const isSecure = isEncrypted(proc, outgoing.url);
    const agent = isClient && !isSecure ? http().agent : agentFor(isSecure);
    exchange({ http: http(), agent, ...(!isClient && { loop: proc.loop }) }, outgoing, receive);
  };
}
