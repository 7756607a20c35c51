/** Replaces the boundary of a multipart form. Node.js generates it from real randomness, so two runs with one seed would send different bytes. */

import { currentProcess } from "../app-process.ts";
import type { Outgoing } from "./exchange.ts";

/** The number that Node.js generates begins with 0. Ours begins with 1, so that a proxy forwards it unchanged. */
const randomBoundary = /----formdata-undici-0\d{11}/;

/** The boundary in a Content-Type header, if Node.js has generated it. */
export const findRandomBoundary = (type: unknown): string | undefined => randomBoundary.exec(String(type))?.[0];

export function replaceInBytes(bytes: Uint8Array, text: string, replacement: string): Buffer {
  return Buffer.from(Buffer.from(bytes).toString("latin1").replaceAll(text, replacement), "latin1");
}

/** Returns the request itself unless Node.js has encoded a form for it. */
export function withSeededBoundary(request: Outgoing): Outgoing {
  const [name, type] = Object.entries(request.headers).find(([one]) => one.toLowerCase() === "content-type") ?? [];
  const boundary = findRandomBoundary(type);
  if (boundary === undefined || request.body == null) return request;
  const seeded = `----formdata-undici-${1e11 + Math.floor(currentProcess()!.random() * 1e11)}`;
  const headers = { ...request.headers, [name!]: String(type).replace(boundary, seeded) };
  return { ...request, headers, body: replaceInChunks(request.body as AsyncIterable<Uint8Array>, boundary, seeded) };
}

/** Node.js never splits a boundary between two chunks. */
async function* replaceInChunks(chunks: AsyncIterable<Uint8Array>, text: string, replacement: string): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) yield replaceInBytes(chunk, text, replacement);
}
