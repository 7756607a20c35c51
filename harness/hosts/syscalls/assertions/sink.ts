/** The file to which programs report their assertions. It stores nothing, since most SDKs truncate it and a power cut would lose lines. */

import { normalize } from "node:path/posix";
import { StringDecoder } from "node:string_decoder";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { shortened } from "../../../text/data.ts";
import { reportAssertion, reportSetupComplete } from "../../machine/assertions.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { S_IFREG, TMPFS_MAGIC } from "../abi/files.ts";
import type { Kernel } from "../kernel.ts";
import { OpenFile, type Status } from "../open-file.ts";
import { Tree } from "../tree/tree.ts";
import { devices, inodeOfPath, type Node, type Volume } from "../tree/volume.ts";
import { parseRecord, RecordSplitter } from "./records.ts";

/** Other files in it are on the machine's disk. voidstar.c has the same path. */
const outputFolder = "/.seedquake";
const outputFile = `${outputFolder}/sdk.jsonl`;
const maxRecordLength = 2 ** 24;

const status: Status = { mode: S_IFREG | 0o666, device: devices.system, inode: inodeOfPath(outputFile), size: 0 };

export class AssertionSink extends OpenFile {
  private readonly host: ProcessHost;
  private readonly decoder = new StringDecoder();
  private readonly splitter = new RecordSplitter();

  constructor(host: ProcessHost) {
    super();
    this.host = host;
  }

  override get isPollable(): boolean {
    return false;
  }
  override get isSeekable(): boolean {
    return true;
  }
  override seek(): number {
    return 0;
  }
  override read(): Buffer {
    return Buffer.alloc(0);
  }
  status(): Status {
    return status;
  }

  override write(bytes: Buffer): number {
    const { splitter } = this;
    for (const text of splitter.add(this.decoder.write(bytes))) this.onRecord(text);
    if (splitter.rest.length > maxRecordLength) this.refuse(splitter.rest, `expected at most ${maxRecordLength / 2 ** 20} MiB`);
    return bytes.length;
  }

  override close(): void {
    const rest = this.splitter.rest.trim();
    if (rest !== "") this.onRecord(rest);
  }

  private onRecord(text: string): void {
    const record = parseRecord(text);
    if (record.kind === "assertion") reportAssertion(this.host, record.assertion);
    else if (record.kind === "setup-complete") reportSetupComplete(this.host);
    else if (record.kind === "stop-faults") this.host.life?.stopFaults(record.seconds);
    else if (record.kind !== "malformed") return;
    else if (/antithesis_(?:assert|setup)/.test(text)) this.refuse(text, record.problem);
    else
      recordObservation("ignored-record", `${this.host.ctx.role} wrote a line to sdk.jsonl that is not JSON, and it was ignored`);
  }

  /** The record may be a failed assertion, so the run has no verdict. */
  private refuse(text: string, problem: string): void {
    const found = shortened((this.host.mask?.(text) ?? text).replace(/\s+/g, " "), 200);
    const example = '{"antithesis_assert": {"message": "the log is whole", "condition": true}}';
    const sentence = `${this.host.id} wrote a malformed record to sdk.jsonl (${problem}): ${found}; write one such as ${example}`;
    this.host.escaped(new CannotHostError(sentence));
  }
}

const sinkNode: Node = {
  type: S_IFREG,
  isWritable: true,
  status: () => status,
  open: ({ kernel }) => new AssertionSink(kernel.host),
};
const sinkVolume: Volume = { magic: TMPFS_MAGIC, lookup: () => sinkNode, list: () => [] };

/** Whether a path names the file, which may be opened beyond the limit on descriptors. */
export function isAssertionFile(path: string): boolean {
  return normalize(path) === outputFile;
}

/** Mounts the file, and returns the variables that name it. They must override the app's own, or its assertions would go unseen. */
export function mountAssertionSink(kernel: Kernel): Record<string, string> {
  kernel.part(Tree).mount(outputFile, sinkVolume);
  return { ANTITHESIS_OUTPUT_DIR: outputFolder, ANTITHESIS_SDK_LOCAL_OUTPUT: outputFile };
}
