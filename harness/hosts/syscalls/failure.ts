/** How a system call fails. */

import { DiskError } from "../../protocol.ts";
import { FileError } from "../machine/disk/file-error.ts";
import { errno } from "../machine/linux-numbers.ts";

/** Node.js lacks some. */
const errorNumbers = { ...errno, ESOCKTNOSUPPORT: 94 };

export type ErrorName = keyof typeof errorNumbers;

/** A call fails. It is no Error, because a stack trace would cost more than the call. */
export class Failure {
  readonly code: ErrorName;

  constructor(code: ErrorName) {
    this.code = code;
  }
}

export function fail(code: ErrorName): never {
  throw new Failure(code);
}

export const errorNumber = (code: ErrorName): number => errorNumbers[code];

/** The error that the program gets for what a handler has thrown. Undefined for anything else, which must not reach the program. */
export function errorNameOf(thrown: unknown): ErrorName | undefined {
  if (thrown instanceof Failure) return thrown.code;
  if (thrown instanceof FileError) return thrown.code as ErrorName;
  if (thrown instanceof DiskError) return thrown.kind === "full" ? "ENOSPC" : "EIO";
  return undefined;
}
