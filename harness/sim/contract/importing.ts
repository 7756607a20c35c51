/**
 * Random numbers and times for user modules while they are imported. They are the same in every process: a module may keep what it reads
 * then, such as an id, and must not make each process run differently.
 */

import { stream } from "../core/chance.ts";
import { callingFiles, userSite } from "./sites.ts";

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
    "crypto.randomUUID": () => uuidOf(bytes(16)),
    "crypto.getRandomValues": (array) => {
      const { buffer, byteOffset, byteLength } = array as Uint8Array;
      new Uint8Array(buffer, byteOffset, byteLength).set(bytes(byteLength));
      return array;
    },
  };
}

/** A UUID of version 4, from 16 random bytes. */
export function uuidOf(bytes: readonly number[]): string {
  const hex = bytes.map((byte) => byte.toString(16).padStart(2, "0"));
  hex[6] = `4${hex[6]![1]}`;
  hex[8] = `8${hex[8]![1]}`;
  return [hex.slice(0, 4), hex.slice(4, 6), hex.slice(6, 8), hex.slice(8, 10), hex.slice(10)]
    .map((part) => part.join(""))
    .join("-");
}

/** A timer that a module has set while it was imported. It belongs to no node, so it is a real one. */
export interface ImportTimer {
  readonly call: string;
  readonly site: string | undefined;
}

const importTimers: (ImportTimer & { readonly handle: unknown; readonly files: readonly string[] })[] = [];

export function noteImportTimer(call: string, handle: unknown): void {
  importTimers.push({ call, handle, site: userSite(), files: callingFiles() });
}

/** Those that the module at `url` has set since the last call, and that are still pending. */
export function takeImportTimers(url: string): readonly ImportTimer[] {
  return importTimers.splice(0).filter(({ handle, files }) => files.includes(url) && Object(handle)._destroyed !== true);
}
