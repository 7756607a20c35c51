/** The stacks of crashes and of waiting threads, and core files, which the real gdb must agree with. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../limits.ts";
import type { Thread } from "../tasks/tasks.ts";
import { compiledPrograms } from "../testing/compiled.ts";
import { hasPrograms } from "../testing/id-servers.ts";
import { writeCoreFile } from "./core-file.ts";
import { Crashes } from "./crash.ts";
import { stackOf } from "./stacks.ts";
import { waitingThreads } from "./waiting-threads.ts";

const { folder, build, run } = compiledPrograms();
const canRun = (...programs: string[]): boolean => unsupportedPlatform() === undefined && hasPrograms("addr2line", ...programs);

const crashing = `#include <signal.h>
#include <stdlib.h>
static void pass_on(int number) { signal(number, SIG_DFL); raise(number); }
void (*volatile nothing)(void); int *volatile nowhere;
static inline void fail(char how) {
  if (how == 'a') abort();
  if (how == 'c') nothing();
  *nowhere = 1; }
__attribute__((noinline)) void serve(char how) { fail(how); exit(0); }
int main(int argc, char **argv) { if (argc > 2) signal(SIGSEGV, pass_on);
  serve(argv[1][0]); }`;

describe.skipIf(!canRun("gcc"))("a crash in C", () => {
  it.each(["-g -O2", "-g -O0 -static"])("has its stack with %s", (flags) => {
    const program = build("crash.c", crashing, flags);
    const callers = ["  at serve (crash.c:9)", "  at main (crash.c:11)"];
    const segfault = ["  at fail (crash.c:8)", ...callers, "exit 139: SIGSEGV in fail"];
    expect(run([program, "store"]).lines.slice(1)).toEqual(segfault);
    expect(run([program, "store", "with a handler"]).lines.slice(1)).toEqual(segfault);
    expect(run([program, "abort"]).lines.slice(1, -1)).toEqual(["  at abort", "  at fail (crash.c:6)", ...callers]);
    expect(run([program, "call"]).lines.slice(1, -1)).toEqual(["  at the address 0x0", "  at fail (crash.c:7)", ...callers]);
  });

  it("is blamed on the failed assertion, not on the program's crash handler", () => {
    const text = `#include <stdio.h>
#include <stdlib.h>
void report(void) { for (int i = 0; i < 300; i++) fprintf(stderr, "client %d\\n", i); abort(); }
#define check(e) if (!(e)) { fprintf(stderr, "%s:%d '%s' is false\\n", "check.c", __LINE__, #e); report(); }
void serve(int count) { fprintf(stderr, "check.c:1 serving\\n"); check(count > 1); }
int main(int argc, char **argv) { serve(argc); }`;
    const { lines } = run([build("check.c", text, "-g")]);
    expect(lines.find((line) => line.startsWith("Crash"))).toMatch(/: SIGABRT in serve: check\.c:5 'count > 1' is false$/);
    expect(lines.at(-1)).toBe("exit 134: SIGABRT in serve");
  });

  it.skipIf(!canRun("gdb"))("has the frames that gdb shows of a library without debug information", () => {
    const library = join(folder, "library.c");
    const functions = ["static void rollback(void) { *(volatile int *)0 = 1; }", "static void on_append(void) { rollback(); }"];
    writeFileSync(library, [...functions, "void run_loop(void) { on_append(); }"].join("\n"));
    execFileSync("gcc", ["-c", library, "-o", `${library}.o`]);
    const program = build("caller.c", "void run_loop(void);\nint main(void) { run_loop(); }", `-g ${library}.o`);
    const core = join(folder, "library.core");
    let isWatched = false;
    const { lines } = run([program], {
      onCall({ kernel }) {
        if (!isWatched) kernel.part(Crashes).onCrash = (thread) => void writeCoreFile(core, thread);
        isWatched = true;
      },
    });
    const said = execFileSync("gdb", ["-nx", "-batch", "-ex", "bt", program, core], { encoding: "utf8", stdio: "pipe" });
    const inGdb = [...new Set(said.match(/(?<=^#\d+ +0x\w+ in )\w+/gm))];
    expect(inGdb).toEqual(["rollback", "on_append", "run_loop", "main"]);
    expect(lines.flatMap((line) => /^ {2}at (\w+)/.exec(line)?.[1] ?? [])).toEqual(inGdb);
    expect(lines[0]).toMatch(/: SIGSEGV in rollback, reached from main$/);
    // Baselines store this.
    expect(lines.at(-1)).toBe("exit 139: SIGSEGV in main");
  });

  it("has names without debug information, and offsets without symbols", () => {
    expect(run([build("crash.c", crashing, "-O2"), "store"]).lines.at(-1)).toBe("exit 139: SIGSEGV in serve");
    expect(run([build("crash.c", crashing, "-O2 -s"), "abort"]).lines.at(-1)).toMatch(/^exit 134: SIGABRT in p\d+\+0x\w+$/);
  });
});

it.skipIf(!canRun("g++"))("an uncaught exception of C++ names its throw", () => {
  const text = `namespace kv { template <class T> struct Store { void put(T) const { throw 1; } }; }
int main() { kv::Store<int>().put(1); }`;
  expect(run([build("throw.cpp", text, "-g")]).lines.slice(-4)).toEqual([
    "  at __cxa_throw",
    "  at kv::Store::put (throw.cpp:1)",
    "  at main (throw.cpp:2)",
    "exit 134: SIGABRT in kv::Store::put",
  ]);
});

it.skipIf(!canRun("rustc")).each(["-g", "-g -O -Cpanic=abort"])("a panic of Rust has its stack with %s", (flags) => {
  const text = `struct Log(Vec<u8>);
impl Log { #[inline(never)] fn last(&self) -> u8 { *self.0.last().expect("an empty log") } }
fn main() { println!("{}", std::hint::black_box(Log(vec![])).last()); }`;
  const { lines } = run([build("panic.rs", text, flags)]);
  expect(lines.filter((line) => line.includes("(panic.rs"))).toEqual([
    "  at panic::Log::last (panic.rs:2)",
    "  at panic::main (panic.rs:3)",
  ]);
  expect(lines.at(-1)).toMatch(/^exit (101|134): panic: an empty log$/);
});

const locking = `#include <pthread.h>
#include <unistd.h>
pthread_mutex_t m[2]; int fixed, answer;
void *transfer(void *from) { long first = fixed ? 0 : (long)from;
  pthread_mutex_lock(&m[first]); sleep(fixed ? 9 : 1);
  pthread_mutex_lock(&m[!first]); return 0; }
int main(int argc, char **argv) { pthread_t t; fixed = argc > 1; answer = 42;
  for (long i = 0; i < 2; i++) pthread_create(&t, 0, transfer, (void *)i);
  sleep(2); sync(); }`;

/** Calls `look` with the main thread, in its call of sync. */
function atEnd<T>(argv: readonly string[], look: (thread: Thread) => T): T {
  let result: T | undefined;
  run(argv, {
    onCall(thread, { entry }) {
      if (entry.name === "sync") result ??= look(thread);
    },
  });
  return result!;
}

describe.skipIf(!canRun("gcc"))("threads that wait", () => {
  it("are a deadlock only if their mutexes form a cycle", () => {
    const program = build("locks.c", locking, "-g -O1");
    const list = ({ process }: Thread) => waitingThreads(process.table, true);
    const stack = [{ name: "transfer", line: "locks.c:6" }];
    const { cycle, groups } = atEnd([program], list);
    expect(cycle).toEqual([0, 1]);
    expect(groups.slice(0, 2)).toMatchObject([1, 0].map((holder) => ({ waits: "for a lock", stack, holders: [holder] })));
    expect(atEnd([program, "fixed"], list)).toMatchObject({
      cycle: [],
      groups: [{ waits: "in sleep" }, { waits: "for a lock", holders: [0] }, {}],
    });
  });

  it.skipIf(!canRun("gdb")).each(["-g -O1", "-g -static"])("have the same stacks in gdb, with %s", (flags) => {
    const [program, core] = [build("locks.c", locking, flags), join(folder, "core")];
    const lines = atEnd([program], (thread) => {
      writeCoreFile(core, thread);
      return thread.process.threads.flatMap((one) => stackOf(one).flatMap(({ line }) => line ?? []));
    });
    const commands = ["thread apply all -ascending bt", "print answer"].flatMap((command) => ["-ex", command]);
    const said = execFileSync("gdb", ["-nx", "-batch", ...commands, program, core], { encoding: "utf8", stdio: "pipe" });
    expect(lines).toEqual(["locks.c:9", "locks.c:6", "locks.c:6"]);
    expect(said.slice(said.indexOf("\nThread 1")).match(/locks\.c:\d+/g)).toEqual(lines);
    expect(said).toContain("$1 = 42");
  });
});
