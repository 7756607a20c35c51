/** What the process of one round tells `run --watch`. Only that process loads the scenarios. */

import { recordInputs } from "../../hosts/common/inputs.ts";
import type { InputsByFile } from "../../project/inputs.ts";
import { type Inputs, joinInputs } from "../../scenario/inputs.ts";

export type RoundMessage =
  | { readonly loaded: readonly (readonly [file: string, inputs: Inputs])[]; readonly outputs: readonly string[] }
  | { readonly beforeError: Inputs };

let isRound = false;

function send(message: RoundMessage): Promise<void> {
  return new Promise((resolve) => process.send!(message, () => resolve()));
}

/** Does nothing outside a round. `outputs`: the files and folders that the round will write. */
export async function tellWatcher(inputs: InputsByFile, outputs: readonly string[]): Promise<void> {
  if (isRound) await send({ loaded: [...inputs], outputs });
}

/** If `run` throws, the watcher learns what was read until then, so that a correction starts a round. */
export async function asRound(run: () => Promise<number>): Promise<number> {
  isRound = process.send !== undefined;
  const record: Partial<Inputs>[] = [];
  try {
    return await recordInputs(record, run);
  } catch (error) {
    if (isRound) await send({ beforeError: joinInputs(record) });
    throw error;
  }
}
