/** A server for tests, whose sessions are given statements one by one. */

import { letterOf, problemOf, query, split, startup, stringsOf, valuesAt } from "../../../common/postgres-wire.ts";
import { Engine } from "../engine/engine.ts";
import { findPglite } from "../engine/pglite.ts";
import { newImage, unpackImage } from "../images.ts";
import type { Session } from "../session.ts";
import { allSettings } from "../settings.ts";
import { Workshop } from "../workshop.ts";

export const schema = `create table account(id int primary key, balance int);
  insert into account select g, 100 from generate_series(1, 4) g;
  create table once(k int primary key, who int)`;

/** Answers in one line: "(1,100) SELECT 1", "ERROR 40001". */
export function inWords(bytes: Buffer): string {
  const words = split(bytes)[0].flatMap((one) => {
    const letter = letterOf(one);
    if (letter === "D") return `(${valuesAt(one, 5).join()})`;
    if (letter === "A") return `NOTIFY ${one.toString("utf8", 9).split("\0")[0]}`;
    return letter === "C" ? stringsOf(one, 1) : letter === "E" ? `ERROR ${problemOf(one).code}` : [];
  });
  return words.join(" ");
}

export class Sessions {
  readonly workshop: Workshop;
  readonly statements: object[] = [];
  private readonly sessions = new Map<string, Session>();
  private heard: string[] = [];

  constructor(workshop: Workshop) {
    this.workshop = workshop;
  }

  /** Returns who answers what within `ms`: "a: COMMIT | b: UPDATE 1". A session is opened at its first use. */
  send(node: string, what: string | Buffer, ms = 0): string {
    const session = this.sessions.get(node) ?? this.open(node);
    session.receive(typeof what === "string" ? query(what) : what);
    return this.pass(ms);
  }

  open(node: string, greeting = startup({ user: "anybody", database: "any" })): Session {
    const session = this.workshop.database.connect({
      node,
      send: (bytes) => inWords(bytes) !== "" && this.heard.push(`${node}: ${inWords(bytes)}`),
      close: () => this.heard.push(`${node} is closed`),
      statement: (statement) => this.statements.push({ node, ...statement }),
    });
    this.sessions.set(node, session);
    session.receive(greeting);
    return session;
  }

  pass(ms: number): string {
    const { workshop } = this;
    const endMs = workshop.elapsedMs + ms;
    for (let next = workshop.database.settle(); next <= endMs; next = workshop.database.settle())
      workshop.elapsedMs = next + 0.002;
    workshop.elapsedMs = Math.max(endMs, workshop.elapsedMs);
    return this.heard.splice(0).join(" | ");
  }
}

/** Returns a function that ends the last server and starts a fresh one. */
export async function freshServers(sql = schema, settings: Record<string, string> = {}) {
  const folder = findPglite([process.cwd()])!;
  const engine = await Engine.load(folder, [], allSettings(settings));
  const first = new Workshop(engine, unpackImage(await newImage(folder)));
  const { problem } = first.ask(sql);
  if (problem !== undefined) throw new Error(problem.text);
  const { started, image } = new Workshop(engine, first.close()).freeze();
  let last: Workshop | undefined;
  return (seed = 1): Sessions => {
    last?.database.postmaster.stop();
    last = new Workshop(engine, image, started, seed);
    return new Sessions(last);
  };
}
