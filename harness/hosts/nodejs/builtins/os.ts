/** Implements node:os. It describes the same small machine wherever the simulation runs. */

import crypto from "node:crypto";
import os from "node:os";
import { dlopen, errno, fileConstants, signals } from "../../machine/linux-numbers.ts";
import type { AppProcess } from "../app-process.ts";
import { like } from "./like.ts";

/** node:constants, which old packages use. */
export function makeConstants(): object {
  return { ...dlopen, ...errno, ...os.constants.priority, ...signals, ...fileConstants, ...crypto.constants };
}

export function makeOs(proc: AppProcess): Record<string, unknown> {
  const { host } = proc;
  const cpu = { model: "simulated", speed: 1000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } };
  return like(os, {
    EOL: "\n",
    devNull: "/dev/null",
    constants: { ...os.constants, dlopen, errno, signals },
    hostname: () => host.id,
    cpus: () => [cpu],
    availableParallelism: () => 1,
    networkInterfaces: () => ({
      lo: [
        {
          address: "127.0.0.1",
          netmask: "255.0.0.0",
          family: "IPv4",
          mac: "00:00:00:00:00:00",
          internal: true,
          cidr: "127.0.0.1/8",
        },
      ],
      eth0: [
        {
          address: host.address(host.id),
          netmask: "255.255.0.0",
          family: "IPv4",
          mac: "02:00:00:00:00:01",
          internal: false,
          cidr: `${host.address(host.id)}/16`,
        },
      ],
    }),
    tmpdir: () => "/tmp",
    homedir: () => "/app",
    userInfo: () => ({ uid: 1000, gid: 1000, username: "node", homedir: "/app", shell: "/bin/sh" }),
    uptime: () => Math.floor(host.elapsed() / 1000),
    loadavg: () => [0, 0, 0],
    freemem: () => 1_000_000_000,
    totalmem: () => 4_000_000_000,
    platform: () => "linux",
    type: () => "Linux",
    release: () => "6.1.0",
    version: () => "#1 SMP",
    arch: () => "x64",
    machine: () => "x86_64",
    endianness: () => "LE",
    getPriority: () => 0,
    setPriority: () => {},
  });
}
