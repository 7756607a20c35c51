/** Bytes that wait to be read. */

export class ByteQueue {
  length = 0;
  private readonly chunks: Buffer[] = [];

  /** Keeps the buffer. */
  push(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.chunks.push(bytes);
    this.length += bytes.length;
  }

  peek(max: number): Buffer {
    const count = Math.min(max, this.length);
    const [first] = this.chunks;
    if (first?.length === count) return first;
    return first !== undefined && first.length > count ? first.subarray(0, count) : Buffer.concat(this.chunks, count);
  }

  take(max: number): Buffer {
    const { chunks } = this;
    const bytes = this.peek(max);
    this.length -= bytes.length;
    for (let left = bytes.length; left > 0;) {
      const first = chunks[0]!;
      if (first.length > left) chunks[0] = first.subarray(left);
      else chunks.shift();
      left -= first.length;
    }
    return bytes;
  }
}
