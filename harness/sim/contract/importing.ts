/**
 * Random numbers and times for user modules while they are imported. They are the same in every process: a module may keep what it reads
 * then, such as an id, and must not make each process run differently.
 */

import crypto from "node:crypto";
import { stream } from "../core/chance.ts";
import { callingFiles, callingPackage, userSite, writtenFiles } from "./sites.ts";
import { temporalNow } from "./temporal.ts";

/** Replacements for the real functions, by the names that the guards use. `real` is Node's own function. */
export type GlobalReplacements = Readonly<Record<string, (args: unknown[], real: Call) => unknown>>;
type Call = (...args: unknown[]) => unknown;

const realFill = crypto.randomFillSync;

/** 1 January 2000: an arbitrary fixed date. */
const firstMs = 946_684_800_000;

export function createReplacements(): GlobalReplacements {
  const nextRandom = stream("seedquake", "importing");
  // Time advances with each read, so a module that waits for a later time does not hang.
  let looks = 0;
  const bytes = (count: number): number[] => Array.from({ length: count }, () => nextRandom() & 0xff);
  const now = (): number => {
    if (callingPackage() === undefined) dateReadings.push({ site: userSite(), sources: writtenFiles(), files: callingFiles() });
    return firstMs + looks++;
  };
  return {
    ...createCryptoReplacements(),
    ...Object.fromEntries(
      Object.entries(temporalNow).map(([key, read]) => [`Temporal.Now.${key}`, ([zone]: unknown[]) => read(now, zone)]),
    ),
    now,
    "Math.random": () => nextRandom() / 2 ** 32,
    "performance.now": () => looks++,
    "process.hrtime": () => [0, 1_000_000 * (looks++ % 1_000)],
    "process.hrtime.bigint": () => 1_000_000n * BigInt(looks++),
    "crypto.randomUUID": () => uuidOf(bytes(16)),
    "crypto.getRandomValues": ([array]) => {
      const { buffer, byteOffset, byteLength } = array as Uint8Array;
      new Uint8Array(buffer, byteOffset, byteLength).set(bytes(byteLength));
      return array;
    },
  };
}

/**
 * These functions have a separate random stream, so that calling them changes no other value. Node's functions check the
 * arguments.
 */
function createCryptoReplacements(): GlobalReplacements {
  const next = stream("seedquake", "importing", "node:crypto");
  const fill = (target: unknown, offset?: unknown, size?: unknown): unknown => {
    const bytes = bytesOf(target, offset, size);
    for (let i = 0; i < bytes.length; i++) bytes[i] = next();
    return target;
  };
  const integer = (...range: unknown[]): number => {
    const [min, max] = (range[1] === undefined ? [0, range[0]] : range) as [number, number];
    return min + Math.floor(((next() * 2 ** 20 + (next() >>> 12)) / 2 ** 52) * (max - min));
  };
  /**
   * `replace` gets Node's result and the arguments. Callbacks run in the order of their calls, and not in the order in which
   * Node's threads finish.
   */
  const replacing =
    (replace: (result: unknown, args: unknown[]) => unknown, sync?: Call) =>
    (args: unknown[], real: Call): unknown => {
      const callback = typeof args.at(-1) === "function" ? (args.pop() as Call) : undefined;
      const result = replace(((callback && sync) ?? real)(...args), args);
      return callback === undefined ? result : process.nextTick(callback, null, result);
    };
  const fillPart = (target: unknown, [, offset, size]: unknown[]): unknown => fill(target, offset, size);
  return {
    "crypto.randomBytes": replacing((buffer) => fill(buffer)),
    "crypto.randomFillSync": replacing(fillPart),
    "crypto.randomFill": replacing(fillPart, realFill as Call),
    "crypto.randomInt": replacing((_, range) => integer(...range)),
  };
}

/** A part of an ArrayBuffer or of a view of an ArrayBuffer. `offset` and `size` count its elements, as in `randomFillSync`. */
export function bytesOf(target: unknown, offset: unknown = 0, size?: unknown): Uint8Array {
  const all = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target as ArrayBuffer);
  const width = (target as Partial<Uint8Array>).BYTES_PER_ELEMENT ?? 1;
  const from = (offset as number) * width;
  return all.subarray(from, size === undefined ? undefined : from + (size as number) * width);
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

/** A module's reading of `Date` while it was imported. */
export interface DateReading {
  readonly site: string | undefined;
  /** The source files on the stack, from the innermost outwards. */
  readonly sources: readonly string[];
}

const dateReadings: (DateReading & { readonly files: readonly string[] })[] = [];

/** Returns the readings that the module at `url` has made since the last call. */
export function takeDateReadings(url: string): readonly DateReading[] {
  return dateReadings.splice(0).filter(({ files }) => files.includes(url));
}
