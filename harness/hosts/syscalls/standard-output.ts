/** What a program sees of a standard output or error that the simulator reads: a pipe that is never full. */

import { O_WRONLY, S_IFIFO } from "./abi/files.ts";
import { fail } from "./failure.ts";
import { maxDataBytes } from "./limits.ts";
import { OpenFile, type Status } from "./open-file.ts";

export abstract class StandardOutput extends OpenFile {
  override get isReadable(): boolean {
    return false;
  }
  override get writableBytes(): number {
    return maxDataBytes;
  }
  override get flags(): number {
    return O_WRONLY;
  }
  override read(): Buffer {
    return fail("EBADF");
  }
  status(): Status {
    return { mode: S_IFIFO | 0o600 };
  }
}
