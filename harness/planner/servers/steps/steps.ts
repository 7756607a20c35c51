/**
 * Finds the steps of an app's jobs in a run without faults.
 *
 * A *step* is one kind of thing that the app does after a job was submitted: an effect of a stub, another HTTP request to a server, or a
 * fact that the app's file declares. The request for an effect is no step of its own, and nothing before the first submit is one.
 */

import type { NodeId } from "../../../protocol.ts";
import { effectKind, momentOf, type Observer } from "../../../sim/index.ts";
import type { Statement } from "../../../sim/model/trace.ts";
import { type EffectRoutes, type EffectSource, effectOf } from "../../../sim/servers/stubs.ts";
import { mapTexts } from "../../../text/masked-values.ts";
import { routeOf, withoutPathTokens } from "../../../text/route.ts";
import { type CommitMoment, Commits } from "./commits.ts";

/** Times are in µs from the beginning of the plan. */
export interface Step {
  readonly kind: "effect" | "request" | "fact";
  readonly name: string;
  /** The servers that have performed it, each with how often. */
  readonly workers: readonly (readonly [node: NodeId, times: number])[];
  /** Except for a fact: the server that gets the request, and the request as a moment names it. The latter is absent if it was not readable. */
  readonly peer?: NodeId | undefined;
  readonly request?: string | undefined;
  readonly firstUs: number;
  readonly lastUs: number;
}

/** What a run without faults has shown of the jobs. Times are in µs from the beginning of the plan. */
export interface Work {
  /** In the order of their first occurrences. */
  readonly steps: readonly Step[];
  readonly firstSubmitUs: number;
  /** The median time from a submit to its response. */
  readonly submitUs: number;
  /** The statement with which the first submit has stored its job, if one has named the job. */
  readonly firstCommit?: CommitMoment | undefined;
  /** When the last job was done. */
  readonly endUs: number;
}

interface Occurrence extends Pick<Step, "kind" | "name" | "peer" | "request"> {
  readonly worker: NodeId;
  readonly atUs: number;
}

export interface StepSources {
  /** The servers that run the user's code. */
  readonly workers: readonly NodeId[];
  readonly stubs: Readonly<Record<NodeId, EffectRoutes>>;
  /** The names of all declared facts. */
  readonly facts: readonly string[];
}

const routeOfRequest = (request: string): string => routeOf(...(request.split(" ") as [string, string]));

/** The one text that all have, or else the route that covers the first. */
function commonRequest(occurrences: readonly Occurrence[]): string | undefined {
  const [first, ...others] = new Set(occurrences.map(({ request }) => request));
  return first === undefined || others.length === 0 ? first : routeOfRequest(first);
}

export class StepFinder {
  readonly commits = new Commits();
  private readonly sources: StepSources;
  private readonly occurrences: Occurrence[] = [];
  /** By the name of each effect: its latest request. */
  private readonly requests = new Map<string, string>();

  constructor(sources: StepSources) {
    this.sources = { ...sources, stubs: mapTexts(sources.stubs, withoutPathTokens) };
  }

  readonly observer: Observer = ({ id: node }, _handler, { count, kinds, subjects, details, numbers }, { atUs }) => {
    for (let i = 0; i < count; i++) {
      if (kinds[i] === effectKind.statement) this.commits.add(node, subjects[i] as Statement, atUs);
      if (kinds[i] !== effectKind.send && kinds[i] !== effectKind.fact) continue;
      const { what, name } = momentOf(kinds[i]!, subjects[i], details[i], numbers[i]!)!;
      if (what === "fact") this.addFact(node, name, details[i], atUs);
      else if (/^[A-Z]+ \/\S*$/.test(name)) this.addRequest(node, (subjects[i] as { readonly id: NodeId }).id, name, atUs);
    }
  };

  /**
   * The steps from `fromUs` on. Occurrences after `untilUs` count only for a step that has had none before, since they may belong to other jobs.
   * The result counts from `leadUs`.
   */
  steps(fromUs: number, untilUs: number, leadUs: number): Step[] {
    const keyOf = ({ kind, name, peer }: Occurrence): string => `${kind} ${peer} ${name}`;
    const later = this.occurrences.filter(({ atUs }) => atUs >= fromUs);
    return [...Map.groupBy(later, keyOf).values()].map((all) => {
      const { kind, name, peer, atUs } = all[0]!;
      const own = all.filter((one) => one.atUs <= Math.max(untilUs, atUs));
      const request = commonRequest(all);
      const workers = [...Map.groupBy(own, ({ worker }) => worker)].map(([node, { length }]) => [node, length] as const);
      const times = { firstUs: atUs - leadUs, lastUs: own.at(-1)!.atUs - leadUs };
      return { kind, name: kind === "request" ? `${request} to ${peer}` : name, workers, peer, request, ...times };
    });
  }

  private addRequest(worker: NodeId, peer: NodeId, request: string, atUs: number): void {
    if (!this.sources.workers.includes(worker)) return;
    const effect = effectOf(this.sources.stubs[peer] ?? {}, request);
    if (effect !== undefined) this.requests.set(effect, request);
    else this.occurrences.push({ kind: "request", name: routeOfRequest(request), worker, peer, request, atUs });
  }

  private addFact(node: NodeId, name: string, data: unknown, atUs: number): void {
    const { workers, stubs, facts } = this.sources;
    const isEffect = Object.hasOwn(stubs[node] ?? {}, name);
    const worker = isEffect ? (data as EffectSource).caller : node;
    if (worker === undefined || !workers.includes(worker) || !facts.includes(name)) return;
    if (isEffect) this.occurrences.push({ kind: "effect", name, worker, peer: node, request: this.requests.get(name), atUs });
    else this.occurrences.push({ kind: "fact", name, worker, atUs });
  }
}
