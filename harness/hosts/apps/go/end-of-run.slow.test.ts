/** What is judged at the end of a run: cycles of locks, and the exit status of a program that ends. */

import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../go/native/target.ts";
import { project } from "../../live/testing/project.ts";

const { write, start, run } = project();
write("go.mod", "module example.com/end", "go 1.27");

const replay = async (said: string): Promise<string> =>
  (await start("replay", /replay (reports\/\S+\.yaml)/.exec(said)![1]!).ended).said;

describe.skipIf(unsupportedPlatform() !== undefined)("a cycle of locks that no client waits for", () => {
  write(
    "server/main.go",
    `package main
import ("net/http"; "os"; "sync"; "time")
func main() {
	var mu sync.Mutex
	go func() {
		for os.Getenv("HAND_OVER") != "" { mu.Lock(); time.AfterFunc(100*time.Millisecond, mu.Unlock) }
		mu.Lock()
		if os.Getenv("SIGNAL") != "" { time.AfterFunc(10*time.Second, mu.Unlock) }
		mu.Lock()
	}()
	http.ListenAndServe(":8080", http.NotFoundHandler())
}`,
  );
  write(
    "server.app.ts",
    'import { defineApp } from "seedquake/app";',
    'export default defineApp({ roles: { kv: { go: "./server" } }, operate: async () => (await fetch("http://kv:8080/")).text() });',
  );
  const scenario = (...lines: string[]) =>
    write("server.yaml", "app: ./server.app.ts", "workload: { requests: { operations: 2, within: 100ms } }", "runs: 1", ...lines);

  it("is a violation with its line, and replays", async () => {
    const { said } = await run(scenario(), "--shrink", "none");
    expect(said).toContain("kv ends the run in a cycle of locks at server/main.go:9");
    expect(await replay(said)).toContain("the digest matches");
  });

  it.each(["SIGNAL", "HAND_OVER"])("is none if another goroutine releases the lock later: %s", async (how) => {
    const { status, said } = await run(scenario(`env: { ${how}: yes }`));
    expect(status, said).toBe(0);
  });
});

describe.skipIf(unsupportedPlatform() !== undefined)("a program that ends", () => {
  write(
    "program/main.go",
    `package main
import ("log"; "net"; "os"; "sync/atomic"; "time")
func main() {
	if os.Getenv("LISTENS") != "" { net.Listen("tcp", ":8080") }
	var value atomic.Int32
	go value.Store(1)
	done := make(chan bool)
	go func() { value.Store(1); close(done) }()
	began := time.Now()
	<-done
	if os.Getenv("BUG") == "hurry" && time.Since(began) > time.Millisecond { log.Fatal("too late") }
	if os.Getenv("BUG") == "again" && os.Mkdir("/data/ran", 0o755) != nil { time.Sleep(200*time.Millisecond); log.Fatal("second run") }
	if folder, err := os.Open("/data"); os.Getenv("BUG") == "again" && err == nil { folder.Sync() }
	if os.Getenv("BUG") == "endless" { time.Sleep(time.Hour) }
}`,
  );
  const roles = 'roles: { main: { go: "./program" } }';
  write("program.app.ts", 'import { defineApp } from "seedquake/app";', `export default defineApp({ ${roles} });`);
  write("idle.app.ts", 'import { defineApp } from "seedquake/app";', `export default defineApp({ ${roles}, operate: () => 1 });`);
  const declared = (...lines: string[]) => write("p.yaml", "app: ./program.app.ts", "workload: { exit-status: {} }", ...lines);
  const idle = (...lines: string[]) =>
    write("p.yaml", "app: ./idle.app.ts", "workload: { requests: { operations: 1, within: 1s } }", ...lines);

  it.each([
    ["that is declared", declared],
    ["that is recognised", idle],
  ])("%s fails by its exit status under faults, and never passes without one", async (_name, scenario) => {
    const { said } = await run(scenario("faults: [tolerated]", "env: { BUG: hurry }"), "--runs", "20", "--bail");
    expect(said).toMatch(/exit-status is violated.*main exits with code 1: .*too late/);
    expect(await replay(said)).toContain("the digest matches");
    const calm = await run(scenario("faults: []", "env: { BUG: hurry }"), "--runs", "2");
    expect(calm.status).toBe(3);
    expect(calm.said).toContain("needs a fault that has an effect before the program ends");
  });

  const lateCut = "faults: [{ power-cut: any, at: 500ms, for: 10ms }]";

  it("does not count a power cut after its end as a fault that it has met", async () => {
    const { status, said } = await run(declared(lateCut), "--runs", "2");
    expect(status, said).toBe(3);
    expect(said).toContain("needs a fault that has an effect before the program ends");
  });

  it("fails if it was recognised, and exits with an error when it runs again", async () => {
    const { said } = await run(idle(lateCut, "env: { BUG: again }"), "--runs", "1", "--shrink", "none");
    expect(said).toMatch(/exit-status is violated.*second run/);
  });

  it("passes although it has listened", async () => {
    const { status, said } = await run(declared("faults: [tolerated]", "env: { LISTENS: yes }"), "--runs", "5");
    expect(status, said).toBe(0);
  });

  it("fails if it does not end", async () => {
    const { said } = await run(declared("env: { BUG: endless }"), "--runs", "1", "--shrink", "none");
    expect(said).toContain("main has not ended 20s after the faults");
  });
});
