/**
 * A role's `setup`: a program that runs on the role's disk before any run, on a machine without a network or faults. What it leaves on
 * the disk is the image from which every run starts.
 */

import { leaveHandler } from "../../sim/contract/guards.ts";
import { CannotHostError } from "../../sim/contract/violation.ts";
import { defaultEpochMs } from "../../sim/index.ts";
import { Files } from "../machine/disk/files.ts";
import { home } from "../machine/disk/folders.ts";
import type { Image } from "../machine/disk/image.ts";
import { memoryDisk } from "../machine/disk/memory-disk.ts";
import { EventLoop } from "../machine/loop.ts";
import { TcpStack } from "../machine/network/tcp.ts";
import { blameAddOn } from "../nodejs/add-ons/refusal.ts";
import { AppProcess, type Host } from "../nodejs/app-process.ts";
import { nowhere } from "../nodejs/describe.ts";
import { setupOfRole } from "../nodejs/diagnostics/observations.ts";
import type { NodeMachineOptions } from "../nodejs/node-process.ts";
import { lineOfError } from "../nodejs/places.ts";
import { makeScope } from "../nodejs/scope.ts";

/** In virtual time. */
const longestMs = 600_000;
const linesShown = 5;

interface SetupNode {
  readonly role: string;
  readonly id: string;
  /** See `MachineContext`. */
  readonly epochMs?: number;
}

/**
 * Returns a function that gives a node's disk after its setup. `options` are those of the node, with the setup as the program. It runs once
 * for each node and environment. @throws CannotHostError
 */
export function makeSetups(): (node: SetupNode, options: NodeMachineOptions) => Image {
  const images = new Map<string, Image>();
  return (node, options) => {
    const key = JSON.stringify([node.id, node.epochMs, options.env()]);
    if (!images.has(key)) images.set(key, runSetup(node, options));
    return images.get(key)!;
  };
}

function runSetup({ role, id, epochMs = defaultEpochMs }: SetupNode, options: NodeMachineOptions): Image {
  const { program, env, image, entry, argv = [], missed } = options;
  // The traps for ambient time and randomness apply only to protocols.
  leaveHandler();
  let nowMs = 0;
  let end: { readonly code: number; readonly error?: unknown } | undefined;
  let wanted: string | undefined;
  const printed: string[] = [];
  const loop = new EventLoop(() => nowMs);
  const files = new Files(memoryDisk(), home, () => epochMs, image);
  const finish = (code: number, error?: unknown): void => {
    end ??= { code, error };
    proc.die();
  };
  const host: Host = {
    ...nowhere(),
    id,
    files,
    tcp: new TcpStack({ send: () => {}, draw: () => 1 }, loop, () => nowMs),
    elapsed: () => nowMs,
    // It ends before the first run begins.
    now: () => epochMs - longestMs + nowMs,
    resolve(name) {
      wanted ??= name;
      return undefined;
    },
    print: (line) => void printed.push(line),
    escaped: (error) => finish(1, error),
    exited(_proc, code, error) {
      blameAddOn(proc, error);
      finish(code, error);
    },
  };
  const proc = new AppProcess(host, loop, { NODE_ENV: "production", TZ: "UTC", HOSTNAME: id, ...env() }, 1, program.sqlite);
  if (missed !== undefined) proc.missed = missed;
  proc.act(() => {
    const { values } = makeScope(proc, ["/usr/local/bin/node", entry!, ...argv], () => {
      proc.isLoading = false;
    });
    void Promise.resolve(program.start(values)).catch((error: unknown) => proc.threw(error, false));
  });
  for (proc.endIfIdle(); !proc.dead && (loop.next ?? longestMs) < longestMs; proc.endIfIdle()) {
    nowMs = Math.max(nowMs, loop.next!);
    proc.act(loop.takeDue()!.run!);
  }
  proc.die();
  if (end?.code === 0 && end.error === undefined) return files.snapshot();

  if (end?.error instanceof CannotHostError) throw end.error;
  const line = lineOfError(end?.error);
  const died =
    end?.error === undefined
      ? `exits with code ${end?.code}`
      : `dies of ${String(end.error)}${line === undefined ? "" : ` (${line})`}`;
  const what = end === undefined ? "does not exit; close its connections and clear its timers, or call process.exit()" : died;
  const network =
    wanted === undefined
      ? ""
      : `; it tried to connect to the host ${wanted}, but can only access its role's disk: migrate a database server with the \`setup\` of that server's role`;
  const output = printed.length === 0 ? "" : `; it printed: ${printed.slice(-linesShown).join(" | ").slice(0, 1_000)}`;
  throw new CannotHostError(`${setupOfRole(role)} ${what}${network}${output}`);
}
