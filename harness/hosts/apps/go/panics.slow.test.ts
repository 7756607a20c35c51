/** Panics and deadlocks of a Go server that keeps its standard error and its log to itself. */

import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../go/native/target.ts";
import { project } from "../../live/testing/project.ts";

const { write, run, read } = project();

const server = `package main
import ("fmt"; "io"; "log"; "net/http"; "os"; "sync"; "syscall"; "time")
var lock sync.Mutex
var last int
func serve(w http.ResponseWriter, _ *http.Request) {
	lock.Lock()
	last++
	id, bug := last, ""
	if id == 3 { bug = os.Getenv("BUG") }
	if bug != "deadlock" { lock.Unlock() }
	if bug == "handler" { defer func() { panic(recover()) }(); fail() }
	if bug == "abort" { panic(http.ErrAbortHandler) }
	if bug == "goroutine" { go fail() }
	if bug == "fatal" { lock.Unlock() }
	fmt.Fprint(w, id)
}
func fail() { var ids map[int]bool; ids[1] = true }
func main() {
	if file, _ := os.Create("/data/log"); os.Getenv("CLOSED") == "" { syscall.Dup2(int(file.Fd()), 2) } else { syscall.Close(2) }
	protocols := new(http.Protocols)
	protocols.SetHTTP1(true)
	protocols.SetUnencryptedHTTP2(true)
	if os.Getenv("BUG") == "http2" { time.AfterFunc(time.Millisecond, requestOverHTTP2) }
	http.HandleFunc("/", serve)
	http.HandleFunc("/fail", func(http.ResponseWriter, *http.Request) { fail() })
	(&http.Server{Addr: ":8080", Protocols: protocols, ErrorLog: log.New(io.Discard, "", 0)}).ListenAndServe()
}
func requestOverHTTP2() {
	protocols := new(http.Protocols)
	protocols.SetUnencryptedHTTP2(true)
	(&http.Client{Transport: &http.Transport{Protocols: protocols}}).Get("http://localhost:8080/fail")
}`;

write("go.mod", "module example.com/ids", "go 1.27");
write("main.go", server);
write(
  "ids.app.ts",
  'import { defineApp } from "seedquake/app";',
  "export default defineApp({",
  '  roles: { ids: { go: "." } },',
  '  operate: async (_op, { signal }) => (await fetch("http://ids:8080/", { signal })).json(),',
  "});",
);

function runWith(env: string) {
  const workload = "workload: { unique-ids: { operations: 6, within: 100ms } }";
  return run(write("ids.yaml", "app: ./ids.app.ts", workload, `env: { ${env} }`, "settle: 3s", "runs: 2"), "--shrink", "none");
}

describe.skipIf(unsupportedPlatform() !== undefined)("wherever descriptor 2 leads,", () => {
  it.each([
    ["BUG: goroutine", /died of panic: assignment to entry in nil map.*main\.go:17/],
    ["BUG: goroutine, CLOSED: on", /died of panic: assignment to entry in nil map.*main\.go:17/],
    ["BUG: fatal", /died of fatal error: sync: unlock of unlocked mutex.*main\.go:14/],
    ["BUG: deadlock", /liveness is violated.*main\.serve \(main\.go:6\)/],
    ["BUG: deadlock, CLOSED: on", /liveness is violated.*main\.serve \(main\.go:6\)/],
  ])("a violation has its source line: %s", async (env, expected) => {
    const { said, status } = await runWith(env);
    expect(said).toMatch(expected);
    expect(status).toBe(1);
  });

  it("a stall has its cycle of locks, by which stalls are grouped", async () => {
    await runWith("BUG: deadlock");
    expect(JSON.parse(read("reports/summary.json")).campaigns[0].failures[0].violation.cycle).toMatch(/main\.go:6$/);
  });

  it.each(["handler", "http2"])("a runtime error that net/http recovers is a violation: %s", async (bug) => {
    const { said, status } = await runWith(`BUG: ${bug}`);
    expect(said).toMatch(/net\/http in ids has recovered from panic: assignment to entry in nil map \(main\.go:17\)/);
    expect(status).toBe(1);
  });

  it("a handler may abort its response", async () => {
    const { said, status } = await runWith("BUG: abort");
    expect(said).not.toContain("warning");
    expect(status).toBe(0);
  });
});
