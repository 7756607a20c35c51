/** Whether a server is ready again after a restart: it listens as it did before, and the app's `ready` succeeds for it. */

import type { NodeId } from "../../../protocol.ts";
import type { App, Asked } from "../../common/define.ts";
import type { Process } from "../../machine/process.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";

const askEveryMs = 50;

interface Watched {
  /** Whether clients use it, so that `ready` applies to it. */
  readonly isAsked: boolean;
  isFinished(): boolean;
  /** See `isUp` of Machine. */
  isUp(): boolean;
}

export class Restarts {
  readonly servers = new Map<NodeId, Watched>();
  private readonly processes = new Map<NodeId, Process[]>();
  /** The processes for which `ready` was called, and whether it has succeeded. */
  private readonly confirmed = new Map<Process, boolean>();
  private readonly due: (readonly [NodeId, Process])[] = [];

  started(node: NodeId, proc: Process): void {
    this.processes.set(node, [...(this.processes.get(node) ?? []), proc]);
  }

  hasRestarted(node: NodeId): boolean {
    return (this.processes.get(node)?.length ?? 0) > 1;
  }

  /** `wakeClient`: given if the app has `ready`. It must lead to a call of `confirm`. */
  isReady(node: NodeId, wakeClient?: () => void): boolean {
    const server = this.servers.get(node);
    if (server === undefined || server.isFinished()) return true;
    const all = this.processes.get(node) ?? [];
    const proc = all.at(-1);
    if (proc === undefined || proc.isDead) return false;
    // A controller knows only what the probes say.
    if (proc.containers !== undefined) return proc.containers.isReady;
    if (!proc.hasListened) return !all.some(({ hasListened }) => hasListened);
    if (!server.isAsked) return true;
    if (wakeClient === undefined) return server.isUp();
    if (all.length === 1) return true;
    if (!this.confirmed.has(proc)) {
      this.confirmed.set(proc, false);
      this.due.push([node, proc]);
      wakeClient();
    }
    return this.confirmed.get(proc)!;
  }

  get hasWork(): boolean {
    return this.due.length > 0;
  }

  /** Polls `ready` in a client's process. The restarted server is the first of `servers`. */
  confirm(client: AppProcess, app: App, asked: Omit<Asked, "signal" | "session">, timeoutMs: number): void {
    const sinceMs = client.host.elapsed();
    const poll = async (node: NodeId, server: Process): Promise<void> => {
      const controller = new AbortController();
      const timer = client.after(timeoutMs, () => controller.abort());
      const own = { servers: [...new Set([node, ...asked.servers])], sqlIdleMs: client.host.elapsed() - sinceMs };
      const result = await (async () => app.ready!({ ...asked, ...own, signal: controller.signal }))().catch(() => false);
      timer.cancel();
      if (result !== false) this.confirmed.set(server, true);
      else if (!server.isDead) client.after(askEveryMs, () => void poll(node, server));
    };
    for (const [node, server] of this.due.splice(0)) void poll(node, server);
  }
}
