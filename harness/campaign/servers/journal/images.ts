/** Compares the container images of two machines or commands. Runs with different images must not be added up. */

import type { UsedImage } from "../../../scenario/user-files.ts";

/** A shard, a worker or a command, and the images that it has. */
export interface ImageHolder {
  /** Such as "the worker". */
  readonly who: string;
  readonly images: readonly UsedImage[] | undefined;
}

/** As `docker images` shows it. */
const shortId = ({ digest }: UsedImage): string => digest.replace(/^sha256:/, "").slice(0, 12);

const unique = (texts: readonly string[]): string[] => [...new Set(texts)];

/** "redis:7 (3f1a0c9b2d4e), nginx:1 (...)" */
export function listImages(images: readonly UsedImage[]): string {
  return unique(images.map((image) => `${image.name} (${shortId(image)})`)).join(", ");
}

/** How to get these images from the one who has them, as an instruction. */
export function describeTransfer(images: readonly UsedImage[], from: string): string {
  const archives = unique(images.flatMap((image) => image.archives));
  const names = unique(images.flatMap(({ name, archives }) => (archives.length === 0 ? name : [])));
  return [
    ...(archives.length === 0
      ? []
      : [`copy the archive${archives.length === 1 ? "" : "s"} ${archives.join(" and ")} from ${from}`]),
    ...(names.length === 0
      ? []
      : [
          `run \`docker save -o images.tar ${names.join(" ")}\` on ${from}, and \`docker load -i images.tar\` on the other machine`,
        ]),
  ].join(", and ");
}

/** Those of `images` that `others` lacks, or has with another digest. */
function without(images: readonly UsedImage[] = [], others: readonly UsedImage[] = []): UsedImage[] {
  return images.filter(({ name, digest }) => !others.some((other) => other.name === name && other.digest === digest));
}

/** The images of `source` that `target` does not have, as a clause. Undefined if it has all. */
export function describeImageChanges(source: ImageHolder, target: ImageHolder): string | undefined {
  const unwanted = without(target.images, source.images);
  const problems = without(source.images, target.images).map((image) => {
    const other = unwanted.find(({ name }) => name === image.name);
    return other === undefined
      ? `${target.who} lacks the image ${listImages([image])}`
      : `the image ${image.name} differs: ${source.who} has ${shortId(image)}, and ${target.who} has ${shortId(other)}`;
  });
  return problems.length === 0 ? undefined : unique(problems).join("; ");
}

/** The same, followed by how to get them. */
export function findImageMismatch(source: ImageHolder, target: ImageHolder): string | undefined {
  const changes = describeImageChanges(source, target);
  return changes && `${changes}; ${describeTransfer(without(source.images, target.images), source.who)}`;
}
