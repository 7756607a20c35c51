/** Shortens the bytes of writes and segments before they are escaped, which for megabytes takes longer than their run. */

/** The most bytes of one write or TCP segment of a Linux server that a report keeps. */
export const maxTracedBytes = 256;

/** `value` with the beginning of its `bytes`, and their whole `length`. */
export function withFewBytes(value: unknown, max = maxTracedBytes): unknown {
  const { bytes, length } = Object(value);
  if (typeof bytes !== "string" || bytes.length <= max) return value;
  return { ...Object(value), bytes: bytes.slice(0, max), length: length ?? bytes.length };
}
