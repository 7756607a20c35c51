/** FileReader and FileReaderSync, and what XMLHttpRequest shares with them. */

import { defineHandlers, eventClass } from "../../nodejs/events.ts";
import type { PageLoad } from "../page-load.ts";
import { readBlobNow } from "./blobs.ts";
import { dispatch, dispatchInScript, PageTarget } from "./events.ts";

const states = { EMPTY: 0, LOADING: 1, DONE: 2 } as const;
const ProgressEvent = eventClass("ProgressEvent", { lengthComputable: false, loaded: 0, total: 0 });

export const progressTypes = ["loadstart", "progress", "load", "abort", "error", "loadend"];

/** `loaded` and `total` are in bytes. A total of 0 is unknown. */
export function progressEvent(type: string, loaded = 0, total = 0): Event {
  return new ProgressEvent(type, { lengthComputable: total > 0, loaded, total });
}

interface DecodeOptions {
  readonly label?: string | undefined;
  readonly stream?: boolean;
}

/**
 * A byte order mark decides the encoding, then `label`, then the charset of the MIME type. The default is UTF-8.
 * With `stream`, more bytes may follow, so an unfinished character is left out.
 */
export function decodeText(bytes: Buffer, mimeType: string, { label, stream = false }: DecodeOptions = {}): string {
  const start = bytes.toString("hex", 0, 3);
  const marked = start === "efbbbf" ? "utf-8" : { fffe: "utf-16le", feff: "utf-16be" }[start.slice(0, 4)];
  const encoding = marked ?? label ?? /;\s*charset="?([^";\s]+)/i.exec(mimeType)?.[1];
  try {
    return new TextDecoder(encoding).decode(bytes, { stream });
  } catch {
    return new TextDecoder().decode(bytes, { stream });
  }
}

const toArrayBuffer = (bytes: Buffer): ArrayBuffer => new Uint8Array(bytes).buffer;
const toDataUrl = (bytes: Buffer, { type }: Blob): string =>
  `data:${type || "application/octet-stream"};base64,${bytes.toString("base64")}`;

function checkBlob(blob: unknown, className: string): Blob {
  if (blob instanceof Blob) return blob;
  throw new TypeError(`Failed to read with '${className}': parameter 1 is not of type 'Blob'.`);
}

const readNow = (blob: unknown): Buffer => readBlobNow(checkBlob(blob, "FileReaderSync"));

class FileReaderSync {
  readAsArrayBuffer(blob: Blob): ArrayBuffer {
    return toArrayBuffer(readNow(blob));
  }
  readAsBinaryString(blob: Blob): string {
    return readNow(blob).toString("latin1");
  }
  readAsText(blob: Blob, label?: string): string {
    return decodeText(readNow(blob), blob.type, { label });
  }
  readAsDataURL(blob: Blob): string {
    return toDataUrl(readNow(blob), blob);
  }
}

class PageFileReader extends PageTarget {
  readonly #load: PageLoad;
  #state: number = states.EMPTY;
  #result: unknown = null;
  #error: unknown = null;
  /** Counts the reads and the aborts, so that the tasks of an earlier read do nothing. */
  #turn = 0;

  constructor(load: PageLoad) {
    super();
    this.#load = load;
  }

  get [Symbol.toStringTag](): string {
    return "FileReader";
  }
  get readyState(): number {
    return this.#state;
  }
  get result(): unknown {
    return this.#result;
  }
  get error(): unknown {
    return this.#error;
  }

  readAsArrayBuffer(blob: Blob): void {
    this.#read(blob, toArrayBuffer);
  }
  readAsBinaryString(blob: Blob): void {
    this.#read(blob, (bytes) => bytes.toString("latin1"));
  }
  readAsText(blob: Blob, label?: string): void {
    this.#read(blob, (bytes) => decodeText(bytes, blob.type, { label }));
  }
  readAsDataURL(blob: Blob): void {
    this.#read(blob, (bytes) => toDataUrl(bytes, blob));
  }

  abort(): void {
    if (this.#state !== states.LOADING) return;
    this.#turn++;
    this.#error = new DOMException("An ongoing operation was aborted, typically with a call to abort().", "AbortError");
    this.#end("abort", 0, dispatchInScript);
  }

  #read(blob: Blob, convert: (bytes: Buffer) => unknown): void {
    checkBlob(blob, "FileReader");
    if (this.#state === states.LOADING) throw new DOMException("The object is already busy reading Blobs.", "InvalidStateError");
    this.#state = states.LOADING;
    this.#result = null;
    this.#error = null;
    const [turn, load, { size }] = [++this.#turn, this.#load, blob];
    const later = (work: () => void): void => load.post("blob", () => turn === this.#turn && work());
    later(() => dispatch(load, this, progressEvent("loadstart", 0, size)));
    blob.arrayBuffer().then(
      (buffer) => {
        if (size > 0) later(() => dispatch(load, this, progressEvent("progress", size, size)));
        later(() => {
          this.#result = convert(Buffer.from(buffer));
          this.#end("load", size, dispatch);
        });
      },
      (error: unknown) =>
        later(() => {
          this.#error = error;
          this.#end("error", 0, dispatch);
        }),
    );
  }

  #end(type: string, size: number, fire: typeof dispatch): void {
    this.#state = states.DONE;
    fire(this.#load, this, progressEvent(type, size, size));
    // A listener may have begun another read.
    if (this.#state === states.DONE) fire(this.#load, this, progressEvent("loadend", size, size));
  }
}

defineHandlers(PageFileReader, progressTypes);
Object.assign(PageFileReader, states);
Object.assign(PageFileReader.prototype, states);

/** The globals of this API for one load. */
export function createFileReader(load: PageLoad): Record<string, unknown> {
  class FileReader extends PageFileReader {
    constructor() {
      super(load);
    }
  }
  const mayBlock = load.worker !== undefined && load.worker.kind !== "service";
  return { FileReader, ProgressEvent, ...(mayBlock && { FileReaderSync }) };
}
