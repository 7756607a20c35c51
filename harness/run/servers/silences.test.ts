import { expect, it, vi } from "vitest";
import { withSilences } from "./silences.ts";

const link = { from: "worker", to: "db", gapUs: 1e6 };
const silence = { ...link, after: "db: is killed", sinceUs: 5e6, forUs: 120e6 };
const recording = { findings: { silences: [silence] }, playedPlan: { operations: [], faults: [] } } as never;

it.each([
  [[link], 0, 1],
  [[{ ...link, from: "web" }], 1, 0],
])("with the lasting links %j, makes %d further runs and gives %d warnings", (lasting, runs, warnings) => {
  const record = vi.fn();
  const { observations } = withSilences({} as never, 1, recording, record, lasting);
  expect([record.mock.calls.length, observations!.length]).toEqual([runs, warnings]);
});
