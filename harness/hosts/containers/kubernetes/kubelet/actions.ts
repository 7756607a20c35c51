/** Performs what a probe or a hook asks for. The kubelet does so from the pod's own node, so no fault of the network affects it. */

import { formatUs } from "../../../../text/units.ts";
import type { ExecutableProcess } from "../../../executables/process.ts";
import type { EventLoop } from "../../../machine/loop.ts";
import type { ProcessHost } from "../../../machine/process.ts";
import type { TlsEngine } from "../../../machine/tls/engine.ts";
import { describeResult } from "../../common/commands.ts";
import type { Action } from "../manifests/model.ts";
import { type Channel, plainChannel, secureChannel } from "./channel.ts";
import { grpcRequest, type HttpAction, httpRequest, type Outcome, type Request } from "./requests.ts";

export interface ActionSite {
  readonly host: ProcessHost;
  /** The kubelet's own, which goes on while containers are paused. */
  readonly loop: EventLoop;
  tls(): TlsEngine;
  readonly isHook: boolean;
  /** Calls `work` with the container's process: at once, or at the end of its pause. */
  withProcess(work: (process: ExecutableProcess) => void): void;
}

interface Target {
  readonly host: ProcessHost;
  readonly name: string;
  readonly port: number;
}

/** Only so much of a response is looked at, in bytes. */
const maxResponseBytes = 10_240;
/** How many requests a chain of redirects may have. */
const maxRequests = 10;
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
function begin(action: Action, site: ActionSite, finish: (outcome: Outcome) => void): () => void {
  const { host, loop } = site;
  if (action.kind === "sleep") {
    const task = loop.after(action.ms, () => finish({}));
    return () => task.cancel();
  }
  if (action.kind === "exec") return execute(action.argv, site, finish);
  const name = ("host" in action && action.host) || host.address(host.id);
  if (action.kind === "http") return get(action, name, site, finish);
  const request = action.kind === "grpc" ? grpcRequest(action, name) : undefined;
  return exchange({ host, name, port: action.port }, request, plainChannel, finish);
}

function execute(argv: readonly string[], site: ActionSite, finish: (outcome: Outcome) => void): () => void {
  let isOver = false;
  let spawned: { kill(): void } | undefined;
  site.withProcess((process) => {
    if (isOver) return;
    spawned = process.spawn({
      argv,
      isQuiet: true,
      belongsToContainer: true,
      onExit(exit) {
        isOver = true;
        const isVoid = (exit.code === 126 || exit.code === 127) && exit.limit !== undefined;
        finish(exit.code === 0 ? {} : { problem: `its command ${describeResult(exit)}`, isVoid });
      },
    });
  });
  return () => {
    if (!isOver) spawned?.kill();
    isOver = true;
  };
}

/** Sends an HTTP request, and follows redirects. */
function get(first: HttpAction, name: string, site: ActionSite, finish: (outcome: Outcome) => void): () => void {
  const cancels: (() => void)[] = [];
  function send(action: HttpAction): void {
    const channel = action.isSecure ? secureChannel(site.tls()) : plainChannel;
    let isOver = false;
    function onOutcome(outcome: Outcome): void {
      if (isOver) return;
      isOver = true;
      if (outcome.redirect === undefined) finish(outcome);
      else if (cancels.length < maxRequests) send(outcome.redirect);
      else finish({ problem: `stopped after ${maxRequests} redirects` });
    }
    const target = { host: site.host, name, port: action.port };
    cancels.push(exchange(target, httpRequest(action, name, site.isHook), channel, onOutcome));
  }
  send(first);
  return () => {
    for (const cancel of cancels) cancel();
  };
}

/** Without a request, opening the connection is the success. After a response, the server gets the time until the timeout to close it. */
function exchange(
  { host, name, port }: Target,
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
  const connection = host.tcp.connect(destination.node, destination.port, end, undefined, destination);
  return () => {
    channel.release();
    connection.close();
  };
}
