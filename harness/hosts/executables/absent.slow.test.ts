// @module-tag gate
/** A death is blamed on an absent feature only if the program has not gone on without it. */

import { beforeAll, expect, it } from "vitest";
import { compiledPrograms } from "./testing/compiled.ts";

const programs = compiledPrograms();

/** It performs the steps that its arguments name, and then aborts. */
const source = `
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
int main(int count, char **step) {
  while (*++step) {
    if (!strcmp(*step, "ring")) syscall(SYS_io_uring_setup, 0, 0);
    if (!strcmp(*step, "sctp")) socket(AF_INET, SOCK_STREAM, 132);
    if (!strcmp(*step, "cgroup") && open("/proc/self/cgroup", O_RDONLY) < 0) perror("/proc/self/cgroup");
    if (!strcmp(*step, "terminal")) isatty(2);
    if (!strcmp(*step, "print")) perror("error");
    if (!strcmp(*step, "open")) open("/dev/null", O_RDONLY);
    if (!strcmp(*step, "epoll")) epoll_create1(0);
    if (!strcmp(*step, "sleep")) sleep(2);
    if (!strcmp(*step, "child") && fork() != 0 && wait(0)) break;
    if (!strcmp(*step, "succeed")) return 0;
    if (!strcmp(*step, "fail")) return 1;
  }
  abort();
}`;

let program: string;
beforeAll(() => {
  program = programs.build("steps.c", source, "-w");
});

it.each([
  ["ring", "the system call io_uring_setup"],
  ["ring print open fail", "the system call io_uring_setup"],
  ["child ring fail", "the system call io_uring_setup"],
  ["sctp terminal fail", "an IP socket with IPPROTO_SCTP"],
  ["cgroup fail", "the file /proc/self/cgroup"],
])("the steps %s end without a verdict", (steps, feature) => {
  const { cluster } = programs.run([program, ...steps.split(" ")]);
  expect(cluster.stop?.sentence).toContain(`after it used ${feature}, which`);
});

it.each(["terminal print", "ring open", "ring print epoll", "ring print sleep", "child ring succeed"])(
  "the steps %s end with a crash",
  (steps) => {
    const { lines, unsupported } = programs.run([program, ...steps.split(" ")]);
    expect(lines.at(-1)).toContain("exit 134");
    expect(unsupported).toEqual([]);
  },
);
