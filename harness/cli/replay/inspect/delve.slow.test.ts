/** replay --inspect-brk for a Go node. A small tracer stands in for Delve. */

import { execFile } from "node:child_process";
import { cpSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../../hosts/go/native/target.ts";
import { project } from "../../../hosts/live/testing/project.ts";

const { folder, write, start } = project();
cpSync(join(import.meta.dirname, "../../../hosts/live/testing/go-store"), folder, { recursive: true });
write("greeting.txt", "hello");
write(
  "store.app.ts",
  `import { defineApp } from "seedquake/app";
  export default defineApp({ client: { go: "./client" }, roles: { store: {
    go: ".", files: ["greeting.txt"], ports: { http: 8080 }, args: ["-listen=:8080", "-dir=/data"] } } });`,
);
write(
  "store.yaml",
  "app: ./store.app.ts",
  "workload: { lin-kv: { operations: 20, within: 1s, keys: 1, mix: { read: 1, write: 1, cas: 0 } } }",
  "faults: [{ kill: store, at: 500ms, for: 200ms }]",
  "strategy: random",
);
write(
  "tracer/main.go",
  `package main
  import ("os"; "runtime"; "strconv"; "syscall"; "time")
  func main() {
    runtime.LockOSThread()
    pid, _ := strconv.Atoi(os.Args[1])
    if err := syscall.PtraceAttach(pid); err != nil { panic(err) }
    syscall.Wait4(pid, nil, syscall.WALL, nil)
    time.Sleep(time.Second)
    if err := syscall.PtraceDetach(pid); err != nil { panic(err) }
  }`,
);
const replay = (...args: string[]) => start("replay", "store.yaml", "--seed", "1", "--until", ...args);

describe.skipIf(unsupportedPlatform() !== undefined)("a replay of a Go app", { timeout: 600_000 }, () => {
  it.each([
    ["at the moment", "300ms", /^3\d\d/],
    ["at its next start if it is down", "600ms", /^7\d\d/],
  ])("waits for a tracer of the node %s, and then ends with the same digest", async (_name, until, time) => {
    const { child, ended } = replay(until, "--inspect-brk", "store");
    try {
      let said = "";
      const [, at, pid, initFile] = await new Promise<string[]>((done, fail) => {
        child.stderr.on("data", (chunk) => {
          said += chunk;
          const found = /waiting for Delve at (\S+);.*\n {2}store: dlv attach (\d+) --init (\S+)\n/.exec(said);
          if (found !== null) done(found);
        });
        void ended.then((result) => fail(new Error(result.said)));
      });
      expect(at).toMatch(time);
      expect(readFileSync(initFile!, "utf8")).toContain(`substitute-path "example.com/store" "${realpathSync(folder)}"`);
      await sleep(1_000);
      expect(child.exitCode).toBeNull();
      await promisify(execFile)("go", ["run", "-trimpath", "./tracer", pid!], { cwd: folder });
      expect(await ended).toMatchObject({ status: 0, said: expect.stringContaining("the same run: digest") });
    } finally {
      child.kill("SIGKILL");
    }
  });

  it("refuses a node that it does not have", async () => {
    const { status, said } = await replay("300ms", "--inspect-brk", "stor").ended;
    expect(status).toBe(2);
    expect(said).toMatch(/expected a node that runs a Go program.*did you mean "?store/);
  });
});
