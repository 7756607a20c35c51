/** Finds the images of a platform's containers, for the description of an app. */

import { relative } from "node:path";
import type { Observation } from "../../../observations/observation.ts";
import type { PlatformSettings } from "../../../scenario/servers/platform.ts";
import type { UsedImage } from "../../../scenario/user-files.ts";
import type { System } from "../../../worlds/world.ts";
import type { HostedApp, HostedNativeRole } from "../../apps/hosted-app.ts";
import type { ListedImage } from "../../images/archive.ts";
import { findImages, isUnverified, type WantedImage } from "../../images/find.ts";

export interface PreparedContainers {
  readonly platform?: HostedApp["platform"];
  /** Those of the platform, also if the app will not run. */
  readonly settings?: PlatformSettings;
  readonly roles: readonly HostedNativeRole[];
  readonly notes: readonly string[];
  readonly observations?: readonly Observation[];
  readonly usedImages?: readonly UsedImage[];
  /** Set if the settings have `install`, and an image or the program that reads them is missing. */
  readonly unavailable?: System["unavailable"];
}

/** The fields that all roles of containers have. */
export const containerRole = { isContainer: true, directory: "/", files: "", secretFiles: [] } as const;

/** The images in the order of `wanted`, without what depends on the archive that they came from. @throws ImageError */
export async function portableImages(
  wanted: readonly WantedImage[],
  archives: readonly string[],
  mask = (text: string): string => text,
): Promise<{ readonly images: ListedImage[]; readonly observations: Observation[]; readonly usedImages: UsedImage[] }> {
  const found = await findImages(wanted, archives);
  const unverified = wanted.flatMap(({ name }, i) => (archives.length > 0 && isUnverified(found[i]!, name) ? name : []));
  const shown = archives.map((path) => relative(process.cwd(), path) || ".");
  return {
    usedImages: wanted.map(({ name }, i) => ({ name: mask(name), digest: found[i]!.digest, archives: shown })),
    images: found.map((image) => ({ ...image, names: [], layers: image.layers.map(({ digest }) => ({ digest, member: "" })) })),
    observations: [...new Set(unverified)].map((name) => ({
      code: "platform-difference",
      text: `the image ${name} was found by its tag and may be another image, since \`images\` does not record that digest`,
    })),
  };
}
