/** The page of a recorded history: what `seedquake check --html` draws of files that others wrote. */

import { describe, expect, it } from "vitest";
import { judgementOf } from "../../check/checkers/linearizable.ts";
import { HistoryReader } from "../../check/formats/index.ts";
import { unjudgedOperations } from "../../check/formats/recording.ts";
import { checkLinearizable } from "../../check/index.ts";
import { models } from "../../check/models/registry.ts";
import type { RunPage } from "./model.ts";
import { recordedPage } from "./recorded-page.ts";

function pageOf(text: string, name = "cas-register"): RunPage {
  const reader = new HistoryReader({ format: "auto", model: name });
  reader.feed(text);
  const history = reader.end();
  const { operations, faults } = history;
  const model = models[name]!;
  const result = checkLinearizable(operations, model);
  return recordedPage({
    file: "some.jsonl",
    model,
    operations,
    unjudged: unjudgedOperations(history),
    faults,
    judgement: judgementOf(operations, model, result),
    engine: result.engine,
  });
}

const lines = (...events: object[]): string => events.map((event) => `${JSON.stringify(event)}\n`).join("");
const op = (process: number, type: string, f: string, value: unknown, ms: number): object => ({
  process,
  type,
  f,
  value,
  time: Math.round(ms * 1e6),
});
const fault = (f: string, value: unknown, ms: number): object => ({
  process: "nemesis",
  type: "info",
  f,
  value,
  time: Math.round(ms * 1e6),
});

const stale = [
  op(0, "invoke", "write", 1, 1),
  op(0, "ok", "write", 1, 2),
  op(1, "invoke", "write", 2, 3),
  op(1, "ok", "write", 2, 4),
  op(0, "invoke", "read", null, 5),
  op(0, "ok", "read", 1, 6),
];

describe("the page of a recorded history", () => {
  it("has the timed operations, the verdict and the contradiction, and nothing that the file lacks", () => {
    const page = pageOf(lines(...stale));
    expect(page).toMatchObject({ verdict: "invalid", headline: "not linearizable", faults: [] });
    expect([page.story, page.diagram, page.metrics]).toEqual([undefined, undefined, undefined]);
    expect(page.history).toMatchObject({ timed: true, judged: { culprit: 2, core: [0, 1, 2] } });
    expect(page.history!.operations[2]).toMatchObject({
      id: "line 5",
      process: 0,
      text: "read -> 1",
      fromUs: 5_000,
      toUs: 6_000,
    });
  });

  it("pairs the nemesis's beginnings with their ends, in its own words and in Jepsen's", () => {
    const { faults } = pageOf(
      lines(
        fault("start-partition", "n1", 0.5),
        fault("start-partition", "n2", 0.6),
        fault("stop-partition", "n1", 2.5),
        fault("pause", 3, 3),
        fault("resume", 3, 3.5),
        fault("start", null, 4),
        // It says so again when it is done.
        fault("start", "isolated n1", 4.1),
        fault("stop", null, 4.5),
        fault("bump-clock", "n3", 4.6),
        fault("heal", null, 5),
        ...stale,
      ),
    );
    expect(faults.map(({ id, what, fromUs, toUs }) => [id, what, fromUs, toUs])).toEqual([
      ["partition", "n1", 500, 2_500],
      ["partition", "n2", 600, 5_000],
      ["pause", "3", 3_000, 3_500],
      ["start", "", 4_000, 4_500],
      ["bump-clock", "n3", 4_600, 5_000],
    ]);
  });

  it("pairs the events of jepsen.nemesis.combined, which writes each action twice, the second time with its result", () => {
    const twice = (f: string, asked: unknown, done: unknown, ms: number): object[] => [
      fault(f, asked, ms),
      fault(f, done, ms + 0.1),
    ];
    const { faults } = pageOf(
      lines(
        ...twice("kill", "one", { n1: "killed" }, 1),
        ...twice("bump-clock", { n2: 500 }, { "clock-offsets": { n2: 0.5 } }, 2),
        ...twice("start-partition", "majority", ["isolated", { n1: ["n2"] }], 2.5),
        ...twice("start", "all", { n1: "started" }, 3),
        ...twice("reset-clock", ["n1", "n2"], null, 4),
        ...twice("strobe-clock", { n3: { delta: 4 } }, null, 4.5),
        ...twice("stop-partition", null, "network-healed", 5),
        ...twice("pause", "all", null, 5.5),
        ...stale,
      ),
    );
    expect(faults.map(({ id, fromUs, toUs }) => [id, fromUs, toUs])).toEqual([
      ["kill", 1_000, 3_100],
      ["bump-clock", 2_000, 4_100],
      ["partition", 2_500, 5_100],
      ["strobe-clock", 4_500, 4_600],
      ["pause", 5_500, 5_600],
    ]);
    expect(faults[0]!.what).toContain("killed");
  });

  it("leaves out the nemesis's events without a time, which Jepsen writes as -1", () => {
    const { faults, history } = pageOf(lines(fault("start-partition", null, -1e-6), fault("start-partition", null, 2), ...stale));
    expect([faults.length, history!.timed]).toEqual([1, true]);
  });

  it("uses positions when there are no times", () => {
    const untimed = (event: object): object => ({ ...event, time: undefined });
    const page = pageOf(lines(...[fault("start-partition", "n1", 0), ...stale, fault("stop-partition", "n1", 9)].map(untimed)));
    expect(page.history).toMatchObject({ timed: false });
    expect(page.history!.operations.map(({ fromUs, toUs }) => [fromUs, toUs])).toEqual([
      [0, 1],
      [2, 3],
      [4, 5],
    ]);
    expect(page.faults).toMatchObject([{ fromUs: -0.5, toUs: 5.5 }]);
  });

  it("counts from the first event where times count from an epoch", () => {
    const since = 1_700_000_000_000;
    const late = stale.map((event) => ({ ...event, time: (event as { time: number }).time + since * 1e6 }));
    expect(pageOf(lines(...late)).history!.operations.map(({ fromUs }) => fromUs)).toEqual([0, 2_000, 4_000]);
  });

  it("also reads the nemesis from EDN and from Jepsen's console log", () => {
    const edn = `[{:process 0, :type :invoke, :f :write, :value 1, :time 1000000}
      {:process :nemesis, :type :info, :f :start-partition, :value nil, :time 1500000}
      {:process 0, :type :ok, :f :write, :value 1, :time 2000000}
      {:process :nemesis, :type :info, :f :stop-partition, :value nil, :time 3000000}]`;
    expect(pageOf(edn).faults).toMatchObject([{ id: "partition", fromUs: 1_500, toUs: 3_000 }]);
    const log = ["0 :invoke :write 1", ":nemesis :info :start nil", "0 :ok :write 1", ":nemesis :info :stop nil"];
    const text = log.map((line) => `INFO  jepsen.util - ${line.replaceAll(" ", "\t")}\n`).join("");
    expect(pageOf(text).faults).toMatchObject([{ id: "start", fromUs: 0.5, toUs: 1.5 }]);
  });
});

it("has the operations that no model judges, and still points at the right culprit", () => {
  const failed = [op(2, "invoke", "write", 9, 0.1), op(2, "fail", "write", 9, 0.2)];
  const { operations, judged } = pageOf(lines(...failed, ...stale)).history!;
  expect(operations.map(({ outcome }) => outcome)).toEqual(["fail", "ok", "ok", "ok"]);
  expect(operations[0]).toMatchObject({ text: "write 9 -> failed", fromUs: 100, toUs: 200 });
  expect(operations[judged!.culprit!]!.text).toBe("read -> 1");
  expect([...judged!.core, ...judged!.order.map(({ operation }) => operation)]).not.toContain(0);

  const nilRead = pageOf(
    "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value nil}\n",
  );
  expect(nilRead.history!.operations.map(({ outcome }) => outcome)).toEqual(["ok", "ok"]);
});

it("keeps the operations that contradict each other when it leaves out those between them", () => {
  const between = Array.from({ length: 21_000 }, (_, i) =>
    lines(op(2, "invoke", "write", 9, 10 + i), op(2, "fail", "write", 9, 10.5 + i)),
  );
  const read = lines(op(0, "invoke", "read", null, 30_000), op(0, "ok", "read", 1, 30_001));
  const { operations, judged } = pageOf(lines(...stale.slice(0, 4)) + between.join("") + read).history!;
  expect(operations).toHaveLength(20_000);
  expect(judged!.core.map((place) => operations[place]!.text)).toEqual(["write 1", "write 2", "read -> 1"]);
});
