/** The table of the system calls that every kind of process has. A new call is one entry in the file of its group. */

import { descriptorCalls } from "./files/descriptor-calls.ts";
import { lockCalls } from "./files/lock-calls.ts";
import { pathCalls } from "./files/path-calls.ts";
import { statusCalls } from "./files/status-calls.ts";
import { syncCalls } from "./files/sync-calls.ts";
import { transferCalls } from "./files/transfer-calls.ts";
import { pipeCalls } from "./pipes.ts";
import { pollingCalls } from "./polling/calls.ts";
import { inotifyCalls } from "./polling/inotify.ts";
import { processCalls } from "./process-calls.ts";
import { socketCalls } from "./sockets/calls.ts";
import type { CallTable } from "./support.ts";
import { timeCalls } from "./time-calls.ts";

/** By the heading that each group has in the reference. */
export const callGroups: Readonly<Record<string, CallTable>> = {
  Paths: { ...pathCalls, ...statusCalls },
  Descriptors: { ...transferCalls, ...descriptorCalls, ...lockCalls, ...pipeCalls },
  Durability: syncCalls,
  Sockets: socketCalls,
  Polling: { ...pollingCalls, ...inotifyCalls },
  Time: timeCalls,
  "Identity and resources": processCalls,
};

export const linuxCalls: CallTable = Object.assign({}, ...Object.values(callGroups));
