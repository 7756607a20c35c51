import { expect, it } from "vitest";
import { StatementReader } from "./statements.ts";

function frame(letter: string, text: string): Buffer {
  const whole = Buffer.from(`${letter}....${text}\0`);
  whole.writeUInt32BE(whole.length - 1, 1);
  return whole;
}

it.each([
  ["update t set x = 1", "UPDATE 12", { result: "UPDATE 12", rowCount: 12 }],
  ["insert into t values (1) on conflict do nothing", "INSERT 0 0", { result: "INSERT 0 0", rowCount: 0 }],
  ["select * from t", "SELECT 0", { result: "no rows", rowCount: 0 }],
  ["rollback", "ROLLBACK", { result: "ROLLBACK" }],
  ["end", "ROLLBACK", { result: "ROLLBACK", rolledBack: true }],
])("records the outcome of %s as data", (sql, tag, outcome) => {
  const reader = new StatementReader();
  reader.asked(frame("Q", sql));
  reader.answered(frame("C", tag));
  expect(reader.outcome).toEqual(outcome);
});
