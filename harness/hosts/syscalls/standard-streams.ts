/** The first three descriptors of a program. */

import type { Descriptors } from "./descriptors.ts";
import { Device, nullDevice } from "./files/device.ts";
import type { Output } from "./output.ts";
import { Pipe, PipeEnd } from "./pipes.ts";

export class StandardStreams {
  private readonly input: Pipe | undefined;

  /** Without `hasInput`, the standard input is /dev/null. */
  constructor(descriptors: Descriptors, { stdout, stderr }: Output, hasInput: boolean) {
    if (hasInput) {
      this.input = new Pipe(Number.POSITIVE_INFINITY);
      new PipeEnd(this.input, "writer");
    }
    descriptors.add(this.input === undefined ? new Device(nullDevice) : new PipeEnd(this.input, "reader"));
    descriptors.add(stdout);
    descriptors.add(stderr);
  }

  /** Adds text to the standard input, unless the program has closed that. */
  write(text: string): void {
    if (this.input?.readers.isOpen === true) this.input.write(Buffer.from(text));
  }
}
