/** `init` in Go modules that have no package.json, and what becomes of the files that it writes. */

import { cpSync, existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { project } from "../../../hosts/live/testing/project.ts";

function goModule() {
  const own = project();
  rmSync(join(own.folder, "package.json"));
  own.write("go.mod", "module example.com/mine", "go 1.27");
  return own;
}

describe("a module with a Maelstrom node", { timeout: 300_000 }, () => {
  const { folder, write, start, run, read } = goModule();
  write(
    "main.go",
    `package main
    import ("encoding/json"; "flag"; "log"; "os")
    func main() {
      data := flag.String("data", "", "")
      if flag.Parse(); *data != "." { log.Fatal("-data is required") }
      for in := json.NewDecoder(os.Stdin); ; {
        var m struct { Src, Dest string; Body map[string]any }
        if in.Decode(&m) != nil { return }
        m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
        json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
      }
    }`,
  );

  it("gets a scenario, which passes once it has the node's arguments", async () => {
    const { status, said } = await start("init").ended;
    expect(status, said).toBe(0);
    expect(said).toContain("choose the workload in scenarios/mine.yaml");
    expect(readdirSync(folder).sort()).toEqual(["go.mod", "main.go", "scenarios"]);
    const text = read("scenarios/mine.yaml");
    expect(text).toContain("these flags: -data");
    expect((await run("scenarios/mine.yaml", "--runs", "1", "--shrink", "none")).said).toContain("-data is required");

    write("scenarios/mine.yaml", text.replace("args: []", "args: [-data, .]"));
    const filled = await run("scenarios/mine.yaml");
    expect(filled.status, filled.said).toBe(0);
    expect((await start("init").ended).said).toContain("kept scenarios/mine.yaml, which you have written or changed");
  });

  it("passes an argument that equals the program's path unchanged, also with --live", async () => {
    const file = write(
      "key.yaml",
      "program: .",
      "args: [-data, .]",
      "nodes: 1",
      "workload: { echo: { operations: 5, within: 100ms } }",
    );
    const { status, said } = await run(file, "--runs", "1", "--live");
    expect(status, said).toBe(0);
  });

  it("says where arguments go if they follow the path", async () => {
    const { status, said } = await run(write("inline.yaml", "program: . -data state", "workload: { echo: {} }"));
    expect(status).toBe(2);
    expect(said).toContain('write program: . and args: ["-data","state"]');
  });
});

describe("a module with a server", { timeout: 300_000 }, () => {
  const { folder, write, start, run, read } = goModule();
  const store = join(import.meta.dirname, "../../../hosts/live/testing/go-store");
  cpSync(join(store, "main.go"), join(folder, "cmd/store/main.go"));
  cpSync(join(store, "client"), join(folder, "cmd/client"), { recursive: true });

  it("gets an app file, which passes once it is filled in as its comments say", async () => {
    const { status, said } = await start("init").ended;
    expect(status, said).toBe(0);
    expect(said).toMatch(
      /also has these main packages: \.\/cmd\/client.*fill in `ports`, `args` and `operate` in scenarios\/store\.app\.ts/,
    );
    const text = read("scenarios/store.app.ts");
    expect(text).toMatch(/flags: --listen --dir\n.*variables: VERSION MODE/);
    write("scenarios/greeting.txt", "hello");
    const args = 'files: ["greeting.txt"], args: (node) => ["--listen", node.host + ":" + node.port(), "--dir", node.folder]';
    const started = text.replace("args: (node) => []", args);
    write("scenarios/store.app.ts", started);
    const unfilled = await run("scenarios/store.yaml", "--runs", "5", "--live");
    expect(unfilled.status, unfilled.said).toBe(3);
    expect(unfilled.said).toMatch(/no operation succeeded in this run.*operate is not filled in yet/);
    expect(unfilled.said).toContain("no operation succeeded in the first 3 runs");

    write("scenarios/store.app.ts", started.replace(/\/\/ (const|if) /g, "$1 "));
    const filled = await run("scenarios/store.yaml", "--runs", "1", "--live");
    expect(filled.status, filled.said).toBe(0);
  });

  it("refuses a folder under --app that is no main package", async () => {
    const { status, said } = await start("init", "--app", "cmd").ended;
    expect(status).toBe(2);
    expect(said).toContain("choose one of ./cmd/client, ./cmd/store");
  });
});

describe("a module whose server is a tool", { timeout: 300_000 }, () => {
  const { write, start, run, read } = goModule();
  write(
    "go.mod",
    "module example.com/mine",
    "go 1.27",
    "tool example.org/kv",
    "require example.org/kv v0.0.0",
    "replace example.org/kv => ./.kv",
  );
  write(".kv/go.mod", "module example.org/kv", "go 1.27");
  // The first node holds the register, and the others refer to it.
  write(
    ".kv/main.go",
    `package main
    import ("flag"; "fmt"; "log"; "net")
    func main() {
      id, peers := flag.Int("id", 0, ""), flag.String("peers", "", "")
      flag.Parse()
      log.Print("node ", *id, " of ", *peers)
      listener, _ := net.Listen("tcp", ":8080")
      for value := "null"; ; {
        conn, _ := listener.Accept()
        var kind, given string
        if fmt.Fscanln(conn, &kind, &given); kind == "write" { value = given }
        fmt.Fprintln(conn, value)
        conn.Close()
      }
    }`,
  );

  it("gets an app file with three nodes and a client, which passes once one function is filled in", async () => {
    const { status, said } = await start("init").ended;
    expect(status, said).toBe(0);
    expect(said).toContain("`perform` in scenarios/kv-client/main.go");
    const app = read("scenarios/kv.app.ts");
    expect(app).toMatch(/go: "example.org\/kv",\s+nodes: 3/);
    const withArgs = app.replace("=> []", '=> ["--id", node.index, "--peers", node.peers.join()]');
    write("scenarios/kv.app.ts", withArgs.replace("client: { go", "facts: { last: /node 2 of kv1,kv2,kv3/ },\n$&"));
    write("scenarios/kv.yaml", read("scenarios/kv.yaml").replace("faults: [tolerated]", ""));
    expect((await run("scenarios/kv.yaml", "--runs", "1")).said).toContain("perform is not filled in yet");

    const body = `conn, err := net.Dial("tcp", "kv1:8080")
      if err != nil { return nil, err }
      defer conn.Close()
      var value string
      fmt.Fprintln(conn, op.Type, string(op.Value))
      _, err = fmt.Fscanln(conn, &value)
      return json.RawMessage(value), err`;
    const client = read("scenarios/kv-client/main.go").replace(/log.Fatal\("perform.*\s+return nil, nil/, body);
    write("scenarios/kv-client/main.go", client.replace('"log"', '"log"; "fmt"; "net"'));
    const filled = await run("scenarios/kv.yaml", "--runs", "1");
    expect(filled.status, filled.said).toBe(0);
    expect(filled.said).toContain("100% of operations succeeded, last 1 time");
    expect((await start("init").ended).said).not.toContain("also has these main packages");
  });
});

describe("a module that is a library", () => {
  const { folder, write, start } = goModule();
  write("sum.go", "package mine");

  it("gets no files", async () => {
    const { status, said } = await start("init").ended;
    expect(status).toBe(3);
    expect(said).toContain("write a small server around it; see docs/guides/server.md");
    expect(existsSync(join(folder, "scenarios"))).toBe(false);
  });
});
