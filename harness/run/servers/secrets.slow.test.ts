/** No file of a report and no console output has a secret, in the worlds that can have one. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { project } from "../../hosts/live/testing/project.ts";
import { pageIn } from "../../report/html/document.ts";

const { folder, write, start, run, read } = project();
const [key, token, password] = ["whsec_Zq81/made+up/Kx7734Lm90PqRs", "tokQv55madeUp0913Hh", "pw-Xy77madeUp"];
const leak = /Zq81|Kx7734|Lm90PqRs|Qv55|Xy77/;

write("made-up.env", `SIGNING_KEY=${key}`, "DB_PASSWORD=fail");
write(
  "server.js",
  `import { createServer } from "node:http"; import { text } from "node:stream/consumers";
  const key = process.env.SIGNING_KEY, names = [];
  createServer(async (request, response) => {
    const body = await text(request), send = (status, data) => response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(data));
    console.log("signing with", key, request.headers.authorization, body);
    if (request.url === "/count") return send(200, { [key]: "x".repeat(90) + key, link: encodeURIComponent(key) });
    if (request.headers.authorization !== "Bearer " + ["tok", "Qv", "55madeUp0913Hh"].join("")) return send(401, {});
    if (request.method === "GET") return send(200, names);
    const { name } = JSON.parse(body);
    if (names.includes(name)) return send(409, { key });
    await new Promise((done) => setTimeout(done, 5));
    names.push(name);
    send(201, { name, padding: "x".repeat(70), key, again: key });
  }).listen(3000);`,
);
write(
  "own.app.js",
  `import { defineApp } from "seedquake/app";
  export default defineApp({ roles: { api: { entry: "./server.js", envFile: "./made-up.env" } },
    operate: async (op, { signal }) => (await fetch("http://api:3000/count", { signal })).json() });`,
);
const entry = (method: string, body?: object) => ({
  request: {
    method,
    url: "http://localhost:3000/members",
    headers: [{ name: "Authorization", value: `Bearer ${token}` }],
    ...(body && { postData: { mimeType: "application/json", text: JSON.stringify(body) } }),
  },
  response: { status: body ? 201 : 200, content: { mimeType: "application/json", text: "{}" } },
});
const har = JSON.stringify({ log: { entries: [entry("POST", { name: "ida", password }), entry("GET")] } });
write("session.har", har);
write("counter.yaml", "app: ./own.app.js", "clients: 1", "runs: 1", "workload: { counter: { operations: 4, within: 300ms } }");
write("api.yaml", "app: ./own.app.js", "clients: 2", "runs: 3", "workload: { api: { har: ./session.har } }");

/** The files in a folder of reports that have a part of a secret. */
function leaksIn(out: string): string[] {
  const files = readdirSync(join(folder, out), { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
  expect(files.map(({ name }) => name)).toEqual(expect.arrayContaining(["report.html", "history.jsonl", "summary.json"]));
  return files.flatMap(({ parentPath, name }) => {
    const text = readFileSync(join(parentPath, name), "utf8");
    const data = name.endsWith(".html") ? JSON.stringify(pageIn(text)!) : "";
    if (name === "report.html") expect(data).toContain("$SIGNING_KEY");
    return leak.test(text + data) ? [name] : [];
  });
}

describe("secrets", () => {
  it.each([
    ["simulated", []],
    ["live", ["--live"]],
  ])("are in no report of a %s app whose responses have them", async (out, flags) => {
    const { status, said } = await run("counter.yaml", "--out", out, "--shrink", "none", ...flags);
    expect([status, said]).toEqual([1, expect.stringContaining("$SIGNING_KEY")]);
    expect(said).not.toMatch(leak);
    expect(leaksIn(out)).toEqual([]);
  });

  it("of a HAR file are in no report, and a replay reads them from the file", async () => {
    const { status, said } = await run("api.yaml", "--out", "api", "--bail");
    expect([status, said]).toEqual([1, expect.stringContaining("$HAR_PASSWORD")]);
    expect(said).not.toMatch(leak);
    const file = /api\/api-\d+\/counterexample\.yaml/.exec(said)![0];
    expect(read(file)).toContain("Bearer {{secret:HAR_AUTHORIZATION}}");

    const replay = await start("replay", file, "--out", "api").ended;
    expect(replay.said).toMatch(/as-if-serial is violated.*the digest matches/);
    expect(replay.said).not.toMatch(leak);
    expect(leaksIn("api")).toEqual([]);

    write("session.har", har.replaceAll("Authorization", "X-Other"));
    expect(await start("replay", file, "--out", "api").ended).toEqual({
      status: 2,
      said: expect.stringContaining("refers to {{secret:HAR_AUTHORIZATION}}, but"),
    });
  });
});
