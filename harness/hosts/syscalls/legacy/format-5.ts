/** The kernel of format 5 and earlier. Each correction since then changes the system calls that a program makes, and so its run. */

import type { Connection } from "../../machine/network/tcp.ts";
import { CallFiles } from "../call-files.ts";
import type { Listed } from "../open-file.ts";
import { TcpSocket } from "../sockets/tcp.ts";
import type { Task } from "../task.ts";
import { directoryNode } from "../tree/system-volume.ts";
import { type Resolved, Tree } from "../tree/tree.ts";
import type { Node, Volume } from "../tree/volume.ts";

/** A call that waits looks its descriptors up again. */
export class UnheldFiles extends CallFiles {
  override add(): void {}
}

/** No option sets a timeout, data is delivered after `shutdown`, a full buffer hides a reset, and a partial write takes the pending error. */
export class LenientTcpSocket extends TcpSocket {
  protected override applyTimeouts(): void {}

  protected override refuseData(): void {}

  protected override pause(connection: Connection): void {
    connection.pause();
  }

  override resumeWrite(): void {}
}

const laterPaths = /^\/proc\/(?:\d+\/(?:task\/\d+\/)?)?(?:net|wchan)$/;

/** /proc is read-only, and lists neither other processes nor sockets. A read error of the disk hides what is mounted on it. */
export class SparseTree extends Tree {
  override list(task: Task, path: string): Listed[] {
    const isOther = (name: string): boolean => path === "/proc" && /^\d+$/.test(name) && Number(name) !== task.process.pid;
    return super.list(task, path).filter(({ name }) => !isOther(name) && !laterPaths.test(`${path}/${name}`));
  }

  protected override lookup(task: Task, parent: Resolved, name: string): Resolved {
    const found = super.lookup(task, parent, name);
    if (laterPaths.test(found.path)) return { ...found, node: undefined };
    return found.node?.isWritable === true ? { ...found, node: { ...found.node, isWritable: false } } : found;
  }

  protected override lookupImplied(task: Task, volume: Volume, path: string): Node {
    return volume.lookup(task, path) ?? directoryNode(path);
  }
}
