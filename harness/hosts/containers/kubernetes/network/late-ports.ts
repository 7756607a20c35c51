/**
 * Finds the ports of Services on which a pod listens only after it has become ready. Computation takes almost no virtual time, so even a
 * slow program would listen before its first connection arrives. Its system calls give an estimate of how long it really takes.
 */

import { workPerCallUs } from "../../../apps/executables/launch.ts";
import { recordObservation } from "../../../machine/observed.ts";
import type { ProcessHost } from "../../../machine/process.ts";
import type { RunView } from "../../common/platform.ts";
import type { ClusterNetwork } from "./cluster-network.ts";

/** The estimate has this limit, because a busy wait makes any number of calls. In µs. */
const maxWorkUs = 10_000_000;

/** One instance watches one pod. */
export class LatePorts {
  private readonly host: ProcessHost;
  private readonly network: ClusterNetwork;
  private readonly view: RunView;
  /** The ports on which the pod has not listened since it became ready. */
  private awaited = new Set<number>();
  private readySinceUs = 0;
  private calls = 0;

  constructor(host: ProcessHost, network: ClusterNetwork, view: RunView) {
    this.host = host;
    this.network = network;
    this.view = view;
  }

  onReadiness(isReady: boolean): void {
    const { id, tcp } = this.host;
    const ports = isReady ? this.network.targetPortsOf(id) : [];
    this.awaited = new Set(ports.filter((port) => !tcp.listens(port)));
    this.readySinceUs = this.view.nowUs();
    this.calls = 0;
  }

  /** Call it after each system call of the pod's containers. */
  onCall(name: string): void {
    this.calls++;
    if (name !== "listen") return;
    for (const port of this.awaited) if (this.host.tcp.listens(port)) this.onListen(port);
  }

  private onListen(port: number): void {
    const { host, network, view } = this;
    this.awaited.delete(port);
    const problem = `became ready before listening on port ${port}, so a new pod may refuse connections`;
    recordObservation("platform-advice", `${host.id} ${problem}; add a readiness probe for that port`, { item: host.id });
    // The first start is no disruption, and must fail no request.
    if (view.isCalm()) return;
    const workUs = Math.min(maxWorkUs, this.calls * workPerCallUs);
    network.refuseUntil(host.address(host.id), port, this.readySinceUs + workUs);
  }
}
