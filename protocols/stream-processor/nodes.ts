/** The class for each role. Mutants replace one of them, or a part of the task managers. */

import type { Context, Node, Options } from "../../harness/protocol.ts";
import { Broker } from "./broker.ts";
import { JobManager } from "./job-manager.ts";
import type { Message } from "./messages.ts";
import { TaskManager, type TaskParts } from "./task-manager.ts";

export interface Parts extends TaskParts {
  readonly broker?: typeof Broker;
  readonly jobManager?: typeof JobManager;
}

export function create(ctx: Context, options: Options, { broker = Broker, jobManager = JobManager, ...parts }: Parts = {}): Node {
  const own = ctx as Context<Message>;
  if (ctx.role === "taskmanager") return new TaskManager(own, options, parts) as Node;
  return new (ctx.role === "broker" ? broker : jobManager)(own, options) as Node;
}
