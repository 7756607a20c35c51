/** Lets clients poll less often as a start goes on. Their timers would be most of its events. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";

/** A pause lasts for this share of the wait so far. */
const share = 1 / 32;
const maxPauseMs = 500;

export interface WaitingClient {
  readonly id: NodeId;
  /** Has its process run `work` at the machine's next timer. */
  enqueue(work: () => void): void;
}

export class StartBackoff {
  private readonly cluster: Pick<Cluster, "nowUs" | "wake">;
  /** What ends the latest pause of each client. */
  private readonly pauses = new Map<WaitingClient, () => void>();
  private sinceUs = 0;

  constructor(cluster: StartBackoff["cluster"]) {
    this.cluster = cluster;
  }

  /** Resolves after `minMs` or longer, or at `reset`. `sleep` is a timer of the client's process. */
  pause(client: WaitingClient, minMs: number, sleep: (ms: number) => Promise<void>): Promise<void> {
    const waitedMs = (this.cluster.nowUs - this.sinceUs) / 1_000;
    const grownMs = Math.min(maxPauseMs, Math.floor(waitedMs * share));
    if (grownMs <= minMs) return sleep(minMs);
    return new Promise((resolve) => {
      this.pauses.set(client, resolve);
      void sleep(grownMs).then(resolve);
    });
  }

  /** Call it when all servers listen. A long pause would count as time that the cluster takes to form. */
  reset(): void {
    this.sinceUs = this.cluster.nowUs;
    for (const [client, end] of this.pauses) {
      client.enqueue(end);
      this.cluster.wake(client.id);
    }
    this.pauses.clear();
  }
}
