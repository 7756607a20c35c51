/** Finds the images of a platform's containers, for the description of an app. */

import type { PlatformSettings } from "../../../scenario/values/platform.ts";
import { warning } from "../../../text/notes.ts";
import type { System } from "../../../worlds/world.ts";
import type { ListedImage } from "../../images/archive.ts";
import { findImages, isUnverified, type WantedImage } from "../../images/find.ts";
import type { HostedApp, HostedNativeRole } from "../hosted-app.ts";

export interface PreparedContainers {
  readonly platform?: HostedApp["platform"];
  /** Those of the platform, also if the app will not run. */
  readonly settings?: PlatformSettings;
  readonly roles: readonly HostedNativeRole[];
  readonly notes: readonly string[];
  /** Set if the settings have `install`, and an image or the program that reads them is missing. */
  readonly unavailable?: System["unavailable"];
}

/** The fields that all roles of containers have. */
export const containerRole = { isContainer: true, directory: "/", files: "", secretFiles: [] } as const;

/** The images in the order of `wanted`, without what depends on the archive that they came from. @throws ImageError */
export async function portableImages(
  wanted: readonly WantedImage[],
  archives: readonly string[],
): Promise<{ readonly images: ListedImage[]; readonly notes: string[] }> {
  const found = await findImages(wanted, archives);
  const unverified = wanted.flatMap(({ name }, i) => (archives.length > 0 && isUnverified(found[i]!, name) ? name : []));
  return {
    images: found.map((image) => ({ ...image, names: [], layers: image.layers.map(({ digest }) => ({ digest, member: "" })) })),
    notes: [...new Set(unverified)].map((name) =>
      warning(`the image ${name} was found by its tag and may be another image, since \`images\` does not record that digest`),
    ),
  };
}
