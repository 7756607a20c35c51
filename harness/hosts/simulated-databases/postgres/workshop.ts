/** A PostgreSQL server outside any run, with its own clock and seed, which applies migrations to build the initial state of runs. */

import { letterOf, type Problem, problemOf, query, split, startup, valuesAt } from "../../common/postgres-wire.ts";
import { Files } from "../../machine/disk/files.ts";
import { usualFolders } from "../../machine/disk/folders.ts";
import { type Entry, type Image, imageOf } from "../../machine/disk/image.ts";
import { memoryDisk } from "../../machine/disk/memory-disk.ts";
import { Database } from "./database.ts";
import { DataFiles, dataFolder } from "./engine/data-files.ts";
import { Engine } from "./engine/engine.ts";
import { Postmaster, type Started } from "./engine/postmaster.ts";
import { findLayout, SharedMemory } from "./engine/shared-memory.ts";
import { fileCalls } from "./engine/system-calls.ts";
import { Turns } from "./engine/turns.ts";
import { Session } from "./session.ts";

/** An hour before every run begins, so that what migrations did lies in the past. */
export const workshopMs = 1_767_222_000_000;
/** A pool of ten connections, or two small ones, and the WAL writer. */
const spareBackends = 12;
/** Constants end a little before the first byte that a start changes. */
const marginBytes = 128 << 10;

export interface WorkshopResponse {
  readonly rows: readonly (readonly (string | undefined)[])[];
  /** The first error, and how many queries had ended before it. */
  readonly problem: Problem | undefined;
  readonly failed: number;
}

/** The state from which runs begin, with the files that belong to it, and where their write-ahead log ends. */
export interface Frozen {
  readonly started: Started;
  readonly image: Image;
  readonly walEnd: number;
}

export class Workshop {
  readonly database: Database;
  readonly files: Files;
  elapsedMs = 0;
  /** Where the durable write-ahead log ends. */
  walEnd = 0;
  private readonly engine: Engine;

  /** @throws Error with PostgreSQL's own words if it cannot start */
  constructor(engine: Engine, image: Image, started?: Started, seed = 1) {
    this.engine = engine;
    this.files = new Files(memoryDisk(), "/", () => 0, image);
    let [state, printed] = [seed, ""];
    const fill = (bytes: Uint8Array): void => {
      for (let i = 0; i < bytes.length; i++) {
        state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
        bytes[i] = state >>> 24;
      }
    };
    const print = (text: string): void => {
      printed += text;
    };
    const flushed = (position: number): void => {
      this.walEnd = position;
    };
    const clocks = { now: () => workshopMs + this.elapsedMs, elapsed: () => this.elapsedMs };
    try {
      this.database = new Database(engine, { files: this.files, ...clocks, fill, print, flushed }, started);
    } catch (thrown) {
      throw typeof thrown === "symbol" ? new Error(`PostgreSQL does not start: ${printed.replace(/\s+/g, " ").trim()}`) : thrown;
    }
  }

  /** Sends SQL or messages over a new connection, and lets time pass until it has responded. */
  ask(messages: readonly Buffer[] | string): WorkshopResponse {
    const said: Buffer[] = [];
    const session = this.database.connect({ node: "", send: (bytes) => said.push(bytes), close() {}, statement() {} });
    session.receive(
      Buffer.concat([startup({ user: "postgres" }), ...(typeof messages === "string" ? [query(messages)] : messages)]),
    );
    session.hangUp();
    for (let next = this.database.settle(); !session.isOver && Number.isFinite(next); next = this.database.settle())
      this.elapsedMs = next;
    const [responses] = split(Buffer.concat(said));
    const error = responses.find((one) => letterOf(one) === "E");
    const rows = responses
      .filter((one) => letterOf(one) === "D")
      .map((one) => valuesAt(one, 5).map((value) => value?.toString()));
    const ready = responses.slice(0, error && responses.indexOf(error)).filter((one) => letterOf(one) === "Z");
    return { rows, problem: error && problemOf(error), failed: Math.max(0, ready.length - 1) };
  }

  /** Ends the server after a checkpoint, and returns its files. */
  close(): Image {
    this.ask("checkpoint");
    this.database.postmaster.stop();
    return imageOfFiles(this.files);
  }

  /** Ends the server, and keeps its state. */
  freeze(): Frozen {
    const { engine } = this;
    const changed = engine.cold.bytes.findIndex((byte, at) => byte !== engine.memory.bytes[at]);
    engine.turns.constantsEnd = Math.max(0, changed - marginBytes);
    const { rows } = this.ask("select oid::regclass from pg_class where relkind = 'r' and oid >= 16384 order by oid limit 6");
    const warmUp = ["select 1", ...rows.map(([table]) => `explain select * from ${table} order by 1`)].join(";");
    const started = this.database.postmaster.freeze(spareBackends, warmUp);
    this.database.postmaster.stop();
    // In an image, a file's id is its path.
    for (const { descriptors } of [started.point, ...started.spares]) {
      for (const [fd, one] of descriptors)
        if (one.entry !== undefined)
          (descriptors as Map<number, object>).set(fd, { ...one, entry: { ...one.entry, id: one.path } });
    }
    return { started, image: imageOfFiles(this.files), walEnd: this.walEnd };
  }
}

/** The text of the code on which a frozen server depends, so that a cache never hands one to another release. */
export const freezingCode = (): string =>
  [Workshop, Database, Session, Postmaster, Engine, Turns, SharedMemory, findLayout, DataFiles, fileCalls, spareBackends].join();

/** The data folder as it is now. */
export function imageOfFiles(files: Files): Image {
  const folders = [...usualFolders];
  const contents: [string, Buffer][] = [];
  const walk = (folder: Entry, path: string): void => {
    folders.push(path);
    for (const [name, entry] of Object.entries(files.names(folder))) {
      if (entry.kind === "directory") walk(entry, `${path}/${name}`);
      else contents.push([`${path}/${name}`, files.read(entry)]);
    }
  };
  walk(files.must(dataFolder), dataFolder);
  return imageOf(folders, contents);
}
