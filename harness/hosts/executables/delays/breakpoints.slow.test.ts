/** Delays at source lines. In each program, two threads add 1 to a counter, 2 ms apart, with a separate read and write unless it is fixed. */

import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../sim/cluster.ts";
import type { SitePass } from "../../../sim/servers/delays.ts";
import { unsupportedPlatform } from "../limits.ts";
import { compiledPrograms } from "../testing/compiled.ts";
import { hasPrograms } from "../testing/id-servers.ts";

const { build, run } = compiledPrograms();

const c = `#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
static pthread_mutex_t m = PTHREAD_MUTEX_INITIALIZER; static int count, fixed;
static void *add(void *us) { usleep((long)us);
  pthread_mutex_lock(&m); int seen = count;
  if (!fixed) pthread_mutex_unlock(&m);
  if (!fixed) pthread_mutex_lock(&m);
  count = seen + 1; pthread_mutex_unlock(&m); return 0; }
int main(int argc, char **argv) { fixed = argc > 1; pthread_t a, b;
  pthread_create(&a, 0, add, (void *)1000); pthread_create(&b, 0, add, (void *)3000);
  pthread_join(a, 0); pthread_join(b, 0); printf("%d\\n", count); }`;

const cpp = `#include <atomic>
#include <cstdio>
#include <mutex>
#include <thread>
std::mutex m; std::atomic<short> count;
void add(int ms, bool fixed) { std::this_thread::sleep_for(std::chrono::milliseconds(ms));
  { std::lock_guard<std::mutex> guard(m); }
  if (fixed) { count.fetch_add(1); return; }
  short seen = count.load();
  count.store(seen + 1); }
int main(int argc, char **) { std::thread a(add, 1, argc > 1), b(add, 3, argc > 1);
  a.join(); b.join(); printf("%d\\n", count.load()); }`;

const rust = `use std::{sync::{Arc, Mutex}, thread, time::Duration};
fn add(count: Arc<Mutex<u32>>, ms: u64) {
  thread::sleep(Duration::from_millis(ms));
  if std::env::args().len() > 1 { *count.lock().unwrap() += 1; return; }
  let seen = *count.lock().unwrap();
  *count.lock().unwrap() = seen + 1;
}
fn main() {
  let count = Arc::new(Mutex::new(0));
  let threads = [1, 3].map(|ms| { let count = count.clone(); thread::spawn(move || add(count, ms)) });
  for thread in threads { thread.join().unwrap(); }
  println!("{}", count.lock().unwrap());
}`;

/** Runs a program under a rule, and returns the source points at which the rule was asked. */
function runWith(argv: readonly string[], delayAt: (pass: SitePass) => number | undefined) {
  const asked: string[] = [];
  const during = (cluster: Cluster): void =>
    cluster.delayGoroutines("delay", "n1", {
      onDelay() {},
      delayAt(pass) {
        if (!/:\d+$/.test(pass.line)) return undefined;
        asked.push(`${pass.line} ${pass.operation}`);
        return delayAt(pass);
      },
    });
  return { ...run(argv, { during }), asked };
}

const canRun = (compiler: string): boolean => unsupportedPlatform() === undefined && hasPrograms(compiler, "addr2line");

describe("a delay between a read and a write", () => {
  const cases = [
    ["gcc", "a.c", c, "-g -O0", "a.c:8 pthread_mutex_lock"],
    ["gcc", "a.c", c, "-g -O2 -fno-plt", "a.c:8 pthread_mutex_lock"],
    ["gcc", "a.c", c, "-g -O0 -static", "a.c:7 the code after an unlock"],
    ["g++", "a.cpp", cpp, "-g -O0", "a.cpp:10 __atomic_base::store"],
    ["g++", "a.cpp", cpp, "-g -O2", "a.cpp:10 __atomic_base::store"],
    ["rustc", "a.rs", rust, "-g", "a.rs:6 Mutex::lock"],
    ["rustc", "a.rs", rust, "-g -O", "a.rs:6 Mutex::lock"],
  ] as const;
  for (const [compiler, name, text, flags, point] of cases)
    it.skipIf(!canRun(compiler))(`loses an update with ${compiler} ${flags}, unless the program is fixed`, () => {
      const program = build(name, text, flags);
      const plain = run([program]);
      expect(plain.lines).toEqual(["2", "exit 0"]);
      const unwanted = runWith([program], () => undefined);
      expect(unwanted.asked).toContain(point);
      expect(unwanted.cluster.trace).toEqual(plain.cluster.trace);
      expect(runWith([program], ({ line, operation }) => (`${line} ${operation}` === point ? 5_000 : undefined)).lines[0]).toBe(
        "1",
      );
      expect(runWith([program, "fixed"], () => 5_000).lines).toEqual(["2", "exit 0"]);
    });
});

describe.skipIf(!canRun("gcc"))("a line in a loop", () => {
  const loop = `#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>
int main(void) { static _Atomic long sum; usleep(1000); int child = fork();
  for (int i = 0; i < 1000000; i++) sum++;
  if (child) wait(0);
  printf("%ld\\n", sum); }`;

  it("stops each process once if no fault wants it, and every time while one delays it", () => {
    const program = build("loop.c", loop, "-g -O1");
    const result = ["1000000", "1000000", "exit 0"];
    expect(runWith([program], () => undefined)).toMatchObject({ lines: result, asked: { length: 2 } });
    let left = 10;
    expect(runWith([program], () => (left-- > 0 ? 100 : 0))).toMatchObject({ lines: result, asked: { length: 12 } });
  });
});

it.skipIf(!canRun("gcc"))("a line that runs during few of the faults counts as rare", () => {
  const text = `#include <unistd.h>
int main(void) { static _Atomic long often, once;
  for (int i = 0; i < 10; i++) { usleep(2000); often++;
    if (i == 7) once++; } }`;
  const passesOf: Record<string, number> = {};
  const rule = {
    onDelay() {},
    delayAt({ line, passes }: SitePass) {
      passesOf[line] = passes;
      return undefined;
    },
  };
  const during = (cluster: Cluster): void => {
    for (let ms = 0; ms < 30; ms++) cluster.at(cluster.nowUs + 1_000 * ms, () => cluster.delayGoroutines("delay", "n1", rule));
  };
  run([build("rare.c", text, "-g -O0")], { during });
  expect(passesOf).toMatchObject({ "rare.c:3": 16, "rare.c:4": 2 });
});
