/** Races of Go servers that need several processors, a delay at a system call, or a delay in another module of a workspace. */

import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../go/native/target.ts";
import { copyModule } from "../../go/native/testing/hosted.ts";
import { project } from "../../live/testing/project.ts";

const server = `package main
import ("fmt"; "net/http"; "database")
func main() {
	http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, database.Next()) }))
}`;

// The standard library has a folder of this name too.
const database = `package database
import ("bufio"; "fmt"; "os"; "sync")
var lock sync.Mutex
func Next() (last int) {
	if os.Getenv("LOCK") != "" { lock.Lock(); defer lock.Unlock() }
	file, _ := os.OpenFile("/data/last", os.O_CREATE|os.O_RDWR, 0o644)
	defer file.Close()
	fmt.Fscan(bufio.NewReader(file), &last)
	file.WriteAt(fmt.Append(nil, last+1), 0)
	return last + 1
}`;

const appWith = (roles: string, operate: string): string =>
  `import { defineApp } from "seedquake/app"; export default defineApp({ roles: { ${roles} }, ${operate} });`;

describe.skipIf(unsupportedPlatform() !== undefined)("a Go server", () => {
  const workspace = project();
  const probes = project();

  it("is delayed at the lines that make system calls, in any module of its workspace", async () => {
    const { write, run } = workspace;
    write("go.work", "go 1.27", "use ./server", "use ./database");
    write("server/go.mod", "module server", "go 1.27");
    write("server/main.go", server);
    write("database/go.mod", "module database", "go 1.27");
    write("database/ids.go", database);
    const operate = 'operate: async (_op, { signal }) => (await fetch("http://ids:8080/", { signal })).json()';
    write("ids.app.ts", appWith('ids: { go: "./server" }', operate));
    const scenario = ["app: ./ids.app.ts", "workload: { unique-ids: { operations: 20, within: 100ms } }", "runs: 3"];
    const delayAt = (lines: string): string =>
      `faults: [{ delay-thread: all, lines: [${lines}], extra: 20ms, at: 0s, for: 200ms }]`;

    const wrong = await run(write("wrong.yaml", ...scenario, delayAt("database/ids.go:9")), "--bail", "--shrink", "none");
    expect(wrong.said).toMatch(/unique is violated.*at database\/ids\.go:9, before a system call/);
    expect(wrong.said).toMatch(/in os\.File\.WriteAt < database\.Next \(ids\.go:9\) < main\.main\.func1 \(main\.go:4\)/);

    // Line 8 makes its call through fmt and bufio. A listed line without a delay would be named in a warning.
    const right = await run(write("right.yaml", ...scenario, "env: { LOCK: on }", delayAt("ids.go:6, ids.go:8, ids.go:9")));
    expect(right.said).toContain("1 as expected");
    expect(right.said).not.toContain("no goroutine was delayed");
  });

  it("sees four processors, or those of `cpus`, and GOMAXPROCS follows its variable", async () => {
    const { folder, write, start, read } = probes;
    copyModule(folder);
    const probe = 'go: "./probes", args: ["processors"]';
    const roles = `echo: { go: "./probes", args: ["echo"] }, usual: { ${probe} }, one: { ${probe}, cpus: 1 }, set: { ${probe}, cpus: 8, env: { GOMAXPROCS: "3" } }`;
    write("cpus.app.ts", appWith(roles, "operate: (op) => op.value"));
    write("cpus.yaml", "app: ./cpus.app.ts", "workload: { echo: { operations: 1, within: 10ms } }");
    const { said, status } = await start("replay", "cpus.yaml", "--seed", "1").ended;
    expect(status, said).toBe(0);
    // NumCPU; GOMAXPROCS and its metric at the start, after it was set to 2, and after it was reset.
    const reported = read("reports/cpus-1.replay/run.log").match(/processors[ \d]+/g)!;
    expect(reported.sort()).toEqual(["processors 1 1 1 2 1", "processors 4 4 4 2 4", "processors 8 3 3 2 8"]);
  });
});
