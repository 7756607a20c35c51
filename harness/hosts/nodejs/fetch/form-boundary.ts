/** Replaces the boundary of a multipart form. Node.js draws it from real randomness, so two runs with one seed would send different bytes. */

import { currentProcess } from "../app-process.ts";
import type { Outgoing } from "./exchange.ts";

/** The number that Node.js draws begins with 0. Ours begins with 1, so that a proxy forwards it unchanged. */
const drawnBoundary = /----formdata-undici-0\d{11}/;

/** Returns the request itself unless Node.js has encoded a form for it. */
export function withSeededBoundary(request: Outgoing): Outgoing {
  const [name, type] = Object.entries(request.headers).find(([one]) => one.toLowerCase() === "content-type") ?? [];
  const [drawn] = drawnBoundary.exec(String(type)) ?? [];
  if (drawn === undefined || request.body == null) return request;
  const seeded = `----formdata-undici-${1e11 + Math.floor(currentProcess()!.random() * 1e11)}`;
  const headers = { ...request.headers, [name!]: String(type).replace(drawn, seeded) };
  return { ...request, headers, body: replaceInChunks(request.body as AsyncIterable<Uint8Array>, drawn, seeded) };
}

/** Node.js never splits a boundary between two chunks. */
async function* replaceInChunks(chunks: AsyncIterable<Uint8Array>, text: string, replacement: string): AsyncGenerator<Buffer> {
  for await (const chunk of chunks)
    yield Buffer.from(Buffer.from(chunk).toString("latin1").replaceAll(text, replacement), "latin1");
}
