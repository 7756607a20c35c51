/** The times of files, where they are not those of the last write or of the creation. */

/** In ms since 1970. */
export interface Times {
  readonly accessedMs: number;
  /** When the contents last changed: mtime. */
  readonly changedMs: number;
  /** When the contents, the mode, the owner, a name or a time last changed: ctime. */
  readonly statusChangedMs: number;
}

/** Each map is by the id of the entry. */
export class FileTimes {
  readonly accessed = new Map<string, number>();
  readonly changed = new Map<string, number>();
  readonly statusChanged = new Map<string, number>();

  /** The write itself has the time. */
  onWrite(id: string): void {
    this.changed.delete(id);
    this.statusChanged.delete(id);
  }

  /** An id is used again if a power cut has lost its file. */
  onCreate(id: string): void {
    this.onWrite(id);
    this.accessed.delete(id);
  }
}
