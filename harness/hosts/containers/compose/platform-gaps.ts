/** Lists what Docker would not bring back, although a run does: a service without a restart policy, and data in an anonymous volume. */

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
function policyGaps(specs: readonly Pick<ServiceSpec, "name" | "service">[]): string[] {
  const other = specs.find(({ service }) => restartPolicyOf(service).after !== "no exit");
  if (other === undefined) return [];
  const lacking = specs.filter(({ service }) => (service.restart ?? service.deploy?.restart_policy?.condition) === undefined);
  return lacking.map(
    ({ name }) =>
      `the missing restart policy of ${name}, because Docker would leave it down after a crash or a reboot, unlike ${other.name}; give it \`restart: unless-stopped\``,
  );
}

function volumeGaps({ spec, disk, image }: Lasting): string[] {
  const anonymous = spec.mounts.filter(({ isVolume, source }) => isVolume === true && source === undefined);
  if (anonymous.length === 0) return [];
  const files = new Files(disk, "/", () => 0, image, { guest: "viewer" });
  const isMountPoint = (path: string): boolean => spec.mounts.some(({ target }) => target === path);
  return anonymous
    .filter(({ target }) => hasWrittenFiles(files, target, isMountPoint))
    .map(
      ({ target }) =>
        `the loss of ${spec.name}'s data in the anonymous volume ${target}, which would be empty after \`docker compose down\` and \`up\`; mount a named volume there`,
    );
}

export function platformGaps(containers: readonly Lasting[]): string[] {
  // A role with `image` is from no compose file, and a container with test commands is part of the test.
  const own = containers.filter(({ spec }) => spec.names !== undefined && !spec.hasCommands);
  return [...policyGaps(own.map(({ spec }) => spec)), ...own.flatMap(volumeGaps)];
}
