/** Collects the places in protocol code that a mutation could change, by the calls that lead to them. Changes nothing in the run. */

import { Effects, effectKind } from "../contract/effects.ts";
import { handlerKind } from "../contract/handler-kinds.ts";
import { callPath } from "../contract/sites.ts";
import { typeOf } from "../trace/moments.ts";
import { type ActWord, actOf } from "./mutation.ts";

/** One kind of effect, and one path of calls that led to it. Plain data. */
export interface EffectSite {
  readonly word: ActWord | "handled";
  /** The name of the Act; for "handled" what was handled: "request", "message vote". */
  readonly name: string;
  /** The lines of the calls, the innermost first. */
  readonly path: readonly string[];
  /** Whether the same handler sent a message afterwards; for a write, with a sync between. */
  readonly precedesSend: boolean;
}

export class MutationSiteCollector {
  readonly effects: Effects = new SurveyedEffects(this);
  private ways = new Map<string, EffectSite>();
  /** Syncs and synced writes of this handler that no message has followed yet. */
  private synced: EffectSite[] = [];
  private written: EffectSite[] = [];
  private heading: string | undefined = undefined;

  /** A handler begins. */
  enter(kind: number, subject: unknown): void {
    this.synced = [];
    this.written = [];
    this.heading =
      kind === handlerKind.request ? "request" : kind === handlerKind.message ? `message ${typeOf(subject)}` : undefined;
  }

  add(kind: number, subject: unknown, detail: unknown, number: number): void {
    const act = actOf(kind, subject, detail, number);
    if (act === undefined) return;
    const path = callPath();
    if (path.length === 0) return;
    if (this.heading !== undefined) {
      this.note({ word: "handled", name: this.heading, path: path.slice(-1), precedesSend: false });
      this.heading = undefined;
    }
    const way: EffectSite = { ...act, path, precedesSend: false };
    this.note(way);
    if (act.word === "write") this.written.push(way);
    else if (kind === effectKind.flush) {
      // The messages that wait for the flush are sent in a later handler.
      this.note({ ...way, precedesSend: true });
      this.written = [];
    } else if (act.word === "sync") {
      this.synced = [way, ...this.written];
      this.written = [];
    } else if (act.word === "send" || act.word === "reply") {
      for (const synced of this.synced) this.note({ ...synced, precedesSend: true });
      this.synced = [];
      this.written = [];
    }
  }

  note(way: EffectSite): void {
    const key = `${way.word}|${way.name}|${way.precedesSend}|${way.path.join("+")}`;
    if (!this.ways.has(key)) this.ways.set(key, way);
  }

  /** Returns what was found since the last call. */
  take(): readonly EffectSite[] {
    const found = [...this.ways.values()];
    this.ways = new Map();
    return found;
  }
}

class SurveyedEffects extends Effects {
  private readonly survey: MutationSiteCollector;

  constructor(survey: MutationSiteCollector) {
    super();
    this.survey = survey;
  }

  override add(kind: number, subject: unknown, detail: unknown, number: number, hash: number): boolean {
    this.survey.add(kind, subject, detail, number);
    return super.add(kind, subject, detail, number, hash);
  }
}
