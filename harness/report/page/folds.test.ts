import { describe, expect, it } from "vitest";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { Lane } from "../html/model.ts";
import { pack } from "../html/pack.ts";
import { eventAxis } from "./draw/axis.ts";
import { foldAt, foldsOf } from "./folds.ts";
import { leaderSpans, nonMemberSpans } from "./roles.ts";
import { type Span, viewOf } from "./view.ts";

const lanes: Lane[] = ["n1", "n2", "n3"].map((id) => ({ id, kind: id === "n3" ? "spare" : "server", role: "" }));

function recording() {
  const records: TraceRecord[] = [];
  const add = (ms: number, node: string, rest: object, cause = 0) =>
    records.push({ n: records.length + 1, atUs: ms * 1000, node, cause, ...rest } as TraceRecord);
  return { records, add, view: () => viewOf({ lanes, trace: pack(records) }) };
}

/** 40 heartbeats, one every 100 ms, at each of which n2 records the fact `view`. */
function heartbeats({ lost = -1, alive = (_round: number): boolean => true } = {}) {
  const { records, add, view } = recording();
  for (let round = 0; round < 40; round++) {
    const carried = { channel: "message", message: { type: "Ping", round } };
    const timer = add(round * 100, "n1", { kind: "timer", name: "beat" });
    const send = add(round * 100, "n1", { kind: "send", to: "n2", fate: round === lost ? "lost" : "sent", ...carried }, timer);
    if (round === lost) continue;
    const delivery = add(round * 100 + 1, "n2", { kind: "deliver", from: "n1", ...carried }, send);
    add(round * 100 + 1, "n2", { kind: "fact", name: "view", data: { alive: alive(round) } }, delivery);
  }
  return { records, view: view() };
}

describe("folds", () => {
  it("cover all but the first repetitions, and take little of the axis", () => {
    const { view } = heartbeats();
    const folds = foldsOf(view, []);
    expect(folds).toEqual([{ fromUs: 200_000, toUs: 3_901_000, moments: 76, text: "38 repeated: Ping" }]);
    const axis = eventAxis(view.records.map(({ atUs }) => ({ atUs, loud: 0, foldedWith: foldAt(folds, atUs)?.moments })));
    expect(axis.at(3_901_000) - axis.at(200_000)).toBeLessThan(25);
  });

  it("leave out a step of the story with its causes", () => {
    const { records, view } = heartbeats();
    const folds = foldsOf(view, [records.findLast(({ atUs }) => atUs === 2_001_000)!.n]);
    expect([1_901, 2_000, 2_001, 2_100].map((ms) => foldAt(folds, ms * 1000) !== undefined)).toEqual([true, false, false, true]);
  });

  it("cover the requests to a service, except where their outcome changes", () => {
    const { add, view } = recording();
    for (let i = 0; i < 60; i++) {
      const invoke = add(i * 100, "n1", { kind: "invoke", op: `o${i}`, process: 0, input: {} });
      add(i * 100 + 1, "n1", { kind: "return", op: `o${i}`, process: 0, outcome: i < 20 ? "ok" : "fail" }, invoke);
    }
    expect(foldsOf(view(), [])).toEqual([]);
    expect(foldsOf(view(), [], true).map(({ text }) => text)).toEqual([
      "18 more requests like the last",
      "38 more requests like the last",
    ]);
  });

  it("leave out a lost message, and a fact that changes back", () => {
    const folds = foldsOf(heartbeats({ lost: 10, alive: (round) => round < 20 || round >= 30 }).view, []);
    expect(folds).toHaveLength(4);
    for (const ms of [1_000, 2_001, 3_001]) expect(foldAt(folds, ms * 1000)).toBeUndefined();
  });
});

describe("lanes", () => {
  const brief = (spans: Span[]) =>
    spans.map(({ lane, text, fromUs, toUs }) => `n${lane + 1} ${text} ${fromUs / 1000}-${toUs / 1000}`);

  it("show every node that says it leads, until it steps down or crashes, and else the selectors", () => {
    const { add, view } = recording();
    const state = (ms: number, node: string, role: string) => ({
      n: add(ms, node, { kind: "timer", name: "" }),
      node,
      first: false,
      changed: { role },
    });
    const states = [state(10, "n1", "leader"), state(20, "n2", "Leader"), state(30, "n1", "follower")];
    add(40, "n2", { kind: "crash", by: "crash-1", lost: 0, torn: 0, kept: 0 });
    add(50, "", { kind: "heal" });
    const held = [{ selector: "holder", node: "n3", fromUs: 0, toUs: 5_000 }];
    expect(brief(leaderSpans(view(), states, held))).toEqual(["n1 leader 10-30", "n2 Leader 20-40"]);
    expect(brief(leaderSpans(view(), [], held))).toEqual(["n3 holder 0-5"]);
  });

  it("show spares and removed servers, and with a protocol's own orders a spare until its first message", () => {
    const { add, view } = recording();
    add(10, "n1", { kind: "order", order: "add-server n3", by: "add-1" });
    add(20, "n1", { kind: "fact", name: "server-added", data: { server: "n3" } });
    for (const ms of [30, 40]) add(ms, "n1", { kind: "fact", name: "server-removed", data: { server: "n2" } });
    add(50, "", { kind: "heal" });
    expect(brief(nonMemberSpans(view()))).toEqual([
      "n3 not a member 0-10",
      "n3 addition not confirmed 10-20",
      "n2 removed 30-50",
    ]);
    add(50, "n1", { kind: "order", order: "grow", by: "operate-1" });
    add(60, "n3", { kind: "deliver", from: "n1", channel: "message", message: {} });
    add(70, "", { kind: "heal" });
    expect(brief(nonMemberSpans(view()))).toEqual(["n3 spare 0-60", "n2 removed 30-70"]);
  });
});
