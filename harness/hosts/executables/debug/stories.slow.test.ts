/** What stories and replays say about the threads of an executable. */

import { execSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../limits.ts";
import { hasPrograms, idProject } from "../testing/id-servers.ts";

const { write, build, define, search, counterexampleIn, replay } = idProject();
const canRun = (...programs: string[]): boolean => unsupportedPlatform() === undefined && hasPrograms(...programs);

const server = `#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
pthread_mutex_t a, b; int last, file; char bug;
void save(void) { pwrite(file, &last, 4, 0); if (bug != 'u') fsync(file); }
void serve(int fd) { last++; save();
  if (bug == 'a' && last == 3) abort();
  dprintf(fd, "%d", last); close(fd); }
void *audit(void *first) { for (;; usleep(20000)) {
  pthread_mutex_lock(first);
  pthread_mutex_lock(first == &a ? &b : &a);
  pthread_mutex_unlock(&a); pthread_mutex_unlock(&b); } }
int main(int argc, char **argv) { pthread_t t; bug = argv[1][0];
  file = open("/data/last", O_RDWR | O_CREAT, 0600); read(file, &last, 4); sync();
  pthread_create(&t, 0, audit, &a); usleep(5000); pthread_create(&t, 0, audit, bug == 'd' ? &b : &a);
  int s = socket(AF_INET, SOCK_STREAM, 0), on = 1; struct sockaddr_in at = {AF_INET, htons(7000)};
  setsockopt(s, SOL_SOCKET, SO_REUSEADDR, &on, 4); bind(s, (void *)&at, sizeof at); listen(s, 64);
  for (;;) serve(accept(s, 0, 0)); }`;

describe.skipIf(!canRun("gcc", "addr2line"))("a server in C", () => {
  function searchFor(bug: string, ...lines: string[]) {
    write("ids.c", server);
    build("gcc -g -w -pthread ids.c -o ids");
    define({ executable: "./ids", args: [bug] }, ...lines);
    return search(4, "--shrink", "none");
  }

  it("has a deadlock that no client waits for", async () => {
    const faults = "faults: [{ delay-thread: all, lines: [ids.c:14], extra: 50ms, at: 0s, for: 300ms }]";
    const { said } = await searchFor("deadlock", faults);
    expect(said).toContain("deadlock is violated");
    expect(said).toContain("ids has a deadlock: audit (ids.c:14) waits for audit (ids.c:14)");
    expect(said).toContain("1 thread (ids) waits in accept, called by main (ids.c:21)");
    expect((await searchFor("none", faults)).status).toBe(0);
  });

  it("loses a write whose line the story names", async () => {
    const { said } = await searchFor("unsynced", "faults: [{ power-cut: ids, at: 100ms, for: 10ms }]");
    expect(said).toMatch(/ids\.c:8 wrote \d+ bytes to \/data\/last .*? not synced; lost \(last in save < serve/);
    expect((await replay(counterexampleIn(said))).said).toContain("the digest matches");
  });

  it.each(["-gdwarf-4", "-gdwarf-5", "-gdwarf-5 -gz"])("crashes in a header's first function, built with %s", async (flags) => {
    write("check.h", "static void check(void) {\n  *(int *)0 = 1;\n}\n");
    write("ids.c", `#include "check.h"\n${server.replace("abort()", "check()")}`);
    build(`gcc ${flags} -w -pthread ids.c -o ids`);
    define({ executable: "./ids", args: ["abort"] });
    expect((await search(1, "--shrink", "none")).said).toContain("at check (check.h:2) at serve (ids.c:11)");
  });

  it.skipIf(!canRun("gdb"))("crashes, and gdb shows it before that and at the crash", async () => {
    const { said } = await searchFor("abort");
    expect(said).toContain("ids died of SIGABRT in serve (ids.c:10)");
    expect(said).toContain("at abort at serve (ids.c:10) at main (ids.c:21)");
    const replayed = await replay(counterexampleIn(said), "--until", "2ms", "--inspect-brk", "ids");
    expect(replayed.said).toContain("the same run");
    const values = replayed.said.match(/gdb \S+ \S+\.core/g)!.map((command) => {
      const printed = execSync(`${command} -nx -batch -ex "print last"`, { encoding: "utf8", stdio: "pipe" });
      return /\$1 = (\d+)/.exec(printed)![1];
    });
    expect(values).toEqual(["0", "3"]);
  });
});

it.skipIf(!canRun("java", "javac"))(
  "a server in Java shows the exception that has ended its worker, and its threads",
  async () => {
    write(
      "Ids.java",
      "public class Ids { public static void main(String[] args) throws Exception {",
      "  var server = new java.net.ServerSocket(7000);",
      "  new Thread(() -> { try { server.accept(); } catch (java.io.IOException e) {}",
      '    Integer.parseInt("x"); }, "worker-1").start();',
      "  Thread.currentThread().join(); } }",
    );
    build("javac Ids.java");
    define({ executable: "java", args: ["-Xint", "-cp", ".", "Ids"], files: ["Ids.class"] });
    // It serves nothing, so a campaign stops at its set-up.
    expect((await search(1)).said).toMatch(/no operation succeeded.*NumberFormatException.*replay` with --seed 1/);
    const { said } = await replay("ids.yaml", "--seed", "1");
    expect(said).toMatch(
      /Exception in thread "worker-1" java.lang.NumberFormatException.*? at Ids.lambda\$main\$0\(Ids.java:4\)/,
    );
    expect(said).toContain("Threads of ids that wait at the end");
  },
);
