/** Lists the images in an archive of `docker save` or in an OCI layout, which may be a folder or a tar file. */

import { createHash } from "node:crypto";
import { createReadStream, existsSync, lstatSync, readdirSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { join, posix, sep } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { z } from "zod";
import { ImageError, quoted } from "./error.ts";
import { Budget, type Chunks, readTar } from "./tar.ts";

const digest = z.string().regex(/^sha256:[0-9a-f]{64}$/);
const texts = z.array(z.string()).nullish();
const number = z.number().nullish();

const settingsSchema = z.object({
  User: z.string().nullish(),
  Env: texts,
  Entrypoint: texts,
  Cmd: texts,
  WorkingDir: z.string().nullish(),
  StopSignal: z.string().nullish(),
  Volumes: z.record(z.string(), z.unknown()).nullish(),
  ExposedPorts: z.record(z.string(), z.unknown()).nullish(),
  /** Its times are in ns. */
  Healthcheck: z
    .object({ Test: texts, Interval: number, Timeout: number, StartPeriod: number, StartInterval: number, Retries: number })
    .nullish(),
});
const configSchema = z.object({
  os: z.string(),
  architecture: z.string(),
  config: settingsSchema.nullish(),
  rootfs: z.object({ diff_ids: z.array(digest).nullish() }),
});
const savedSchema = z.array(z.object({ Config: z.string(), RepoTags: texts, Layers: texts }));
const descriptor = z.object({
  digest,
  annotations: z.record(z.string(), z.string()).nullish(),
  platform: z.object({ os: z.string().nullish(), architecture: z.string().nullish() }).nullish(),
});
const indexSchema = z.object({ manifests: z.array(descriptor) });
const manifestSchema = z.object({ config: descriptor, layers: z.array(descriptor).nullish() });

export type ImageSettings = z.infer<typeof settingsSchema>;

export interface ListedImage {
  /** The digest of its configuration, which covers its layers and does not depend on their compression. */
  readonly digest: string;
  /** Its tags, and the digests of the manifests that lead to it. */
  readonly names: readonly string[];
  /** Such as "linux/amd64". */
  readonly platform: string;
  readonly settings: ImageSettings;
  /** From the lowest. `digest` is that of the decompressed layer. */
  readonly layers: readonly { readonly member: string; readonly digest: string }[];
}

export interface Archive {
  readonly path: string;
  /** Names it in messages. */
  readonly name: string;
}

interface Member {
  readonly name: string;
  readonly size: number;
  /** The member that a link stands for. */
  readonly target?: string;
  open(): Chunks;
}

const maxDocumentBytes = 4 * 2 ** 20;
const maxIndexDepth = 4;
const maxLinks = 40;
const memberName = (name: string): string => posix.resolve("/", name).slice(1);
const blobOf = (one: { readonly digest: string }): string => `blobs/${one.digest.replace(":", "/")}`;
const chunksOf = (path: string): Chunks => createReadStream(path, { highWaterMark: 2 ** 20 });

/** A name in a manifest is only ever compared with these members, and is never opened as a path. @throws ImageError */
export async function visitMembers({ path, name: what }: Archive, visit: (member: Member) => Promise<void>): Promise<void> {
  if (!statSync(path).isDirectory()) {
    return readTar(chunksOf(path), { what, budget: new Budget() }, ({ name, size = 0, type, linkname }, body) => {
      const target = linkname && posix.join(type === "symlink" ? posix.dirname(name) : "", linkname);
      return visit({ name: memberName(name), size, open: () => body, ...(target && { target: memberName(target) }) });
    });
  }
  const root = realpathSync(path);
  for (const name of namesInFolder(root)) {
    const file = realPathWithin(root, name);
    const link = join(root, name);
    if (file !== undefined && statSync(file).isFile())
      await visit({ name, size: statSync(file).size, open: () => chunksOf(file) });
    else if (lstatSync(link).isSymbolicLink()) {
      const target = memberName(posix.join(posix.dirname(name), readlinkSync(link)));
      await visit({ name, size: 0, target, open: () => Readable.from([]) });
    }
  }
}

/** Where a name leads, through any links. Undefined unless that is in the folder `root`, whose own path has no links. */
function realPathWithin(root: string, name: string): string | undefined {
  if (!existsSync(join(root, name))) return undefined;
  const real = realpathSync(join(root, name));
  return real.startsWith(join(root, sep)) ? real : undefined;
}

/** An OCI layout has its index and its blobs. A classic archive has its files at the top, and in one folder for each layer. */
function namesInFolder(path: string): string[] {
  function below(folder: string): string[] {
    const real = realPathWithin(path, folder);
    return real !== undefined && statSync(real).isDirectory() ? readdirSync(real).map((name) => `${folder}/${name}`) : [];
  }
  const top = readdirSync(path);
  if (top.includes("index.json")) return ["index.json", ...below("blobs/sha256")];
  return top.includes("manifest.json") ? [...top, ...top.flatMap(below), ...below("blobs/sha256")] : [];
}

/** The members of an archive, with the contents of those that may be JSON. */
class Listing {
  private readonly name: string;
  /** All members. Only a link has a value. */
  private readonly targets = new Map<string, string | undefined>();
  private readonly documents = new Map<string, Buffer>();
  private readonly budget = new Budget(2 ** 28, 10_000);

  constructor(name: string) {
    this.name = name;
  }

  async add({ name, size, target, open }: Member): Promise<void> {
    this.targets.set(name, target);
    if (size === 0 || size > maxDocumentBytes) return;
    const bytes = await buffer(open());
    if (!/^\s*[[{]/.test(bytes.toString("latin1", 0, 64))) return;
    this.budget.spend(`the JSON in ${this.name}`, size, 0);
    this.documents.set(name, bytes);
  }

  images(): ListedImage[] {
    const indexed = this.targets.has("index.json") ? this.imagesBelow("index.json", [], 0) : [];
    const saved = this.targets.has("manifest.json") ? this.parse("manifest.json", savedSchema) : [];
    const all = [...saved.map((one) => this.imageOf(one.Config, one.Layers ?? [], one.RepoTags ?? [])), ...indexed];
    if (all.length > 0) return all;
    throw new ImageError(
      `${this.name}: expected images in a manifest.json or an index.json, found none; it is truncated, or was not written by \`docker save\` or as an OCI layout`,
    );
  }

  private imagesBelow(member: string, names: readonly string[], depth: number): ListedImage[] {
    const document = this.parse(member, z.union([indexSchema, manifestSchema]));
    if ("config" in document) {
      const config = blobOf(document.config);
      // Signatures and attestations have manifests too.
      const isImage = "rootfs" in this.parse(config, z.looseObject({}));
      return isImage ? [this.imageOf(config, (document.layers ?? []).map(blobOf), names)] : [];
    }
    if (depth > maxIndexDepth) throw new ImageError(`${this.name}: its indexes are nested more than ${maxIndexDepth} deep`);
    // An index lists all platforms, even if only one was saved.
    const present = document.manifests.filter((one) => (depth === 0 || this.targets.has(blobOf(one))) && !this.isLeftOut(one));
    return present.flatMap((one) => {
      const tag = one.annotations?.["io.containerd.image.name"] ?? one.annotations?.["org.opencontainers.image.ref.name"];
      return this.imagesBelow(blobOf(one), [...names, ...(tag ? [tag] : []), one.digest], depth + 1);
    });
  }

  /** The containerd store saves the manifest of another platform or of an attestation even if it lacks the rest. */
  private isLeftOut(one: z.infer<typeof descriptor>): boolean {
    const { platform } = one;
    if (!platform || (platform.os === "linux" && platform.architecture === "amd64")) return false;
    if (!this.targets.has(blobOf(one))) return true;
    const document = this.parse(blobOf(one), z.union([indexSchema, manifestSchema]));
    return "config" in document && !this.targets.has(blobOf(document.config));
  }

  private imageOf(member: string, layers: readonly string[], names: readonly string[]): ListedImage {
    const { os, architecture, config, rootfs } = this.parse(member, configSchema);
    const digests = rootfs.diff_ids ?? [];
    if (digests.length !== layers.length)
      throw new ImageError(`${this.name}: expected the ${digests.length} layers of ${quoted(member)}, found ${layers.length}`);
    const hash = createHash("sha256").update(this.documents.get(this.resolve(member))!);
    return {
      digest: `sha256:${hash.digest("hex")}`,
      names,
      platform: `${os}/${architecture}`,
      settings: config ?? {},
      layers: layers.map((layer, i) => ({ member: this.resolve(layer), digest: digests[i]! })),
    };
  }

  /** Follows links from one member to the next. @throws ImageError */
  private resolve(member: string): string {
    let name = memberName(member);
    if (!this.targets.has(name)) return member;
    for (let links = 0; links <= maxLinks && this.targets.has(name); links++) {
      const target = this.targets.get(name);
      if (target === undefined) return name;
      name = target;
    }
    throw new ImageError(
      `${this.name} is truncated: ${quoted(member)} is a link to no file within it, and links that lead outside are not followed; copy it with \`cp -rL\`, or save it again`,
    );
  }

  private parse<T>(member: string, schema: z.ZodType<T>): T {
    this.budget.spend(`the list of images in ${this.name}`, 0, 1);
    if (!this.targets.has(memberName(member))) throw missingMember(this.name, member);
    const document = this.documents.get(this.resolve(member));
    try {
      return schema.parse(JSON.parse(String(document)));
    } catch (error) {
      const issue = error instanceof z.ZodError ? error.issues[0] : undefined;
      const problem = issue === undefined ? "it is not JSON" : [...issue.path, issue.message].join(": ");
      throw new ImageError(`${this.name}: ${quoted(member)} is not valid (${problem}); save the image again`);
    }
  }
}

export function missingMember(archive: string, member: string): ImageError {
  return new ImageError(`${archive} is truncated: it lacks ${quoted(member)}; save or copy it again`);
}

/** @throws ImageError */
export async function listImages(archive: Archive): Promise<ListedImage[]> {
  const listing = new Listing(archive.name);
  await visitMembers(archive, (member) => listing.add(member));
  return listing.images();
}
