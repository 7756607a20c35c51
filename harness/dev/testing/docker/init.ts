/**
 * init.js FOLDER TREE GROUP: the first process in the engine's namespaces. It moves into the tree,
 * and runs dockerd until standard input closes. Only FOLDER and /dev are shared with the host.
 */

import { execFileSync, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { existsSync, mkdirSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const [folder, tree, group] = process.argv.slice(2) as [string, string, string];
/** This address is reserved for documentation. Docker would ignore one in 127.0.0.0/8. */
const nameServer = "192.0.2.53";

function run(program: string, ...args: string[]): void {
  execFileSync(program, args, { stdio: ["ignore", "inherit", "inherit"] });
}

function mount(target: string, ...args: string[]): void {
  mkdirSync(target, { recursive: true });
  run("mount", ...args, target);
}

/** All changes stay in memory, so several engines can share the tree. */
function enterTree(): void {
  mount(join(folder, ".root"), "-t", "tmpfs", "none");
  process.chdir(join(folder, ".root"));
  mount("lower", "--bind", "-r", tree);
  for (const name of ["upper", "work"]) mkdirSync(name);
  mount("merged", "-t", "overlay", "-o", "lowerdir=lower,upperdir=upper,workdir=work", "none");
  process.chdir("merged");
  mount("proc", "-t", "proc", "none");
  // dockerd would raise limits there that hold for the whole computer.
  mount("proc/sys/kernel", "--bind", "-r", "proc/sys/kernel");
  mount("sys", "-t", "sysfs", "none");
  mount("sys/fs/cgroup", "-t", "cgroup2", "none");
  mount("dev", "--rbind", "/dev");
  for (const path of ["run", "var/lib/docker"]) mount(path, "-t", "tmpfs", "none");
  mount(`.${folder}`, "--bind", folder);
  run("pivot_root", ".", "mnt");
  run("umount", "--lazy", "/mnt");
  run("mount", "--make-rshared", "/");
}

/** Docker forwards a query for a stopped container to the host's name server. This one knows no name. */
function serveNames(): void {
  run("ip", "link", "set", "lo", "up");
  run("ip", "address", "add", `${nameServer}/32`, "dev", "lo");
  writeFileSync("/etc/resolv.conf", `nameserver ${nameServer}\n`);
  const noSuchName = 0x8183;
  const socket = createSocket("udp4", (query, sender) => {
    query.writeUInt16BE(noSuchName, 2);
    socket.send(query, sender.port, sender.address, () => {});
  });
  socket.bind(53, nameServer);
}

if (process.pid !== 1) throw new Error("init.js changes mounts, so only supervisor.js may start it");
// The host's /proc is still mounted, and shows the process id that the host uses.
writeFileSync(join(folder, "pid"), readlinkSync("/proc/self"));
enterTree();
serveNames();
const dockerd = ["dockerd", "--host", `unix://${folder}/docker.sock`, "--group", group, "--log-level", "warn"];

/** `restartDaemon` in engine.ts leaves this file before it stops dockerd. */
const restartMark = join(folder, "restart");

function startDaemon(): void {
  spawn("tini", ["-s", "--", ...dockerd], { stdio: ["ignore", "inherit", "inherit"] }).on("exit", () => {
    if (!existsSync(restartMark)) process.exit(1);
    rmSync(restartMark);
    startDaemon();
  });
}

startDaemon();
process.stdin.on("close", () => process.exit()).resume();
