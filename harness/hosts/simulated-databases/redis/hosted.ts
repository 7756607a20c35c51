/** Runs Redis as a process of a simulated machine, using that machine's TCP, disk and clocks. */

import { DiskError } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { RedisOptions } from "../../common/define.ts";
import { FileError } from "../../machine/disk/file-error.ts";
import type { Task } from "../../machine/loop.ts";
import type { Connection } from "../../machine/network/tcp.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import type { RunningServer } from "../service.ts";
import { append, recover, rewrite, sync, syncAfterMs } from "./append-only.ts";
import type { RedisSession } from "./call.ts";
import { port } from "./commands/administration.ts";
import { NotModelled } from "./errors.ts";
import type { RedisReplica } from "./replica.ts";
import { type LogEntry, type RedisHost, RedisServer } from "./server.ts";
import { describe } from "./statements.ts";
import { RedisStore } from "./store.ts";

/** The default of `tcp-keepalive`. */
const keepAliveMs = 300_000;
/** Redis looks for expired keys ten times a second. A far expiry is looked at again after a minute, as the clock may have jumped. */
const sweepMs = { min: 100, max: 60_000 };

/** A server whose disk fails exits. Any other error is ours or a limit of ours, and ends the run. */
function guarded(proc: AppProcess, work: () => void): void {
  if (proc.dead) return;
  try {
    work();
  } catch (thrown) {
    const { host } = proc;
    if (thrown instanceof DiskError || thrown instanceof FileError)
      proc.print(`Can't persist the append-only file: ${thrown.message}. Exiting...`);
    else if (thrown instanceof NotModelled) {
      const sentence = `the app uses ${thrown.message}, which the simulated Redis of the role ${host.id} does not support; avoid it in this test, or swap the module that uses it with \`replace\``;
      host.escaped(new CannotHostError(sentence));
    } else host.escaped(thrown as Error);
    host.exited(proc, 1);
  }
}

/** Returns the function that puts an entry into the append-only file, and has it synced in time. */
function appender(proc: AppProcess, afterMs: number): (entry: LogEntry) => void {
  const { files } = proc.host;
  let isSyncDue = false;
  const syncInBackground = (): void => {
    isSyncDue = false;
    guarded(proc, () => sync(files));
  };
  return (entry) => {
    append(files, entry);
    if (afterMs === 0) sync(files);
    else if (!isSyncDue) {
      isSyncDue = true;
      proc.after(afterMs, () => proc.inPool(syncInBackground, () => {}));
    }
  };
}

export function startRedis(
  proc: AppProcess,
  appendfsync: RedisOptions["appendfsync"],
  replica: RedisReplica | undefined,
): RunningServer {
  const { host } = proc;
  const numbers = new WeakMap<RedisSession, number>();
  const persist = appendfsync && appender(proc, syncAfterMs[appendfsync]);
  const around: RedisHost = {
    now: () => Math.floor(host.now()),
    draw: (limit) => host.draw() % limit,
    after(ms, run) {
      const task = proc.after(proc.polls.delayFor(ms), () => act(run));
      return () => task.cancel();
    },
    logged(entry) {
      store?.log.push(entry);
      persist?.(entry);
      replica?.send(proc, entry, work);
    },
    stated: (statement) =>
      host.statement({ ...describe(statement), from: statement.session.peer.name, connection: numbers.get(statement.session)! }),
  };
  const server = new RedisServer(around, {
    appendonly: appendfsync ? "yes" : "no",
    appendfsync: appendfsync ?? "everysec",
    save: "",
  });
  const store = host.instruments && new RedisStore(server);

  let sweep: Task | undefined;
  const work = (): void => act(() => server.work());
  const act = (step: () => void): void =>
    guarded(proc, () => {
      step();
      sweep?.cancel();
      const nextMs = Math.min(...server.databases.map((db) => Number(db.nextExpiry?.[0] ?? Number.POSITIVE_INFINITY)));
      if (!Number.isFinite(nextMs)) return;
      sweep = proc.after(proc.polls.delayFor(Math.min(sweepMs.max, Math.max(0, nextMs - around.now()) + sweepMs.min)), work);
    });

  const accept = (connection: Connection): void => {
    const number = Math.abs(connection.number);
    const session = server.connect({
      name: connection.peer,
      address: `${host.address(connection.peer)}:${32_768 + (number % 28_232)}`,
      send: (bytes) => connection.write(Buffer.from(bytes, "latin1")),
      close: () => connection.close(),
    });
    numbers.set(session, number);
    connection.keepAlive(keepAliveMs);
    connection.end = {
      connected() {},
      drained() {},
      data: (bytes) => act(() => server.receive(session, bytes.toString("latin1"))),
      ended() {
        server.disconnect(session);
        connection.close();
      },
      failed: () => server.disconnect(session),
    };
  };

  act(() => {
    const inherited = replica?.inheritance;
    if (appendfsync && inherited) rewrite(host.files, inherited);
    const log = inherited ?? (appendfsync ? recover(host.files) : []);
    for (const entry of log) server.apply(entry);
    if (store !== undefined) {
      store.log = [...log];
      host.instruments?.addStore(proc, "redis", store);
    }
    replica?.follow(log);
    if (replica) server.replicas.add(replica);
    host.tcp.listen(port, { accept });
    proc.hasListened = true;
    proc.handles.add(() => true);
  });
  return {
    startUp(ms) {
      // Redis responds at once if it has nothing to load.
      server.isLoading = server.offset > 0;
      proc.after(ms, () => {
        server.isLoading = false;
      });
    },
    // Redis sends no error: its clients only see their connections close.
    shutDown: () =>
      guarded(proc, () => {
        if (appendfsync) sync(host.files);
        replica?.catchUp();
        host.exited(proc, 0);
      }),
    demote: () => act(() => server.demote()),
    switchOver() {
      server.isDemoted = false;
    },
  };
}
