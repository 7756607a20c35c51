/** What a process keeps about signals: masks, actions, and the signals that are pending. See signal(7). */

import { SI_TIMER, SIGKILL, SIGRTMIN, SIGSTOP } from "../../syscalls/abi/signals.ts";
import { integers, words } from "../../syscalls/abi/structures.ts";
import { userId } from "../../syscalls/limits.ts";
import type { Memory } from "../../syscalls/task.ts";

/** The fields of siginfo_t. */
export interface SignalInfo {
  readonly number: number;
  readonly code: number;
  /** The sender, or the child. For a timer, its id. */
  readonly pid?: number;
  /** Of a child. */
  readonly status?: number;
  /** The 8 bytes that a timer or sigqueue(3) passes. */
  readonly value?: Buffer;
  /** Of a fault. */
  readonly address?: number;
}

/** The kernel's struct sigaction. */
export interface SignalAction {
  readonly handler: number;
  readonly flags: number;
  readonly restorer: number;
  readonly mask: bigint;
}

export const siginfoBytes = 128;

export const bitOf = (signal: number): bigint => 1n << BigInt(signal - 1);
export const unblockable = bitOf(SIGKILL) | bitOf(SIGSTOP);

export const readMask = (memory: Memory, at: number): bigint => memory.read(at, 8).readBigUInt64LE();

export function encodeMask(mask: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt.asUintN(64, mask));
  return bytes;
}

/** siginfo_t. */
export function encodeInfo({ number, code, pid, status = 0, value, address }: SignalInfo): Buffer {
  const sender = pid === undefined ? integers(0, 0) : integers(pid, code === SI_TIMER ? 0 : userId);
  const details = address === undefined ? [sender, value ?? integers(status)] : [words(address)];
  return Buffer.concat([integers(number, 0, code, 0), ...details], siginfoBytes);
}

export class PendingSignals {
  private list: SignalInfo[] = [];

  get isEmpty(): boolean {
    return this.list.length === 0;
  }

  get mask(): bigint {
    return this.list.reduce((mask, { number }) => mask | bitOf(number), 0n);
  }

  /** Only real-time signals are queued more than once. */
  add(signal: SignalInfo): void {
    if (signal.number >= SIGRTMIN || !this.list.some(({ number }) => number === signal.number)) this.list.push(signal);
  }

  /** The one with the lowest number among those in `wanted`. */
  find(wanted: bigint): SignalInfo | undefined {
    let first: SignalInfo | undefined;
    for (const signal of this.list)
      if ((wanted & bitOf(signal.number)) !== 0n && (first === undefined || signal.number < first.number)) first = signal;
    return first;
  }

  /** Returns false if it was not here. */
  remove(signal: SignalInfo): boolean {
    const index = this.list.indexOf(signal);
    if (index >= 0) this.list.splice(index, 1);
    return index >= 0;
  }

  discard(mask: bigint): void {
    this.list = this.list.filter(({ number }) => (mask & bitOf(number)) === 0n);
  }
}
