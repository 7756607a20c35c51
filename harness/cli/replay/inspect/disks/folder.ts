/**
 * Writes trees of files into a new or empty folder, and nowhere else. Every entry is created exclusively, in a folder that was just created.
 * Symbolic links come last, so no write passes through one, and each leads straight to a file or folder of its own tree.
 */

import {
  accessSync,
  chmodSync,
  closeSync,
  constants,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  symlinkSync,
  unlinkSync,
  writeSync,
} from "node:fs";
import { basename, dirname, relative } from "node:path/posix";
import { encodeText } from "../../../../hosts/syscalls/abi/text.ts";
import { UsageError } from "../../../usage.ts";
import type { Saved, SavedFile, SavedFolder } from "./tree.ts";

/** As on Linux. */
const maxLinks = 40;
const stickyBit = 0o1000;

/** The errors that concern only one entry. */
const reasons: Readonly<Record<string, string>> = {
  ENAMETOOLONG: "its path is too long",
  EEXIST: "its name collides with another",
  EINVAL: "this file system refuses its name or size",
  EILSEQ: "this file system refuses its name",
  EFBIG: "it is too large for this file system",
};

/** What became of a tree. Paths are those of the node. */
export interface Written {
  files: number;
  /** The original targets of the links that were rewritten. */
  readonly links: Map<string, string>;
  /** With the reasons. */
  readonly notSaved: Map<string, string>;
}

function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && "syscall" in error;
}

/** The test is on the bytes, since a lone surrogate can stand for a slash or a dot. */
function isPlainName(name: string): boolean {
  const bytes = encodeText(name).toString("latin1");
  return !["", ".", ".."].includes(bytes) && !bytes.includes("/") && !bytes.includes("\0");
}

export class OutputFolder {
  private readonly given: string;
  /** Without a last "/" or "/.", with which the system would follow a link. */
  private readonly path: string;

  /** Creates nothing yet. @throws UsageError unless the path names an empty folder, or nothing in a folder that can be written */
  constructor(path: string) {
    this.given = path;
    this.path = path.replace(/(?<=.)(?:\/\.?)+$/, "");
    this.explained(() => this.check());
  }

  /** Returns whether it exists. */
  private check(): boolean {
    const { path } = this;
    const refuse = (found: string): never => {
      const problem = `expected a new or empty folder, found ${found}; choose another name`;
      throw new UsageError(`--save-disks ${this.given}: ${problem}`, "option-value");
    };
    if (path === "") refuse("no name");
    const status = lstatSync(path, { throwIfNoEntry: false });
    if (status?.isSymbolicLink() === true) refuse("a symbolic link");
    if (status?.isDirectory() === false) refuse("a file");
    if (status !== undefined && readdirSync(path).length > 0) refuse("a folder with files");
    // A change of its mode would lock the others out.
    if (status !== undefined && (status.uid !== process.geteuid?.() || (status.mode & stickyBit) !== 0))
      refuse("a folder that belongs to other users");
    accessSync(status === undefined ? dirname(path) : path, constants.W_OK);
    return status !== undefined;
  }

  private explained<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      if (!isSystemError(error)) throw error;
      throw new UsageError(
        `--save-disks ${this.given}: expected a folder that can be written, found ${error.message}`,
        "option-value",
      );
    }
  }

  /** Only its owner can enter it from now on. @throws UsageError if it is no longer new or empty */
  create(): void {
    this.explained(() => {
      if (!this.check()) mkdirSync(this.path, 0o700);
      chmodSync(this.path, 0o700);
    });
  }

  /** @throws UsageError if the file system fails, as when it is full */
  writeTree(name: string, tree: SavedFolder): Written {
    return this.explained(() => new TreeWriter(`${this.path}/${name}`).write(name, tree));
  }

  /** @throws UsageError if it exists, or the file system fails */
  writeText(name: string, text: string): void {
    const bytes = Buffer.from(text);
    const file: SavedFile = { kind: "file", size: bytes.length, isExecutable: false, pieces: () => [[0, bytes]] };
    this.explained(() => writeFile(Buffer.from(`${this.path}/${name}`), file));
  }
}

class TreeWriter {
  private readonly root: string;
  private readonly result: Written = { files: 0, links: new Map(), notSaved: new Map() };
  /** The entries that were written, and the links. The root's path is empty. */
  private readonly entries = new Map<string, Saved>();

  constructor(root: string) {
    this.root = root;
  }

  write(name: string, tree: SavedFolder): Written {
    this.add(name, "", tree);
    for (const [path, entry] of this.entries) if (entry.kind === "link") this.link(path, entry.to);
    return this.result;
  }

  private add(name: string, path: string, entry: Saved): void {
    if (!isPlainName(name)) this.omit(path, "its name is not a file name");
    else if (entry.kind === "omitted") this.omit(path, `it is ${entry.what}`);
    else if (entry.kind === "link") this.entries.set(path, entry);
    else if (entry.kind === "file") {
      if (!this.attempt(path, (real) => writeFile(real, entry))) return;
      this.entries.set(path, entry);
      this.result.files++;
    } else if (this.attempt(path, (real) => mkdirSync(real, 0o700))) {
      this.entries.set(path, entry);
      for (const [inner, child] of entry.children) this.add(inner, `${path}/${inner}`, child);
    }
  }

  private omit(path: string, reason: string): void {
    this.result.notSaved.set(path || "/", reason);
  }

  /** Returns whether it has succeeded. */
  private attempt(path: string, create: (real: Buffer) => void): boolean {
    try {
      create(encodeText(this.root + path));
      return true;
    } catch (error) {
      const reason = isSystemError(error) ? reasons[error.code!] : undefined;
      if (reason === undefined) throw error;
      this.omit(path, reason);
      return false;
    }
  }

  private link(path: string, to: string): void {
    const target = this.resolve(path);
    if (target === undefined) {
      this.omit(path, `it is a link to ${to}, which is not among the saved files`);
      return;
    }
    const inside = relative(dirname(path), target || "/") || ".";
    if (this.attempt(path, (real) => symlinkSync(encodeText(inside), real)) && inside !== to) this.result.links.set(path, to);
  }

  /** The written file or folder to which a link leads, as the node would resolve it: ".." in its root stays there. */
  private resolve(link: string): string | undefined {
    const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf("/")));
    const rest = [basename(link)];
    let at = parentOf(link);
    let links = 0;
    for (let name = rest.shift(); name !== undefined; name = rest.shift()) {
      if (this.entries.get(at)!.kind !== "folder") return undefined;
      if (name === "" || name === ".") continue;
      const next = name === ".." ? parentOf(at) : `${at}/${name}`;
      const entry = this.entries.get(next);
      if (entry === undefined) return undefined;
      if (entry.kind !== "link") at = next;
      else if (++links > maxLinks) return undefined;
      else {
        if (entry.to.startsWith("/")) at = "";
        rest.unshift(...entry.to.split("/"));
      }
    }
    return at;
  }
}

/** Leaves no file if it fails. */
function writeFile(path: Buffer, file: SavedFile): void {
  const descriptor = openSync(path, "wx", file.isExecutable ? 0o700 : 0o600);
  try {
    ftruncateSync(descriptor, file.size);
    for (const [at, bytes] of file.pieces())
      for (let done = 0; done < bytes.length;) done += writeSync(descriptor, bytes, done, bytes.length - done, at + done);
  } catch (error) {
    unlinkSync(path);
    throw error;
  } finally {
    closeSync(descriptor);
  }
}
