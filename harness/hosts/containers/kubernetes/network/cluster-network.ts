/** The addresses of one run on Kubernetes: those of pods, and the ClusterIPs, which kube-proxy leads to a pod for each connection. */

import type { NodeId } from "../../../../protocol.ts";
import { type Addressing, type Caller, type Destination, refusingPort } from "../../../machine/network/addressing.ts";
import { recordObservation } from "../../../machine/observed.ts";
import type { ProcessHost } from "../../../machine/process.ts";
import { recordLimit } from "../../../nodejs/diagnostics/limits.ts";
import { hashOfName } from "../../../syscalls/tree/volume.ts";
import { AddressTable } from "../../common/address-table.ts";
import type { RunView } from "../../common/platform.ts";
import { apiAddress, type Manifests, type Service } from "../manifests/model.ts";
import { ClusterDns, qualifiedNamesOf } from "./cluster-dns.ts";
import { type Endpoint, Endpoints } from "./endpoints.ts";

export class ClusterNetwork extends AddressTable {
  readonly endpoints: Endpoints;
  readonly dns: ClusterDns;
  private readonly manifests: Pick<Manifests, "services" | "workloads" | "namespace">;
  private readonly nowUs: () => number;
  /** By the address and port of a pod: see `refuseUntil`. */
  private readonly opensAtUs = new Map<string, number>();

  constructor(
    manifests: ClusterNetwork["manifests"],
    first: Addressing,
    view: Pick<RunView, "nowUs" | "draw" | "isCalm" | "stacks">,
  ) {
    super(first, view);
    this.manifests = manifests;
    this.nowUs = () => view.nowUs();
    this.endpoints = new Endpoints(view);
    this.dns = new ClusterDns(manifests, this.endpoints, view);
  }

  /** Clients look names up as a pod in the namespace of the release does. */
  lookUp(name: string): readonly string[] | undefined {
    const known = qualifiedNamesOf(name.toLowerCase(), this.manifests.namespace).find(
      (one) => this.dns.nodesOf(one) !== undefined,
    );
    return known === undefined ? undefined : this.dns.lookUp(known).flatMap((one) => (one.type === "A" ? one.address : []));
  }

  /** Gives the node the address of a further pod. Returns that of its present one, which stays in use. */
  addSuccessor(host: ProcessHost): string {
    const address = this.addAddress(host);
    host.tcp.retireListeners(address);
    this.endpoints.retire(host.id);
    return address;
  }

  removePredecessor(node: NodeId, address: string): void {
    this.releaseAddress(node, address);
    this.endpoints.publishFormer(node, undefined);
  }

  override route(from: Caller, address: string, port: number): Destination | "unreachable" | undefined {
    const refusal = { node: from.id, port: refusingPort, address };
    if (address === apiAddress) {
      this.onApiContact(from);
      return refusal;
    }
    // The name of a node leads to its old pod until the new one serves.
    const former = this.endpoints.formerOf(address);
    if (former !== undefined && this.endpoints.of(address)?.isServing !== true) return super.route(from, former.address, port);
    const service = this.manifests.services.find((one) => one.address === address);
    if (service === undefined) return super.route(from, address, port);
    // No rule matches another port, so its packets leave the cluster.
    if (!service.ports.some((one) => one.port === port && one.protocol === "TCP")) return { ...refusal, isLost: true };
    const targets = this.targetsOf(service, port);
    if (targets.length === 0) return refusal;
    const [endpoint, target] = targets[(service.isSticky ? hashOfName(from.id) : from.draw()) % targets.length]!;
    if (this.nowUs() < (this.opensAtUs.get(`${endpoint.address}:${target}`) ?? 0)) return refusal;
    const node = [...this.addresses].find(([, one]) => one === endpoint.address)?.[0] ?? endpoint.node;
    return super.route(from, endpoint.address, target) ?? { node, port: target, address: endpoint.address };
  }

  /** The pods that get connections to this port of a Service, each with its own port. */
  targetsOf(service: Service, port: number): (readonly [Endpoint, number])[] {
    const targets = service.ports.find((one) => one.port === port && one.protocol === "TCP")?.targets;
    return this.endpoints
      .usableOf(service)
      .flatMap((one) => (targets?.has(one.node) ? [[one, targets.get(one.node)!] as const] : []));
  }

  /** The TCP ports of a pod to which Services lead once it is ready. */
  targetPortsOf(node: NodeId): number[] {
    const ports = this.manifests.services.flatMap((service) => (service.publishesUnready ? [] : service.ports));
    return ports.flatMap(({ protocol, targets }) => (protocol === "TCP" ? (targets.get(node) ?? []) : []));
  }

  /** Until then, this port of a pod refuses the connections that come through a ClusterIP. Probes still reach it. */
  refuseUntil(address: string, port: number, untilUs: number): void {
    this.opensAtUs.set(`${address}:${port}`, untilUs);
  }

  private onApiContact({ id }: Caller): void {
    const problem = "has connected to the Kubernetes API, which is not simulated";
    recordObservation("kubernetes-api", `a pod ${problem}; the connection was refused`);
    recordLimit("the Kubernetes API", {
      matters: () => true,
      sentence: () => `${id} ${problem}; configure it to do without, for example with a static list of peers`,
    });
  }
}
