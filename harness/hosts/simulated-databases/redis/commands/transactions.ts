/** MULTI, EXEC and WATCH. The server itself queues the commands in between. */

import { type Commands, controls, quiet, type RedisSession } from "../call.ts";
import { refuse, refuseAs } from "../errors.ts";
import { nullArray, ok, type Reply } from "../resp.ts";

function unwatch(session: RedisSession): Reply {
  session.watched.clear();
  session.hasWatchedChanged = false;
  return ok;
}

export function discard(session: RedisSession): Reply {
  session.queued = undefined;
  session.isAborted = false;
  return unwatch(session);
}

export const transactionCommands: Commands = {
  multi: quiet(
    controls(1, ({ session }) => {
      if (session.queued !== undefined) refuse("MULTI calls can not be nested");
      session.queued = [];
      return ok;
    }),
  ),
  exec: controls(1, ({ session, server }) => {
    const { queued, isAborted, hasWatchedChanged } = session;
    if (queued === undefined) refuse("EXEC without MULTI");
    discard(session);
    if (isAborted) refuseAs("EXECABORT Transaction discarded because of previous errors.");
    return hasWatchedChanged ? nullArray : queued.map((request) => server.runInside(session, request));
  }),
  discard: controls(1, ({ session }) => (session.queued === undefined ? refuse("DISCARD without MULTI") : discard(session))),
  watch: controls(-2, ({ session, db }, keys) => {
    if (session.queued !== undefined) refuse("WATCH inside MULTI is not allowed");
    for (const key of keys) {
      db.find(key);
      session.watched.add(`${db.index} ${key}`);
    }
    return ok;
  }),
  unwatch: quiet(controls(1, ({ session }) => unwatch(session))),
};
