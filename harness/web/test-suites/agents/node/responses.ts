/** Reads a response from the bytes that a server writes. */

import { MessageReader } from "../../../../hosts/clients/http/message-reader.ts";
import type { AgentResponse } from "../../protocol.ts";
import { loadBuiltin } from "./hooks.ts";

const maxReportedBytes = 64_000;

function decode(body: Buffer, encoding: string | undefined): Buffer {
  if (encoding === undefined) return body;
  const zlib = loadBuiltin<Record<string, (bytes: Buffer) => Buffer>>("node:zlib");
  try {
    return zlib[encoding === "br" ? "brotliDecompressSync" : encoding === "zstd" ? "zstdDecompressSync" : "unzipSync"]!(body);
  } catch {
    return body;
  }
}

export function responseOf(status: number, headers: Readonly<Record<string, string>>, body: Buffer): AgentResponse {
  return { status, headers, body: decode(body, headers["content-encoding"]).toString("base64", 0, maxReportedBytes) };
}

/** Undefined if the bytes hold no final status line with its headers. */
export function parseResponse(bytes: Buffer): AgentResponse | undefined {
  const reader = new MessageReader("RESPONSE");
  reader.read(bytes);
  const { message } = reader;
  return message && responseOf(message.status, { ...message.headers }, Buffer.concat(message.body));
}
