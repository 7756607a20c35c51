/** The framing of GDB's remote protocol. See "Overview" in the appendix "GDB Remote Serial Protocol" of its manual. Texts are Latin-1. */

/** The longest packet that either side sends. */
export const maxPacketBytes = 0x20000;
/** Sent between packets for Ctrl-C. */
const interruptByte = "\x03";

function checksumOf(data: string): string {
  let sum = 0;
  for (let i = 0; i < data.length; i++) sum += data.charCodeAt(i);
  return (sum % 256).toString(16).padStart(2, "0");
}

export function framed(data: string): string {
  return `$${data}#${checksumOf(data)}`;
}

/** Binary data inside a packet. */
export function escaped(bytes: Buffer): string {
  return bytes.toString("latin1").replace(/[#$}*]/g, (special) => `}${String.fromCharCode(special.charCodeAt(0) ^ 0x20)}`);
}

export const hexOfText = (text: string): string => Buffer.from(text).toString("hex");
export const textOfHex = (hex: string): string => Buffer.from(hex, "hex").toString();

export type Received = { readonly kind: "packet"; readonly data: string } | { readonly kind: "damaged" | "interrupt" };

/** Splits a stream into packets. It skips acknowledgements, since TCP loses nothing. */
export class PacketReader {
  private unread = "";

  add(text: string): void {
    this.unread += text;
  }

  /** Undefined if more bytes are needed. */
  next(): Received | undefined {
    let start = 0;
    while (start < this.unread.length && this.unread[start] !== "$" && this.unread[start] !== interruptByte) start++;
    this.unread = this.unread.slice(start);
    if (this.unread.startsWith(interruptByte)) return this.take(1, { kind: "interrupt" });
    const end = this.unread.indexOf("#");
    if (end < 0 && this.unread.length > 2 * maxPacketBytes) return this.take(this.unread.length, { kind: "damaged" });
    if (end < 0 || end + 3 > this.unread.length) return undefined;
    const data = this.unread.slice(1, end);
    const isWhole = this.unread.slice(end + 1, end + 3).toLowerCase() === checksumOf(data);
    return this.take(end + 3, isWhole ? { kind: "packet", data } : { kind: "damaged" });
  }

  private take(length: number, received: Received): Received {
    this.unread = this.unread.slice(length);
    return received;
  }
}
