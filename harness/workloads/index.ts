/** The workloads of the core: a new one is a file and a line here. web/workloads.ts adds `api`. */

import { bank } from "./bank.ts";
import { counter } from "./counter.ts";
import { edits } from "./edits/index.ts";
import { addRemoveSet, broadcast, events, gCounter, kafka, records, setFull, totalQueue } from "./eventual.ts";
import { files } from "./files.ts";
import { cells, keyValue } from "./key-value.ts";
import { lease } from "./lease.ts";
import { lock } from "./lock.ts";
import { maelstromWorkloads } from "./maelstrom.ts";
import { members } from "./members.ts";
import { propose } from "./propose.ts";
import { register } from "./register.ts";
import { requests } from "./requests.ts";
import { jobs } from "./servers/back-ends/jobs/index.ts";
import { resources } from "./servers/back-ends/resources.ts";
import { stock } from "./servers/back-ends/stock.ts";
import { uniqueNames } from "./servers/back-ends/unique-names.ts";
import { commands } from "./servers/commands.ts";
import { exitStatus } from "./servers/exit-status.ts";
import { watch } from "./servers/watch.ts";
import { topic } from "./topic.ts";
import { listAppend, rwRegister } from "./transactions.ts";
import { wordCount } from "./word-count.ts";
import type { Workload } from "./workload.ts";
import { znodes } from "./znodes.ts";

export const workloads: readonly Workload[] = [
  addRemoveSet,
  bank,
  broadcast,
  cells,
  commands,
  counter,
  edits,
  events,
  exitStatus,
  files,
  gCounter,
  jobs,
  kafka,
  keyValue,
  lease,
  listAppend,
  lock,
  members,
  propose,
  records,
  register,
  requests,
  resources,
  rwRegister,
  setFull,
  stock,
  topic,
  totalQueue,
  uniqueNames,
  watch,
  wordCount,
  znodes,
  ...maelstromWorkloads,
].sort((a, b) => (a.name < b.name ? -1 : 1));
