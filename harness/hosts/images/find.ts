/** Finds images by name, in archives or in the local Docker or Podman, and unpacks them. Nothing is pulled or built. */

import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { join, relative } from "node:path";
import { readEntry, writeEntry } from "../common/cache.ts";
import { type Archive, type ListedImage, listImages } from "./archive.ts";
import { type EngineProblem, engineProblemOf } from "./engine-problems.ts";
import { ImageError, NotInstalledError, quoted } from "./error.ts";
import { indexFolder, isUnpacked, removeUnused, unpack, withDraft } from "./store.ts";

const platform = "linux/amd64";
const engines = ["docker", "podman"];
const timeoutsMs = { inspect: 60_000, save: 1_800_000 };

export interface WantedImage {
  readonly name: string;
  /** Such as "the service db". */
  readonly whose: string;
  /** The command that would give it to the engine. */
  readonly remedy: string;
  /** A sentence on how to do without it. */
  readonly alternative?: string;
}

const withAlternative = (message: string, { alternative }: WantedImage): string =>
  alternative === undefined ? message : `${message}. ${alternative}`;

/** "redis" and "docker.io/library/redis:latest" are one image. Podman puts "localhost/" before those that it has built. */
function normalized(name: string): string {
  if (name.includes("@")) return name.slice(name.indexOf("@") + 1);
  const short = name.replace(/^(?:(?:index\.)?docker\.io|localhost)\//, "").replace(/^library\//, "");
  return /:[^/]+$/.test(short) ? short : `${short}:latest`;
}

const isNamed = ({ names, digest }: ListedImage, name: string): boolean =>
  [digest, ...names.map(normalized)].includes(normalized(name));

/** Whether an image from an archive was found by its tag, because the archive does not record the digest that `name` pins. */
export const isUnverified = (image: ListedImage, name: string): boolean => !isNamed(image, name);

/** `docker save` and `podman save` may drop the digest of the registry, so name:tag@digest is also looked up by its tag. */
function candidatesFor(name: string, all: readonly ListedImage[]): ListedImage[] {
  const exact = all.filter((image) => isNamed(image, name));
  const tagged = /^(.*:[^/:]+)@/.exec(name)?.[1];
  return exact.length > 0 || tagged === undefined ? exact : all.filter((image) => isNamed(image, tagged));
}

function forThisPlatform({ name, whose }: WantedImage, candidates: readonly ListedImage[]): ListedImage {
  const fitting = candidates.filter((one) => one.platform === platform);
  if (fitting.length === 0)
    throw new ImageError(
      `the image ${name} of ${whose} is for ${quoted(candidates[0]!.platform)}, and only ${platform} is simulated; pull or build it with --platform ${platform}`,
    );
  if (fitting.some(({ digest }) => digest !== fitting[0]!.digest))
    throw new ImageError(`\`images\` has different images with the name ${name}; list only one of them`);
  return fitting[0]!;
}

async function listingOf(archive: Archive): Promise<ListedImage[]> {
  const status = statSync(archive.path, { throwIfNoEntry: false });
  if (status?.isDirectory()) return listImages(archive);
  if (!status?.isFile())
    throw new ImageError(`\`images\` lists ${archive.name}, and there is no such file; write it with \`docker save -o\``);
  const key = ["archive", archive.path, status.size, status.mtimeMs, status.ctimeMs, status.ino];
  const known = readEntry(indexFolder(), key) as ListedImage[] | undefined;
  if (known !== undefined) return known;
  const images = await listImages(archive);
  writeEntry(indexFolder(), key, images);
  return images;
}

async function fromArchives(wanted: readonly WantedImage[], paths: readonly string[]): Promise<ListedImage[]> {
  const listings = new Map<Archive, ListedImage[]>();
  for (const path of paths) {
    const archive = { path, name: relative(process.cwd(), path) || "." };
    listings.set(archive, await listingOf(archive));
  }
  const all = [...listings.values()].flat();
  const found = wanted.map((one) => {
    const candidates = candidatesFor(one.name, all);
    if (candidates.length > 0) return forThisPlatform(one, candidates);
    const tags = new Set(all.flatMap(({ names }) => names).filter((name) => !name.startsWith("sha256:")));
    const remedy = one.name.includes("@") ? "pin it as name:tag@digest, and save it as name:tag" : "save it under that name";
    const present = [...tags].map(quoted).join(", ") || "only images without a name";
    const message = `expected the image ${one.name} of ${one.whose} in \`images\`, found ${present}; ${remedy}`;
    throw new ImageError(withAlternative(message, one));
  });
  let hasGrown = false;
  for (const [archive, images] of listings) {
    const own = images.filter((image) => found.includes(image));
    if (await unpack(archive, own)) hasGrown = true;
  }
  if (hasGrown) removeUnused();
  return found;
}

async function save(engine: string, id: string, wanted: WantedImage): Promise<ListedImage> {
  const known = readEntry(indexFolder(), ["engine", id]) as ListedImage | undefined;
  if (known !== undefined && isUnpacked(known)) return known;
  return withDraft(async (folder) => {
    const archive = { path: join(folder, "image.tar"), name: `\`${engine} save ${wanted.name}\`` };
    const saved = spawnSync(engine, ["save", "-o", archive.path, id], { encoding: "utf8", timeout: timeoutsMs.save });
    if (saved.status !== 0) throw new ImageError(`${archive.name} has failed: ${saved.error?.message ?? saved.stderr.trim()}`);
    const image = forThisPlatform(wanted, await listImages(archive));
    await unpack(archive, [image]);
    writeEntry(indexFolder(), ["engine", id], image);
    removeUnused();
    return image;
  });
}

async function fromEngine(wanted: WantedImage): Promise<ListedImage> {
  const problems: EngineProblem[] = [];
  for (const engine of engines) {
    const args = ["image", "inspect", "--format", "{{.Id}}", wanted.name];
    const { status, stdout, stderr, error } = spawnSync(engine, args, { encoding: "utf8", timeout: timeoutsMs.inspect });
    if (status === 0 && /^(?:sha256:)?[0-9a-f]{64}$/.test(stdout.trim())) return save(engine, stdout.trim(), wanted);
    if (Object(error).code === "ENOENT") continue;
    problems.push(engineProblemOf(engine, (error?.message ?? stderr).trim() || `exit status ${status}`));
  }
  const image = `the image ${wanted.name} of ${wanted.whose}`;
  const archives = "list an archive of `docker save` or an OCI layout under `images`";
  if (problems.length === 0)
    throw new NotInstalledError(
      withAlternative(`${image} was not found, as neither Docker nor Podman is installed; ${archives}`, wanted),
    );
  // The first engine is the one that a pull would use.
  const { engine, advice } = problems[0]!;
  const subject = advice === undefined ? `${image} was not found` : `${engine} could not look for ${image}`;
  const quotes = problems.map((one) => `${one.engine}: ${one.quote}`).join("; ");
  const remedy = advice ?? `run \`${wanted.remedy}\``;
  const message = withAlternative(`${subject} (${quotes}); ${remedy}, or ${archives}`, wanted);
  throw problems.every(({ isMissing }) => isMissing) ? new NotInstalledError(message) : new ImageError(message);
}

/** The unpacked images, in the order of `wanted`. No engine is asked if there are `archives`. @throws ImageError */
export async function findImages(wanted: readonly WantedImage[], archives: readonly string[]): Promise<ListedImage[]> {
  const odd = wanted.find(({ name }) => !/^\w[\w.:/@+-]*$/.test(name));
  if (odd !== undefined) throw new ImageError(`expected the name of an image for ${odd.whose}, found ${quoted(odd.name)}`);
  if (archives.length > 0) return fromArchives(wanted, archives);
  const found = new Map<string, ListedImage>();
  for (const one of wanted) if (!found.has(one.name)) found.set(one.name, await fromEngine(one));
  return wanted.map(({ name }) => found.get(name)!);
}
