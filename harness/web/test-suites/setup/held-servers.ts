/** Lists the database servers to which the processes of a command are connected, in whatever language they are written. */

import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { Connections, type HeldConnection, serviceOnPort } from "../../../hosts/live/supervisor/connections.ts";

type HeldServer = Pick<HeldConnection, "address" | "port" | "service">;

export type ServerLister = (pid: number) => Promise<readonly HeldServer[]>;

/** "-g": the pid is that of a command, which leads its process group. "-p": it is that of one process. */
type Selector = "-g" | "-p";

/** For systems without /proc, such as macOS. It knows a server only by its port, and finds nothing if lsof is not installed. */
export const listWithLsof = (pid: number, selector: Selector = "-g"): ReturnType<ServerLister> =>
  new Promise((done) => {
    execFile("lsof", ["-nP", "-a", selector, String(pid), "-iTCP", "-Fn"], (_, text) =>
      done(
        [...text.matchAll(/^n.*->(.*:(\d+))$/gm)].map(([, address, port]) => ({
          address: address!,
          port: Number(port),
          service: serviceOnPort(Number(port)),
        })),
      ),
    );
  });

export function serverLister(selector: Selector = "-g"): ServerLister {
  if (!existsSync("/proc/self/fd")) return (pid) => listWithLsof(pid, selector);
  const connections = new Connections();
  return async (pid) => connections.heldBy([pid]);
}
