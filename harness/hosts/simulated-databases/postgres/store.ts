/** The store of a PostgreSQL database, for a caller that can run a query synchronously. */

import type { Store } from "../../common/store.ts";
import type { Queries, Results } from "./store-catalog.ts";
import { type State, StoreQueries } from "./store-queries.ts";
import { StatusCache, type TakeChangedFiles } from "./store-status.ts";

/** Runs statements as a superuser, and returns the rows of each. Undefined if one fails or has to wait. */
export type Ask = (sql: string) => Results | undefined;

/**
 * Optimizations that the simulated server offers. They change the bytes on its disk, and so the digest. They begin with the first restore,
 * because a run that restores belongs to a search or a check, and its digest is never saved.
 */
interface Shortcuts {
  takeChangedFiles: TakeChangedFiles;
  skipFreeMemory(): void;
}

export class PostgresStore implements Store<State> {
  private readonly ask: Ask;
  private readonly queries: StoreQueries;
  private readonly shortcuts: Shortcuts | undefined;

  /** With `polls`, it finds the changed tables itself. Otherwise `changed` must name them. */
  constructor(ask: Ask, { polls = false, shortcuts }: { polls?: boolean; shortcuts?: Shortcuts } = {}) {
    this.shortcuts = shortcuts;
    this.ask = ask;
    this.queries = new StoreQueries(polls);
  }

  changed(tables?: readonly string[]): void {
    this.queries.changed(tables);
  }

  read(): State | undefined {
    return this.run(this.queries.read());
  }

  restore(target: State): boolean {
    const { shortcuts } = this;
    shortcuts?.skipFreeMemory();
    this.queries.statusCache ??= shortcuts && new StatusCache(() => shortcuts.takeChangedFiles());
    return this.run(this.queries.restore(target));
  }

  shiftSequences(factor: number): void {
    this.run(this.queries.shiftSequences(factor));
  }

  private run<Value>(queries: Queries<Value>): Value {
    let step = queries.next();
    while (!step.done) step = queries.next(this.ask(step.value));
    return step.value;
  }
}
