/** The supervisor's end of the connections to its agents. */

import { createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import type { AgentMessage, SupervisorMessage } from "../protocol.ts";

export type MessageOf<Kind extends AgentMessage["kind"]> = Extract<AgentMessage, { readonly kind: Kind }>;

/** What an agent sends on its own accord. Without a message, its process has ended. */
export type AgentListener = (agent: Agent, message?: AgentMessage) => void;

const replyTimeoutMs = 60_000;

export class Agent {
  readonly pid: number;
  readonly forks: boolean;
  /** The environment of a Node.js process when its first test began. */
  readonly env: NodeJS.ProcessEnv;
  isGone = false;
  private readonly socket: Socket;
  private readonly awaitingDone: (() => void)[] = [];
  private readonly awaitingResult = new Map<string, (result?: MessageOf<"result">) => void>();

  constructor(socket: Socket, { pid, forks, env = {} }: MessageOf<"hello">) {
    this.socket = socket;
    this.pid = pid;
    this.forks = forks;
    this.env = env;
  }

  send(message: SupervisorMessage): void {
    if (!this.isGone) this.socket.write(`${JSON.stringify(message)}\n`);
  }

  /** Settles when the agent has carried the message out, or its process has ended. @throws if it does not reply in time */
  call(message: Extract<SupervisorMessage, { readonly kind: "pause" | "begin" | "end" }>): Promise<void> {
    this.send(message);
    if (this.isGone) return Promise.resolve();
    return new Promise((done, fail) => {
      const sentence = `the test process stopped responding during an attempt, perhaps in an endless loop; exclude the route with --skip`;
      const timer = setTimeout(() => fail(new Error(sentence)), replyTimeoutMs);
      this.awaitingDone.push(() => {
        clearTimeout(timer);
        done();
      });
    });
  }

  /** Undefined if the process ends first. */
  request(message: Extract<SupervisorMessage, { readonly kind: "send" }>): Promise<MessageOf<"result"> | undefined> {
    this.send(message);
    return this.isGone ? Promise.resolve(undefined) : new Promise((done) => this.awaitingResult.set(message.id, done));
  }

  /** Returns whether the message was the reply to a call or a request. */
  takesReply(message: AgentMessage): boolean {
    if (message.kind === "done") this.awaitingDone.shift()?.();
    else if (message.kind === "result") {
      this.awaitingResult.get(message.id)?.(message);
      this.awaitingResult.delete(message.id);
    } else return false;
    return true;
  }

  closed(): void {
    this.isGone = true;
    for (const done of [...this.awaitingDone.splice(0), ...this.awaitingResult.values()]) done();
  }
}

export function listenForAgents(
  path: string,
  listener: AgentListener,
  startDatabase: (database: string | number) => Promise<void> = async () => {},
): Promise<void> {
  const server = createServer((socket) => {
    let agent: Agent | undefined;
    socket.on("error", () => {});
    const lines = createInterface({ input: socket }).on("error", () => {});
    lines.on("line", (line) => {
      let message: AgentMessage;
      try {
        message = JSON.parse(line) as AgentMessage;
      } catch {
        // The last line of a process that was killed may be incomplete.
        return;
      }
      if (message.kind === "await-database") void startDatabase(message.database).then(() => socket.end());
      if (message.kind === "hello") agent = new Agent(socket, message);
      if (agent?.takesReply(message) === false) listener(agent, message);
    });
    socket.on("close", () => {
      agent?.closed();
      if (agent !== undefined) listener(agent);
    });
  });
  return new Promise((done, fail) => server.once("error", fail).listen(path, done));
}
