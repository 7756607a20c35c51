/** The error of a call on a simulated file. */

/** An error with the code of a system call; builtins/fs-values.ts adds the sentence that Node has for it. */
export class FileError extends Error {
  readonly code: string;
  constructor(code: string) {
    super(code);
    this.code = code;
  }
}
