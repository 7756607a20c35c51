/** Reads and writes the simple structures that system calls take. */

import { fail } from "../failure.ts";

/** Writes a signed integer as 64 bits. */
export function writeWord(bytes: Buffer, at: number, value: number): void {
  const high = Math.floor(value / 2 ** 32);
  bytes.writeUInt32LE(value - high * 2 ** 32, at);
  bytes.writeInt32LE(Math.min(high, 2 ** 31 - 1), at + 4);
}

/** Reads 64 bits as a signed integer. One beyond 2^53 is rounded, which no address or size is. */
export function wordIn(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readInt32LE(at + 4) * 2 ** 32;
}

/** A structure of 64-bit integers. */
export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (let i = 0; i < values.length; i++) writeWord(bytes, 8 * i, values[i]!);
  return bytes;
}

/** A structure of 32-bit integers. */
export function integers(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (let i = 0; i < values.length; i++) bytes.writeInt32LE(values[i]! | 0, 4 * i);
  return bytes;
}

/** struct timespec. */
export function timespec(ms: number): Buffer {
  const seconds = Math.floor(ms / 1_000);
  return words(seconds, Math.min(999_999_999, Math.round((ms - seconds * 1_000) * 1e6)));
}

/** struct timeval. */
export function timeval(ms: number): Buffer {
  const seconds = Math.floor(ms / 1_000);
  return words(seconds, Math.min(999_999, Math.round((ms - seconds * 1_000) * 1e3)));
}

/** The duration in a struct timespec. @throws Failure EINVAL */
export function msOfTimespec(bytes: Buffer, at = 0): number {
  const [seconds, ns] = [wordIn(bytes, at), wordIn(bytes, at + 8)];
  if (seconds < 0 || ns < 0 || ns >= 1e9) fail("EINVAL");
  return seconds * 1_000 + ns / 1e6;
}

/** The duration in a struct timeval. @throws Failure EINVAL */
export function msOfTimeval(bytes: Buffer, at = 0): number {
  const [seconds, us] = [wordIn(bytes, at), wordIn(bytes, at + 8)];
  if (seconds < 0 || us < 0) fail("EINVAL");
  return seconds * 1_000 + us / 1e3;
}
