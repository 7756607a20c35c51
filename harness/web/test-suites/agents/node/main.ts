/**
 * The agent for Node.js, preloaded into every process and thread of the test command. It hooks Node's own objects, which jest's sandbox
 * shares, and connects to the supervisor only when it has something to report.
 */

import { serveAttempts } from "./attempts.ts";
import { watchTimers } from "./clock.ts";
import { watchCalls } from "./guards/calls.ts";
import { recordCheckpoints } from "./guards/checkpoints.ts";
import { guardFiles } from "./guards/files.ts";
import { guardPrograms } from "./guards/programs.ts";
import { isSealed } from "./guards/seal.ts";
import { guardSockets } from "./guards/sockets.ts";
import { guardSqlite } from "./guards/sqlite.ts";
import { watchInjection } from "./inject.ts";
import { isActive, settings } from "./link.ts";
import { watchFastify } from "./routers/fastify.ts";
import { followJasmineCommand } from "./runners/jasmine.ts";
import { followJest } from "./runners/jest.ts";
import { followMocha } from "./runners/mocha.ts";
import { followNodeTest } from "./runners/node-test.ts";
import { followVitest } from "./runners/vitest.ts";
import { watchServers } from "./servers.ts";

const loaded = Symbol.for("seedquake.race-agent");

if (isActive && !(loaded in process)) {
  Object.defineProperty(process, loaded, { value: true });
  watchTimers(settings.isAppServer === true);
  guardSockets();
  guardPrograms(__filename);
  guardSqlite();
  if (isSealed) guardFiles();
  if (isSealed) recordCheckpoints();
  watchCalls();
  watchServers();
  watchFastify(watchInjection);
  serveAttempts();
  followJest();
  followVitest();
  followMocha();
  followJasmineCommand();
  followNodeTest();
}
