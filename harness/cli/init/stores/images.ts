/** Looks for the images of a stack, some of which may be missing. */

import type { ImageSettings } from "../../../hosts/images/archive.ts";
import { ImageError } from "../../../hosts/images/error.ts";
import { findImages, type WantedImage } from "../../../hosts/images/find.ts";

export interface FoundImages {
  /** By name. */
  readonly settings: ReadonlyMap<string, ImageSettings>;
  /** Why each of the others cannot be used. */
  readonly problems: ReadonlyMap<string, string>;
  /** Returns the problem of the first of these images that has one. It leaves out advice that it has already given. */
  explain(images: readonly WantedImage[]): string | undefined;
}

export async function lookForImages(wanted: readonly WantedImage[], archive: string | undefined): Promise<FoundImages> {
  const [settings, problems] = [new Map<string, ImageSettings>(), new Map<string, string>()];
  for (const { name, whose, remedy } of wanted) {
    if (settings.has(name) || problems.has(name)) continue;
    try {
      const [found] = await findImages([{ name, whose, remedy }], archive === undefined ? [] : [archive]);
      settings.set(name, found!.settings);
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      problems.set(name, error.message);
    }
  }
  const given = new Set<string>();
  const explain = (images: readonly WantedImage[]): string | undefined => {
    const image = images.find(({ name }) => problems.has(name));
    if (image === undefined) return undefined;
    const problem = problems.get(image.name)!;
    const advice = problem.split("; ").at(-1)!;
    if (given.has(advice)) return `the image ${image.name}, as above`;
    given.add(advice);
    return problem;
  };
  return { settings, problems, explain };
}
