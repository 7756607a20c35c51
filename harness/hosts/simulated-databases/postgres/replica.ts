/**
 * Simulates a PostgreSQL replica as a prefix of the primary's write-ahead log. Only its length is kept: at a fail-over the data
 * folder is set back to the image, the log is cut to that length, and PostgreSQL's own recovery does the rest.
 */

import type { Files } from "../../machine/disk/files.ts";
import type { Entry, Image } from "../../machine/disk/image.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { dataFolder, startOfSegment, walFolder } from "./engine/data-files.ts";

/** Both are synced, so that they survive a power cut. */
const [lengthFile, promotingFile] = ["/tmp/replica", "/tmp/promoting"];
/** How long after a flush the replica has the log, in ms. */
const lagMs = { min: 1, max: 100 };

export class Replica {
  private readonly proc: AppProcess;
  private isSynchronous: boolean;
  /** The last position that was sent. */
  private position: number | undefined;
  private dueMs = 0;

  constructor(proc: AppProcess, isSynchronous: boolean) {
    this.proc = proc;
    this.isSynchronous = isSynchronous;
  }

  /** The primary's log is durable up to `position`. */
  send(position: number): void {
    const { host } = this.proc;
    this.position = position;
    if (this.isSynchronous) {
      this.receive(position);
      return;
    }
    // A microsecond between two flushes keeps them in order, whatever the rounding.
    this.dueMs = Math.max(this.dueMs + 0.001, host.elapsed() + lagMs.min + (host.draw() % (lagMs.max - lagMs.min)));
    this.proc.after(this.dueMs - host.elapsed(), () => {
      if (!this.isSynchronous) this.receive(position);
    });
  }

  /** A primary that shuts down waits until the replica has all of its log. */
  catchUp(): void {
    this.isSynchronous = true;
    if (this.position !== undefined) this.receive(this.position);
  }

  private receive(position: number): void {
    keep(this.proc.host.files, lengthFile, Buffer.from(String(position).padStart(16)));
  }
}

function keep(files: Files, path: string, bytes: Buffer): void {
  const found = files.find(files.split(path));
  const entry = found ?? files.create(path, "file", 0o600);
  if (found === undefined || !files.read(entry).equals(bytes)) {
    files.write(entry, 0, bytes);
    files.truncate(entry, bytes.length);
  }
  files.sync(entry);
  if (found === undefined) files.sync(files.must(`${path}/..`));
}

/** Makes the data folder that of the replica, if it `isPromoted` now or a crash has interrupted that. */
export function promote(files: Files, image: Image, imageWalEnd: number, isPromoted: boolean): void {
  if (isPromoted) keep(files, promotingFile, Buffer.alloc(0));
  if (files.find(files.split(promotingFile)) === undefined) return;
  const received = files.find(files.split(lengthFile));
  const length = Math.max(imageWalEnd, received === undefined ? 0 : Number(files.read(received).toString()) || 0);
  const restore = (folder: Entry, path: string): void => {
    const first = image.names.get(path)!;
    for (const [name, entry] of Object.entries(files.names(folder))) {
      const start = startOfSegment(`${path}/${name}`);
      if (start !== undefined) cutSegment(files, entry, length - start);
      else if (first[name] === undefined) files.remove(`${path}/${name}`);
    }
    for (const [name, { kind }] of Object.entries(first)) {
      const own = `${path}/${name}`;
      if (kind === "directory") restore(files.names(folder)[name] ?? files.create(own, kind, 0o700), own);
      else if (path !== walFolder) keep(files, own, image.contents.get(own)!);
    }
    files.sync(folder);
  };
  restore(files.must(dataFolder), dataFolder);
  files.remove(promotingFile);
  files.sync(files.must("/tmp"));
}

function cutSegment(files: Files, entry: Entry, length: number): void {
  const size = files.size(entry);
  files.truncate(entry, Math.min(size, Math.max(0, length)));
  files.truncate(entry, size);
  files.sync(entry);
}
