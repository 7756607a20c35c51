/** Runs PostgreSQL as a process of a simulated machine, using that machine's TCP, disk and clocks. */

import { letterOf, query, split, startup, valuesAt } from "../../common/postgres-wire.ts";
import type { Files } from "../../machine/disk/files.ts";
import type { Task } from "../../machine/loop.ts";
import type { Connection } from "../../machine/network/tcp.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { afterRun } from "../../nodejs/leftovers.ts";
import type { RunningServer, Server } from "../service.ts";
import { reportSql } from "../sql-activity.ts";
import { Database } from "./database.ts";
import type { Engine } from "./engine/engine.ts";
import { promote, Replica } from "./replica.ts";
import { type Ask, PostgresStore } from "./store.ts";
import type { Frozen } from "./workshop.ts";

export type Replication = "none" | "asynchronous" | "synchronous";

/** Marks a disk on which a server has run. It is outside the data folder, which a fail-over sets back. */
const usedFile = "/tmp/started";
const keepAliveMs = 5_000;

/** A run's first start is only a copy of the frozen server. */
export function serverOf(engine: Engine, { started, image, walEnd }: Frozen, port: number, replication: Replication): Server {
  /** By machine, so that the memory of a killed server is freed at the next start. */
  const running = new WeakMap<Files, Database>();
  return {
    image,
    start(proc, isPromoted) {
      const { host } = proc;
      const { files } = host;
      running.get(files)?.postmaster.stop();
      const isNew = files.find(files.split(usedFile)) === undefined;
      if (isNew) {
        files.create(usedFile, "file", 0o600);
        files.sync(files.must("/tmp"));
      }
      promote(files, image, walEnd, isPromoted);
      const replica = replication === "none" ? undefined : new Replica(proc, replication === "synchronous");
      const place = {
        files,
        now: () => host.now(),
        elapsed: () => host.elapsed(),
        fill: (bytes: Uint8Array) => proc.fill(bytes),
        print: (text: string) => proc.print(text),
        flushed: (position: number) => replica?.send(position),
      };
      let server: RunningServer | undefined;
      guarded(proc, () => {
        const database = new Database(engine, place, isNew && !isPromoted ? started : undefined);
        running.set(files, database);
        afterRun(() => database.postmaster.stop());
        server = runningServer(proc, database, replica, listen(proc, database, port));
      });
      return server;
    },
  };
}

/** A server that panics or cannot start exits, as a real one does. Any other error is ours or a limit of ours, and ends the run. */
function guarded(proc: AppProcess, work: () => void): void {
  if (proc.dead) return;
  try {
    work();
  } catch (thrown) {
    if (typeof thrown !== "symbol") proc.host.escaped(thrown as Error);
    proc.host.exited(proc, 1);
  }
}

/** Runs `work`, and then all that the server can do as a result. */
type Act = (work: () => void) => void;

function runningServer(proc: AppProcess, database: Database, replica: Replica | undefined, act: Act): RunningServer {
  return {
    startUp(ms) {
      database.phase = "starting up";
      proc.after(ms, () => {
        if (database.phase === "starting up") database.phase = undefined;
      });
    },
    shutDown(ms) {
      act(() => {
        replica?.catchUp();
        database.shutDown();
      });
      proc.after(ms, () => proc.host.exited(proc, 0));
    },
    demote: () => database.demote(),
    switchOver() {
      database.isDemoted = false;
    },
  };
}

function listen(proc: AppProcess, database: Database, port: number): Act {
  const { host } = proc;
  let timer: Task | undefined;
  const act = (work: () => void): void =>
    guarded(proc, () => {
      work();
      const nextMs = database.settle();
      timer?.cancel();
      // The simulator counts in whole microseconds, and a timer must not fire early.
      if (Number.isFinite(nextMs)) timer = proc.after(Math.max(0, nextMs - host.elapsed()) + 0.002, () => act(() => {}));
    });
  const accept = (connection: Connection): void => {
    const session = database.connect({
      node: connection.peer,
      send: (bytes) => connection.write(bytes),
      close: () => connection.close(),
      statement: (statement) => reportSql(host, { ...statement, from: connection.peer, connection: Math.abs(connection.number) }),
    });
    const hangUp = (): void => act(() => session.hangUp());
    // A real server finds a client that has vanished by keep-alive too, only much later.
    connection.keepAlive(keepAliveMs);
    connection.end = {
      connected() {},
      drained() {},
      data: (bytes) => act(() => session.receive(bytes)),
      ended: hangUp,
      failed: hangUp,
    };
  };
  host.tcp.listen(port, { accept });
  host.instruments?.addStore(proc, "postgres", new PostgresStore(askerOf(database, act), { shortcuts: database.postmaster }));
  proc.hasListened = true;
  proc.handles.add(() => true);
  return act;
}

/** Asks over a connection of its own, which is opened when it is first needed. */
export function askerOf(database: Database, act: (work: () => void) => void): Ask {
  let session: ReturnType<Database["connect"]> | undefined;
  let received: Buffer[] = [];
  return (sql) => {
    if (session === undefined || session.isOver) {
      session = database.connect({ node: "", send: (bytes) => received.push(bytes), close() {}, statement() {} });
      act(() => session!.receive(startup({ user: "postgres", application_name: "seedquake" })));
    }
    received = [];
    act(() => session!.receive(query(sql)));
    const [messages] = split(Buffer.concat(received));
    if (!messages.some((one) => letterOf(one) === "Z")) {
      // The statement waits for a lock, and must not take effect later.
      act(() => database.postmaster.signal(session!.backend?.pid ?? 0, "terminate"));
      return undefined;
    }
    const results: (string | undefined)[][][] = [[]];
    for (const one of messages) {
      if (letterOf(one) === "E") return undefined;
      if (letterOf(one) === "C") results.push([]);
      if (letterOf(one) === "D") results.at(-1)!.push(valuesAt(one, 5).map((value) => value?.toString()));
    }
    return results;
  };
}
