/** FileSystemWritableFileStream. It writes to a copy, which replaces the file at `close`. So a stream whose page ends has no effect. */

import { bytesOf, contentOf, type FileSession, toOffset } from "./session.ts";
import { FileData, type Path, shownPath } from "./tree.ts";

export interface WritableOptions {
  readonly keepExistingData?: unknown;
  readonly mode?: unknown;
}

interface Command {
  readonly type?: unknown;
  readonly data?: unknown;
  readonly position?: unknown;
  readonly size?: unknown;
}

function required(value: unknown, name: string): unknown {
  if (value == null) throw new DOMException(`Invalid params passed. The command requires a ${name} argument`, "SyntaxError");
  return value;
}

function createSink(session: FileSession, path: Path, { keepExistingData, mode }: WritableOptions) {
  const file = session.tree.fileAt(path);
  const release = session.tree.lock(path, mode === "exclusive" ? mode : "siloed", session);
  const [copy, beganAtUs] = [new FileData(0), session.load.nowUs];
  if (keepExistingData) copy.change(0, file.bytes);
  let cursor = 0;
  async function perform({ type, data, position, size }: Command): Promise<void> {
    await session.later(() => {});
    if (type === "seek") cursor = toOffset(required(position, "position"));
    else if (type === "truncate") {
      const end = toOffset(required(size, "size"));
      if (end > copy.size) session.checkSpace();
      copy.change(end, new Uint8Array(), end);
      cursor = Math.min(cursor, end);
    } else if (type === "write") {
      const given = required(data, "data") instanceof Blob ? await (data as Blob).arrayBuffer() : data;
      const [bytes, at] = [bytesOf(given) ?? Buffer.from(String(given)), toOffset(position ?? cursor)];
      session.checkSpace();
      copy.change(at, bytes);
      cursor = at + bytes.length;
    } else throw new TypeError("Failed to read the 'type' property from 'WriteParams'.");
  }
  return {
    write(chunk: unknown): Promise<void> {
      const isData = Object(chunk) !== chunk || chunk instanceof Blob || bytesOf(chunk) !== undefined;
      return perform(isData ? { type: "write", data: chunk } : (chunk as Command)).catch((error: unknown) => {
        release();
        throw error;
      });
    },
    close: () =>
      session.later((line) => {
        release();
        session.record(path, file, file.change(0, copy.bytes, copy.size), beganAtUs);
        const contents = () => [{ ...contentOf(copy.bytes), place: ["OPFS", shownPath(path)] }];
        session.state(path, line, (name) => `writes ${copy.size} bytes to ${name}`, contents);
      }),
    abort: () => session.later(release),
  };
}

export class FileSystemWritableFileStream extends WritableStream {
  /** @throws NotFoundError or NoModificationAllowedError */
  constructor(session: FileSession, path: Path, options: WritableOptions) {
    super(createSink(session, path, options));
  }

  async write(chunk: unknown): Promise<void> {
    const writer = this.getWriter();
    const written = writer.write(chunk);
    writer.releaseLock();
    return written;
  }

  seek(position: unknown): Promise<void> {
    return this.write({ type: "seek", position });
  }

  truncate(size: unknown): Promise<void> {
    return this.write({ type: "truncate", size });
  }
}
