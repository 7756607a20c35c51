/** A correct executable is not blamed for its app file, or the simulated date. */

import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../go/native/target.ts";
import { project } from "../../live/testing/project.ts";

const { write, start, run, read } = project();

/** Listens on the ports in its arguments, one second apart. With CERTIFICATE, it first checks that file, or its own copy of it. */
const server = `package main
import ("crypto/rand"; "crypto/x509"; _ "embed"; "encoding/pem"; "fmt"; "log"; "net"; "net/http"; "os"; "time")
//go:embed server.pem
var text []byte
func main() {
	log.Print("started at ", time.Now().Format(time.RFC3339))
	if name := os.Getenv("CERTIFICATE"); name != "" {
		if name != "embedded" { text, _ = os.ReadFile(name) }
		block, _ := pem.Decode(text)
		certificate, _ := x509.ParseCertificate(block.Bytes)
		roots := x509.NewCertPool()
		roots.AddCert(certificate)
		if _, err := certificate.Verify(x509.VerifyOptions{Roots: roots}); err != nil { log.Fatal(err) }
	}
	http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, "%q", rand.Text()) })
	for _, port := range os.Args[1:] {
		if port == "udp" { socket, _ := net.ListenPacket("udp", ":53"); defer socket.Close() } else { go http.ListenAndServe(":"+port, nil) }
		time.Sleep(time.Second)
	}
	if len(os.Args) > 1 { time.Sleep(time.Hour) }
}`;

/** Valid from 2030-06-01 to 2040-06-01. */
const certificate = `-----BEGIN CERTIFICATE-----
MIHHMHugAwIBAgIBATAFBgMrZXAwDjEMMAoGA1UEAxMDaWRzMB4XDTMwMDYwMTA5
MDAwMFoXDTQwMDYwMTA5MDAwMFowDjEMMAoGA1UEAxMDaWRzMCowBQYDK2VwAyEA
spkUCkt7yGbfX8nEz08jI0Sbg7X4IJ9dWjg5Gt6z144wBQYDK2VwA0EAtpwJWiUK
VC799I4qfLqNb/2AbW1T4CmkLncgJHHG2zCUN/trmX1Sl8EZbFeyV17gb692gpkW
SuqCm1vMR/0cCw==
-----END CERTIFICATE-----`;

write("go.mod", "module example.com/ids", "go 1.27");
write("main.go", server);
write("server.pem", certificate);
write(
  "front.js",
  'import { createServer } from "node:http";',
  "createServer(async (_, response) => {",
  "  await fetch(process.env.URL).then(async (back) => response.end(await back.text()), () => response.writeHead(502).end());",
  "}).listen(8080);",
);

const fetching = (url: string): string => `operate: async (_op, { signal }) => (await fetch("${url}", { signal })).json()`;
const plainly = fetching("http://ids:8080/");
const idsWith = (fields: string): string => `roles: { ids: { go: ".", files: ["./server.pem"], ${fields} } }`;
const usual = idsWith("args: [8080], ports: { http: 8080 }");
const behindFront = (url: string, fields: string): string =>
  `roles: { front: { entry: "./front.js", env: { URL: "${url}" } }, ids: { go: ".", ${fields} } }, ${fetching("http://front:8080/")}`;

function scenarioOf(fields: string, ...lines: string[]): string {
  write("ids.app.ts", 'import { defineApp } from "seedquake/app";', `export default defineApp({ ${fields} });`);
  return write(
    "ids.yaml",
    "app: ./ids.app.ts",
    "workload: { unique-ids: { operations: 4, within: 100ms } }",
    "settle: 2s",
    ...lines,
  );
}

async function expectRun(scenario: string, expectedStatus: number, message: string | RegExp): Promise<string> {
  const { said, status } = await run(scenario, "--runs", "1", "--shrink", "none");
  expect(said).toMatch(message);
  expect(status, said).toBe(expectedStatus);
  return said;
}

describe.skipIf(unsupportedPlatform() !== undefined)("an executable", () => {
  it("is ready when it listens on its first port, which may be one for UDP", async () => {
    await expectRun(
      scenarioOf(`${idsWith("args: [9090, 8080], ports: { http: 8080, admin: 9090 }")}, ${plainly}`),
      0,
      "1 as expected",
    );
    expect(JSON.parse(read("reports/summary.json")).campaigns[0].operations).toMatchObject({ asked: 4, ok: 4 });
    await expectRun(scenarioOf(`${idsWith('args: [8080, "udp"], ports: { dns: 53 }')}, ${plainly}`), 0, "1 as expected");
  });

  const elsewhere = "args: [9090], ports: { http: 8080 }";
  const wrongPort = /not ready.*ids listens on port 9090, and not on 8080/;
  it.each([
    ["on another port", `${idsWith(elsewhere)}, ${plainly}`, wrongPort],
    ["on another port, with ready", `${idsWith(elsewhere)}, ready: () => false, ${plainly}`, wrongPort],
    ["on another port, behind another role", behindFront("http://ids:8080/", elsewhere), wrongPort],
    ["that exits", `${idsWith("ports: { http: 8080 }")}, ${plainly}`, /not ready.*code 0 before it listened on port 8080/],
    ["that exits, without ports", `${idsWith("")}, ${plainly}`, /not ready.*code 0 before it listened on any port/],
  ])("%s is not ready", async (_, fields, message) => {
    await expectRun(scenarioOf(fields), 3, message);
  });

  it.each([
    ["server.pem", "the certificate in server.pem"],
    ["embedded", "a certificate that ids has refused"],
  ])("is not blamed for a certificate of the future: %s", async (name, subject) => {
    const advice = 'is not valid until 2030-06-01, and the simulated date is 2026-01-12; write "date: 2030-06-02"';
    await expectRun(scenarioOf(`${usual}, ${plainly}`, `env: { CERTIFICATE: ${name} }`), 3, `${subject} ${advice}`);
  });

  it("accepts that certificate on the advised date, and is blamed once it has expired", async () => {
    const on = (date: string, ...lines: string[]): string =>
      scenarioOf(`${usual}, ${plainly}`, "env: { CERTIFICATE: server.pem }", `date: ${date}`, ...lines);
    expect(await expectRun(on("2030-06-02"), 0, "1 as expected")).not.toContain("warning");
    await expectRun(on("2041-01-01"), 3, /never got ready.*certificate has expired/);
    await expectRun(on("2041-01-01", "expect: { violation: contract }"), 0, "contract is violated");
    expect(read("reports/ids-1/counterexample.yaml")).toMatch(/^date: "?2041-01-01/m);
  });

  it("starts on the scenario's date, as its clients in Node.js do", async () => {
    const operate = "operate: () => { console.log('asked at', new Date().toISOString()); return Math.random(); }";
    await start("replay", scenarioOf(`${usual}, ${operate}`, "date: 1999-12-31T23:59:00Z"), "--seed", "1").ended;
    const log = read("reports/ids-1.replay/run.log");
    expect(log).toContain("started at 1999-12-31T23:59:00Z");
    expect(log).toContain("asked at 1999-12-31T23:59:00.");
  });

  it("gets plain text in place of TLS if it stands in for an outside service", async () => {
    await expectRun(
      scenarioOf(behindFront("https://ids.example.com/", 'args: [8080], hosts: ["ids.example.com"]')),
      0,
      "1 as expected",
    );
  });
});
