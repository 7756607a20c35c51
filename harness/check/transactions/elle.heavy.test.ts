/**
 * Elle's own histories, with Elle's verdicts. Our names differ from Elle's in these ways:
 * - G-single and G-nonadjacent have no "-item", as there are no predicates here.
 * - A cycle that needs only the order of a process is "-process", where Elle says "-realtime" if real time was asked for.
 * - Elle names only the gravest cycle of a component, and we name each kind that is there.
 * - Where reads contradict each other about the order of a key, Elle picks one order and names its cycles. We use only what all agree on.
 * - We have no "empty-transaction-graph", "cycle-search-timeout" and "...-cycle-exists": these are about Elle's search.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readForm, toPlain } from "../formats/edn-text.ts";
import { HistoryReader } from "../formats/index.ts";
import { type FileTransaction, transactionReading } from "../formats/transactions.ts";
import { type IsolationOptions, type IsolationResult, judgeIsolation } from "./isolation.ts";
import type { IsolationLevel } from "./levels.ts";
import { keyPromises } from "./registers.ts";
import { Steps, type TransactionModel } from "./steps.ts";

const root = join(import.meta.dirname, "../../../../shared/histories");
const isThere = existsSync(root);
if (!isThere) console.log(`skipped: Elle's histories, because ${root} is absent`);

interface Known {
  readonly "valid?": boolean | "unknown";
  readonly "anomaly-types"?: readonly string[];
  readonly opts: Readonly<Record<string, unknown>>;
}

function judge(file: string, model: TransactionModel, level: IsolationLevel, options: IsolationOptions = {}): IsolationResult {
  const steps = new Steps(model);
  const reader = new HistoryReader({ format: "edn", ...transactionReading(steps, false) });
  reader.feed(readFileSync(join(root, file), "utf8"));
  const { operations, hasInvocations } = reader.end();
  return judgeIsolation(steps, operations as FileTransaction[], level, { ...options, realTime: hasInvocations !== false });
}

/** How our verdicts on a file differ from those that it carries. */
function differences(file: string): readonly string[] {
  const data = toPlain(readForm(readFileSync(join(root, file), "utf8"), 1)) as {
    checker: TransactionModel;
    results?: Known[];
    result: Known;
    opts: Known["opts"];
  };
  return (data.results ?? [{ ...data.result, opts: data.opts }]).flatMap(
    ({ opts, "valid?": valid, "anomaly-types": types = [] }) => {
      const order = opts["transaction-order"] as Record<number, number> | undefined;
      const options = {
        assume: keyPromises.filter((name) => opts[`${name}?`] === true),
        ...(order && { commitOrder: (t: number) => order[t] }),
      };
      const asked = opts["anomalies"] as string[] | undefined;
      const levels = (opts["consistency-models"] ?? [asked ? "serializable" : "strict-serializable"]) as IsolationLevel[];
      const names = levels
        .flatMap((level) => judge(file, data.checker, level, options).anomalies.map(({ name }) => name))
        .filter((name) => asked === undefined || asked.includes(name) || (asked.includes("G2") && /^G(?:2|-)/.test(name)));
      const plain = (name: string): string => name.replace(/(single|nonadjacent)-item/, "$1").replace("-process", "-realtime");
      const isContradictory = names.includes("incompatible-order") || names.includes("cyclic-versions");
      const compared = types.filter(
        (type) => !/^empty-|-exists$/.test(type) && !(isContradictory && /^G(?:0|1c|2|-)/.test(type)),
      );
      const missing = compared.filter((type) => !names.map(plain).includes(plain(type)));
      // Elle's "unknown" says that it found no edge at all, and so no anomaly.
      const agrees = (valid !== false) === (names.length === 0) && missing.length === 0;
      return agrees ? [] : [`${file} ${JSON.stringify(opts)}: Elle ${valid} ${types}, we ${names}`];
    },
  );
}

describe.skipIf(!isThere)("Elle's histories", () => {
  it.each(["unit", "random"])("in %s have Elle's verdicts and anomalies", (folder) => {
    expect(readdirSync(join(root, "elle", folder)).flatMap((name) => differences(`elle/${folder}/${name}`))).toEqual([]);
  });

  it.each<readonly [string, TransactionModel, IsolationLevel, string]>([
    ["elle/huge-scc.edn", "list-append", "strict-serializable", "invalid"],
    ["elle/paper-example.edn", "list-append", "strict-serializable", "invalid"],
    ["elle-cli/elle/paper-example.edn", "list-append", "strict-serializable", "invalid"],
    ["elle-cli/elle/list-append-gh-30.edn", "list-append", "serializable", "invalid"],
    ["elle-cli/elle/rw-register.edn", "rw-register", "strict-serializable", "valid"],
  ])("%s as %s, %s, is %s", (file, model, level, verdict) => {
    expect(judge(file, model, level).verdict).toBe(verdict);
  });
});
