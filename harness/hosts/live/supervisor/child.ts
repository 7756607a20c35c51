/** The process of one node: starts it, signals it, and reports its output. */

import { type ChildProcess, spawn } from "node:child_process";
import { constants } from "node:os";
import type { Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { withSecretsLearned } from "../../common/run-secrets.ts";
import type { ExpectedExitData, NodeNews } from "../orders.ts";
import { signal, signalFamily } from "./family.ts";

/** How a process is started. */
export interface Launch {
  readonly command: readonly string[];
  /** Its program in messages, if that is not the first word of `command`. */
  readonly name?: string;
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Where the process exchanges lines with the supervisor: on its standard input and output, or on file descriptor 3. */
  readonly messageChannel?: "stdio" | "fourth";
  /** The user and group that it runs as. */
  readonly owner?: number | undefined;
  /** What `terminate` sends it; default SIGTERM. */
  readonly stopSignal?: "SIGINT" | undefined;
  /** What it gets at the end of the run, a moment before SIGKILL, so that it frees what outlasts a process. */
  readonly farewell?: NodeJS.Signals | undefined;
  readonly expectedExits?: readonly ExpectedExitData[] | undefined;
}

/** A process that prints more is not recorded further, and a longer line is cut, so that one in a loop cannot fill the memory. */
const max = { lines: 100_000, length: 16 << 20 };
const lastLines = 5;
/** What follows the message of an uncaught error, and would push it out of the last lines. */
const stackLine = /^\s|^[}\]^]?$|^Node\.js v/;
/** How long the end of a process waits for its last output, which a descendant may hold open. */
const drainMs = 200;
const farewellMs = 3_000;

export class Child {
  readonly id: string;
  /** How its next process starts. */
  launch: Launch;
  /** What it printed last, without stack traces. */
  readonly printed: string[] = [];
  /** The code with which its last process has ended by itself. */
  code: number | undefined;
  private readonly tell: (news: NodeNews) => void;
  private running: { readonly process: ChildProcess; readonly ended: Promise<void>; isKilled: boolean } | undefined;
  private lines = 0;

  constructor(id: string, launch: Launch, tell: (news: NodeNews) => void) {
    this.id = id;
    this.launch = launch;
    this.tell = tell;
  }

  get pid(): number | undefined {
    return this.running?.process.pid;
  }

  /** Settles when the process has ended. */
  start(): Promise<void> {
    const { command, cwd, env, messageChannel, owner, expectedExits } = this.launch;
    withSecretsLearned([command, env]);
    const child = spawn(command[0]!, command.slice(1), {
      cwd,
      env,
      uid: owner,
      gid: owner,
      detached: true,
      stdio: [
        messageChannel === "stdio" ? "pipe" : "ignore",
        "pipe",
        "pipe",
        ...(messageChannel === "fourth" ? (["pipe"] as const) : []),
      ],
    });
    this.code = undefined;
    for (const [fd, stream] of child.stdio.entries()) {
      // A process that has died takes no input. Its end is told by itself.
      stream?.on("error", () => {});
      const isOurs = fd === (messageChannel === "stdio" ? 1 : 3);
      if (fd === 0 || !stream) continue;
      readLines(stream as Readable, (text, isWhole) => {
        if (!isOurs) this.log(text);
        else if (!running.isKilled && (isWhole || child.signalCode === null)) this.tell({ kind: "line", node: this.id, text });
      });
    }
    const ended = new Promise<number>((done) => {
      child.on("error", (error) => {
        this.log(error.message);
        done(127);
      });
      child.on("exit", (status, name) => {
        signal(-child.pid!, "SIGKILL");
        const code = status ?? 128 + constants.signals[name!];
        const timer = setTimeout(done, running.isKilled ? 0 : drainMs, code);
        child.on("close", () => {
          clearTimeout(timer);
          done(code);
        });
      });
    }).then((code) => {
      this.running = undefined;
      if (running.isKilled) return;
      this.code = code;
      this.tell({ kind: "exit", node: this.id, code, signal: child.signalCode ?? undefined, isDone: false, expectedExits });
    });
    const running = { process: child, ended, isKilled: false };
    this.running = running;
    return ended;
  }

  write(line: string): void {
    (this.running?.process.stdio[this.launch.messageChannel === "stdio" ? 0 : 3] as Writable | undefined)?.write(`${line}\n`);
  }

  /** SIGTERM goes to the process alone, as from a service manager. The others go to its descendants too. */
  signal(name: "SIGTERM" | "SIGSTOP" | "SIGCONT" | "SIGKILL"): void {
    const child = this.running?.process;
    // The number of a process that has been reaped may be another one's by now.
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    if (name === "SIGTERM") signal(child.pid, this.launch.stopSignal ?? name);
    else signalFamily(child.pid, name);
  }

  /** Like `kill`, for the last time. */
  async end(): Promise<void> {
    const { running, launch } = this;
    if (running !== undefined && launch.farewell !== undefined) {
      this.signal("SIGCONT");
      running.process.kill(launch.farewell);
      await Promise.race([running.ended, sleep(farewellMs)]);
    }
    await this.kill();
  }

  async kill(): Promise<void> {
    const { running } = this;
    if (running === undefined) return;
    running.isKilled = true;
    this.signal("SIGKILL");
    await running.ended;
  }

  private log(text: string): void {
    if (!stackLine.test(text) && this.printed.push(text) > lastLines) this.printed.shift();
    if (++this.lines <= max.lines) this.tell({ kind: "log", node: this.id, text });
    if (this.lines === max.lines) this.tell({ kind: "log", node: this.id, text: "seedquake: further lines are not kept" });
  }
}

/** `isWhole`: whether the line had its end. */
function readLines(stream: Readable, each: (line: string, isWhole: boolean) => void): void {
  let rest = "";
  stream.setEncoding("utf8").on("data", (chunk: string) => {
    const lines = chunk.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop()!;
    if (rest.length > max.length) [lines[lines.length], rest] = [rest.slice(0, 1_000), ""];
    for (const line of lines) each(line.replace(/\r$/, ""), true);
  });
  stream.on("end", () => rest === "" || each(rest, false));
}
