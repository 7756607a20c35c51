/** The store of a PostgreSQL database, for a caller that can run a query synchronously. */

import type { Store } from "../../probe/store.ts";
import type { Queries, Results } from "./store-catalog.ts";
import { type State, StoreQueries } from "./store-queries.ts";

/** Runs statements as a superuser, and returns the rows of each. Undefined if one fails or has to wait. */
export type Ask = (sql: string) => Results | undefined;

export class PostgresStore implements Store<State> {
  private readonly ask: Ask;
  private readonly queries: StoreQueries;

  /** With `polls`, it finds the changed tables itself. Otherwise `changed` must name them. */
  constructor(ask: Ask, { polls = false } = {}) {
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
