/** Reads .eh_frame, which says for each instruction where the registers of the caller are. See "Call Frame Information" of DWARF. */

/** The sum of a register, by its number in DWARF, and an offset; or what memory holds there. */
export interface Place {
  readonly register: number;
  readonly offset: number;
  readonly isLoaded: boolean;
}

/** In a `Place`, it stands for the canonical frame address, which is the stack pointer of the caller. */
export const frameAddress = -1;

export interface FrameRules {
  readonly cfa: Place | undefined;
  /** A register without an entry is unchanged, and one with undefined is lost. */
  readonly saved: ReadonlyMap<number, Place | undefined>;
  /** The frame of a signal handler's return: its caller was interrupted, and has made no call. */
  readonly isSignal: boolean;
}

/** Reads the numbers of DWARF. */
export class Cursor {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  fixed(size: number, isSigned = false): number {
    const { bytes, at } = this;
    this.at += size;
    if (size === 8) return Number(bytes.readBigInt64LE(at));
    return isSigned ? bytes.readIntLE(at, size) : bytes.readUIntLE(at, size);
  }

  /** LEB128. */
  variable(isSigned = false): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.fixed(1);
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return isSigned && byte >= 0x40 ? value - 128 * scale : value;
    }
  }

  /** A number in the format that the lower bits of a DW_EH_PE constant give. */
  encoded(encoding: number): number {
    const size = [8, 0, 2, 4, 8][encoding & 7] ?? 8;
    return size === 0 ? this.variable((encoding & 8) !== 0) : this.fixed(size, (encoding & 8) !== 0);
  }

  /** Compilers and glibc use only DW_OP_bregN, perhaps followed by DW_OP_deref. Undefined for any other expression. */
  expression(): Place | undefined {
    const length = this.variable();
    const end = this.at + length;
    const register = this.fixed(1) - 0x70;
    const offset = register >= 0 && register < 32 ? this.variable(true) : undefined;
    const isLoaded = this.at === end - 1 && this.bytes[this.at] === 0x06;
    const isWhole = isLoaded || this.at === end;
    this.at = end;
    return offset !== undefined && isWhole ? { register, offset, isLoaded } : undefined;
  }
}

/** A common information entry (CIE). */
interface Common {
  readonly codeFactor: number;
  readonly dataFactor: number;
  readonly pointerEncoding: number;
  readonly hasAugmentation: boolean;
  readonly isSignal: boolean;
  readonly instructions: { readonly from: number; readonly to: number };
}

/** A frame description entry (FDE). Its instructions lie between `from` and `to`. */
interface Entry {
  readonly start: number;
  readonly end: number;
  readonly common: Common;
  readonly from: number;
  readonly to: number;
}

function readCommon(cursor: Cursor, to: number): Common {
  const textEnd = cursor.bytes.indexOf(0, cursor.at + 1);
  const augmentation = cursor.bytes.toString("latin1", cursor.at + 1, textEnd);
  cursor.at = textEnd + 1;
  const [codeFactor, dataFactor] = [cursor.variable(), cursor.variable(true), cursor.variable()];
  const hasAugmentation = augmentation.startsWith("z");
  const length = hasAugmentation ? cursor.variable() : 0;
  const from = cursor.at + length;
  let pointerEncoding = 0;
  for (const letter of augmentation) {
    if (letter === "R") pointerEncoding = cursor.fixed(1);
    else if (letter === "P") cursor.encoded(cursor.fixed(1));
    else if (letter === "L") cursor.at++;
  }
  const isSignal = augmentation.includes("S");
  return { codeFactor, dataFactor, pointerEncoding, hasAugmentation, isSignal, instructions: { from, to } };
}

/** The rules as the instructions have built them so far. */
class Row {
  cfa: Place | undefined;
  saved = new Map<number, Place | undefined>();
  initial = new Map<number, Place | undefined>();
  private readonly remembered: Pick<Row, "cfa" | "saved">[] = [];

  /** Carries out one DW_CFA instruction. Returns by how many units it advances the address. */
  execute(cursor: Cursor, dataFactor: number): number {
    const opcode = cursor.fixed(1);
    const operand = opcode & 0x3f;
    const inFrame = (units: number): Place => ({ register: frameAddress, offset: units * dataFactor, isLoaded: true });
    const setCfa = (register: number, offset: number): void => {
      this.cfa = { register, offset, isLoaded: false };
    };
    switch (opcode >= 0x40 ? opcode & 0xc0 : opcode) {
      case 0x40: // advance_loc
        return operand;
      case 0x02: // advance_loc1, 2 and 4
      case 0x03:
      case 0x04:
        return cursor.fixed(2 ** (opcode - 2));
      case 0x80: // offset
        this.saved.set(operand, inFrame(cursor.variable()));
        break;
      case 0x05: // offset_extended, and its signed form
      case 0x11:
        this.saved.set(cursor.variable(), inFrame(cursor.variable(opcode === 0x11)));
        break;
      case 0xc0: // restore, and restore_extended
      case 0x06: {
        const register = opcode === 0x06 ? cursor.variable() : operand;
        if (this.initial.has(register)) this.saved.set(register, this.initial.get(register));
        else this.saved.delete(register);
        break;
      }
      case 0x07: // undefined
        this.saved.set(cursor.variable(), undefined);
        break;
      case 0x08: // same_value
        this.saved.delete(cursor.variable());
        break;
      case 0x09: // register
        this.saved.set(cursor.variable(), { register: cursor.variable(), offset: 0, isLoaded: false });
        break;
      case 0x0a: // remember_state
        this.remembered.push({ cfa: this.cfa, saved: new Map(this.saved) });
        break;
      case 0x0b: // restore_state
        Object.assign(this, this.remembered.pop());
        break;
      case 0x0c: // def_cfa
        setCfa(cursor.variable(), cursor.variable());
        break;
      case 0x0d: // def_cfa_register
        setCfa(cursor.variable(), this.cfa?.offset ?? 0);
        break;
      case 0x0e: // def_cfa_offset
        setCfa(this.cfa?.register ?? 0, cursor.variable());
        break;
      case 0x0f: // def_cfa_expression
        this.cfa = cursor.expression();
        break;
      case 0x10: {
        // expression
        const [register, place] = [cursor.variable(), cursor.expression()];
        this.saved.set(register, place?.isLoaded === false ? { ...place, isLoaded: true } : undefined);
        break;
      }
      case 0x2e: // GNU_args_size
        cursor.variable();
        break;
      case 0x00: // nop
        break;
      default:
        throw new RangeError(`DW_CFA ${opcode}`);
    }
    return 0;
  }
}

export class FrameTable {
  private readonly bytes: Buffer;
  private readonly entries: Entry[] = [];
  private readonly known = new Map<number, FrameRules | undefined>();

  /** `address`: that of the section in its file. A damaged table ends where the damage begins. */
  constructor(bytes: Buffer, address: number) {
    this.bytes = bytes;
    unlessDamaged(() => this.readEntries(address));
  }

  /** Undefined if the table has none for this address of its file. */
  rulesAt(address: number): FrameRules | undefined {
    if (!this.known.has(address)) {
      const entry = this.entries.find(({ start, end }) => start <= address && address < end);
      this.known.set(address, entry && unlessDamaged(() => this.evaluate(entry, address)));
    }
    return this.known.get(address);
  }

  private readEntries(address: number): void {
    const commons = new Map<number, Common>();
    const cursor = new Cursor(this.bytes, 0);
    for (let at = 0; at < this.bytes.length; at = cursor.at) {
      const to = at + 4 + cursor.fixed(4);
      const parent = to === cursor.at ? undefined : cursor.fixed(4);
      const common = parent ? commons.get(at + 4 - parent) : undefined;
      if (parent === 0) commons.set(at, readCommon(cursor, to));
      if (common !== undefined) {
        const isRelative = (common.pointerEncoding & 0x70) === 0x10;
        const start = (isRelative ? address + cursor.at : 0) + cursor.encoded(common.pointerEncoding);
        const end = start + cursor.encoded(common.pointerEncoding);
        const skipped = common.hasAugmentation ? cursor.variable() : 0;
        this.entries.push({ start, end, common, from: cursor.at + skipped, to });
      }
      cursor.at = to;
    }
  }

  private evaluate({ start, common, from, to }: Entry, address: number): FrameRules {
    const row = new Row();
    const cursor = new Cursor(this.bytes, common.instructions.from);
    while (cursor.at < common.instructions.to) row.execute(cursor, common.dataFactor);
    row.initial = new Map(row.saved);
    cursor.at = from;
    for (let reached = start; cursor.at < to && reached <= address;)
      reached += common.codeFactor * row.execute(cursor, common.dataFactor);
    return { cfa: row.cfa, saved: row.saved, isSignal: common.isSignal };
  }
}

function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
