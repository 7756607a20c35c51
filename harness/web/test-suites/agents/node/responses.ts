/** Reads a response from the bytes that a server writes. */

import type { AgentResponse } from "../../protocol.ts";
import { loadBuiltin } from "./hooks.ts";

const maxReportedBytes = 64_000;

function withoutChunking(bytes: Buffer): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length; ) {
    const start = bytes.indexOf("\r\n", at) + 2;
    const size = Number.parseInt(bytes.toString("latin1", at, start), 16);
    if (!(size > 0)) break;
    parts.push(bytes.subarray(start, start + size));
    at = start + size + 2;
  }
  return Buffer.concat(parts);
}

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
  const end = bytes.indexOf("\r\n\r\n");
  if (end < 0) return undefined;
  const [first = "", ...lines] = bytes.toString("latin1", 0, end).split("\r\n");
  const [status, rest] = [Number(first.split(" ")[1]), bytes.subarray(end + 4)];
  if (status < 200) return parseResponse(rest);
  const headers = new Map<string, string>();
  for (const line of lines) {
    const colon = line.indexOf(":");
    const [name, value] = [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
    headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value);
  }
  return responseOf(status, Object.fromEntries(headers), headers.has("transfer-encoding") ? withoutChunking(rest) : rest);
}
