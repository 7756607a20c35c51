/** The present path of each file, for the trace. The disk knows a file only by its id, which is the path under which it was created. */

import type { NameChange } from "../../../sim/servers/activity.ts";
import type { Names } from "./directories.ts";
import type { Entry, Image } from "./image.ts";

export class Paths {
  private readonly known = new Map<string, string>();
  /** The name that each file has lost last. */
  private readonly removed = new Map<string, string>();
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
    if (call === "link" && this.known.get(after!.id)?.endsWith(" (deleted)")) this.known.delete(after!.id);
    if (call === "link" || call === "chmod") return;
    if (before !== undefined) {
      // It may have another name.
      this.known.delete(before.id);
      this.removed.set(before.id, path);
    }
    if (after !== undefined) this.known.set(after.id, path);
  }

  /** `id` may also be the record of a directory, which ends with a slash. */
  pathOf(id: string): string {
    if (id.endsWith("/")) return id === "/" ? id : `${this.pathOf(id.slice(0, -1))}/`;
    let path = this.known.get(id);
    path ??= this.isAtFirstPath(id) ? id : (this.search(id, this.root) ?? `${this.removed.get(id) ?? id} (deleted)`);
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
