/** Responds to the packets with which GDB reads and changes a stopped program. See "Packets" and "General Query Packets" in its manual. */

import { PROT_WRITE } from "../../syscalls/abi/memory.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import { programOf } from "../debug/code-files.ts";
import { auxiliaryVectorOf } from "../debug/core-file.ts";
import { contextOf } from "../debug/unwind.ts";
import { redZoneBytes } from "../stub/protocol.ts";
import type { Thread } from "../tasks/tasks.ts";
import { escaped, maxPacketBytes, textOfHex } from "./packets.ts";
import { librariesOf, mappedFile, readMemory, threadLocalsOf } from "./program.ts";
import { decodeRegisters, encodeRegisters, targetDescription, withRegisters } from "./registers.ts";
import type { Traps } from "./traps.ts";

const [ok, failed, unsupported] = ["OK", "E01", ""];
/** Responses of the Host I/O packets. */
const [noSuchFile, badDescriptor, readOnly] = ["F-1,2", "F-1,9", "F-1,1e"];
/** Hexadecimal digits and escapes double the size. */
const maxDataBytes = maxPacketBytes / 2 - 32;
/** GDB's own struct stat, which is big-endian. */
const fileStatus = { mode: 8, size: 28, bytes: 64 } as const;

const features = [
  `PacketSize=${maxPacketBytes.toString(16)}`,
  ...["features", "auxv", "exec-file", "libraries-svr4", "threads"].map((object) => `qXfer:${object}:read+`),
  ...["swbreak+", "vContSupported+", "QStartNoAckMode+"],
];

/** The program at a stop. */
export interface Stopped {
  readonly threads: readonly Thread[];
  /** The one that has stopped. */
  readonly thread: Thread;
  /** Whether that is in the middle of its turn, and gets no signal. The registers of any other thread belong to the simulator. */
  readonly isRunning: boolean;
  readonly traps: Traps;
}

const isRunning = (thread: Thread, stopped: Stopped): boolean => thread === stopped.thread && stopped.isRunning;
const hex = (value: number): string => value.toString(16);
const numbersIn = (text: string): number[] => text.split(",").map((part) => Number.parseInt(part, 16));
const attribute = (text: string): string => text.replace(/[^\w ./+-]/gu, (one) => (one < " " ? "?" : `&#${one.codePointAt(0)};`));

export class Queries {
  /** Whether GDB has changed memory or a register. */
  hasChanged = false;
  /** The ids of a container repeat after a restart, so GDB gets its own. */
  private readonly ids = new WeakMap<Thread, number>();
  private lastId = 0;
  private selectedId = 0;
  private readonly files = new Map<number, Contents>();
  private lastFd = 0;

  idOf(thread: Thread): number {
    if (!this.ids.has(thread)) this.ids.set(thread, ++this.lastId);
    return this.ids.get(thread)!;
  }

  /** GDB expects that a stop selects its thread. */
  select(thread: Thread): void {
    this.selectedId = this.idOf(thread);
  }

  find({ threads }: Stopped, id: number | undefined): Thread | undefined {
    return threads.find((thread) => this.idOf(thread) === id);
  }

  /** An empty response means that the packet is not supported. */
  respond(packet: string, stopped: Stopped): string {
    const thread = this.find(stopped, this.selectedId) ?? stopped.thread;
    const rest = packet.slice(1);
    switch (packet[0]) {
      case "g":
        return encodeRegisters(contextOf(thread), thread.fs);
      case "G":
        return this.writeRegisters(thread, stopped, decodeRegisters(Buffer.from(rest, "hex")));
      case "P": {
        const [number = "", value = ""] = rest.split("=");
        return this.writeRegisters(thread, stopped, new Map([[Number.parseInt(number, 16), Buffer.from(value, "hex")]]));
      }
      case "m": {
        const [address = 0, length = 0] = numbersIn(rest);
        return (length > 0 && readMemory(thread.memory, address, Math.min(length, maxDataBytes)).toString("hex")) || failed;
      }
      case "M":
        return this.writeMemory(thread, stopped, rest);
      case "H":
        if (rest[0] === "g") this.selectedId = numbersIn(rest.slice(1))[0]!;
        return ok;
      case "T":
        return this.find(stopped, numbersIn(rest)[0]) === undefined ? failed : ok;
      case "Z":
      case "z":
        return setTrap(stopped.traps, thread, packet);
      default:
        return packet.startsWith("vFile:") ? this.useFile(thread, packet) : this.query(packet, thread, stopped);
    }
  }

  private query(packet: string, thread: Thread, stopped: Stopped): string {
    const [name, argument = "", operation, , range = ""] = packet.split(":");
    if (name === "qSupported") return features.join(";");
    if (name === "qC") return `QC${hex(this.idOf(stopped.thread))}`;
    // These two are for a GDB that was built without XML.
    if (name === "qfThreadInfo") return `m${stopped.threads.map((one) => hex(this.idOf(one))).join(",")}`;
    if (name === "qsThreadInfo") return "l";
    // GDB then detaches when it quits.
    if (name === "qAttached") return "1";
    if (name === "vCont?") return "vCont;c;C;s;S;r";
    if (name === "qGetTLSAddr") return this.findThreadLocal(stopped, argument);
    const object = name === "qXfer" && operation === "read" ? this.objectOf(argument, thread, stopped) : undefined;
    if (object === undefined) return unsupported;
    const [offset = 0, length = 0] = numbersIn(range);
    const end = offset + Math.min(length, maxDataBytes);
    return (end >= object.length ? "l" : "m") + escaped(object.subarray(offset, end));
  }

  private objectOf(name: string, { process }: Thread, { threads }: Stopped): Buffer | undefined {
    if (name === "features") return Buffer.from(targetDescription());
    if (name === "auxv") return auxiliaryVectorOf(process);
    if (name === "exec-file") return Buffer.from(programOf(process).path);
    if (name === "threads") return Buffer.from(`<threads>${threads.map((one) => this.describe(one)).join("")}</threads>`);
    if (name !== "libraries-svr4") return undefined;
    const [program, ...libraries] = librariesOf(process);
    const elements = libraries.map(
      ({ path, link, bias, dynamic }) =>
        `<library name="${attribute(path)}" lm="0x${hex(link)}" l_addr="0x${hex(bias)}" l_ld="0x${hex(dynamic)}" lmid="0x0"/>`,
    );
    const main = program === undefined ? "" : ` main-lm="0x${hex(program.link)}"`;
    return Buffer.from(`<library-list-svr4 version="1.0"${main}>${elements.join("")}</library-list-svr4>`);
  }

  private describe(thread: Thread): string {
    const { name, tid, process } = thread;
    return `<thread id="${hex(this.idOf(thread))}" name="${attribute(name)}">pid ${process.pid}, tid ${tid}</thread>`;
  }

  private findThreadLocal(stopped: Stopped, argument: string): string {
    const [id, offset = 0, link] = numbersIn(argument);
    const thread = this.find(stopped, id);
    const isOfProgram = thread !== undefined && (link === 0 || link === librariesOf(thread.process)[0]?.link);
    const start = isOfProgram ? threadLocalsOf(thread) : undefined;
    return start === undefined ? failed : hex(start + offset);
  }

  private writeRegisters(thread: Thread, stopped: Stopped, values: ReadonlyMap<number, Buffer>): string {
    const context = contextOf(thread);
    const changed = withRegisters(context, values);
    if (changed?.equals(context) === true) return ok;
    if (changed === undefined || !isRunning(thread, stopped)) return failed;
    thread.memory.stub.putContext(changed);
    this.hasChanged = true;
    return ok;
  }

  private writeMemory(thread: Thread, stopped: Stopped, request: string): string {
    const { memory } = thread;
    const [range = "", data = ""] = request.split(":");
    const [address = 0] = numbersIn(range);
    const bytes = Buffer.from(data, "hex");
    const region = memory.regions.at(address);
    if (region === undefined || (region.protection & PROT_WRITE) === 0 || address + bytes.length > region.end) return failed;
    // GDB begins a call by writing below the stack pointer, and could not go on to set the registers.
    const isBelowStack = region === memory.regions.at(thread.rsp) && address < thread.rsp - redZoneBytes;
    if (isBelowStack && !isRunning(thread, stopped)) return failed;
    // A store into a mapped file is a write to the disk, which only the program may make.
    if (region.isShared && region.backing?.tracksStores === true) return failed;
    if (memory.stub.read(address, bytes.length).equals(bytes)) return ok;
    memory.write(address, bytes);
    this.hasChanged = true;
    return ok;
  }

  /** See "Host I/O Packets". Only the files that the process has mapped can be opened, and only for reading. */
  private useFile({ process }: Thread, packet: string): string {
    const [, operation, list = ""] = packet.split(":");
    const [fd = 0, second = 0, offset = 0] = numbersIn(list);
    if (operation === "setfs") return "F0";
    if (operation === "open") {
      const opened = mappedFile(process, textOfHex(list.split(",")[0]!));
      if (opened === undefined) return noSuchFile;
      if (second !== 0) return readOnly;
      this.files.set(++this.lastFd, opened);
      return `F${hex(this.lastFd)}`;
    }
    if (operation === "close") return this.files.delete(fd) ? "F0" : badDescriptor;
    if (operation !== "pread" && operation !== "fstat") return unsupported;
    const file = this.files.get(fd);
    if (file === undefined || !(second >= 0 && offset >= 0)) return badDescriptor;
    const bytes = operation === "fstat" ? statusOf(file) : file.readAt(offset, Math.min(second, maxDataBytes));
    return `F${hex(bytes.length)};${escaped(bytes)}`;
  }
}

function statusOf({ size }: Contents): Buffer {
  const status = Buffer.alloc(fileStatus.bytes);
  status.writeUInt32BE(0o100555, fileStatus.mode);
  status.writeBigUInt64BE(BigInt(size), fileStatus.size);
  return status;
}

/** The type 0 is a breakpoint, and 2 is a watchpoint for writes. */
function setTrap(traps: Traps, { memory }: Thread, packet: string): string {
  const [type = -1, address = 0, length = 0] = numbersIn(packet.slice(1));
  if (type !== 0 && type !== 2) return unsupported;
  if (packet[0] === "Z") {
    const isSet = type === 2 ? traps.addWatchpoint(memory, address, length) : traps.addBreakpoint(memory, address);
    return isSet ? ok : failed;
  }
  if (type === 2) traps.removeWatchpoint(address, length);
  else traps.removeBreakpoint(address);
  return ok;
}
