/** Describes the containers of manifests as the built-in clients need them for their suggestions. */

import { posix } from "node:path";
import type {
  Manifests,
  PodContainer,
  PodSpec,
  Service,
  Workload,
} from "../../../hosts/containers/kubernetes/manifests/model.ts";
import type { ImageSettings } from "../../../hosts/images/archive.ts";
import { environmentOf } from "../stores/environment.ts";
import type { Address, Check, DescribedService } from "../stores/stack.ts";

/** Its files are the simulation's own. */
const accountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

const servicesOf = ({ pods }: Workload, { services }: Manifests): Service[] =>
  services.filter((service) => pods.some(({ node }) => service.pods.includes(node)));

function filesOf({ mounts }: PodContainer, { volumes }: PodSpec): Record<string, string> {
  const own = mounts.filter(({ target }) => target !== accountFolder);
  const entries = own.flatMap(({ volume: name, target, subPath }) => {
    const volume = volumes.get(name)!;
    const all = volume.kind === "files" ? volume.files : [];
    const mounted = all.filter(({ path }) => subPath === "" || `${path}/`.startsWith(`${subPath}/`));
    return mounted.map(({ path, contents }) => [posix.join(target, path.slice(subPath.length)), contents.toString()]);
  });
  return Object.fromEntries(entries);
}

function checksOf({ readinessProbe, livenessProbe, startupProbe }: PodContainer): Check[] {
  const probes = { "readiness probe": readinessProbe, "liveness probe": livenessProbe, "startup probe": startupProbe };
  return Object.entries(probes).flatMap(([title, probe]): Check[] => {
    const action = probe?.action;
    if (action?.kind === "exec") return [{ title, command: action.argv.join(" ") }];
    if (action?.kind !== "http") return [];
    const { port, path, isSecure, headers } = action;
    return [{ title, port, path, isSecure, hostHeader: headers.find(([name]) => name.toLowerCase() === "host")?.[1] }];
  });
}

function describeWorkload(
  workload: Workload,
  manifests: Manifests,
  images: ReadonlyMap<string, ImageSettings>,
): DescribedService[] {
  const { name, kind, pods, after } = workload;
  const pod = pods[0]!;
  const own = servicesOf(workload, manifests);
  const hostnames = own.flatMap((service) => [service.name, `${service.name}.${service.namespace}`]);
  const targets = own.flatMap(({ ports }) => ports.flatMap((port) => port.targets.get(pod.node) ?? []));
  const targetNames = own.flatMap(({ ports }) => ports.map((port) => [port.targets.get(pod.node) ?? 0, port.name] as const));
  const identity = { name: pod.node, uid: "", address: "", hostAddress: "" };
  const isAlone = pod.containers.filter((one) => one.kind === "main").length === 1;
  return pod.containers.map((container) => {
    const image = images.get(container.image) ?? {};
    const { command, args, env } = container.invocationIn(identity);
    const files = filesOf(container, pod);
    const ports = [...new Set([...container.ports, ...(isAlone && container.kind === "main" ? targets : [])])];
    const named = [...targetNames, ...(container.portNames ?? [])].filter(([port, text]) => text !== "" && ports.includes(port));
    return {
      name,
      image: container.image,
      command: [...(command ?? image.Entrypoint ?? []), ...(args ?? (command ? [] : image.Cmd) ?? [])],
      env: environmentOf(image, env, files),
      ports,
      portNames: new Map(named),
      checks: checksOf(container),
      files,
      needs: kind === "Job" ? [] : after,
      hostnames: [...hostnames, ...pods.flatMap(({ node }) => hostnames.map((domain) => `${node}.${domain}`))],
      isJob: kind === "Job",
      isPreparation: container.kind === "init",
      hasVolume: [...pod.volumes.values()].some((volume) => volume.kind === "claim"),
    };
  });
}

/** `images`: by name, those that were found. */
export function describeWorkloads(manifests: Manifests, images: ReadonlyMap<string, ImageSettings>): DescribedService[] {
  return manifests.workloads.flatMap((workload) => describeWorkload(workload, manifests, images));
}

/**
 * The pods of a Deployment are alike, so its clients go through its ClusterIP. Other pods are named themselves, since a client must find
 * the primary among them: by a headless Service, by their workload, or one by one.
 */
export function hostsIn(manifests: Manifests, servers: readonly Address[]): Address[] {
  const workloads = servers.map(({ name }) => manifests.workloads.find((workload) => workload.name === name)!);
  const local = manifests.services.filter(({ namespace }) => namespace === manifests.namespace);
  return servers.flatMap(({ name, port }, i): Address[] => {
    const nodes = workloads[i]!.pods.map(({ node }) => node);
    const exact = local.filter(({ pods }) => pods.toSorted().join() === nodes.toSorted().join());
    const entries = exact.flatMap((service) => {
      const own = service.ports.find(({ targets }) => targets.get(nodes[0]!) === port);
      return service.address === undefined || own === undefined ? [] : { name: service.name, port: own.port };
    });
    if (servers.length === 1 && workloads[i]!.kind === "Deployment" && entries.length > 0) return entries.slice(0, 1);
    const headless = exact.find(({ address, externalName }) => (address ?? externalName) === undefined);
    if (headless !== undefined) return [{ name: headless.name, port }];
    return local.some((service) => service.name === name) ? nodes.map((node) => ({ name: node, port })) : [{ name, port }];
  });
}
