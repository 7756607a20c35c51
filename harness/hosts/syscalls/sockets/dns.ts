/** The name server of a machine. It responds at once, so no fault affects a look-up. The format is that of RFC 1035. */

import type { NodeId } from "../../../protocol.ts";
import type { Endpoint } from "../../machine/network/udp.ts";
import type { NameRecord } from "../container.ts";
import type { Kernel } from "../kernel.ts";
import { octetsOf } from "./interfaces.ts";

export const nameServer: Endpoint = { address: "127.0.0.53", port: 53 };

const headerBytes = 12;
const recordTypes = { A: 1, PTR: 12, SRV: 33 } as const;
/** A response, with recursion desired and available. */
const responseFlags = 0x8180;
const noSuchName = 3;
const usualTtl = 30;
const maxResponseBytes = 512;
const addressRecordBytes = 16;

function encodeName(name: string): Buffer {
  const labels = name.split(".").map((label) => Buffer.from(`${String.fromCharCode(label.length)}${label}`, "latin1"));
  return Buffer.concat([...labels, Buffer.of(0)]);
}

/** The record of a host name, if it has one. */
function addressRecordsOf(name: string, { host }: Kernel): readonly NameRecord[] {
  const address = host.lookUp(name);
  return address === undefined ? [] : [{ type: "A", address }];
}

/** The address that a name under in-addr.arpa stands for. */
export function reversedAddressOf(name: string): string | undefined {
  return /^(.*)\.in-addr\.arpa$/.exec(name)?.[1]?.split(".").reverse().join(".");
}

function recordsOf(name: string, kernel: Kernel): readonly NameRecord[] {
  const { host, container } = kernel;
  const known = container?.names?.lookUp(name);
  if (known !== undefined) return known;
  const address = reversedAddressOf(name);
  if (address === undefined) return addressRecordsOf(name, kernel);
  const owner = host.resolve(address);
  if (owner === undefined) return [];
  return [{ type: "PTR", name: host.address(owner) === address ? owner : "localhost" }];
}

/** Whether a datagram to this address is a query. */
export function isNameServer({ address, port }: Endpoint, { container }: Kernel): boolean {
  return port === nameServer.port && (address === nameServer.address || address === container?.names?.address);
}

/** The name in a query, in lower case, and where its type follows. */
function parseQuery(query: Buffer): { readonly name: string; readonly at: number } {
  const labels: string[] = [];
  let at = headerBytes;
  for (let length = query[at++]; length !== undefined && length > 0; length = query[at++]) {
    labels.push(query.toString("latin1", at, at + length));
    at += length;
  }
  return { name: labels.join(".").toLowerCase(), at };
}

/** One of the containers that a query asks for, if all of them are away. */
export function stoppedPeerOf(query: Buffer, { container }: Kernel): NodeId | undefined {
  return container?.names?.absentNodeOf(parseQuery(query).name);
}

/** The response to a query, with the records that fit. Undefined if the bytes are no query. */
export function responseTo(query: Buffer, kernel: Kernel): Buffer | undefined {
  const { name, at } = parseQuery(query);
  if (at + 4 > query.length) return undefined;
  const records = recordsOf(name, kernel);
  const question = query.subarray(headerBytes, at + 4);
  const fitting = Math.max(1, Math.floor((maxResponseBytes - at - 4) / addressRecordBytes));
  const matching = records.filter(({ type }) => recordTypes[type] === query.readUInt16BE(at)).slice(0, fitting);
  const header = Buffer.alloc(headerBytes);
  query.copy(header, 0, 0, 2);
  header.writeUInt16BE(responseFlags | (records.length === 0 ? noSuchName : 0), 2);
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(matching.length, 6);
  const ttl = kernel.container?.names?.ttl ?? usualTtl;
  return Buffer.concat([header, question, ...matching.map((record) => encodeRecord(record, ttl))]);
}

function dataOf(record: NameRecord): Buffer {
  if (record.type === "A") return octetsOf(record.address);
  const name = encodeName(record.name);
  // The priority, the weight and the port.
  return record.type === "PTR" ? name : Buffer.concat([Buffer.of(0, 0, 0, 100, record.port >> 8, record.port), name]);
}

/** A pointer to the name in the question, the type, the class, the time to live, the length of the data, and the data. */
function encodeRecord(record: NameRecord, ttl: number): Buffer {
  const data = dataOf(record);
  return Buffer.of(0xc0, headerBytes, 0, recordTypes[record.type], 0, 1, 0, 0, 0, ttl, data.length >> 8, data.length, ...data);
}
