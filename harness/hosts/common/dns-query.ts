/**
 * Reads a DNS query and writes its response (RFC 1035), for the name servers of simulated machines and of sandboxes.
 *
 * No library fits. dns-packet compresses no names, so a response of 512 bytes holds only a third of the addresses. dns2 also compresses
 * the target of an SRV record, which RFC 2782 forbids.
 */

export type NameRecord =
  | { readonly type: "A"; readonly address: string }
  | { readonly type: "PTR"; readonly name: string }
  | { readonly type: "SRV"; readonly name: string; readonly port: number };

export interface DnsQuery {
  /** It is in lower case. */
  readonly name: string;
  /** `records` are those of the name, of all types. A name without any does not exist. */
  respond(records: readonly NameRecord[], ttlSeconds: number): Buffer;
}

const headerBytes = 12;
const recordTypes = { A: 1, PTR: 12, SRV: 33 } as const;
/** A response, with recursion desired and available. */
const responseFlags = 0x8180;
const noSuchName = 3;
const maxResponseBytes = 512;
const addressRecordBytes = 16;

/** Returns undefined if the bytes are not a query. */
export function parseQuery(query: Buffer): DnsQuery | undefined {
  const labels: string[] = [];
  let at = headerBytes;
  for (let length = query[at++]; length !== undefined && length > 0; length = query[at++]) {
    labels.push(query.toString("latin1", at, at + length));
    at += length;
  }
  const isResponse = query[2]! >= 0x80;
  if (at + 4 > query.length || isResponse) return undefined;
  const respond: DnsQuery["respond"] = (records, ttl) => {
    const fitting = Math.max(1, Math.floor((maxResponseBytes - at - 4) / addressRecordBytes));
    const matching = records.filter(({ type }) => recordTypes[type] === query.readUInt16BE(at)).slice(0, fitting);
    const header = Buffer.alloc(headerBytes);
    query.copy(header, 0, 0, 2);
    header.writeUInt16BE(responseFlags | (records.length === 0 ? noSuchName : 0), 2);
    header.writeUInt16BE(1, 4);
    header.writeUInt16BE(matching.length, 6);
    return Buffer.concat([header, query.subarray(headerBytes, at + 4), ...matching.map((record) => encodeRecord(record, ttl))]);
  };
  return { name: labels.join(".").toLowerCase(), respond };
}

function dataOf(record: NameRecord): Buffer {
  if (record.type === "A") return Buffer.from(record.address.split(".").map(Number));
  const labels = record.name.split(".").map((label) => `${String.fromCharCode(label.length)}${label}`);
  const name = Buffer.from(`${labels.join("")}\0`, "latin1");
  // The priority, the weight and the port.
  return record.type === "PTR" ? name : Buffer.concat([Buffer.of(0, 0, 0, 100, record.port >> 8, record.port), name]);
}

/** A pointer to the name in the question, the type, the class, the time to live, the length of the data, and the data. */
function encodeRecord(record: NameRecord, ttl: number): Buffer {
  const data = dataOf(record);
  return Buffer.of(0xc0, headerBytes, 0, recordTypes[record.type], 0, 1, 0, 0, 0, ttl, data.length >> 8, data.length, ...data);
}
