/** Go roles beside other roles, and the fields of their app files. hosts/go/native/testing has the programs. */

import { describe, expect, it } from "vitest";
import { type } from "../../../dev/testing/command.ts";
import { copyModule } from "../../go/native/testing/hosted.ts";
import { project } from "../../live/testing/project.ts";

const { folder, write, start, run, read } = project();
copyModule(folder);

const operate = `async operate(op, { servers, signal }) {
  const request = op.f === "read" ? {} : { method: "PUT", body: JSON.stringify(op.value) };
  const response = await fetch(\`http://\${servers[0]}:8080/\`, { ...request, signal });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}`;

/** Writes an app with these fields, and a scenario with the same name. */
function scenarioOf(name: string, fields: string, ...lines: string[]): string {
  write(
    `${name}.app.ts`,
    'import { defineApp, postgres, redis } from "seedquake/app";',
    `export default defineApp({ ${fields} });`,
  );
  const workload = "workload: { register: { operations: 12, within: 1s, mix: { read: 1, write: 1, cas: 0 } } }";
  return write(`${name}.yaml`, `app: ./${name}.app.ts`, workload, "runs: 2", ...lines);
}

it.each([[[]], [["--live"]]])("a Go role has config, setup and readable, with the flags %j", async (flags) => {
  write("lib/word", "readable");
  const fields = `roles: { shown: {
    go: "./probes",
    ports: { http: 8080 },
    readable: ["./lib"],
    config: (node) => ({ first: node.id }),
    setup: [{ args: ["copy", "/data/first", "/data/second"] }, { executable: "cp", args: ["/data/second", "/data/third"] }],
    args: (node) => ["show", node.host + ":" + node.port(), "/data/third", "lib/word"],
  } },
  facts: { complete: /^has shown readable$/ },
  ${operate}`;
  const file = scenarioOf("prepared", fields, "check: invariants", "reach: [complete]");
  const { said, status } = await run(file, "--runs", "1", "--shrink", "none", ...flags);
  expect(status, said).toBe(0);
});

it("a Go role relays between two Node.js roles, and has files, envFile, facts and ready", async () => {
  write(
    "front.js",
    'import { createServer, request } from "node:http";',
    "createServer((from, to) => from.pipe(request('http://relay:8080/', { method: from.method }, (response) => {",
    "  response.pipe(to.writeHead(response.statusCode));",
    "}).on('error', () => to.writeHead(502).end()))).listen(8080);",
  );
  write(
    "back.js",
    'import { createServer } from "node:http";',
    "let value = 'null';",
    "createServer(async (request, response) => {",
    "  const body = Buffer.concat(await request.toArray());",
    "  if (request.method === 'PUT') value = body;",
    "  response.end(request.method === 'PUT' ? 'null' : value);",
    "}).listen(8080);",
  );
  write("greeting.txt", "hello");
  write("relay.env", "TOKEN=a-long-secret-token");
  const fields = `roles: {
    front: { entry: "./front.js" },
    relay: { go: "./probes", args: ["relay", "http://back:8080"], files: ["./greeting.txt"], envFile: "./relay.env" },
    back: { entry: "./back.js" },
  },
  facts: { greets: /greets with (?<word>\\w+)/ },
  ready: async ({ servers }) => (await fetch(\`http://\${servers[0]}:8080/\`)).ok,
  ${operate}`;
  scenarioOf("mixed", fields);
  const { said, status } = await start("replay", "mixed.yaml", "--seed", "1").ended;
  expect(status, said).toBe(0);
  const log = read("reports/mixed-1.replay/run.log");
  expect(log).toContain('"kind":"fact","data":{"word":"hello"},"msg":"greets"');
  expect(log).toContain("its token has 19 letters");
  expect(log).not.toContain("a-long-secret-token");
  // The relay refuses requests for its first seconds, so all succeed only if `ready` was awaited.
  expect((await run("mixed.yaml")).said).toContain("1 as expected");
  expect(JSON.parse(read("reports/summary.json")).campaigns[0].operations).toEqual({ asked: 24, ok: 24, fail: 0, info: 0 });
});

it("a service with pgx and go-redis reaches postgres() and redis()", async () => {
  write("schema.sql", "CREATE TABLE register (value text); INSERT INTO register VALUES ('null');");
  const fields = `roles: { api: { go: "./service", nodes: 2 }, db: postgres({ sql: ["./schema.sql"] }), cache: redis() }, ${operate}`;
  const cases = ["cases:", "  right: {}", "  stale: { env: { CACHE: stale }, expect: { violation: linearizable } }"];
  expect((await run(scenarioOf("service", fields, ...cases), "--shrink", "none")).said).toContain("2 as expected");
});

it("a run that does not repeat is reported as that, with the first event that differs", async () => {
  const fields = 'roles: { a: { go: "./probes", args: ["hardware-random"] } }, operate: () => 12345';
  // Both seeds fail. The campaign repeats only the first, and shrinks the second.
  const { said } = await run(scenarioOf("random", fields));
  expect(said).not.toContain("internal error");
  expect(said).toMatch(
    /gave a different run when it was repeated.*The first difference is event \d+: .*drew \d+.*drew \d+.*RDRAND/,
  );
});

describe("a wrong app file", () => {
  it.each([
    ["go: 7", /expected a Go package as `go` of the role a, found 7/],
    ['go: "-toolexec=x"', /expected a Go package as `go` of the role a/],
    ['go: "./missing"', /"\.\/missing": there is no such folder/],
    ['go: "fmt"', /expected a main package, found the package fmt/],
    ['go: "./broken"', /go build` failed.*main\.go:2:\d+: undefined: missing/],
    ['go: "./probes", entry: "./x.js"', /has `go` and also `entry`/],
    ['go: "./probes", args: "sleep now"', /expected a list or a function as `args`.*write \["sleep","now"\]/],
    ['go: "./probes", ports: [80]', /expected port numbers by name/],
    ['go: "./probes", files: "x"', /expected a list of strings as `files`/],
    ['go: "./probes", cpus: 0', /expected a whole number from 1 to 1024 as `cpus` of the role a, found 0/],
    ['go: "./probes", args: () => "sleep"', /expected `args` of a1? to be a list/],
    ['go: "./probes", args: ["a\\0b"]', /null byte/],
    ['go: "./probes", ports: { http: 80 }, args: (node) => [node.port("htp")]', /has no port "htp"; did you mean "?http/],
  ])("gets a clear error: %s", async (fields, message) => {
    write("broken/main.go", "package main", "func main() { missing() }");
    const name = `wrong-${Buffer.from(fields).toString("hex").slice(-24)}`;
    const { out, err, status } = await type(
      folder,
      "run",
      scenarioOf(name, `roles: { a: { ${fields} } }, ${operate}`),
      "--workers",
      "1",
    );
    expect(`${out}${err}`.replace(/\s+/g, " ")).toMatch(message);
    expect(status).toBeGreaterThan(1);
  });
});
