/** What the devices and the server have in common. */

import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";

/** The planted bug that a case of sync.yaml switches on. */
export const bug = process.env.BUG;

export interface Edit {
  readonly id: string;
  readonly f: "add" | "remove";
  readonly item: string;
}

export type ToServer =
  | { readonly type: "subscribe"; readonly device: string; readonly from: number }
  | { readonly type: "push"; readonly edits: readonly Edit[] }
  | { readonly type: "ping" };

export type ToDevice =
  { readonly type: "edits"; readonly from: number; readonly edits: readonly Edit[] } | { readonly type: "pong" };

/** Each end gives a connection up after this long without a message. */
export const silenceMs = 6_000;

const file = "/data/state.json";

export function load<State>(initial: State): State {
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : initial;
}

/** Replaces the file in a way that survives a power cut. */
export function save(state: unknown): void {
  writeFileSync(`${file}.new`, JSON.stringify(state));
  sync(`${file}.new`);
  renameSync(`${file}.new`, file);
  sync("/data");
}

function sync(path: string): void {
  const descriptor = openSync(path, "r");
  fsyncSync(descriptor);
  closeSync(descriptor);
}
