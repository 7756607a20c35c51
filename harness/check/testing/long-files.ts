/** Long history files with one wrong response, for every model. Used to time the `check` command. */

import type { Operation } from "../history.ts";
import { atoms } from "./atoms.ts";
import { type Input, simulated } from "./simulated.ts";

/** JSON lines of about `size` operations. The wrong answer comes after 95 % of them. */
export function invalidFile(model: string, size: number): string {
  const atom = atoms[model === "unordered-queue" ? "fifo-queue" : model];
  const operations = atom
    ? simulated(atom(1, size), { operations: size, clients: 10, seed: 5, bad: true })
    : transactions(model, size);
  const lines: string[] = [];
  for (const { process, input, output, invoked, returned } of operations) {
    const { f, key, from, to, owner, offset } = input;
    const value = f === "cas" ? [from, to] : (input["value"] ?? owner ?? offset ?? null);
    const isBare = output === undefined || output === "ok" || f === "cas" || f === "release" || f === "acquire";
    const response = isBare ? value : model === "log" && f === "read" ? [offset, output] : output;
    lines[invoked] = JSON.stringify({ process, type: "invoke", f, key, value });
    lines[returned] = JSON.stringify({ process, type: f === "cas" && output === false ? "fail" : "ok", f, key, value: response });
  }
  return `${lines.filter((line) => line !== undefined).join("\n")}\n`;
}

/** Each transaction reads a key and writes to it. One read misses the write before it. */
function transactions(model: string, size: number): Operation<Input>[] {
  const isList = model === "list-append";
  const wrong = Math.floor((0.95 * size) / 10) * 10 + 5;
  return Array.from({ length: size }, (_, n) => {
    const key = `k${Math.floor(n / 10)}`;
    const seen = Array.from({ length: (n % 10) - Number(n === wrong) }, (_, i) => n - (n % 10) + i);
    const write = [isList ? "append" : "w", key, n];
    const output = [["r", key, isList ? seen : (seen.at(-1) ?? null)], write];
    return {
      process: n % 10,
      input: { f: "txn", value: [["r", key, null], write] },
      output,
      outcome: "ok",
      invoked: 2 * n,
      returned: 2 * n + 1,
    };
  });
}
