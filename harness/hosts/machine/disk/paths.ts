/** The present path of each file, for the trace. The disk knows a file only by its id, which is the path under which it was created. */

import type { NameChange } from "../../../sim/model/servers.ts";
import type { Names } from "./directories.ts";
import type { Entry, Image } from "./image.ts";

export class Paths {
  private readonly known = new Map<string, string>();
  private readonly root: Entry;
  private readonly image: Image;
  private readonly namesOf: (directory: Entry) => Names;

  constructor(root: Entry, image: Image, namesOf: (directory: Entry) => Names) {
    this.root = root;
    this.image = image;
    this.namesOf = namesOf;
  }

  /** The name `path` has led to `before`, and now leads to `after`. */
  onChange({ call, path }: NameChange, before: Entry | undefined, after: Entry | undefined): void {
    if (call === "rename" && after?.kind === "directory") this.known.clear();
    if (before !== undefined && (this.known.get(before.id) ?? path) === path) this.known.set(before.id, `${path} (deleted)`);
    if (after !== undefined) this.known.set(after.id, path);
  }

  /** `id` may also be the record of a directory, which ends with a slash. */
  pathOf(id: string): string {
    if (id.endsWith("/")) return id === "/" ? id : `${this.pathOf(id.slice(0, -1))}/`;
    let path = this.known.get(id);
    path ??= this.isAtFirstPath(id) ? id : (this.search(id, this.root) ?? `${id} (deleted)`);
    this.known.set(id, path);
    return path;
  }

  private isAtFirstPath(id: string): boolean {
    let entry: Entry | undefined = this.root;
    for (const name of id.split("/").slice(1)) entry = entry?.kind === "directory" ? this.namesOf(entry)[name] : undefined;
    return entry?.id === id;
  }

  private search(id: string, directory: Entry): string | undefined {
    if (this.image.divergence?.hasDirectory(directory.id) === false) return undefined;
    for (const [name, entry] of Object.entries(this.namesOf(directory))) {
      if (entry.id === id) return `/${name}`;
      const rest = entry.kind === "directory" ? this.search(id, entry) : undefined;
      if (rest !== undefined) return `/${name}${rest}`;
    }
    return undefined;
  }
}
