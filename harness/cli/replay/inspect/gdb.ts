/** replay --gdb: serves GDB's remote protocol for one program of one node. */

import { DebuggedNode } from "../../../hosts/apps/debugged-node.ts";
import { NodePrograms } from "../../../hosts/apps/node-programs.ts";
import type { OpenRun } from "../../../hosts/apps/open-run.ts";
import { stopTracing } from "../../../hosts/executables/debug/tracer.ts";
import { Connection, loopback } from "../../../hosts/executables/gdb/connection.ts";
import { Session } from "../../../hosts/executables/gdb/session.ts";
import { argument } from "../../../report/words/names.ts";
import { didYouMean } from "../../../text/suggest.ts";
import { formatUs } from "../../../text/units.ts";
import { complain, exit, out, paint } from "../../terminal.ts";
import { UsageError } from "../../usage.ts";
import type { Tool } from "./tool.ts";

const defaultPort = 2345;

export interface GdbTarget {
  readonly node: string;
  /** The name of an executable. Default: the one that serves the clients. */
  readonly program: string | undefined;
  /** 0 for any free one. */
  readonly port: number;
}

/** Reads NODE[/PROGRAM][:PORT]. @throws UsageError */
export function gdbTargetOf(text: string): GdbTarget {
  const [, node, program, port = defaultPort] = /^([^/:]+)(?:\/([^/:]+))?(?::(\d+))?$/.exec(text) ?? [];
  if (node !== undefined && Number(port) <= 65_535) return { node, program, port: Number(port) };
  throw new UsageError(`--gdb: expected a node, as in db2, db2:2346 or db2/postgres, found ${text}`, "option-value");
}

async function listen({ node, port }: GdbTarget): Promise<Connection> {
  try {
    return await Connection.listen(port);
  } catch (error) {
    throw new UsageError(
      `--gdb: cannot listen on ${loopback}:${port} (${(error as NodeJS.ErrnoException).code}); name another port, as in --gdb ${node}:0, which takes a free one`,
      "option-value",
    );
  }
}

function programAmong(programs: NodePrograms, { node, program = programs.main }: GdbTarget): string {
  if (program === undefined)
    throw new UsageError(`--gdb: expected a node that starts in this run, but ${node} does not`, "until");
  if (programs.all.has(program)) return program;
  throw new UsageError(
    `--gdb: expected a program that ${node} runs, found ${program}; ${didYouMean(program, [...programs.all])}`,
    "option-value",
  );
}

function describeEnd(isSame: boolean, changedAt: string | undefined): string {
  if (changedAt === undefined) return `the run has ended with ${isSame ? "the same digest" : "another digest"}`;
  if (isSame) return `the run has ended with the same digest, although the debugger changed it at ${changedAt}`;
  return `the run has diverged at ${changedAt}, where the debugger changed it, and has ended with another digest`;
}

/** `waitsForMoment`: whether it attaches at the moment of --until, and not at the start. @throws UsageError */
export async function gdbTool(target: GdbTarget, waitsForMoment: boolean): Promise<Tool> {
  const { node } = target;
  const connection = await listen(target);
  const programs = new NodePrograms();
  let session: Session | undefined;
  let debugged: DebuggedNode | undefined;
  let momentUs = 0;
  let changedAt: string | undefined;

  function begin(run: OpenRun): void {
    stopTracing();
    const program = programAmong(programs, target);
    const describeTime = (): string => formatUs(Math.max(momentUs, run.cluster.nowUs));
    function onChange(): void {
      changedAt = describeTime();
      complain(`the debugger has changed memory or registers at ${changedAt}, so the run has diverged from the replay`);
    }
    function onFirstStop(path: string | undefined): void {
      const words = [
        "gdb",
        ...(path === undefined ? [] : [argument(path)]),
        `-ex 'target remote ${loopback}:${connection.port}'`,
      ];
      const others = [...programs.all].filter((name) => name !== program);
      const choice =
        others.length === 0 ? "" : `\n${node} also runs ${others.join(", ")}; select one as in --gdb ${node}/${others.at(-1)}`;
      complain(
        `waiting for GDB at ${describeTime()}, in ${program} on ${node}; attach it in another terminal:\n  ${words.join(" ")}${choice}`,
        "waiting-for-debugger",
      );
    }
    session = new Session(connection, { describeTime, onChange });
    debugged = new DebuggedNode(run, { node, program, session, onFirstStop });
    if (!waitsForMoment) debugged.attach();
  }

  function finish(isSame = false): number {
    if (!debugged!.hasStopped)
      throw new UsageError(
        `--gdb: ${node} did not run ${programAmong(programs, target)} from ${formatUs(momentUs)} to the end of the run; choose an earlier moment`,
        "until",
      );
    const sentence = describeEnd(isSame, changedAt);
    session!.print(`[${sentence}]`);
    session!.end();
    out(isSame && changedAt === undefined ? paint("green", sentence) : sentence);
    if (isSame || changedAt !== undefined) return exit.asExpected;
    complain("internal error in seedquake: the run has a different digest under the debugger", "own-fault");
    return exit.ours;
  }

  return {
    continuesRun: true,
    preview: (run) => programs.watch(run, node),
    begin,
    atMoment(_run, atUs) {
      momentUs = atUs;
      debugged!.attach();
    },
    finish,
    close() {
      stopTracing();
      return connection.close();
    },
  };
}
