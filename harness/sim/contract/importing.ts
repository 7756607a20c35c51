/**
 * Random numbers and times for user modules while they are imported. They are the same in every process: a module may keep what it reads
 * then, such as an id, and must not make each process run differently.
 */

import { stream } from "../core/chance.ts";

/** Replacements for the real functions, by the names that the guards use. */
export type GlobalReplacements = Readonly<Record<string, (...args: unknown[]) => unknown>>;

/** 1 January 2000: an arbitrary fixed date. */
const firstMs = 946_684_800_000;

export function createReplacements(): GlobalReplacements {
  const nextRandom = stream("seedquake", "importing");
  // Time advances with each read, so a module that waits for a later time does not hang.
  let looks = 0;
  const bytes = (count: number): number[] => Array.from({ length: count }, () => nextRandom() & 0xff);
  return {
    now: () => firstMs + looks++,
    "Math.random": () => nextRandom() / 2 ** 32,
    "performance.now": () => looks++,
    "process.hrtime": () => [0, 1_000_000 * (looks++ % 1_000)],
    "process.hrtime.bigint": () => 1_000_000n * BigInt(looks++),
    "crypto.randomUUID": () => {
      const hex = bytes(16).map((byte) => byte.toString(16).padStart(2, "0"));
      hex[6] = `4${hex[6]![1]}`;
      hex[8] = `8${hex[8]![1]}`;
      return [hex.slice(0, 4), hex.slice(4, 6), hex.slice(6, 8), hex.slice(8, 10), hex.slice(10)]
        .map((part) => part.join(""))
        .join("-");
    },
    "crypto.getRandomValues": (array) => {
      const { buffer, byteOffset, byteLength } = array as Uint8Array;
      new Uint8Array(buffer, byteOffset, byteLength).set(bytes(byteLength));
      return array;
    },
  };
}
