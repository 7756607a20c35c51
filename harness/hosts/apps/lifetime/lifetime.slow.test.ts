/** Clients use only ids1, so nothing but the rule for the life of a process can notice what happens to ids2. */

import { beforeAll, describe, expect, it } from "vitest";
import { idProject } from "../../executables/testing/id-servers.ts";

const { build, define, write, run, read } = idProject();
beforeAll(() => build(`gcc -g -w ${import.meta.dirname}/testing/mortal.c -o mortal`));

const kill = "{ kill: ids2, at: 100ms, for: 50ms, between: handlers }";
const killPeer = "{ kill: ids3, at: 100ms, for: 150ms, between: handlers }";
const killAndLosePeer = `${kill}, { gone: ids3, at: 100ms }`;
const failSync = "{ sync-error: ids2, at: 100ms, for: 150ms }";
const pause = "{ pause: ids1, at: 50ms, for: 50ms }";

function runWith(mode: string, fault: string, role: object = { executable: "./mortal" }, ...args: string[]) {
  define({ nodes: 3, ...role }, `env: { MODE: ${mode} }`, `faults: [${fault}]`, "strategy: random");
  return run("ids.yaml", "--runs", "1", "--workers", "1", "--shrink", "none", ...args);
}

const gateModes = ["hangs", "slow", "fail-stop"];
const tagsOf = (mode: string): string[] => (gateModes.includes(mode) ? ["gate"] : []);

function testModes(title: string, expectedStatus: number, modes: readonly (readonly [string, string, RegExp])[]): void {
  for (const [mode, fault, expected] of modes)
    it(`${title}: ${mode}`, { tags: tagsOf(mode) }, async () => {
      const { said, status } = await runWith(mode, fault);
      expect(said).toMatch(expected);
      expect(status).toBe(expectedStatus);
    });
}

describe("an executable", () => {
  const failing = [
    ["locked", kill, /ids2 cannot be restarted: it exited \d+ times in a row, last with code 3: the folder is locked/],
    ["quits", kill, /ids2 cannot be restarted: .* code 0/],
    ["relapses", kill, /ids2 cannot be restarted: .* the index is stale/],
    ["flaps", kill, /ids2 cannot be restarted: it failed repeatedly, last with code 3(?!:)/],
    ["hangs", kill, /ids2 does not serve again.*port 7000.*recover \(\S*mortal\.c:\d+\)/],
    ["refuses", kill, /starts is violated.*the log is whole/],
    ["asks", kill, /ids2 cannot be restarted: it crashed on startup with SIGABRT/],
    ["at-start", pause, /ids2 died of SIGABRT.*it is configured/],
    ["child", pause, /a child process on ids2, died of SIGSEGV in tick/],
    ["handles-fault", pause, /ids2 died of SIGSEGV in tick/],
    ["careless", failSync, /ids2 died of SIGSEGV/],
    ["aborts-later", killPeer, /ids2 died of SIGABRT/],
  ] as const;
  testModes("fails", 1, failing);

  const passing = [
    ["slow", kill, /1 as expected/],
    ["recycles", kill, /ids exited with code 0/],
    ["fails-once", kill, /ids exited with code 3 for no reason/],
    ["asks-at-odd-starts", killAndLosePeer, /needs a peer that stays away/],
    ["asks-at-even-starts", killAndLosePeer, /needs a peer that stays away/],
    ["fail-stop", failSync, /ids died of SIGABRT in tick after fsync failed with EIO/],
    ["needs-peer", killPeer, /ids died of SIGABRT in tick after a connection to ids failed/],
    ["fences", pause, /ids exited with code 3 for no reason.*the lease has expired/],
  ] as const;
  testModes("passes", 0, passing);

  it("may abort only if its role expects that", async () => {
    expect((await runWith("aborts", pause, { executable: "./mortal", expectedExits: [3] })).status).toBe(1);
    const { said, status } = await runWith("aborts", pause, { executable: "./mortal", expectedExits: [134] });
    expect(said).toContain("as its role expects");
    expect(status).toBe(0);
  });

  it("must not abort forever, even if its role expects aborts", async () => {
    const { said, status } = await runWith("always-aborts", kill, { executable: "./mortal", expectedExits: [134] });
    expect(said).toMatch(/ids2 cannot be restarted: it crashed \d+ times in a row, last with SIGABRT/);
    expect(status).toBe(1);
  });

  it("has a baseline entry for each assertion of a function", async () => {
    const gate = (mode: string, ...args: string[]) => runWith(mode, kill, undefined, "--baseline", "known.json", ...args);
    await gate("first-bug", "--update-baseline");
    expect(read("known.json")).toContain("!is_restart");
    expect((await gate("first-bug")).status).toBe(0);
    expect((await gate("second-bug")).status).toBe(1);
  });
});

it("waits for a server that listens before it has recovered, unless settle asks for a quick recovery", async () => {
  expect((await runWith("loads", kill.replace("ids2", "ids1"))).said).toContain("liveness is violated");
  const { said, status } = await run(write("ids.yaml", read("ids.yaml").replace("settle: 2s", "")), "--runs", "1");
  expect(said).toContain("clients waited longer than `settle`");
  expect(status).toBe(0);
});

it("refuses expected exits that are neither codes nor patterns", async () => {
  const { said, status } = await runWith("slow", kill, { executable: "./mortal", expectedExits: ["3"] });
  expect(said).toContain("expected a list of exit codes and regular expressions");
  expect(status).toBe(2);
});

describe("Python under a start script", () => {
  write(
    "server.py",
    `import os, socket, sys, traceback
mode = os.environ["MODE"] if socket.gethostname() == "ids2" else ""
listener = socket.create_server(("", 7000))
listener.settimeout(0.05)
def tick():
    if mode == "two-lines": raise RuntimeError("corrupt\\nexpected 3")
    try:
        socket.create_connection(("ids3", 7000), 0.05).recv(1)
    except OSError:
        if mode == "mistake": del {}["ids3"]
        if mode == "raises": raise
        traceback.print_exc()
        sys.exit(1)
while True:
    try:
        with listener.accept()[0] as client: client.send(os.urandom(8).hex().encode())
    except OSError:
        if mode: tick()`,
  );
  const role = { executable: "sh", args: ["-c", "/usr/bin/python3 -S server.py; exit $?"], files: ["server.py"] };

  it.each([
    ["mistake", killPeer, 1, /died of an uncaught KeyError in tick.*server\.py:10/],
    ["two-lines", pause, 1, /died of an uncaught RuntimeError in tick/],
    ["raises", killPeer, 0, /uncaught ConnectionRefusedError in tick after a connection to ids failed/],
    ["raises", "{ pause: ids3, at: 100ms, for: 200ms }", 0, /uncaught TimeoutError in tick after a connection/],
    ["logs", killPeer, 0, /ids exited with code 1 after a connection/],
  ])("%s under %s", async (mode, fault, expectedStatus, expected) => {
    const { said, status } = await runWith(mode, fault, role);
    expect(said).toMatch(expected);
    expect(status).toBe(expectedStatus);
  });
});

describe("a Go role", () => {
  write("go/go.mod", "module example.com/ids", "go 1.27");
  write(
    "go/main.go",
    `package main
import ("fmt"; "math/rand"; "net"; "os"; "time")
func main() {
	mode := ""
	if host, _ := os.Hostname(); host == "ids2" { mode = os.Getenv("MODE") }
	if os.Mkdir("/data/lock", 0o700) != nil && mode == "hangs" { time.Sleep(time.Hour) }
	listener, _ := net.Listen("tcp", ":7000")
	go func() {
		for range time.Tick(50 * time.Millisecond) {
			if _, err := net.Dial("tcp", "ids3:7000"); err != nil && mode != "" {
				if mode == "aborts-later" { time.Sleep(time.Millisecond) }
				panic(err)
			}
		}
	}()
	for { client, _ := listener.Accept(); fmt.Fprint(client, rand.Uint64()); client.Close() }
}`,
  );

  it.each([
    ["hangs", kill, 1, /ids2 does not serve again/],
    ["needs-peer", killPeer, 0, /ids died of panic: .* after a connection to ids failed/],
    ["aborts-later", killPeer, 1, /ids2 died of panic/],
  ])("%s", async (mode, fault, expectedStatus, expected) => {
    const { said, status } = await runWith(mode, fault, { go: "./go" });
    expect(said).toMatch(expected);
    expect(status).toBe(expectedStatus);
  });
});
