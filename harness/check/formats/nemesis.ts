/** Pairs the start and end events of a nemesis into fault intervals. Accepts Jepsen's names and seedquake's. */

import type { RecordedFault } from "./index.ts";

export interface FaultInterval {
  /** The event that began it. */
  readonly from: RecordedFault;
  /** The event that ended it; undefined when none did. */
  readonly to: RecordedFault | undefined;
  /** What it was about: of a request and its completion, the value that says more. */
  readonly value: unknown;
  /** True when it lasts until something ends it, and is not over at once. */
  readonly lasts: boolean;
}

/** What ends which faults, as in jepsen.nemesis.combined. `start` and `stop` also stand for themselves. */
const endings: Readonly<Record<string, readonly string[]>> = {
  resume: ["pause"],
  restart: ["kill", "crash"],
  "reset-clock": ["bump-clock", "strobe-clock"],
  reset: ["bump", "strobe"],
};
const lasting = /^(?:start|begin|pause|kill|crash|bump)(?:-|$)/;

interface Action {
  readonly first: RecordedFault;
  readonly last: RecordedFault;
}

/** In the order of their beginnings. Events without a meaning of their own are faults of a moment. */
export function faultIntervals(faults: readonly RecordedFault[]): readonly FaultInterval[] {
  const actions = isDoubled(faults) ? pairDoubledEvents(faults) : faults.map((fault) => ({ first: fault, last: fault }));
  // In jepsen.nemesis.combined, `start` starts the processes that `kill` has killed.
  const startEndsKill = faults.some(({ f }) => f === "kill") && !faults.some(({ f }) => f === "stop");
  const open: Action[] = [];
  const intervals: FaultInterval[] = [];
  const close = (which: (action: Action) => boolean, to: RecordedFault): boolean => {
    const closed = open.filter(which);
    for (const action of closed) {
      open.splice(open.indexOf(action), 1);
      intervals.push({ from: action.first, to, value: actionValue(action), lasts: true });
    }
    return closed.length > 0;
  };
  for (const action of actions) {
    const { f } = action.first;
    if (f === "heal" || f === "recover") {
      close(() => true, action.last);
      continue;
    }
    const ended = f === "start" && startEndsKill ? ["kill"] : endedBy(f);
    if (ended.length > 0) {
      const isKind = (other: Action): boolean => ended.includes(other.first.f);
      const value = formatValue(action.first.value);
      const same = open.find((other) => isKind(other) && formatValue(other.first.value) === value);
      const latest = open.findLast(isKind);
      if (same !== undefined) close((other) => other === same, action.last);
      else if (value === "" || value === "all" || action.first !== action.last) close(isKind, action.last);
      else if (latest !== undefined) close((other) => other === latest, action.last);
      continue;
    }
    // Some nemeses write a second line when they are done.
    const isRepeated = open.some(
      ({ first }) => first.f === f && ["", formatValue(action.first.value)].includes(formatValue(first.value)),
    );
    if (isRepeated && !isDoubled(faults)) continue;
    if (lasting.test(f) || action.first === action.last) open.push(action);
    else intervals.push({ from: action.first, to: action.last, value: actionValue(action), lasts: false });
  }
  for (const action of open) {
    const { f } = action.first;
    intervals.push({ from: action.first, to: undefined, value: actionValue(action), lasts: lasting.test(f) });
  }
  return intervals.sort((a, b) => a.from.after - b.from.after || (a.from.timeNs ?? 0) - (b.from.timeNs ?? 0));
}

/** Which beginnings an event ends: "stop-partition" ends "start-partition". */
function endedBy(f: string): readonly string[] {
  const [, what] = /^(?:stop|end)(-.*|)$/.exec(f) ?? [];
  return what === undefined ? (endings[f] ?? []) : [`start${what}`, `begin${what}`];
}

/** True when each action has two events, its request and its completion, as Jepsen writes them. */
function isDoubled(faults: readonly RecordedFault[]): boolean {
  return faults.length >= 2 && faults.every(({ f }, i) => i % 2 === 0 || f === faults[i - 1]!.f);
}

function pairDoubledEvents(faults: readonly RecordedFault[]): readonly Action[] {
  const actions: Action[] = [];
  for (let i = 0; i < faults.length; i += 2) actions.push({ first: faults[i]!, last: faults[i + 1] ?? faults[i]! });
  return actions;
}

function actionValue({ first, last }: Action): unknown {
  return last.value ?? first.value;
}

function formatValue(value: unknown): string {
  return value === null || value === undefined ? "" : typeof value === "string" ? value : JSON.stringify(value);
}
