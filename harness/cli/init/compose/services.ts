/** Describes the services of a compose file as the built-in clients need them for their suggestions. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { restartPolicyOf } from "../../../hosts/containers/compose/restart-policy.ts";
import type { ImageSettings } from "../../../hosts/images/archive.ts";
import type { Service as ComposeService, Project } from "../../../hosts/images/compose/model.ts";
import { imageNameOf } from "../../../hosts/images/compose/topology.ts";
import { environmentOf } from "../stores/environment.ts";
import { isFile } from "../stores/paths.ts";
import type { Check, DescribedService } from "../stores/stack.ts";

/** Larger files and folders hold data or code, and no configuration. */
const maxFileBytes = 256 * 1024;
const maxFolderEntries = 20;

function textsAt(path: string, target: string, isTop = true): [target: string, text: string][] {
  try {
    const status = statSync(path);
    if (status.isFile()) return status.size > maxFileBytes ? [] : [[target, readFileSync(path, "utf8")]];
    const names = isTop && status.isDirectory() ? readdirSync(path) : [];
    return names.length > maxFolderEntries
      ? []
      : names.flatMap((name) => textsAt(join(path, name), posix.join(target, name), false));
  } catch {
    // A run reports the mounts that are missing or unreadable.
    return [];
  }
}

function filesOf(service: ComposeService, project: Project): Record<string, string> {
  const mounted = service.volumes.flatMap(({ type, source, target }) => (type === "bind" ? textsAt(source!, target) : []));
  const granted = (["configs", "secrets"] as const).flatMap((kind) =>
    service[kind].flatMap(({ source, target: written = source }): [string, string][] => {
      const { file, content = "" } = project[kind][source] ?? {};
      const target = posix.resolve(kind === "secrets" ? "/run/secrets" : "/", written);
      return file === undefined ? [[target, content]] : textsAt(file, target);
    }),
  );
  return Object.fromEntries([...mounted, ...granted]);
}

/** Returns the contents of the secrets that are files. */
export function secretFilesOf({ secrets }: Project): Record<string, string> {
  const texts = Object.entries(secrets).flatMap(([name, { file }]) => (file === undefined ? [] : textsAt(file, name)));
  return Object.fromEntries(texts);
}

/** The sockets that it mounts, such as that of the engine. They need not exist on this computer. */
export const socketsOf = ({ volumes }: ComposeService): string[] =>
  volumes.flatMap(({ type, source }) => (type === "bind" && source!.endsWith(".sock") ? source! : []));

function hasVolume({ volumes }: ComposeService): boolean {
  const isWritable = ({ type, source, read_only }: ComposeService["volumes"][number]): boolean =>
    !read_only && (type === "volume" || (type === "bind" && !isFile(source!) && !source!.endsWith(".sock")));
  return volumes.some(isWritable);
}

function portsOf(service: ComposeService, image: ImageSettings): number[] {
  const { ports = [], expose = [] } = service as { readonly ports?: { readonly target: number }[]; readonly expose?: string[] };
  const all = [...ports.map(({ target }) => target), ...expose, ...Object.keys(image.ExposedPorts ?? {})];
  return [...new Set(all.map((port) => Number.parseInt(String(port), 10)))];
}

function checksOf({ healthcheck }: ComposeService, image: ImageSettings): Check[] {
  const tests = [
    ["health check", healthcheck?.test],
    ["HEALTHCHECK in the image", image.Healthcheck?.Test],
  ] as const;
  return tests.flatMap(([title, test]) => (test?.length ? { title, command: test.slice(1).join(" ") } : [])).slice(0, 1);
}

/** `images`: by name, those that were found. */
export function describeServices(project: Project, images: ReadonlyMap<string, ImageSettings>): DescribedService[] {
  const all = Object.entries(project.services);
  const isAwaited = (name: string): boolean =>
    all.some(([, other]) => other.depends_on[name]?.condition === "service_completed_successfully");
  return all.flatMap(([name, service]): DescribedService[] => {
    const found = images.get(imageNameOf(project, name));
    const image = found ?? {};
    const files = filesOf(service, project);
    const command = service.command ?? (service.entrypoint?.length ? [] : image.Cmd) ?? [];
    const aliases = Object.values(service.networks).flatMap((network) =>
      [network?.aliases ?? [], network?.ipv4_address ?? []].flat(),
    );
    return [
      {
        name,
        // The name of a built image begins with that of the project, which says nothing about this service.
        image: service.image ?? name,
        command: [...(service.entrypoint ?? image.Entrypoint ?? []), ...command],
        env: environmentOf(image, service.environment, files),
        ports: portsOf(service, image),
        files,
        needs: [...Object.keys(service.depends_on), ...(service.links ?? []).map((link) => link.split(":")[0]!)],
        hostnames: [name, service.hostname ?? [], service.container_name ?? [], aliases].flat(),
        isJob: isAwaited(name) || (/^(?:always|unless-stopped)$/.test(service.restart ?? "") ? false : undefined),
        hasVolume: hasVolume(service),
        hasImageVolume: found === undefined || Object.keys(found.Volumes ?? {}).length > 0,
        hasRestartPolicy: restartPolicyOf(service).after === "any exit",
        checks: checksOf(service, image),
        isUnfit: socketsOf(service).length > 0,
      },
    ];
  });
}
