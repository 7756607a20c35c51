/** Races between threads that only a delay shows, each with a corrected twin. */

import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../limits.ts";
import { hasPrograms, idProject } from "../testing/id-servers.ts";

const { write, read, build, define, search, counterexampleIn, replay } = idProject();
const canRun = (...programs: string[]): boolean => unsupportedPlatform() === undefined && hasPrograms(...programs);

const python = `import contextlib, socket, sys, threading
lock = threading.Lock() if sys.argv[1] == "fixed" else contextlib.nullcontext()
last = 0
def serve(connection):
    global last
    with connection, lock:
        taken = last + 1
        connection.sendall(b"%d" % taken)
        last = taken
server = socket.create_server(("", 7000))
while True:
    threading.Thread(target=serve, args=(server.accept()[0],)).start()`;

const java = `import java.net.*; import java.nio.file.*; import java.util.concurrent.*;
public class Ids {
  public static void main(String[] args) throws Exception {
    Path file = Path.of("/data/last"), next = Path.of("/data/next");
    int last = Files.exists(file) ? Integer.parseInt(Files.readString(file)) : 0;
    ExecutorService writer = Executors.newSingleThreadExecutor(task -> new Thread(task, "writer-7"));
    ServerSocket server = new ServerSocket(7000);
    for (;;) try (Socket socket = server.accept()) {
      String id = String.valueOf(++last);
      Future<?> saved = writer.submit(() -> Files.move(Files.writeString(next, id), file, StandardCopyOption.ATOMIC_MOVE));
      if (args[0].equals("fixed")) saved.get();
      socket.getOutputStream().write(id.getBytes());
    } catch (SocketException e) {}
  }
}`;

const rust = `use std::{io::Write, net::TcpListener, sync::Mutex};
static LAST: Mutex<u32> = Mutex::new(0);
fn take() -> u32 {
  if std::env::args().len() > 1 { let mut last = LAST.lock().unwrap(); *last += 1; return *last; }
  let id = *LAST.lock().unwrap() + 1;
  *LAST.lock().unwrap() = id;
  id
}
fn main() {
  for stream in TcpListener::bind("0.0.0.0:7000").unwrap().incoming() {
    std::thread::spawn(move || stream?.write_all(take().to_string().as_bytes()));
  }
}`;

it.skipIf(!canRun("rustc", "addr2line"))("tolerated finds a race between two critical sections in Rust", async () => {
  write("src/main.rs", rust);
  build("rustc -g -O --edition=2024 src/main.rs -o ids");
  define({ executable: "./ids" }, "faults: [tolerated]");
  const { said } = await search(100);
  expect(said).toMatch(/has its thread ids#\d delayed for [\d.]+ ms at src\/main\.rs:[56], before /);
  expect(read(counterexampleIn(said))).toMatch(/lines: \[[^\]]*src\/main\.rs:[56]/);
  expect((await replay(counterexampleIn(said))).said).toContain("the digest matches");
  define({ executable: "./ids", args: ["fixed"] }, "faults: [tolerated]");
  expect((await search(40)).status).toBe(0);
});

const c = `#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>
static int last;
static int take(void) { void *page = mmap(0, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  int id = last + 1; munmap(page, 4096); return last = id; }
static void *serve(void *fd) { dprintf((long)fd, "%d", take()); close((long)fd); return 0; }
int main(void) { struct sockaddr_in address = {AF_INET, htons(7000)}; int server = socket(AF_INET, SOCK_STREAM, 0);
  bind(server, (void *)&address, sizeof address); listen(server, 64);
  for (pthread_t thread;;) pthread_create(&thread, 0, serve, (void *)(long)accept(server, 0, 0)); }`;

describe("delays at system calls", () => {
  it.skipIf(!canRun("gcc"))("reach munmap, and the story has the stack", async () => {
    write("ids.c", c);
    build("gcc -pthread ids.c -o ids");
    define({ executable: "./ids" }, "faults: [{ delay-thread: all, spread: 2, extra: 20ms }]");
    const { said } = await search(30, "--shrink", "none");
    expect(said).toMatch(/(before|after) munmap, in take < serve/);
    expect((await replay(counterexampleIn(said))).said).toContain("the digest matches");
  });

  it.skipIf(!canRun("/usr/bin/python3"))("find a race in Python, and shrinking names the call", async () => {
    write("ids.py", python);
    const role = (version: string) => ({ executable: "/usr/bin/python3", args: ["-S", "ids.py", version], files: ["ids.py"] });
    const faults = "faults: [{ delay-thread: all, at: 0s, for: 300ms }]";
    define(role("racy"), faults);
    const { said } = await search(30);
    expect(said).toMatch(/has its thread python3#\d delayed for [\d.]+ ms (before|after) \w+/);
    expect(read(counterexampleIn(said))).toMatch(/lines:[\s[-]*python3 (before|after) \w+/);
    expect((await replay(counterexampleIn(said))).said).toContain("the digest matches");
    define(role("fixed"), "faults: [tolerated]");
    expect(await search(15, "--verbose")).toMatchObject({
      status: 0,
      said: expect.stringMatching(/threads were delayed at [1-9]/),
    });
  });

  it.skipIf(!canRun("java", "javac"))("let a thread of the JVM lag behind the others", async () => {
    write("Ids.java", java);
    build("javac Ids.java");
    const role = (version: string) => ({ executable: "java", args: ["-Xint", "-cp", ".", "Ids", version], files: ["Ids.class"] });
    const faults = "faults: [{ delay-thread: all, threads: [writer-7], extra: 100ms, inside: kill, at: 50ms, for: 200ms }]";
    define(role("racy"), faults);
    const { said } = await search(3, "--shrink", "none");
    expect(said).toContain("unique is violated");
    expect(said).toMatch(/while its thread writer-\* is delayed after futex/);
    define(role("fixed"), faults);
    expect((await search(2)).status).toBe(0);
  });
});
