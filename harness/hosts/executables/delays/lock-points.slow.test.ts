/** Delays at the lock functions of the C library. Two threads add 20 to a counter each, with a separate read and write unless it is fixed. */

import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../sim/cluster.ts";
import { callOf } from "../../../sim/servers/delays.ts";
import { unsupportedPlatform } from "../limits.ts";
import { compiledPrograms } from "../testing/compiled.ts";
import { hasPrograms } from "../testing/id-servers.ts";

const { build, run } = compiledPrograms();
const canRun = (program: string): boolean => unsupportedPlatform() === undefined && hasPrograms(program);

const c = `#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
static pthread_mutex_t m = PTHREAD_MUTEX_INITIALIZER; static int count, fixed;
static void *add(void *us) { usleep((long)us);
  for (int i = 0; i < 20; i++) {
    pthread_mutex_lock(&m); int seen = count;
    if (!fixed) { pthread_mutex_unlock(&m); pthread_mutex_lock(&m); }
    count = seen + 1; pthread_mutex_unlock(&m); usleep(1); }
  for (int i = 0; i < 10000; i++) { pthread_mutex_lock(&m); pthread_mutex_unlock(&m); }
  return 0; }
int main(int argc, char **argv) { fixed = argc > 1; pthread_t a, b;
  pthread_create(&a, 0, add, (void *)1000); pthread_create(&b, 0, add, (void *)9000);
  pthread_join(a, 0); pthread_join(b, 0); printf("%d\\n", count); }`;

const python = `import sys, threading, time
lock, count = threading.Lock(), 0
def add(seconds):
    global count
    time.sleep(seconds)
    for _ in range(20):
        with lock: seen = count
        with lock: count = (count if sys.argv[1:] else seen) + 1
        time.sleep(0.001)
threads = [threading.Thread(target=add, args=(seconds,)) for seconds in (0.001, 0.0015)]
for thread in threads: thread.start()
for thread in threads: thread.join()
print(count)`;

/** Runs a program under a rule that delays every stop before this function by `us`. */
function runWith(argv: readonly string[], lock: string, us: number | undefined) {
  let stops = 0;
  const during = (cluster: Cluster): void =>
    cluster.delayGoroutines("delay", "n1", {
      onDelay() {},
      delayAt({ line }) {
        if (callOf(line) !== `before ${lock}`) return undefined;
        stops++;
        return us;
      },
    });
  const { lines, cluster } = run(argv, { during });
  return { count: Number(lines[0]), trace: cluster.trace, stops };
}

describe.skipIf(!canRun("gcc"))("a program in C without debug information", () => {
  it("loses an update by a delay before a lock, unless it is fixed", () => {
    const program = build("a.c", c, "-g0");
    expect(runWith([program], "pthread_mutex_lock", 5_000).count).toBeLessThan(40);
    expect(runWith([program, "fixed"], "pthread_mutex_lock", 5_000).count).toBe(40);
  });

  it("runs as before if no stop is wanted, and seldom stops in a loop", () => {
    const program = build("a.c", c, "-g0");
    const { count, trace, stops } = runWith([program], "pthread_mutex_lock", undefined);
    expect(count).toBe(40);
    expect(trace).toEqual(run([program]).cluster.trace);
    expect(stops).toBeGreaterThan(20);
    expect(stops).toBeLessThan(200);
  });
});

it.skipIf(!canRun("/bin/sh"))("a delay at every call, such as execve and the return from a handler, changes no result", () => {
  const calls = new Set<string>();
  const during = (cluster: Cluster): void =>
    cluster.delayGoroutines("delay", "n1", {
      onDelay() {},
      delayAt({ operation }) {
        calls.add(operation);
        return 300;
      },
    });
  const script = "sleep 0.01; trap 'echo caught' USR1; kill -USR1 $$; /bin/echo piped | cat; (exit 3) & wait $!; echo $?";
  expect(run(["/bin/sh", "-c", script], { during }).lines).toEqual(["caught", "piped", "3", "exit 0"]);
  expect([...calls]).toEqual(expect.arrayContaining(["execve", "rt_sigreturn", "exit_group", "brk"]));
});

it.skipIf(!canRun("/usr/bin/python3"))("a thread of Python loses the GIL after a delay at a lock that is long enough", () => {
  const argv = ["/usr/bin/python3", "-S", "-c", python];
  expect(runWith(argv, "sem_post", undefined).count).toBe(40);
  expect(runWith(argv, "sem_post", 8_000).count).toBeLessThan(40);
  expect(runWith([...argv, "fixed"], "sem_post", 8_000).count).toBe(40);
});
