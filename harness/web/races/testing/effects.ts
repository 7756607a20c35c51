/** Applies the rules of spending to a request whose effect is given as data. */

import { inSimulation, type RequestStep, type Snapshot } from "../../../check/checkers/instruments.ts";
import type { ApiResponse, Call } from "../call.ts";
import { spendingRuleOf } from "../checks/spending.ts";
import type { RuleName } from "../checks/verdict-rules.ts";

type Row = Record<string, unknown>;
export interface Example extends Partial<Pick<Call, "f" | "url" | "body">> {
  /** For each table its only row, and the columns that change, or null if the row is deleted. */
  readonly rows: Record<string, readonly [Row, Row | null]>;
  readonly gets?: Row;
  readonly cookies?: readonly string[];
  readonly refusal?: ApiResponse;
  readonly command?: string;
  /** The values that are different in a repetition. */
  readonly generated?: readonly string[];
}

export function spendingRuleIn({
  rows,
  gets,
  cookies = [],
  refusal = { status: 404 },
  command = "",
  generated = [],
  ...call
}: Example): RuleName | undefined {
  const snapshot = (rowsOf: (row: Row, change: Row | null) => Row[]): Snapshot => {
    const tables = Object.entries(rows).map(([name, [row, change]]) => [
      name,
      { kind: "sql", key: "id", rows: rowsOf({ id: 1, ...row }, change).map((one) => JSON.stringify(one)) },
    ]);
    return { clockMs: 0, tables: Object.fromEntries(tables), omitted: { redis: "" }, hasDatabase: true, can: inSimulation };
  };
  const effect = {
    call: { f: "POST /do", url: "/do", ...call },
    response: { status: 200, body: gets, cookies },
    steps: [
      {
        verb: command.split(" ")[0],
        text: command,
        writes: [...Object.keys(rows), ...(command === "" ? [] : ["redis"])],
      } as unknown as RequestStep,
    ],
    before: snapshot((row) => [row]),
    after: snapshot((row, change) => (change === null ? [] : [{ ...row, ...change }])),
    refusal,
    earlierResponses: [],
  };
  const { response, after } = effect;
  const again = generated.reduce(
    (text, value) => text.replaceAll(value, [...value].reverse().join("")),
    JSON.stringify({ response, refusal, after }),
  );
  return spendingRuleOf({ ...effect, repeated: JSON.parse(again) });
}
