/** The socket options that limit how long TCP waits for a silent peer. */

import { execFileSync } from "node:child_process";
import { beforeAll, expect, it } from "vitest";
import type { Cluster } from "../../sim/cluster.ts";
import { compiledPrograms } from "./testing/compiled.ts";
import { simulate } from "./testing/hosted.ts";

const programs = compiledPrograms();

/** Prints how its read ends, and after how many seconds. On real Linux it is its own peer, which a filter makes silent. */
const source = `
#include <arpa/inet.h>
#include <linux/filter.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#define SET(level, name, value) setsockopt(fd, level, name, &(int){value}, sizeof(int))
static double now(void) { struct timespec at; clock_gettime(CLOCK_MONOTONIC, &at); return at.tv_sec + at.tv_nsec / 1e9; }
int main(int count, char **args) {
  struct sockaddr_in at = {AF_INET, htons(atoi(args[2])), {inet_addr(args[1])}};
  int listener = socket(AF_INET, SOCK_STREAM, 0), fd = socket(AF_INET, SOCK_STREAM, 0);
  int is_own = bind(listener, (void *)&at, sizeof at) == 0;
  if (is_own) listen(listener, 1), getsockname(listener, (void *)&at, &(socklen_t){sizeof at});
  if (count == 3) pause();
  int probes = atoi(args[4]);
  SET(IPPROTO_TCP, TCP_USER_TIMEOUT, atoi(args[3]));
  if (probes) SET(SOL_SOCKET, SO_KEEPALIVE, 1), SET(IPPROTO_TCP, TCP_KEEPIDLE, 1), SET(IPPROTO_TCP, TCP_KEEPINTVL, 1), SET(IPPROTO_TCP, TCP_KEEPCNT, probes);
  usleep(10000);
  double start = now();
  connect(fd, (void *)&at, sizeof at);
  struct sock_fprog drop = {1, &(struct sock_filter)BPF_STMT(BPF_RET, 0)};
  if (is_own) setsockopt(accept(listener, 0, 0), SOL_SOCKET, SO_ATTACH_FILTER, &drop, sizeof drop);
  usleep(100000);
  if (!probes) write(fd, "?", 1);
  read(fd, &at, 1);
  printf("%m\\n%d\\n", (int)(now() - start));
}`;

let program: string;
beforeAll(() => {
  program = programs.build("silent.c", source, "-w");
});

function simulated(userTimeoutMs: number, probes: number, streamTimeoutUs?: number): string[] {
  const b = [program, "10.0.0.2", "80"];
  const during = (cluster: Cluster) => cluster.at(50_000, () => cluster.crash("fault", "b"));
  const options = { readable: [programs.folder], during, forMs: 1e6, ...(streamTimeoutUs !== undefined && { streamTimeoutUs }) };
  return simulate({ a: [...b, String(userTimeoutMs), String(probes)], b }, options).lines("a");
}

it.each([
  [1_000, 0, 1],
  [0, 2, 3],
  [1_500, 9, 2],
])("TCP_USER_TIMEOUT %i with %i probes of keep-alive ends a read after %i s", (userTimeoutMs, probes, seconds) => {
  const args = ["127.0.0.1", "0", String(userTimeoutMs), String(probes)];
  const [error, realSeconds] = execFileSync(program, args, { encoding: "utf8", timeout: 120_000 }).split("\n");
  expect(simulated(userTimeoutMs, probes)).toEqual([error, String(seconds), "exit 0"]);
  // A busy machine may wake the real program late.
  expect(Number(realSeconds)).toBeGreaterThanOrEqual(seconds);
});

it("stream-timeout limits every longer timeout", () => {
  const seconds = [simulated(0, 0), simulated(20_000, 0), simulated(0, 0, 900e6), simulated(20_000, 0, 900e6)].map(
    (lines) => lines[1],
  );
  expect(seconds).toEqual(["5", "5", "900", "20"]);
});
