/** The tools with which start scripts look at other processes, against the same tools on real Linux. */

import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { compiledPrograms } from "./testing/compiled.ts";

const programs = compiledPrograms();

const server = `
#define _GNU_SOURCE
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>
static void *work(void *unused) { pause(); }
int main(void) {
  if (fork() == 0) return 0;
  waitid(P_ALL, 0, &(siginfo_t){}, WEXITED | WNOWAIT);
  pthread_t thread;
  pthread_create(&thread, 0, work, 0);
  pthread_setname_np(thread, "worker");
  struct sockaddr_in at = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  int tcp = socket(AF_INET, SOCK_STREAM, 0), local = socket(AF_UNIX, SOCK_STREAM, 0);
  bind(socket(AF_INET, SOCK_DGRAM, 0), (void *)&at, sizeof at);
  bind(tcp, (void *)&at, sizeof at);
  bind(local, (void *)&(struct sockaddr_un){AF_UNIX, "socket"}, sizeof(struct sockaddr_un));
  listen(tcp, 1);
  listen(local, 1);
  getsockname(tcp, (void *)&at, &(socklen_t){sizeof at});
  dprintf(1, "%d\\n", ntohs(at.sin_port));
  pause();
}`;

const script = `
exec 2>/dev/null
read port < <(exec $0)
pid=$!
until [ $(ps -o s= -p $pid) = S ]; do sleep 0.01; done
echo threads $(ps -L -o comm= -p $pid)
echo child $(ps -o s= --ppid $pid)
[ $(pgrep -P $$ -x p0) = $pid ] && echo pgrep
ps aux | grep -c " $pid .* $0$"
ss -Hlnp | grep "pid=$pid," | sort | while read kind state _ _ local _; do echo $kind $state \${local%:*}; done
ss -Hltn "sport = :$port" | wc -l
: /pro?/"'"
kill $pid
wait $pid
ps -p $pid >/dev/null || echo ended`;

it("ps, pgrep and ss show another process, its threads, its zombie and its sockets", () => {
  const args = ["-c", script, programs.build("server.c", server, "-w")];
  const real = execFileSync("/bin/bash", args, { cwd: programs.folder, encoding: "utf8" });
  expect(real).toContain("tcp LISTEN 127.0.0.1");
  const { lines, unsupported } = programs.run(["/bin/bash", ...args]);
  expect(lines).toEqual(`${real}exit 0`.split("\n"));
  expect(unsupported).toEqual([]);
});
