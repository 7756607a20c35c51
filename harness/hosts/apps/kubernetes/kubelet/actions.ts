/** Performs what a probe or a hook asks for. The kubelet does so from the pod's own node, so no fault of the network affects it. */

import { formatUs } from "../../../../text/units.ts";
import type { ExecutableProcess } from "../../../executables/process.ts";
import type { EventLoop } from "../../../machine/loop.ts";
import type { ProcessHost } from "../../../machine/process.ts";
import type { TlsEngine } from "../../../machine/tls/engine.ts";
import { describeResult } from "../../containers/commands.ts";
import type { Action } from "../manifests/model.ts";
import { type Channel, plainChannel, secureChannel } from "./channel.ts";
import { grpcRequest, httpRequest, type Outcome, type Request } from "./requests.ts";

export interface ActionSite {
  readonly host: ProcessHost;
  /** The kubelet's own, which goes on while containers are paused. */
  readonly loop: EventLoop;
  tls(): TlsEngine;
  /** Undefined while the container is paused, so that a command would not get to run. */
  readonly process: ExecutableProcess | undefined;
}

/** Only so much of a response is looked at, in bytes. */
const maxResponseBytes = 10_240;
const failures = { ECONNREFUSED: "connection refused", ETIMEDOUT: "connection timed out" } as const;

/** Calls `onOutcome` once, in a task of the loop. Without `timeoutMs`, it may never. */
export function perform(
  action: Action,
  site: ActionSite,
  timeoutMs: number | undefined,
  onOutcome: (outcome: Outcome) => void,
): void {
  const { loop } = site;
  let isOver = false;
  function finish(outcome: Outcome): void {
    if (!isOver) loop.after(0, () => onOutcome(outcome));
    isOver = true;
  }
  const cancel = begin(action, site, finish);
  if (timeoutMs === undefined) return;
  loop.after(timeoutMs, () => {
    finish({ problem: `timed out after ${formatUs(Math.round(timeoutMs * 1_000))}` });
    cancel();
  });
}

/** Returns what ends the action, if it is still going on. */
function begin(action: Action, { host, loop, process, tls }: ActionSite, finish: (outcome: Outcome) => void): () => void {
  if (action.kind === "sleep") {
    const task = loop.after(action.ms, () => finish({}));
    return () => task.cancel();
  }
  if (action.kind === "exec") {
    let isRunning = true;
    const spawned = process?.spawn({
      argv: action.argv,
      isQuiet: true,
      onExit(exit) {
        isRunning = false;
        finish(exit.code === 0 ? {} : { problem: `its command ${describeResult(exit)}` });
      },
    });
    return () => (isRunning ? spawned?.kill() : undefined);
  }
  const name = ("host" in action && action.host) || host.address(host.id);
  const target = { host, name, port: action.port };
  if (action.kind === "tcp") return exchange(target, undefined, plainChannel, finish);
  if (action.kind === "grpc") return exchange(target, grpcRequest(action, name), plainChannel, finish);
  return exchange(target, httpRequest(action, name), action.isSecure ? secureChannel(tls()) : plainChannel, finish);
}

/** Without a request, opening the connection is the success. After a response, the server gets the time until the timeout to close it. */
function exchange(
  { host, name, port }: { readonly host: ProcessHost; readonly name: string; readonly port: number },
  request: Request | undefined,
  channel: Channel,
  finish: (outcome: Outcome) => void,
): () => void {
  // A probe of "localhost" reaches the node, which does not have the pod's ports.
  const destination = /^(?:localhost|127\..*)$/.test(name) ? undefined : host.route(name, port);
  if (destination === undefined) {
    finish({ problem: `cannot connect to ${name}` });
    return () => {};
  }
  let response = Buffer.alloc(0);
  const end = {
    connected(): void {
      if (request !== undefined) return void connection.write(channel.open(request.bytes));
      finish({});
      connection.close();
    },
    data(bytes: Buffer): void {
      const { data, outgoing, error } = channel.receive(bytes);
      if (outgoing !== undefined && outgoing.length > 0) connection.write(outgoing);
      if (response.length < maxResponseBytes) response = Buffer.concat([response, data]);
      const outcome = request!.judge(response) ?? (error && { problem: error.message });
      if (outcome !== undefined) finish(outcome);
    },
    ended(): void {
      finish({ problem: "the connection was closed without a response" });
      connection.close();
    },
    failed: (code: string): void => finish({ problem: Object(failures)[code] ?? "connection reset" }),
    drained(): void {},
  };
  const connection = host.tcp.connect(destination.node, destination.port, end, undefined, destination.isLost);
  return () => {
    channel.release();
    connection.close();
  };
}
