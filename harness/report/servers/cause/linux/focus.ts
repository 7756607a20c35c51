/** Where to look for the cause of a server's failure: between which times, around which operations, and on which nodes. */

import { evidenceOf } from "../../../../run/evidence.ts";
import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import { periodOfDisruption } from "./period.ts";
import { fileWritesIn, recordsUntilResponse, responseTo } from "./responses.ts";

/** A time in which something went wrong. */
interface Moment {
  readonly fromUs: number;
  readonly toUs: number;
  /** Absent for the instant of the violation. */
  readonly operation?: RecordedOperation;
}

export interface Focus {
  /** From the disruption that has failed, or else the first operation that the finding names, to the violation. */
  readonly fromUs: number;
  readonly toUs: number;
  readonly moments: readonly Moment[];
  /** The server that gave the wrong response, or that the violation names. */
  readonly suspect: string | undefined;
  /** The server that gave the wrong response, if there is one. */
  readonly responder: string | undefined;
  /** The suspect, and the servers that served or stored the other named operations. */
  readonly nodes: ReadonlySet<string>;
  /** The numbers that the violation is about, such as a revision. */
  readonly numbers: ReadonlySet<string>;
}

export interface Suspects {
  /** The operations that the finding uses, and the one among them whose response is wrong. */
  readonly named: readonly RecordedOperation[];
  readonly wrong: RecordedOperation | undefined;
  /** The node that a stall is blamed on. */
  readonly silent?: string | undefined;
}

/** Without an operation to begin with, the cause is looked for in this last share of the time before the failure. */
const lastShare = 0.3;
/** A longer list of numbers would match by chance. */
const maxNumbers = 4;

/** The whole numbers in what a server has printed or returned. */
export const numbersIn = (text: string): string[] => text.match(/(?<![\w.:#])\d+(?![\w:]|\.\d| m?s\b)/g) ?? [];

function numbersAmong(values: readonly unknown[]): ReadonlySet<string> {
  const numbers = values
    .flat()
    .filter((value) => typeof value !== "object")
    .map(String)
    .filter((text) => /^\d+$/.test(text));
  return new Set(numbers.length <= maxNumbers ? numbers : []);
}

export const endOf = ({ returnedAtUs, infoAtUs }: RecordedOperation): number => infoAtUs ?? returnedAtUs;

/** A stall is noticed long after it began. These are the last success of the clients that wait, and the operation that each sent after its own. */
function onsetOfStall({ history }: TracedRun, open: readonly RecordedOperation[]): RecordedOperation[] {
  const clients = [...new Set(open.map(({ client }) => client))];
  const successes = history.filter(({ client, outcome }) => clients.includes(client) && outcome === "ok");
  const failures = clients.flatMap((client) => {
    const own = history.filter((one) => one.client === client);
    return own[own.findLastIndex(({ outcome }) => outcome === "ok") + 1] ?? [];
  });
  return [...successes.toSorted((a, b) => a.returnedAtUs - b.returnedAtUs).slice(-1), ...failures];
}

export function focusOf(run: TracedRun, { named, wrong, silent }: Suspects): Focus {
  const { atUs: toUs, data, check } = run.violation!;
  const evidence = evidenceOf(run.violation!, run);
  const isStall = check === "liveness" && named.length > 0;
  const operations = isStall ? onsetOfStall(run, named) : named;
  const moments = operations.map((operation): Moment => {
    const endUs = endOf(operation) <= toUs ? endOf(operation) : operation.invokedAtUs;
    return { fromUs: operation.invokedAtUs, toUs: endUs, operation };
  });
  const firstUs = Math.min(toUs, ...moments.map(({ fromUs }) => fromUs));
  const earlier = isStall ? [] : named.filter((one) => one !== wrong);
  const responder = wrong && responseTo(run, wrong)?.node;
  const suspect = typeof data?.["node"] === "string" ? data["node"] : (silent ?? responder);
  const holders = earlier.flatMap((one) => [responseTo(run, one) ?? [], fileWritesIn(recordsUntilResponse(run, one))].flat());
  const fromUs = earlier.length === 0 ? Math.min(firstUs * (1 - lastShare), evidence.fromUs) : firstUs;
  return {
    fromUs: periodOfDisruption(run)?.fromUs ?? fromUs,
    toUs,
    moments: moments.length === 0 ? [{ fromUs: toUs, toUs }] : moments,
    suspect,
    responder,
    nodes: new Set([...(suspect === undefined ? [] : [suspect]), ...holders.map(({ node }) => node)]),
    numbers: numbersAmong(evidence.values),
  };
}

/** How far a period is from the nearest moment; 0 if they overlap. */
export function distanceUs({ moments }: Focus, fromUs: number, toUs = fromUs): number {
  return Math.min(...moments.map((moment) => Math.max(0, moment.fromUs - toUs, fromUs - moment.toUs)));
}

/** 1 during a moment, and towards 0 far from all. */
export function nearness(focus: Focus, fromUs: number, toUs = fromUs): number {
  const scaleUs = 1 + Math.max(...focus.moments.map((moment) => moment.toUs)) / 20;
  return 1 / (1 + distanceUs(focus, fromUs, toUs) / scaleUs);
}
