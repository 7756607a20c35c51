/** The size of what a program sends. */

/** In bytes, without the framing of a form. A stream counts as empty. */
export function sizeOfBody(body: unknown): number {
  if (typeof body === "string") return Buffer.byteLength(body);
  if (body === undefined || body === null || body instanceof ReadableStream) return 0;
  if (body instanceof Blob) return body.size;
  if (body instanceof ArrayBuffer || ArrayBuffer.isView(body)) return body.byteLength;
  if (body instanceof FormData) return [...body].flat().reduce((sum, part) => sum + sizeOfBody(part), 0);
  return Buffer.byteLength(String(body));
}
