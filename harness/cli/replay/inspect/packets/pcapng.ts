/** Encodes raw IP packets as a little-endian pcapng file (draft-ietf-opsawg-pcapng). */

export interface Frame {
  /** Since 1970, which is when a run begins. */
  readonly atUs: number;
  readonly packet: Buffer;
  readonly comments: readonly string[];
}

const blockType = { section: 0x0a0d0d0a, interface: 1, names: 4, packet: 6 } as const;
const optionCode = { comment: 1, application: 4 } as const;
const byteOrderMagic = 0x1a2b3c4d;
const rawIpLink = 101;
const ipv4Record = 1;
/** An option's length has 16 bits, and a UTF-16 unit takes up to three bytes. */
const maxCommentLength = 20_000;

function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [i, value] of values.entries()) bytes.writeUInt32LE(value, 4 * i);
  return bytes;
}

function padded(bytes: Buffer): Buffer {
  return Buffer.concat([bytes, Buffer.alloc(-bytes.length & 3)]);
}

/** An option, or a record of a name resolution block. */
function field(code: number, value: Buffer): Buffer {
  return Buffer.concat([words(code + value.length * 2 ** 16), padded(value)]);
}

const endOfFields = words(0);

function block(type: number, ...parts: readonly Buffer[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 12);
  return Buffer.concat([words(type, length), ...parts, words(length)]);
}

function commentOption(text: string): Buffer {
  return field(optionCode.comment, Buffer.from(text.slice(0, maxCommentLength)));
}

/** Version 1.0, a section of unknown length, and the application. */
const sectionHeader = block(
  blockType.section,
  words(byteOrderMagic, 1, 0xffff_ffff, 0xffff_ffff),
  field(optionCode.application, Buffer.from("seedquake")),
  commentOption("A simulated run. Times are virtual, and the data is not masked."),
  endOfFields,
);

/** Every file of ours begins with these bytes: the section header up to the end of the application's name. */
export const signature = sectionHeader.subarray(0, 37);

/** The blocks of a file. `names`: the host name of each IPv4 address. */
export function* encodePcapng(
  names: Iterable<readonly [address: Buffer, name: string]>,
  frames: Iterable<Frame>,
): Generator<Buffer> {
  yield sectionHeader;
  // No snapshot length, and the default resolution of a microsecond.
  yield block(blockType.interface, words(rawIpLink, 0));
  const records = [...names].map(([address, name]) => field(ipv4Record, Buffer.concat([address, Buffer.from(`${name}\0`)])));
  yield block(blockType.names, ...records, endOfFields);
  for (const { atUs, packet, comments } of frames) {
    const header = words(0, Math.floor(atUs / 2 ** 32), atUs % 2 ** 32, packet.length, packet.length);
    const options = comments.length === 0 ? [] : [...comments.map(commentOption), endOfFields];
    yield block(blockType.packet, header, padded(packet), ...options);
  }
}
