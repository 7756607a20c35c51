/** The name server of a machine. It responds at once, so no fault affects a look-up. The format is that of RFC 1035. */

import type { Endpoint } from "../../machine/network/udp.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { octetsOf } from "./interfaces.ts";

export const nameServer: Endpoint = { address: "127.0.0.53", port: 53 };

const headerBytes = 12;
const recordTypes = { A: 1, PTR: 12 } as const;
/** A response, with recursion desired and available. */
const responseFlags = 0x8180;
const noSuchName = 3;
const lifetimeSeconds = 30;

/** The one record of a name. */
interface NameRecord {
  readonly type: number;
  readonly data: Buffer;
}

function encodeName(name: string): Buffer {
  const labels = name.split(".").map((label) => Buffer.from(`${String.fromCharCode(label.length)}${label}`, "latin1"));
  return Buffer.concat([...labels, Buffer.of(0)]);
}

/** The record of a host name. */
export function addressRecordOf(name: string, host: ProcessHost): NameRecord | undefined {
  const node = host.resolve(name);
  return node === undefined ? undefined : { type: recordTypes.A, data: octetsOf(host.address(node)) };
}

function recordOf(name: string, host: ProcessHost): NameRecord | undefined {
  const reversed = /^(.*)\.in-addr\.arpa$/.exec(name)?.[1];
  if (reversed === undefined) return addressRecordOf(name, host);
  const address = reversed.split(".").reverse().join(".");
  const owner = host.resolve(address);
  if (owner === undefined) return undefined;
  return { type: recordTypes.PTR, data: encodeName(host.address(owner) === address ? owner : "localhost") };
}

/** The response to a query. Undefined if the bytes are no query. */
export function responseTo(query: Buffer, host: ProcessHost, lookUp = recordOf): Buffer | undefined {
  const labels: string[] = [];
  let at = headerBytes;
  for (let length = query[at++]; length !== undefined && length > 0; length = query[at++]) {
    labels.push(query.toString("latin1", at, at + length));
    at += length;
  }
  if (at + 4 > query.length) return undefined;
  const record = lookUp(labels.join(".").toLowerCase(), host);
  const header = Buffer.alloc(headerBytes);
  query.copy(header, 0, 0, 2);
  header.writeUInt16BE(responseFlags | (record === undefined ? noSuchName : 0), 2);
  header.writeUInt16BE(1, 4);
  const question = query.subarray(headerBytes, at + 4);
  if (record?.type !== query.readUInt16BE(at)) return Buffer.concat([header, question]);
  header.writeUInt16BE(1, 6);
  // A pointer to the name in the question, the type, the class, the lifetime, and the length of the data.
  const recordHeader = Buffer.of(0xc0, headerBytes, 0, record.type, 0, 1, 0, 0, 0, lifetimeSeconds, 0, record.data.length);
  return Buffer.concat([header, question, recordHeader, record.data]);
}
