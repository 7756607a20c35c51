/** What counts as evidence that a process has crashed, or has ended for a missing feature. */

import { describe, expect, it } from "vitest";
import { commandProject, reporting } from "../../apps/commands/testing/project.ts";

const { write, build, check } = commandProject();
const python = "/usr/bin/python3 -S";
const holds = reporting("it holds", { condition: true });
const pause = [{ pause: "app", at: "900ms", for: "300ms" }];
const kill = [{ kill: "app", at: "2s", for: "10ms", between: "handlers" }];

async function expectScript(script: string, faults: object[], status: number, text: string | RegExp = ""): Promise<void> {
  const app = { executable: "sh", args: ["-c", `${holds}; ${script}`], files: ["./program"] };
  const ran = await check({ app }, { faults, commands: { within: "4s" } });
  expect(ran.said).toMatch(text);
  expect(ran.status, ran.said).toBe(status);
}

const once = (command: string): string => `[ -e /data/ran ] && exec sleep infinity; : >/data/ran; sleep 1; exec ${command}`;

describe("a trace", () => {
  it("is a crash of Python only if the interpreter has printed it", async () => {
    const expectHandler = (handler: string, status: number, text: string) => {
      write("program", "import sys, traceback", "try: {}['lease']", `except KeyError: ${handler}`);
      return expectScript(once(`${python} program`), pause, status, text);
    };
    await expectHandler("traceback.print_exc(); sys.exit(1)", 0, "exited with code 1");
    await expectHandler("print(traceback.format_exc(), end=''); sys.exit(1)", 0, "exited with code 1");
    await expectHandler("traceback.print_exc(); raise", 1, "an uncaught KeyError");
  });

  it("of another thread is no crash if the program then chooses to exit", { tags: "gate" }, async () => {
    write("program", "import sys, threading", "t = threading.Thread(target=int, args='x'); t.start(); t.join(); sys.exit(1)");
    await expectScript(once(`${python} program`), pause, 0, "exited with code 1");
  });
});

it("the death of a thread is a violation only for a programming error", async () => {
  const expectThread = (handler: string, status: number, text: RegExp) => {
    const work = ["def work():", "  try: {}['lease']", `  except KeyError: ${handler}`];
    write("program", "import threading, time", ...work, "threading.Thread(target=work).start(); time.sleep(999)");
    return expectScript(once(`${python} program`), pause, status, text);
  };
  await expectThread("raise", 1, /a thread of python\S* in app died of an uncaught KeyError in work/);
  await expectThread("raise OSError('no lease')", 0, /excused: a thread of python\S* in app died of an uncaught OSError/);
});

describe("a programming error in a process without a port", { tags: "gate" }, () => {
  const supervise = `while :; do ${python} program; sleep 5; done`;

  it("is a violation in a worker, even if that dies at once after a restart", async () => {
    write(
      "program",
      "import os, time",
      "if os.path.exists('/data/ran'): {}['cursor']",
      "open('/data/ran', 'w'); time.sleep(999)",
    );
    await expectScript(supervise, kill, 1, /a child process on app, died of an uncaught KeyError/);
  });

  it("is none in a command with which a start script polls", async () => {
    write("program", "import os", "{True: 1}[os.path.exists('/data/ready')]");
    await expectScript(`rm -f /data/ready; until ${python} program; do : >/data/ready; done; sleep infinity`, kill, 0);
  });
});

it("a missing feature is blamed only if the program has not gone on", async () => {
  const expectAfter = (next: string, status: number, text: string) => {
    write("main.c", "#include <stdio.h>", `int main(void) { syscall(276, 0, 0, 0, 0); ${next}; return 1; }`);
    build("gcc -w -std=gnu89 main.c -o program");
    return expectScript(once("./program"), [], status, text);
  };
  await expectAfter('puts("giving up")', 3, "after it used the system call tee");
  await expectAfter('perror("tee"); socket(2, 1, 0)', 3, "after it used the system call tee");
  await expectAfter('socket(2, 1, 0); puts("giving up")', 1, "exited with code 1");
});
