/**
 * Random numbers as hashes: each value is a hash of the seed and of what it is for. So removing one event does not change the
 * values of other events, as it would with one shared stream.
 *
 * The root comes from seedrandom (tychei), seeded with a sha256 of the whole name, because raw and consecutive seeds correlate.
 * All other values are integer mixes (the steps and the finalizer of murmur3), which are the same on every machine.
 */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import seedrandom from "seedrandom";

/** Adds one number to a hash. The order of additions matters. */
export function mix(hash: number, value: number): number {
  let k = Math.imul(value, 0xcc9e2d51);
  k = (k << 15) | (k >>> 17);
  let h = hash ^ Math.imul(k, 0x1b873593);
  h = (h << 13) | (h >>> 19);
  return (Math.imul(h, 5) + 0xe6546b64) | 0;
}

/** Spreads a hash over all 32 bits, and makes it unsigned. */
export function finish(hash: number): number {
  let h = hash;
  h ^= h >>> 16;
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/** The hash of a text: FNV-1a over its UTF-16 units. */
export function hashText(text: string): number {
  let h = 0x811c9dc5;
  // V8 has many kinds of strings, and would look up both properties again for each character.
  const { length } = text;
  for (let i = 0; i < length; i++) h = Math.imul(h ^ String.prototype.charCodeAt.call(text, i), 0x01000193);
  return h;
}

/** A stream of unsigned 32-bit numbers, for the few random numbers that happen once in a run. `path` says what they are for. */
export function stream(...path: readonly (string | number)[]): () => number {
  // JSON distinguishes ("a", "b/c") from ("a/b", "c").
  const next = seedrandom.tychei(bytesToHex(sha256(utf8ToBytes(JSON.stringify(path)))).slice(0, 32));
  return () => next.int32() >>> 0;
}

/** The roots of a run's random numbers. */
export interface Roots {
  /** For the plan of operations and faults, which fast-check generates. */
  readonly plan: () => number;
  /** For delays and losses of messages. */
  readonly network: number;
  /** For ctx.random. */
  readonly nodes: number;
  /** For what survives on a disk after a crash. */
  readonly disks: number;
  /** For faults that need random numbers during the run. */
  readonly faults: number;
}

export function roots(seed: number): Roots {
  const root = stream("seedquake", 1, seed);
  const network = root();
  const nodes = root();
  const disks = root();
  const faults = root();
  return { plan: root, network, nodes, disks, faults };
}

/** Uniform in 0..n-1 from one unsigned 32-bit random number, with a bias of at most n / 2^32. */
export function below(random: number, n: number): number {
  return Math.floor((random * n) / 4294967296);
}

/** The roots that random numbers are made from at present. A run may replace them while it is in progress. */
export interface CurrentRoots {
  roots: Roots;
}

/** A number in 0..2^32-1 that depends only on the seed, the fault and the purpose. */
export function randomForFault({ faults }: Roots, fault: string, purpose: string): number {
  return finish(mix(mix(faults, hashText(fault)), hashText(purpose)));
}
