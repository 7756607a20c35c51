/** Warns of what Docker would not bring back, although a run does: a service without a restart policy, and data in an anonymous volume. */

import type { Disk } from "../../../protocol.ts";
import { Files } from "../../machine/disk/files.ts";
import type { Image } from "../../machine/disk/image.ts";
import { hasWrittenFiles } from "../common/lost-files.ts";
import { restartPolicyOf } from "./restart-policy.ts";
import type { ServiceSpec } from "./spec.ts";

/** A container that is no job, with its disk. */
interface Lasting {
  readonly spec: ServiceSpec;
  readonly disk: Disk;
  readonly image: Image;
}

/** A file without any policy is meant to be started by hand, and `restart: "no"` is a decision. */
export function policyWarnings(specs: readonly Pick<ServiceSpec, "name" | "service">[]): string[] {
  const other = specs.find(({ service }) => restartPolicyOf(service).after !== "no exit");
  if (other === undefined) return [];
  const lacking = specs.filter(({ service }) => (service.restart ?? service.deploy?.restart_policy?.condition) === undefined);
  return lacking.map(
    ({ name }) =>
      `${name} has no restart policy, although ${other.name} has one, so Docker would leave it down after a crash or a reboot; give it \`restart: unless-stopped\``,
  );
}

function volumeWarnings({ spec, disk, image }: Lasting): string[] {
  const anonymous = spec.mounts.filter(({ isVolume, source }) => isVolume === true && source === undefined);
  if (anonymous.length === 0) return [];
  const files = new Files(disk, "/", () => 0, image, { guest: "viewer" });
  const isMountPoint = (path: string): boolean => spec.mounts.some(({ target }) => target === path);
  return anonymous
    .filter(({ target }) => hasWrittenFiles(files, target, isMountPoint))
    .map(
      ({ target }) =>
        `${spec.name} has data in the anonymous volume ${target}, which would be empty after \`docker compose down\` and \`up\`; mount a named volume there`,
    );
}

export function platformWarnings(containers: readonly Lasting[]): string[] {
  // A role with `image` is from no compose file, and a container with test commands is part of the test.
  const own = containers.filter(({ spec }) => spec.names !== undefined && !spec.hasCommands);
  return [...policyWarnings(own.map(({ spec }) => spec)), ...own.flatMap(volumeWarnings)];
}
