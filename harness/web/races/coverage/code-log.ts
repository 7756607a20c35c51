/** Collects the events of the project's code over a search, and summarizes them as its coverage. */

import type { CodeEvent, CodeFact, CodePlace } from "../../../check/checkers/code-events.ts";
import type { CodeCoverage, SourceLine, WriteCoverage } from "../../../check/coverage.ts";

export class CodeLog {
  private readonly entries = new Map<string, { readonly place: CodePlace; readonly facts: Set<CodeFact> }>();

  constructor(events: readonly CodeEvent[] = []) {
    this.add(events);
  }

  add(events: readonly CodeEvent[] = []): void {
    for (const [place, fact] of events) {
      if (!this.entries.has(place.id)) this.entries.set(place.id, { place, facts: new Set() });
      this.entries.get(place.id)!.facts.add(fact);
    }
  }

  /** Each event once. */
  get events(): CodeEvent[] {
    return [...this.entries.values()].flatMap(({ place, facts }) => [...facts].map((fact): CodeEvent => [place, fact]));
  }

  placesWith(fact: CodeFact): CodePlace[] {
    return [...this.entries.values()].flatMap(({ place, facts }) => (facts.has(fact) ? [place] : []));
  }

  /** `unloaded`: the places in files that no process has loaded. */
  summarize(unloaded: readonly CodePlace[]): CodeCoverage {
    const writes = [...this.entries.values()].flatMap(({ place, facts }) => {
      const status = statusOf(place, facts);
      return status === undefined ? [] : [{ ...lineOf(place), status }];
    });
    const inOtherFiles = unloaded
      .filter(({ kind }) => kind === "write")
      .map((place): WriteCoverage => ({ ...lineOf(place), status: "not-loaded" }));
    return { writes: [...writes, ...inOtherFiles].sort(byPosition), notRun: this.otherCodeNotRun().map(lineOf).sort(byPosition) };
  }

  /** The outermost functions that did not run, and the first step of each such branch, unless a write in them is listed already. */
  private otherCodeNotRun(): CodePlace[] {
    const ran = new Set(this.placesWith("ran").flatMap(({ id, functions }) => [id, ...functions]));
    const missed = this.placesWith("loaded").filter(({ id }) => !ran.has(id));
    const listed = new Set(
      missed.filter(({ kind }) => kind === "write").flatMap(({ block, functions }) => [block, ...functions]),
    );
    return missed.filter(({ id, kind, functions, block = id }) => {
      if ((kind !== "function" && kind !== "step") || listed.has(block) || !functions.every((one) => ran.has(one))) return false;
      listed.add(block);
      return true;
    });
  }
}

/** Undefined for a place that does not write. That includes a call which looks like a write, but ran without making one. */
function statusOf({ kind }: CodePlace, facts: ReadonlySet<CodeFact>): WriteCoverage["status"] | undefined {
  if (!facts.has("ran")) return kind === "write" ? "not-run" : undefined;
  if (!facts.has("wrote") && !facts.has("wrote-at-start-up")) return undefined;
  if (!facts.has("wrote") && !facts.has("overlapped")) return "start-up";
  const hasChanged = facts.has("changed") || (facts.has("matched") && !facts.has("unchanged"));
  return !hasChanged ? "no-change" : facts.has("overlapped") ? "tested" : "no-overlap";
}

const lineOf = ({ file, line, text }: CodePlace): SourceLine => ({ file, line, text });

const byPosition = (a: SourceLine, b: SourceLine): number => (a.file === b.file ? a.line - b.line : a.file < b.file ? -1 : 1);
