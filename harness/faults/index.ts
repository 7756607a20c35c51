/** All faults, in the order of their words: a new one is a file and a line here. */

import { bandwidth } from "./bandwidth.ts";
import { bias } from "./bias.ts";
import { bitRot } from "./bit-rot.ts";
import { clockDrift } from "./clock-drift.ts";
import { clockFreeze } from "./clock-freeze.ts";
import { clockJump } from "./clock-jump.ts";
import { clockOffset } from "./clock-offset.ts";
import { corrupt } from "./corrupt.ts";
import { crash } from "./crash.ts";
import { crashLoop } from "./crash-loop.ts";
import { disconnect } from "./disconnect.ts";
import { duplicate } from "./duplicate.ts";
import { equivocate } from "./equivocate.ts";
import type { Fault } from "./fault.ts";
import { fullDisk } from "./full-disk.ts";
import { gone } from "./gone.ts";
import { halfOpen } from "./half-open.ts";
import { hold } from "./hold.ts";
import { jam } from "./jam.ts";
import { loss } from "./loss.ts";
import { lostSync } from "./lost-sync.ts";
import { addServer, removeServer, replaceServer } from "./membership.ts";
import { oldDisk } from "./old-disk.ts";
import { operate } from "./operate.ts";
import { partition } from "./partition.ts";
import { pause } from "./pause.ts";
import { readError } from "./read-error.ts";
import { removeOthers } from "./remove-others.ts";
import { reorder } from "./reorder.ts";
import { replay } from "./replay.ts";
import { resubmit } from "./resubmit.ts";
import { rollingRestart } from "./rolling-restart.ts";
import { badResponse } from "./servers/bad-response.ts";
import { delayThread } from "./servers/delay-thread.ts";
import { failOver } from "./servers/fail-over.ts";
import { kill } from "./servers/kill.ts";
import { lateStart } from "./servers/late-start.ts";
import { powerCut } from "./servers/power-cut.ts";
import { reboot } from "./servers/reboot.ts";
import { recreate } from "./servers/recreate.ts";
import { syncError } from "./servers/sync-error.ts";
import { close, hide, offline } from "./servers/tabs.ts";
import { terminate } from "./servers/terminate.ts";
import { alsoOfWorkers } from "./servers/workers.ts";
import { slow } from "./slow.ts";
import { slowLane } from "./slow-lane.ts";
import { slowLink } from "./slow-link.ts";
import { slowSync } from "./slow-sync.ts";
import { swizzle } from "./swizzle.ts";
import { tornWrite } from "./torn-write.ts";
import { downgrade, upgrade } from "./upgrade.ts";

export const faults: readonly Fault[] = [
  addServer,
  badResponse,
  bandwidth,
  bias,
  bitRot,
  clockDrift,
  clockFreeze,
  clockJump,
  clockOffset,
  close,
  corrupt,
  crash,
  crashLoop,
  delayThread,
  disconnect,
  downgrade,
  duplicate,
  equivocate,
  failOver,
  fullDisk,
  gone,
  halfOpen,
  hide,
  hold,
  jam,
  alsoOfWorkers(kill, (worker, onEffect) => {
    onEffect();
    worker.end("kill");
    return () => {};
  }),
  lateStart,
  loss,
  lostSync,
  offline,
  oldDisk,
  operate,
  partition,
  alsoOfWorkers(pause, (worker, onEffect) => worker.pause(onEffect)),
  powerCut,
  readError,
  reboot,
  recreate,
  removeOthers,
  removeServer,
  reorder,
  replaceServer,
  replay,
  resubmit,
  rollingRestart,
  slow,
  slowLane,
  slowLink,
  slowSync,
  swizzle,
  syncError,
  terminate,
  tornWrite,
  upgrade,
];
