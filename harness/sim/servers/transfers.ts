/**
 * Recognises a large transfer between two servers, such as a snapshot, by its rate. Nothing else is known of the bytes that the
 * servers exchange.
 */

import type { NodeIdentity } from "../model/node-identity.ts";

const largeBytes = 16_384;
const windowUs = 10_000;
/** After a transfer has been recognised, its link is ignored until it has been below that rate for this long. */
const quietUs = 100_000;

export class Transfers {
  private readonly links = new Map<string, { sinceUs: number; bytes: number; largeAtUs: number }>();

  /** Counts a message. True if a transfer has become large with this message. */
  isLargeWith(from: NodeIdentity, to: NodeIdentity, message: unknown, nowUs: number): boolean {
    const { bytes } = Object(message) as { readonly bytes?: unknown };
    if (typeof bytes !== "string" || from.isClient || to.isClient) return false;
    const key = `${from.id} ${to.id}`;
    const link = this.links.get(key) ?? { sinceUs: nowUs, bytes: 0, largeAtUs: Number.NEGATIVE_INFINITY };
    this.links.set(key, link);
    if (nowUs - link.sinceUs > windowUs) Object.assign(link, { sinceUs: nowUs, bytes: 0 });
    link.bytes += bytes.length;
    if (link.bytes < largeBytes) return false;
    const isNew = nowUs - link.largeAtUs > quietUs;
    link.largeAtUs = nowUs;
    return isNew;
  }
}
