/** The results of runs in memory that threads share. It has no lock, as a thread may be ended at any moment. */

import { createHash } from "node:crypto";
import { deserialize, serialize } from "node:v8";
import type { Run } from "../../run/run.ts";
import type { Board } from "./speculation.ts";

/** A power of two, and far more than the runs of one analysis. */
const slots = 1 << 15;
const longestProbe = 64;
/** For the runs themselves. Memory that is never written costs nothing. */
const recordBytes = 1 << 26;
const hashBytes = 32;
/** A slot's state is one of these, or the place of its record. */
const [taken, givenUp] = [0, -1];

/** It holds a 64-bit key for each slot, then the states, the number of bytes used, and the records: length, whole hash, run. */
export function makeBoardMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(12 * slots + 4 + recordBytes);
}

/** Where it is full, each thread makes its runs by itself. */
export function boardIn(memory: SharedArrayBuffer): Board {
  const keys = new BigInt64Array(memory, 0, slots);
  const states = new Int32Array(memory, 8 * slots, slots + 1);
  const records = Buffer.from(memory, 12 * slots + 4);
  const found = new Map<string, { readonly slot: number; readonly hash: Buffer }>();
  return {
    claim(name) {
      let place = found.get(name);
      if (place === undefined) {
        const hash = createHash("sha256").update(name).digest();
        const key = hash.readBigInt64LE(0) | 1n;
        for (let i = 0; i < longestProbe && place === undefined; i++) {
          const slot = (hash.readUInt32LE(8) + i) & (slots - 1);
          const before = Atomics.compareExchange(keys, slot, 0n, key);
          if (before !== 0n && before !== key) continue;
          place = { slot, hash };
          found.set(name, place);
          if (before === 0n) return "mine";
        }
        if (place === undefined) return "mine";
      }
      const at = Atomics.load(states, place.slot);
      if (at === taken) return "taken";
      if (at === givenUp || !place.hash.equals(records.subarray(at, at + hashBytes))) return "mine";
      return deserialize(Buffer.from(records.subarray(at + hashBytes, at + records.readInt32LE(at - 4)))) as Run;
    },
    post(name, run) {
      const place = found.get(name);
      if (place === undefined || Atomics.load(states, place.slot) !== taken) return;
      let state = givenUp;
      if (run !== undefined && Atomics.load(states, slots) < recordBytes) {
        const record = Buffer.concat([place.hash, serialize(run)]);
        const at = Atomics.add(states, slots, 4 + record.length) + 4;
        if (at + record.length <= recordBytes) {
          records.writeInt32LE(record.length, at - 4);
          record.copy(records, at);
          state = at;
        }
      }
      Atomics.store(states, place.slot, state);
      Atomics.notify(states, place.slot);
    },
    wait(name, ms) {
      Atomics.wait(states, found.get(name)!.slot, taken, ms);
    },
  };
}
