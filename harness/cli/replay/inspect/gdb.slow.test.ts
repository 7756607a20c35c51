/** replay --gdb with the real gdb. */

import { execSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { composeProject } from "../../../hosts/containers/common/testing/compose-project.ts";
import { framed } from "../../../hosts/executables/gdb/packets.ts";
import { unsupportedPlatform } from "../../../hosts/executables/limits.ts";
import { hasPrograms, idProject } from "../../../hosts/executables/testing/id-servers.ts";
import { installedFiles } from "../../../hosts/images/testing/build.ts";
import { debug, portOf } from "./testing/debugging.ts";

const canRun = (...programs: string[]): boolean => unsupportedPlatform() === undefined && hasPrograms("gdb", ...programs);
const sameRun = "the run has ended with the same digest";

const library = `long twice(long value) {
  long result = 2 * value;
  return result; }`;

const server = `#include <arpa/inet.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
long twice(long), count; volatile int ready; __thread int mine = 5; int *volatile nowhere;
pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
long next_id(void) {
  struct timespec now; clock_gettime(CLOCK_MONOTONIC, &now);
  pthread_mutex_lock(&lock);
  long id = __atomic_add_fetch(&count, 1, __ATOMIC_SEQ_CST);
  pthread_mutex_unlock(&lock);
  if (id == 4 && getenv("CRASH")) *nowhere = 1;
  return twice(id) * 1000000000 + now.tv_nsec; }
void *serve(void *fd) {
  mine = 7; ready = 1;
  dprintf((long)fd, "%d %ld", getpid(), next_id());
  close((long)fd); return 0; }
int main(void) {
  struct sockaddr_in own = {AF_INET, htons(7000)}; int on = 1, listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (void *)&own, sizeof own) || listen(listener, 9)) return 1;
  for (;;) {
    long fd = accept(listener, 0, 0); pthread_t thread;
    if (getenv("FORK")) { if (fork() == 0) { serve((void *)fd); _exit(0); } close(fd); continue; }
    ready = 0; pthread_create(&thread, 0, serve, (void *)fd); pthread_detach(thread);
    while (getenv("SPIN") && !ready)
      continue;
  } }`;

describe.skipIf(!canRun("gcc"))("a server in C with a shared library", () => {
  const { folder, write, build, define, start } = idProject();
  beforeAll(() => {
    write("twice.c", library);
    write("ids.c", server);
    build(
      "mkdir lib; gcc -g -shared -fPIC -o lib/libtwice.so twice.c; gcc -g -pthread -o ids ids.c -Llib -ltwice -Wl,-rpath,/app/lib",
    );
  });
  const use = (env = {}, ...lines: string[]) => define({ executable: "./ids", readable: ["./lib"], env }, ...lines);
  const replay = (...args: string[]) => start("replay", "ids.yaml", "--seed", "1", "--gdb", "ids:0", ...args);

  it("has breakpoints, conditions, steps, finish, threads, variables and watchpoints", async () => {
    use();
    const { shown, said, status } = await debug(replay("--until", "50ms"), [
      ...["break twice if value == 9", "continue", "backtrace", "next", "print result", "finish", "print mine", "info threads"],
      ...["thread 1", "backtrace", "print mine", "delete", "watch count", "continue", "monitor time", "delete", "continue"],
    ]);
    expect(shown).toMatch(/hit Breakpoint 1, twice \(value=9\) at twice\.c:2/);
    expect(shown).toMatch(/#1 .* in next_id \(\) at ids\.c:15\n#2 .* in serve \(fd=0x\w+\) at ids\.c:18/);
    expect(shown).toMatch(/\$1 = 18\n[\s\S]*Value returned is \$2 = 18\n\$3 = 7\n/);
    expect(shown).toMatch(/#0 .*accept.*\n#1 .* in main \(\) at ids\.c:25\n\$4 = 5\n/);
    expect(shown).toMatch(/Old value = 9\nNew value = 10\n.*next_id \(\) at ids\.c:12\n.*\n[\d.]+ms\n/);
    expect(shown).not.toMatch(/error|cannot|could not/i);
    expect(said).toContain("waiting for GDB at 50ms, in ids on ids");
    expect([status, said.includes(sameRun)]).toEqual([0, true]);
  });

  it("keeps the digest when it steps through the clock, locks and system calls", async () => {
    use({}, "faults: [{ delay-thread: ids, at: 0s, for: 1s }]");
    const { shown, said } = await debug(replay(), ["tbreak next_id", "continue", "stepi 3000", "continue"]);
    expect(shown).not.toMatch(/error|cannot/i);
    expect(said).toContain(sameRun);
  });

  it("keeps the digest, and misses no hit, where the simulator delays threads at the same instructions", async () => {
    use({}, 'faults: [{ delay-thread: ids, lines: ["ids.c:11", "ids.c:12"], extra: 5ms, at: 100ms, for: 100ms }]');
    const listing = execSync("gdb -batch -nx -ex 'disassemble next_id' ids", { cwd: folder, encoding: "utf8" });
    const offsets = [...listing.matchAll(/<\+(\d+)>:.*(?:mutex_lock|lock xadd)/g)].map(([, offset]) => offset);
    const counted = offsets.flatMap((offset, i) => [`break *next_id+${offset}`, `ignore ${i + 1} 1000`]);
    const { shown, said } = await debug(replay(), [...counted, "break twice", "ignore 3 1000", "continue", "info breakpoints"]);
    const hits = [...shown.matchAll(/already hit (\d+) times/g)].map(([, count]) => Number(count));
    expect(hits[2]).toBeGreaterThanOrEqual(30);
    expect(hits).toEqual([hits[2], hits[2], hits[2]]);
    expect(said).toContain(sameRun);
  });

  it("leaves a spin loop in which the condition of a breakpoint is never true", async () => {
    use({ SPIN: "1" });
    const { shown, said } = await debug(replay("--until", "50ms"), [
      ...["break ids.c:28 if ready == 5", "break next_id", "continue", "continue", "delete", "continue"],
    ]);
    expect(shown.match(/hit Breakpoint 2/g)).toHaveLength(2);
    expect(said).toContain(sameRun);
  });

  it("shows forked processes as threads, each with its own memory", async () => {
    use({ FORK: "1" });
    const { shown, said } = await debug(replay("--until", "50ms"), [
      ...["break twice", "continue", "print count", "thread 1", "print count", "continue", "delete", "continue"],
    ]);
    expect(shown).toMatch(/\$1 = 1\n[\s\S]*\$2 = 0\n[\s\S]*hit Breakpoint 1/);
    expect(said).toContain(sameRun);
  });

  it.each(["kill", "power-cut"])("keeps its breakpoints through a %s, and stops in the new process", async (fault) => {
    use({}, `faults: [{ ${fault}: ids, at: 100ms, for: 50ms }]`);
    const { shown, said } = await debug(replay("--until", "99.9ms"), [
      ...["break twice if value == 1", "continue", "continue", "print count", "delete", "continue"],
    ]);
    expect(shown).toMatch(
      /ids on ids has ended[\s\S]*has started again[\s\S]*in _start [\s\S]*twice \(value=1\)[\s\S]*\$1 = 1\n/,
    );
    expect(said).toContain(sameRun);
  });

  it("stops at a crash", async () => {
    use({ CRASH: "1" });
    const { shown, said } = await debug(replay(), ["continue", "print id", "print twice(1)", "continue"]);
    expect(shown).toMatch(/received signal SIGSEGV[\s\S]*next_id \(\) at ids\.c:14\n.*\n\$1 = 4\nCannot access memory/);
    expect(said).toContain(sameRun);
  });

  it("stops at a crash in the event in which the program starts", async () => {
    write("early.c", "int main(void) { return *(volatile int *)0; }");
    build("gcc -g -static -o early early.c");
    define({ executable: "./early" });
    expect((await debug(replay(), ["continue"])).shown).toMatch(/SIGSEGV[\s\S]*main \(\) at early\.c:1/);
  });

  it("does not diverge for a call that it refuses", async () => {
    use();
    const { shown, said } = await debug(replay("--until", "50ms"), ["print twice(2)", "continue"]);
    expect(shown).toContain("Cannot access memory");
    expect(said).toContain(sameRun);
  });

  it("says that the run has diverged after a change of memory, and calls functions", async () => {
    use();
    const { shown, said, status } = await debug(replay(), [
      ...[
        "tbreak next_id",
        "continue",
        "set var count = 500",
        "print twice(21)",
        "set remote set-register-packet off",
        "print twice(4)",
        "continue",
      ],
    ]);
    expect(shown).toMatch(/\$1 = 42\n[\s\S]*\$2 = 8\n/);
    expect(said).toMatch(/the run has diverged at [\d.]+ms, where the debugger changed it, and has ended with another digest/);
    expect(status).toBe(0);
  });

  it("ignores a client that does not speak the protocol, and stops at Ctrl-C", async () => {
    use();
    const running = replay("--until", "50ms");
    const port = await portOf(running);
    const stranger = connect(port, "127.0.0.1").on("error", () => {});
    stranger.write(`POST / HTTP/1.1\r\n\r\n${framed("D")}`);
    await once(stranger.resume(), "close");
    const client = connect(port, "127.0.0.1");
    client.write(`+$g#00${framed("vCont;c")}\x03${framed("")}`);
    let received = "";
    for await (const bytes of client) {
      received += bytes;
      if (/#..$/.test(received)) break;
    }
    expect(received).toBe(`-+${framed("T02thread:1;")}`);
    expect((await running.ended).said).toContain(sameRun);
  });

  it("refuses a port that is in use, and a program or node that the run does not have", async () => {
    use();
    const holder = createServer().listen(0, "127.0.0.1");
    await once(holder, "listening");
    const problems = {
      [`ids:${Object(holder.address()).port}`]: "(EADDRINUSE); name another port",
      "ids/idz:0": "expected a program that ids runs, found idz",
      "c1:0": "expected a node that is an executable or a container, found c1",
      "ids:70000": "expected a node, as in db2",
    };
    for (const [target, problem] of Object.entries(problems)) {
      const { status, said } = await start("replay", "ids.yaml", "--seed", "1", "--gdb", target).ended;
      expect([status, said]).toEqual([2, expect.stringContaining(problem)]);
    }
    holder.close();
  });
});

describe.skipIf(!canRun("rustc"))("a server in Rust", () => {
  const { write, build, define, start } = idProject();
  it("has breakpoints, conditions, steps, finish, threads and variables", async () => {
    write(
      "ids.rs",
      "use std::{io::Write, net::TcpListener, sync::{Arc, Mutex}, thread};",
      "fn next_id(all: &Mutex<Vec<usize>>, turn: usize) -> usize {",
      "    let mut ids = all.lock().unwrap();",
      "    let id = ids.len() + 100;",
      "    ids.push(turn);",
      "    id }",
      "fn main() {",
      "    let all = Arc::new(Mutex::new(Vec::new()));",
      '    for (turn, stream) in TcpListener::bind("0.0.0.0:7000").unwrap().incoming().enumerate() {',
      "        let all = all.clone();",
      '        let serve = move || write!(stream.unwrap(), "{}", next_id(&all, turn));',
      '        thread::Builder::new().name("worker".into()).spawn(serve).unwrap(); } }',
    );
    build("rustc -g ids.rs");
    define({ executable: "./ids" });
    const { shown, said } = await debug(start("replay", "ids.yaml", "--seed", "1", "--gdb", "ids:0"), [
      ...["break ids::next_id if turn == 3", "continue", "next", "advance 5", "print id", "info threads", "finish", "continue"],
    ]);
    expect(shown).toMatch(/"worker" hit Breakpoint 1, ids::next_id \(all=0x\w+, turn=3\) at ids\.rs:3/);
    expect(shown).toMatch(/\$1 = 103\n[\s\S]*Thread 1 "ids"[\s\S]*Value returned is \$2 = 103/);
    expect(said).toContain(sameRun);
  });
});

describe.skipIf(!canRun("gcc", "busybox"))("a container", () => {
  const built = idProject();
  const { describe: define, start } = composeProject(() => {
    built.write("twice.c", library);
    built.write("main.c", "#include <unistd.h>", "long twice(long);", "int main(void) { sleep(1); return twice(4) - 8; }");
    built.build("gcc -g -shared -fPIC -o libtwice.so twice.c; gcc -g -o program main.c -L. -ltwice -Wl,-rpath,/opt");
    const own = ["libtwice.so", "program"].map((name) => ({
      name: `opt/${name}`,
      mode: 0o755,
      body: readFileSync(join(built.folder, name)),
    }));
    return [{ name: "own", layers: [installedFiles(["sh"]), own] }];
  });
  it("is debugged with the files of its image, from the start of a program that a script runs", async () => {
    define({ services: { job: { image: "own", command: ["sh", "-c", "/opt/program && exit 0"] } } });
    const { shown, said } = await debug(start("replay", "s.yaml", "--seed", "1", "--gdb", "job/program:0"), [
      ...["set breakpoint pending on", "break twice", "continue", "backtrace", "info sharedlibrary", "continue"],
    ]);
    expect(shown).toMatch(/#0 +twice \(value=4\) at twice\.c:2\n#1 .* in main \(\) at main\.c:3/);
    expect(shown).toMatch(/Yes +target:\/opt\/libtwice\.so/);
    expect(said).toContain(sameRun);
  });
});
