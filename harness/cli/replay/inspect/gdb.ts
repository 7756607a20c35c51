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
import { checkContainer } from "./containers.ts";
import type { Tool } from "./tool.ts";

const defaultPort = 2345;

export interface GdbTarget {
  readonly node: string;
  /** What follows the node: a container of a pod, the name of an executable, or both. */
  readonly path: readonly string[];
  /** 0 for any free one. */
  readonly port: number;
}

/** Reads NODE[/CONTAINER][/PROGRAM][:PORT]. @throws UsageError */
export function gdbTargetOf(text: string): GdbTarget {
  const [, node, path = "", port = defaultPort] = /^([^/:]+)((?:\/[^/:]+){0,2})(?::(\d+))?$/.exec(text) ?? [];
  if (node !== undefined && Number(port) <= 65_535) return { node, path: path.split("/").slice(1), port: Number(port) };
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

/** By default the main container, and the program that serves the clients. A container takes precedence over a program of its name. */
function choose(programs: NodePrograms, { node, path }: GdbTarget): { readonly container: string; readonly program: string } {
  const { containers } = programs;
  const [main = ""] = containers;
  const [first, second] = path;
  const isProgram = second === undefined && !containers.includes(first!) && (main === "" || programs.of(main).all.has(first!));
  const named = isProgram ? undefined : first;
  checkContainer("--gdb", { node, container: named }, programs);
  const container = named ?? main;
  const place = named === undefined ? node : `${node}/${named}`;
  const own = programs.of(container);
  const program = (isProgram ? first : second) ?? own.main;
  if (program === undefined)
    throw new UsageError(`--gdb: expected a node that starts in this run, but ${place} does not`, "until");
  if (own.all.has(program)) return { container, program };
  throw new UsageError(
    `--gdb: expected a program that ${place} runs, found ${program}; ${didYouMean(program, [...own.all])}`,
    "option-value",
  );
}

/** A line on what else can be selected below `place`. Empty if there is nothing. */
function choiceOf(place: string, verb: string, names: readonly string[], chosen: string): string {
  const others = names.filter((name) => name !== chosen);
  return others.length === 0 ? "" : `\n${place} ${verb} ${others.join(", ")}; select one as in --gdb ${place}/${others.at(-1)}`;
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
    const { container, program } = choose(programs, target);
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
      const place = container === "" ? node : `${node}/${container}`;
      const choice = [
        choiceOf(place, "also runs", [...programs.of(container).all], program),
        choiceOf(node, "also has the containers", programs.containers, container),
      ].join("");
      complain(
        `waiting for GDB at ${describeTime()}, in ${program} on ${place}; attach it in another terminal:\n  ${words.join(" ")}${choice}`,
        "waiting-for-debugger",
      );
    }
    session = new Session(connection, { describeTime, onChange });
    debugged = new DebuggedNode(run, { node, container, program, session, onFirstStop });
    if (!waitsForMoment) debugged.attach();
  }

  function finish(isSame = false): number {
    if (!debugged!.hasStopped)
      throw new UsageError(
        `--gdb: ${node} did not run ${choose(programs, target).program} from ${formatUs(momentUs)} to the end of the run; choose an earlier moment`,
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
