/** Writes a capture to a file that only its owner can read, and replaces nothing but an earlier capture. */

import { accessSync, closeSync, constants, lstatSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { UsageError } from "../../../usage.ts";
import { signature } from "./pcapng.ts";

function isOurs(path: string): boolean {
  const start = Buffer.alloc(signature.length);
  const file = openSync(path, "r");
  try {
    readSync(file, start);
  } finally {
    closeSync(file);
  }
  return start.equals(signature);
}

/** Turns the errors of system calls into messages about the option. */
function explained(path: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    throw new UsageError(`--pcap ${path}: expected a file that can be written, found ${error.message}`, "option-value");
  }
}

/** @throws UsageError if the path names anything but a capture of ours, or its folder cannot be written */
export function checkCaptureFile(path: string): void {
  const refuse = (found: string): never => {
    const expected = "expected a new file, or an earlier capture by seedquake";
    throw new UsageError(`--pcap ${path}: ${expected}, found ${found}; choose another name`, "option-value");
  };
  if (path === "" || path.endsWith("/")) refuse("no file name");
  explained(path, () => {
    accessSync(`${dirname(path)}/`, constants.W_OK);
    const status = lstatSync(path, { throwIfNoEntry: false });
    if (status === undefined) return;
    if (status.isSymbolicLink()) refuse("a symbolic link");
    if (status.isDirectory()) refuse("a folder");
    if (!status.isFile() || !isOurs(path)) refuse("another file");
  });
}

/** @throws UsageError as `checkCaptureFile` does, or if a write fails */
export function writeCaptureFile(path: string, blocks: Iterable<Buffer>): void {
  checkCaptureFile(path);
  explained(path, () => {
    // A new file has neither the mode nor the hard links of the earlier one.
    rmSync(path, { force: true });
    const file = openSync(path, "wx", 0o600);
    try {
      for (const block of blocks) writeFileSync(file, block);
    } finally {
      closeSync(file);
    }
  });
}
