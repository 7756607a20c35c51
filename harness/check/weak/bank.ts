/** Jepsen's bank: every read of all accounts finds the same total, and no debt. */

import { Anomalies, type ConsistencyResult, show } from "../anomaly.ts";
import type { History } from "../history.ts";
import { expectNames, isRead, placed, refuse, resultOf } from "./shared.ts";

/** `total` is what the accounts hold together. Default: what most reads found. */
export function checkBankTotal(history: History, total?: number): ConsistencyResult {
  const operations = placed(history);
  expectNames(operations, ["transfer", "read"]);
  const found = new Anomalies();
  const reads = operations.filter(isRead).map((read) => {
    const { output, place } = read;
    const balances: unknown[] =
      typeof output === "object" && output !== null ? Object.values(output) : refuse(read, "balances by account", output);
    return { place, balances, sum: balances.reduce((sum: number, balance) => sum + Number(balance), 0) };
  });
  const expected = total ?? [...Map.groupBy(reads, ({ sum }) => sum).values()].sort((a, b) => b.length - a.length)[0]?.[0]?.sum;
  for (const { place, balances, sum } of reads) {
    const debt = balances.find((balance) => Number(balance) < 0);
    if (balances.some((balance) => typeof balance !== "number"))
      found.add("nil-balance", [place], () => "T1 found an account without a balance.");
    else if (sum !== expected)
      found.add("wrong-total", [place], () => `T1 found ${sum} in total instead of ${expected}.`, [sum, expected]);
    else if (debt !== undefined) found.add("negative-value", [place], () => `T1 found a balance of ${show(debt)}.`, [debt]);
  }
  if (expected === undefined || reads.length === 0)
    return resultOf("bank-total", found, "the history is inconclusive, because no read got a response.");
  return resultOf("bank-total", found, undefined, { total: expected });
}
