/**
 * Stands for the ClusterIP that `connect` names. Clients address servers by their nodes, so the Service gets a node of its own, which passes
 * each connection on to the pod that kube-proxy would choose.
 */

import type { Connection, SocketEnd } from "../../../machine/network/tcp.ts";
import type { Process, ProcessHost } from "../../../machine/process.ts";
import type { Service } from "../manifests/model.ts";
import type { ClusterNetwork } from "./cluster-network.ts";

/** Passes on what one side of a connection does. */
function forwardTo(other: () => Connection, onEnd: () => void): SocketEnd {
  return {
    connected() {},
    data: (bytes) => void other().write(bytes),
    ended() {
      other().finish();
      onEnd();
    },
    failed(code) {
      // A peer that has fallen silent sends no reset.
      if (code !== "ETIMEDOUT") other().reset();
    },
    drained() {},
  };
}

export class ServiceProxy implements Process {
  readonly env = {};
  readonly isProxy = true;
  readonly hasListened = true;
  readonly nextMs = undefined;
  isDead = false;
  private readonly host: ProcessHost;
  private readonly service: Service;
  private readonly network: ClusterNetwork;

  constructor(host: ProcessHost, service: Service, network: ClusterNetwork) {
    this.host = host;
    this.service = service;
    this.network = network;
  }

  start(): void {
    const { name } = this.service;
    this.host.ctx.logEvent(`stands for the Service ${name}`, { kind: "service", name });
    for (const { port, protocol } of this.service.ports) {
      if (protocol !== "TCP") continue;
      this.host.tcp.listen(port, {
        admit: () => (this.network.targetsOf(this.service, port).length > 0 ? "accept" : "refuse"),
        accept: (connection) => this.accept(connection, port),
      });
    }
  }

  private accept(front: Connection, port: number): void {
    const { host, network, service } = this;
    const destination = network.route({ id: front.peer, draw: () => host.draw() }, service.address!, port);
    if (typeof destination !== "object" || destination.node === front.peer) {
      front.reset();
      return;
    }
    let openSides = 2;
    const onEnd = (): void => {
      if (--openSides > 0) return;
      front.close();
      back.close();
    };
    const toFront = forwardTo(() => front, onEnd);
    const connected = (): void => {
      front.end = forwardTo(() => back, onEnd);
      front.resume();
    };
    front.pause();
    const back = host.tcp.connect(destination.node, destination.port, { ...toFront, connected }, undefined, destination);
  }

  deliver(work: () => void): void {
    work();
  }

  runDue(): boolean {
    return false;
  }

  terminate(): boolean {
    return false;
  }

  kill(): void {
    this.isDead = true;
  }
}
