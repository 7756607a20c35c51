/** Checks sequential consistency and bounded staleness, which relax the real-time requirement of linearizability. */

import { Anomalies, type ConsistencyResult } from "../anomaly.ts";
import type { History } from "../history.ts";
import { checkLinearizable } from "../linearizable.ts";
import type { Model } from "../model.ts";
import { allowingNullItems } from "../models/containers.ts";
import { fingerprint } from "../search/fingerprint.ts";
import { checkTransactions, describeForbidden } from "../transactions/isolation.ts";
import { type Placed, placed, resultOf } from "./shared.ts";

const STEPS = 2_000_000;
/** The search gives up when the states that it remembers have this many characters. */
const MAX_TEXT = 20_000_000;

const registerOperations: readonly unknown[] = ["read", "write", "cas"];

/** Checks that one order of all operations, which preserves the order within each process, explains every response. */
export function checkSequential(history: History, model: Model): ConsistencyResult {
  const found = new Anomalies();
  const happened = placed(history).filter(({ outcome, input }) => outcome === "ok" || (outcome === "info" && input.f !== "read"));
  if (!happened.some(({ outcome }) => outcome === "ok"))
    return resultOf("sequential", found, "the history is inconclusive, because no operation got a response.");
  if (checkLinearizable(happened, model, { steps: STEPS }).verdict === "valid") return resultOf("sequential", found);
  const isRegister = history.every(({ input }) => registerOperations.includes(Object(input).f));
  const cycles = isRegister ? findCycles(history, model) : undefined;
  if (cycles !== undefined) return cycles;
  const stuck = searchOrder(happened, allowingNullItems(model, happened));
  if (stuck === "too hard") return resultOf("sequential", found, "undecided, because there are too many orderings to try.");
  if (stuck !== undefined)
    found.add(
      "no-order",
      stuck,
      () =>
        "No ordering that preserves the order within each process explains all results. The longest valid prefix ends before these operations.",
    );
  return resultOf("sequential", found);
}

/** With the operations of registers as transactions of one step, most violations show as a short cycle. */
function findCycles(history: History, model: Model): ConsistencyResult | undefined {
  const transactions = history.map((operation) => {
    const { input, output } = operation as Placed;
    const key = input.key ?? "register";
    const swap =
      output === false
        ? []
        : [
            ["r", key, input["from"]],
            ["w", key, input["to"]],
          ];
    const value = input.f === "read" ? [["r", key, output]] : input.f === "cas" ? swap : [["w", key, input.value]];
    return { ...operation, input: { value }, output: value };
  });
  const options = { realTime: false, initial: () => model.init };
  const { verdict, anomalies } = checkTransactions(transactions, "rw-register", "strong-session-serializable", options);
  if (verdict !== "invalid") return undefined;
  const reason = describeForbidden("operations", anomalies, "sequential consistency");
  return { consistency: "sequential", verdict, reason, anomalies };
}

/** Undefined if there is an order, else the operations at which the longest one ends. */
function searchOrder(operations: readonly Placed[], model: Model): readonly number[] | "too hard" | undefined {
  // An operation of unknown outcome has a lane of its own: it may come at any time after those before it, or never.
  const lanes = [...Map.groupBy(operations, (one) => (one.outcome === "ok" ? one.process : one)).values()];
  const laneOf = new Map(lanes.flatMap(([first], lane) => (first!.outcome === "ok" ? [[first!.process, lane] as const] : [])));
  const open = [{ at: lanes.map(() => 0), states: {} as Readonly<Record<string, unknown>>, done: 0 }];
  const seen = new Set<string>();
  let text = 0;
  let longest = { done: -1, waiting: [] as number[] };
  for (let now = open.pop(); now !== undefined; now = open.pop()) {
    const { at, states, done } = now;
    const next = lanes.flatMap((lane, i) => (at[i]! < lane.length ? [{ one: lane[at[i]!]!, i }] : []));
    const waiting = next.filter(({ one }) => one.outcome === "ok").map(({ one }) => one.place);
    if (waiting.length === 0) return undefined;
    if (done > longest.done) longest = { done, waiting };
    const moves = next.flatMap(({ one, i }) => {
      const own = laneOf.get(one.process);
      if (own !== undefined && (lanes[own]![at[own]!]?.invoked ?? Infinity) < one.invoked) return [];
      const part = `key ${model.partition?.(one.input) ?? ""}`;
      const state = model.step(part in states ? states[part] : model.init, one.input, one.output);
      return state === undefined
        ? []
        : [{ one, at: at.map((n, lane) => (lane === i ? n + 1 : n)), states: { ...states, [part]: state }, done: done + 1 }];
    });
    // A read that fits now can come now.
    const read = moves.find(({ one }) => model.readOnly?.(one.input, one.output) === true);
    for (const move of read === undefined ? moves.sort((a, b) => b.one.invoked - a.one.invoked) : [read]) {
      const name = `${move.at} ${fingerprint(move.states)}`;
      text += name.length;
      if (text > MAX_TEXT) return "too hard";
      if (!seen.has(name)) open.push(move);
      seen.add(name);
    }
  }
  return longest.waiting.slice(0, 8);
}

/**
 * Finds the smallest time, in whole microseconds, by which reads must be allowed to begin earlier for the history to be linearizable.
 * It is `figures.stalenessMs`. The history is invalid if that is more than `boundMs`, or if no time is enough.
 */
export function checkStaleness(history: History, model: Model, boundMs = Infinity): ConsistencyResult {
  const name = "bounded-staleness";
  const found = new Anomalies();
  const operations = placed(history).filter(({ outcome }) => outcome !== "fail");
  if (!operations.some(({ outcome }) => outcome === "ok") || operations.some(({ invokedAtUs }) => invokedAtUs === undefined))
    return resultOf(
      name,
      found,
      "staleness could not be measured, because that needs responses, and a timestamp with a unit for each event.",
    );
  const judge = (us: number) => {
    const moved = operations.map((one, process) => ({
      ...one,
      process,
      returned: one.outcome === "ok" ? one.returned : Infinity,
    }));
    const events = moved.flatMap((one) => {
      const early = model.readOnly?.(one.input) === true ? us : 0;
      const begin = { one, end: "invoked" as const, at: one.invokedAtUs! - early, tie: early > 0 ? -1 : one.invoked };
      return one.outcome === "ok"
        ? [begin, { one, end: "returned" as const, at: one.returnedAtUs!, tie: one.returned }]
        : [begin];
    });
    for (const [position, { one, end }] of events.sort((a, b) => a.at - b.at || a.tie - b.tie).entries()) one[end] = position;
    return checkLinearizable(moved, model, { steps: STEPS });
  };
  const spanUs = operations.at(-1)!.invokedAtUs! - operations[0]!.invokedAtUs!;
  let [tooLittle, enough] = [-1, Infinity];
  let core: readonly number[] = [];
  while (enough - tooLittle > 1 && tooLittle <= spanUs) {
    const us =
      enough === Infinity ? Math.max(0, 4 * tooLittle + 3 * Math.sign(tooLittle + 1)) : Math.floor((tooLittle + enough) / 2);
    const result = judge(us);
    if (result.verdict === "unknown") return resultOf(name, found, result.reason);
    if (result.verdict === "valid") enough = us;
    else [tooLittle, core] = [us, (result.core ?? [result.culprit!]).map(({ place }) => place)];
  }
  if (enough === Infinity) {
    found.add("no-bound", core, () => "These operations cannot all be correct, however old the reads may be.");
    return resultOf(name, found);
  }
  const stalenessMs = enough / 1000;
  if (stalenessMs > boundMs)
    found.add("too-stale", core, () => `These operations need a read to be ${stalenessMs} ms old, more than ${boundMs} ms.`);
  return {
    ...resultOf(name, found, undefined, { stalenessMs }),
    reason: `the smallest staleness bound that holds is ${stalenessMs} ms.`,
  };
}
