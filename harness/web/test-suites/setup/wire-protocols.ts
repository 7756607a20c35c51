/** Recognizes a database client by the first bytes that it sends, whatever the port. seedquake_setup.py has the same rules. */

import type { DatabaseKind } from "../result.ts";

/** The codes of PostgreSQL's CancelRequest, SSLRequest and GSSENCRequest have this upper half. A StartupMessage has the major version. */
const postgres = { request: 1_234, version: 3 };
const mongodbOpcodes = { query: 2_004, message: 2_013 };

/** Undefined for any other protocol, such as HTTP. */
export function databaseKindOf(first: Buffer): DatabaseKind | undefined {
  if (/^\*\d+\r\n/.test(first.toString("latin1", 0, 16))) return "redis";
  if (first.length >= 8 && first.readUInt16BE(0) === 0 && first.readUInt32BE(0) <= first.length && first.readUInt32BE(0) >= 8)
    if (Object.values(postgres).includes(first.readUInt16BE(4))) return "postgres";
  if (first.length >= 16 && first.readUInt32LE(8) === 0 && Object.values(mongodbOpcodes).includes(first.readUInt32LE(12)))
    return "mongodb";
  // The response to MySQL's greeting is packet 1, and has a filler of zeros.
  if (first.length >= 36 && first[2] === 0 && first[3] === 1 && first.subarray(13, 32).every((byte) => byte === 0))
    return "mysql";
  return undefined;
}
