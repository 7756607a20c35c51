/**
 * A separate process of the app, for Node.js tests that run inside a transaction. In the test's process all requests share that
 * transaction's connection, so they can neither overlap nor commit. This process uses the scratch copy of the database, and runs only
 * during attempts.
 */

import { join } from "node:path";
import type { Child } from "../../../hosts/live/supervisor/child.ts";
import type { Supervisor } from "../../../hosts/live/supervisor/supervisor.ts";
import { type Agent, listenForAgents } from "./agents.ts";

export interface AppLaunch {
  /** A shell command. */
  readonly command: string;
  readonly cwd: string;
  /** The environment with an agent that connects to this socket. */
  env(socket: string): NodeJS.ProcessEnv;
  onLine(line: string): void;
}

const startTimeoutS = 120;

export class AppServer {
  private readonly supervisor: Supervisor;
  private readonly launch: AppLaunch;
  private child: Child | undefined;
  private agent: Agent | undefined;
  private onListening: (agent: Agent) => void = () => {};
  /** A command that has failed to start the app is not run again. */
  private problem: string | undefined;

  constructor(supervisor: Supervisor, launch: AppLaunch) {
    this.supervisor = supervisor;
    this.launch = launch;
  }

  /** Returns the agent of the running app, or why there is none, as a clause. `restarts`: its connections have been cut. */
  async resume(restarts: boolean, testEnv: NodeJS.ProcessEnv): Promise<Agent | string> {
    if (this.problem !== undefined) return this.problem;
    if (restarts || this.agent?.isGone !== false) await this.start(testEnv);
    else this.child!.signal("SIGCONT");
    return this.problem ?? this.agent!;
  }

  /** A connection that it opened between attempts would reach the test's database instead of the copy. */
  suspend(): void {
    this.child?.signal("SIGSTOP");
  }

  private async start(testEnv: NodeJS.ProcessEnv): Promise<void> {
    if (this.child !== undefined) return this.awaitListening(this.child);
    const { command, cwd, onLine } = this.launch;
    const socket = join(this.supervisor.folder, "app-agents");
    await listenForAgents(socket, (agent, message) => message?.kind === "listening" && this.onListening(agent));
    const own = this.launch.env(socket);
    // The tests' variables may be the only configuration. They come second, because many servers do not listen under NODE_ENV=test.
    for (const env of [own, { ...testEnv, ...own }]) {
      this.child = this.supervisor.add(`\`${command}\``, { command: ["/bin/sh", "-c", command], cwd, env }, onLine);
      await this.awaitListening(this.child);
      if (this.agent !== undefined || this.child.code === undefined) return;
    }
  }

  private async awaitListening(child: Child): Promise<void> {
    this.problem = undefined;
    await child.kill();
    const timer = setTimeout(() => void child.kill(), 1_000 * startTimeoutS);
    this.agent = await new Promise<Agent | undefined>((done) => {
      this.onListening = done;
      void child.start().then(() => done(undefined));
    });
    clearTimeout(timer);
    if (this.agent !== undefined) return;
    const what = child.code === undefined ? `did not listen within ${startTimeoutS} s` : `exited with code ${child.code}`;
    const { message } = this.supervisor.failureOf(child, what);
    this.problem = `the test runs inside a transaction, so the app has to run in a process of its own, but ${message}; give --start the command that starts the server`;
  }
}
