/** What `init` knows about a compose file or about manifests. Everything else in this folder serves both. */

import type { Service } from "../../../hosts/clients/client.ts";
import type { ImageSettings } from "../../../hosts/images/archive.ts";
import type { WantedImage } from "../../../hosts/images/find.ts";
import type { Variables } from "../../../text/secrets.ts";

/** A request with which the platform checks a container. */
export interface HttpCheck {
  /** "readiness probe". */
  readonly title: string;
  readonly port: number;
  readonly path: string;
  readonly isSecure: boolean;
  readonly hostHeader?: string | undefined;
}

/** A probe or a health check. */
export type Check = HttpCheck | { readonly title: string; readonly command: string };

/** A host and a port that lead to a service. */
export interface Inlet extends Partial<Pick<HttpCheck, "path" | "isSecure" | "hostHeader">> {
  readonly service: string;
  readonly host: string;
  readonly port: number;
  /** The container listens on this port. */
  readonly targetPort: number;
  /** Compose publishes it as this port. */
  readonly outerPort?: number;
  readonly exposure: "route" | "published" | "internal" | "pod";
  /** It says what declares the inlet: "the Ingress shop". */
  readonly source?: string;
}

/** A service of a compose file, or a container of a workload. The containers of one workload have its name. */
export interface DescribedService extends Service {
  readonly files: Readonly<Record<string, string>>;
  /** The services that must start before it. */
  readonly needs: readonly string[];
  /** The names under which others reach it. */
  readonly hostnames: readonly string[];
  /** Whether it runs to an end. Undefined if its settings do not say. */
  readonly isJob?: boolean | undefined;
  /** Set for an init container, which is no server. */
  readonly isPreparation?: boolean;
  /** Whether it can write to a volume that outlasts its container. */
  readonly hasVolume?: boolean;
  /** Whether Docker starts it again after any exit, and so after a reboot. */
  readonly hasRestartPolicy?: boolean;
  /** Whether it cannot run here, as it mounts a socket. */
  readonly isUnfit?: boolean;
  /** Whether its image may declare a volume, which Compose passes on to a new container. */
  readonly hasImageVolume?: boolean;
  /** Whether it seems to serve HTTP and is no store, or is a job of such a service. */
  readonly isApplication?: boolean;
  /** The one for readiness comes first. */
  readonly checks?: readonly Check[];
  readonly portNames?: ReadonlyMap<number, string>;
}

/** A server that a client connects to. */
export interface Address {
  readonly name: string;
  readonly port: number;
}

/** The part of a stack that a scenario runs. */
export interface Selection {
  /** The scenario's key `compose` or `kubernetes`. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly images: readonly WantedImage[];
  /** The commands that get those images. */
  readonly pull: readonly string[];
  /** What else it does without, or how to change it. */
  readonly notes: readonly string[];
  /** Why `run` would refuse it, and what to change. */
  readonly problem?: string | undefined;
}

export interface Stack {
  readonly platform: "compose" | "kubernetes";
  /** The folders in which an archive of images may be, and from which drivers are found. */
  readonly folders: readonly string[];
  readonly images: readonly WantedImage[];
  /** The variables that a connection string can use, in the order of preference. */
  readonly variables: readonly (readonly [name: string, value: string])[];
  /** Returns those that remain if only these services run. */
  variablesFor?(services: readonly string[]): Stack["variables"];
  /** The values that no scenario may contain. */
  readonly secrets: readonly Variables[];
  /** Further texts from which no password may be copied. */
  readonly privateSettings?: readonly Variables[];
  /** `images`: by name, those that were found. */
  describe(images: ReadonlyMap<string, ImageSettings>): DescribedService[];
  /** The services of each role that seedquake would form, and its nodes. */
  readonly roles: readonly { readonly name: string; readonly services: readonly string[]; readonly nodes: readonly string[] }[];
  inletsOf(services: readonly DescribedService[]): Inlet[];
  nodesOf(service: string): string[];
  /** The names of its images. */
  imagesOf(service: string): string[];
  /** The hosts by which a connection string names these services. */
  hostsOf(servers: readonly Address[]): Address[];
  /** `kept` and `unharmed`: the names of services. Paths count from `folder`. */
  select(kept: readonly string[], folder: string, unharmed: readonly string[]): Selection;
}

/** Many programs that have nothing in common use these. */
export const webPorts = [80, 443, 8080];

/** Whether one service's settings have a name of the other. */
export function mentions({ name, needs, command, env, files }: DescribedService, other: DescribedService): boolean {
  if (name === other.name) return false;
  const text = [...command, ...Object.values(env), ...Object.values(files)].join(" ");
  const words = text
    .replace(/(:\/\/[^\s/]+)\/(?!\/)/g, "$1 /")
    .replace(/\w+:\/\//g, " ")
    .split(/[^\w./-]+/);
  // A qualified name begins with that of a Service, or with that of a pod and then its Service.
  const labels = words.flatMap((word) => (/\.svc\b/.test(word) ? word.split(".", 2) : []));
  return needs.includes(other.name) || other.hostnames.some((one) => words.includes(one) || labels.includes(one));
}
