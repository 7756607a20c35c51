/** The HTTP stub and the SMTP sink, as a hosted program sees them. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { prepareFile, writeFiles } from "../../nodejs/testing/project.ts";
import { decodeMail } from "./smtp.ts";

const folder = mkdtempSync(join(tmpdir(), "stubs-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function run(role: string, program: string, faults = "") {
  const own = mkdtempSync(join(folder, "app-"));
  writeFiles(own, {
    "package.json": "{}",
    "main.mjs": program,
    "a.app.js": `import { defineApp, httpStub, smtp } from "seedquake/app";
      export default defineApp({ roles: { api: { entry: "./main.mjs" }, ${role} }, operate: () => new Promise((done) => setTimeout(done, 900)) });`,
    "a.yaml": `app: ./a.app.js\nclients: 1\nworkload: { counter: { operations: 1, within: 1s } }\ncheck: invariants\nstrategy: random\nfaults: [${faults}]\n`,
  });
  const prepared = await prepareFile(join(own, "a.yaml"));
  const traced = await inMacrotask(() => runTraced(prepared, 1, { sites: false }));
  return { ...traced, lines: traced.trace.flatMap((one) => (one.kind === "log" && one.node === "api" ? [one.message] : [])) };
}

const print = (url: string, init = "{}"): string => `console.log(await (await fetch("${url}", ${init})).text());`;

describe("httpStub()", () => {
  it("answers with the most exact listed response or with {}, and records the requests", async () => {
    const responses = '{ "GET /v1": [1], "GET /v1/rates": { eur: 2 } }';
    const { lines } = await run(
      `outside: httpStub({ hosts: ["*:443"], responses: ${responses} })`,
      [
        print("https://a.example/v1/rates/today?x=1"),
        print("https://a.example/v1/ratesheet"),
        print("https://b.example/send", '{ method: "POST", body: "hi" }'),
        print("http://outside:8025/requests"),
      ].join("\n"),
    );
    expect(lines.slice(0, 3)).toEqual(['{"eur":2}', "[1]", "{}"]);
    expect(JSON.parse(lines[3]!).at(-1)).toEqual({ method: "POST", url: "b.example/send", body: "hi" });
  });

  it("gives no verdict if the app dies of an invented response, but does for a listed one", async () => {
    const program = 'console.log((await (await fetch("https://a.example/rates")).json()).rates.eur);';
    const invented = await run('outside: httpStub({ hosts: ["a.example"] })', program);
    expect([invented.verdict, invented.unknown]).toEqual(["unknown", expect.stringContaining('add responses: { "GET /rates": ')]);
    const listed = await run('outside: httpStub({ hosts: ["a.example"], responses: { "GET /rates": {} } })', program);
    expect(listed.verdict).toBe("invalid");
  });

  it("refuses a response without a method", async () => {
    await expect(run('outside: httpStub({ responses: { "/v1": 1 } })', "")).rejects.toThrow(
      'expected a method and a path as each key of `responses` of the role outside, found "/v1"',
    );
  });
});

describe("the effects of httpStub()", () => {
  const role = 'pay: httpStub({ hosts: ["pay.test"], effects: { charged: "POST /charges" }, idempotencyHeader: "Request-Id" })';
  /** Runs the calls, of which each prints its status and the id in its response. */
  async function charge(calls: string, faults?: string) {
    const program = `const wait = (ms) => new Promise((done) => setTimeout(done, ms));
      const charge = (key, body = '{"job":1}') => fetch("https://pay.test/charges", { method: "POST", body, headers: key ? { "request-id": key } : {} })
        .then(async (response) => console.log(response.status, (await response.json()).id ?? "-"), () => console.log("closed"));
      (await import("node:net")).createServer().listen(3000);
      await wait(200); ${calls}`;
    const { lines, trace } = await run(role, program, faults);
    return {
      lines: lines.slice(1),
      facts: trace.flatMap((one) => (one.kind === "fact" && one.name === "charged" ? [one.data] : [])),
    };
  }

  it("records each new key and each request without one, and refuses a key with other fields", async () => {
    const form = 'new URLSearchParams({ job: "2", zip: "007" })';
    const { lines, facts } = await charge(
      `await charge("a"); await charge("a"); await charge("a", "{}"); await charge("", ${form});`,
    );
    expect(lines).toEqual(["200 charged_1", "200 charged_1", "400 -", "200 charged_2"]);
    expect(facts).toEqual([
      { job: 1, idempotencyKey: "a", caller: "api" },
      { job: 2, zip: "007", caller: "api" },
    ]);
  });

  it.each([
    ["500", ["500 -", "200 charged_1", "200 charged_1"]],
    ["429", ["429 -", "429 -", "200 charged_1"]],
    ["503", ["503 -", "503 -", "200 charged_1"]],
    ["late", ["409 -", "200 charged_1", "200 charged_1"]],
    ["none", ["200 charged_1", "closed", "200 charged_1"]],
  ])("has one effect for three attempts, if the first two meet bad-response with %s", async (response, expected) => {
    const calls = 'charge("a"); await wait(100); await charge("a"); await wait(500); await charge("a");';
    const { lines, facts } = await charge(calls, `{ bad-response: pay, with: ${response}, at: 0s, for: 500ms }`);
    expect([lines, facts.length]).toEqual([expected, 1]);
  });

  it("matches whole paths, and keeps the keys of each host apart", async () => {
    const effects = '{ charged: "POST /charges", captured: "POST /charges/*/capture", held: "POST /charges/all/capture" }';
    const post = (url: string, key: string): string => print(url, `{ method: "POST", headers: { "idempotency-key": "${key}" } }`);
    const { lines } = await run(
      `pay: httpStub({ hosts: ["a.test", "b.test"], effects: ${effects} })`,
      [
        post("https://a.test/charges", "1"),
        post("https://b.test/charges/", "1"),
        post("https://a.test/charges/ch_1", "2"),
        post("https://a.test/charges/ch_1/capture", "3"),
        post("https://a.test/charges/all/capture", "4"),
      ].join("\n"),
    );
    const ids = lines.slice(0, 5).map((line) => JSON.parse(line).id);
    expect(ids).toEqual(["charged_1", "charged_2", undefined, "captured_3", "held_4"]);
  });

  it("takes fields from the query, which those of the body and the path override", async () => {
    const { trace } = await run(
      'pay: httpStub({ effects: { charged: "POST /orders/:order" } })',
      print("http://pay/orders/7?order=1&cents=2&shop=a%3Fb?&line=3", `{ method: "POST", body: '{"cents":500}' }`),
    );
    const facts = trace.flatMap((one) => (one.kind === "fact" && one.name === "charged" ? [one.data] : []));
    expect(facts).toEqual([{ order: 7, cents: 500, shop: "a?b?", line: 3, caller: "api" }]);
  });

  it("refuses an effect without a method, and one with the name of a role", async () => {
    await expect(run('pay: httpStub({ effects: { charged: "/charges" } })', "")).rejects.toThrow('found {"charged":"/charges"}');
    await expect(run('pay: httpStub({ effects: { api: "POST /a" } })', "")).rejects.toThrow(
      'the effect "api" has the name of a role',
    );
  });
});

describe("smtp()", () => {
  it("is found by a Resolver, accepts any log-in, and lists the mail", async () => {
    const said = ["EHLO a", "DATA", "AUTH LOGIN", "dQ==", "cA==", "MAIL FROM:<a@x.test>", "RCPT TO:<b@x.test>", "DATA"];
    const script = `${[...said, "Subject: =?ISO-8859-1?Q?caf=E9?=", "", "..dot", ".", "QUIT"].join("\r\n")}\r\n`;
    const { lines } = await run(
      'mail: smtp({ hosts: ["smtp.x.test"] })',
      `import { Resolver } from "node:dns/promises"; import { connect } from "node:net"; import { text } from "node:stream/consumers";
      const socket = connect(587, (await new Resolver().resolve4("smtp.x.test"))[0]);
      socket.write(${JSON.stringify(script)});
      console.log((await text(socket)).match(/^\\d+(?= )/gm).join(" "));
      ${print("http://mail:8025/messages")}`,
    );
    expect(lines[0]).toBe("220 250 503 334 334 235 250 250 354 250 221");
    expect(JSON.parse(lines[1]!)).toEqual([{ from: "a@x.test", to: ["b@x.test"], subject: "café", text: ".dot" }]);
  });

  it("decodes the subject and the text parts, and leaves out attachments", async () => {
    const raw = [
      ...["Subject: =?UTF-8?Q?Gr=C3?=", " =?UTF-8?Q?=BC?= you", "Content-Type: multipart/mixed;", ' boundary="b"', ""],
      ...["--b", "Content-Type: multipart/alternative; boundary=c", ""],
      ...["--c", "Content-Type: text/plain", "Content-Transfer-Encoding: quoted-printable", "", "go?t=3D1=", "2"],
      ...["--c", "Content-Type: text/html", "Content-Transfer-Encoding: base64", "", "PHA+", "--c--"],
      ...["--b", "Content-Type: text/csv", "Content-Disposition: attachment", "", "a,b", "--b--", ""],
    ].join("\r\n");
    expect(await decodeMail(raw)).toEqual({ subject: "Grü you", text: "go?t=12\n<p>" });
  });
});
