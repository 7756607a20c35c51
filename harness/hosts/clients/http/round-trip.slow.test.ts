/** The round trip through the command line, against a small service with one behaviour in each test. */

import { readFileSync, realpathSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, it } from "vitest";
import { composeProject } from "../../containers/common/testing/compose-project.ts";
import { installedFiles, shellFiles } from "../../images/testing/build.ts";

const python = () => installedFiles(["/usr/bin/python3", `/usr/lib/${basename(realpathSync("/usr/bin/python3"))}`]);
const { write, read, seedquake, textOf } = composeProject(() => [{ name: "python", layers: [shellFiles(), python()] }]);

/** Files are its database. A job is done 0.3 s after its response, and MODE has the words that change that. */
const service = String.raw`
import os, select, socket, time
mode = os.environ["MODE"].split()
def lines(name): return open(name).read().split() if os.path.exists(name) else []
def add(name, line):
    with open(name, "a") as file: file.write(line + "\n")
done, began = lines("done"), time.time()
add("starts", "x")
secret = "Hn5Bc8Yd"[::-1] * 2
due = [] if "forgets" in mode else [(0, job) for job in lines("jobs") if job not in done[: -1 if "repeats" in mode else None]]
sessions = [] if "logs-out" in mode else lines("sessions")
def respond(head, body):
    path = head.split()[1]
    if path == "/login":
        sessions.append(str(time.time())); add("sessions", sessions[-1]); print("issued", secret, flush=True)
        return "200 OK\r\nSet-Cookie: s=" + sessions[-1] + "\r\nSet-Cookie: t=" + secret, ""
    valid = [one for one in sessions if "expires" not in mode or time.time() < float(one) + 40]
    if "login" in mode and not any("s=" + one in head for one in valid): return "302 Found\r\nLocation: /login", ""
    if "strict" in mode and "\r\nOrigin:" in head: return "403 Forbidden", ""
    if "token" in mode and head.startswith("GET / "): return "200 OK", '<form method=post><input type=hidden name=t value="x&plus;y"><input name=v>'
    if "token" in mode and head.startswith("POST"):
        if "t=x%2By" not in body: return "403 Forbidden", ""
        body = body.split("v=")[1].split("&")[0]
    if head.startswith("POST"):
        fails = "refuses" in mode and len(lines("starts")) > 1 and time.time() < began + 2
        if not fails: add("jobs", body); due.append((time.time() + 0.3, body))
        if "form" not in mode: return "202 Accepted", ""
        return "303 See Other\r\nLocation: /result\r\nSet-Cookie: message=" + ("Failed" if fails else "Saved"), ""
    if path == "/result": return "200 OK", "Saved" if "message=Saved" in head else "Failed"
    if "?" in path: return "200 OK", " ".join([path] + [job + job for job in done if job in path])
    return "200 OK", " ".join(done[-int(os.environ.get("PAGE", 9999)) :])
server = socket.create_server(("", 8000))
while True:
    while due and due[0][0] <= time.time(): done.append(due.pop(0)[1]); add("done", done[-1])
    if not select.select([server], [], [], max(0, due[0][0] - time.time()) if due else None)[0]: continue
    with server.accept()[0] as client:
        head, _, body = client.recv(9999).decode().partition("\r\n\r\n")
        if head: client.sendall(("HTTP/1.0 %s\r\n\r\n%s" % respond(head, body)).encode())
`;

function runWith(environment: object, keys: object = {}, options = "--shrink none") {
  write("web.py", service);
  const web = {
    image: "python",
    command: "python3 -S /web.py",
    init: true,
    working_dir: "/data",
    restart: "always",
    environment,
  };
  const services = { web: { ...web, volumes: ["./web.py:/web.py:ro", "data:/data"] } };
  write("compose.yaml", JSON.stringify({ services, volumes: { data: {} } }));
  const roundTrip = { connect: "http://web:8000/", write: { post: "/", body: "$value" }, read: "/?q=$value" };
  const rest = { supports: ["persistence"], faults: ["tolerated"], runs: 1 };
  write("s.yaml", JSON.stringify({ compose: "./compose.yaml", images: ["./images.tar"], ...roundTrip, ...rest, ...keys }));
  return seedquake(`run s.yaml --workers 1 ${options}`);
}

const login = { post: "/login", json: { user: "anna", password: "Zq7mKx2Lw9" } };

it("passes a service that is late, echoes its query and shows each value twice", async () => {
  const { status, said } = await runWith({ MODE: "login" }, { login, limits: { "lost-writes": 0, "repeated-writes": 0 } });
  expect(status, said).toBe(0);
  expect(said).toMatch(/web: is killed and restarts .* 0 of [1-9]\d* +1/);
  expect(said).not.toMatch(/warning|lost work/);
});

it("counts a loss in its row, and replays it without the password or the cookie in any report", async () => {
  const { status, said } = await runWith({ MODE: "login forgets" }, { login });
  expect(status, said).toBe(1);
  expect(said).toMatch(/[1-9] of \d+ acknowledged writes were lost after web stopped/);
  expect(said).toMatch(/write sq\d{7}x -> HTTP 202/);
  expect(textOf("reports").includes(login.json.password)).toBe(false);
  expect(textOf("reports").includes("dY8cB5nH")).toBe(false);
  expect(textOf("reports").includes("issued ***")).toBe(true);
  expect(read("reports/s-1/counterexample.yaml")).toContain("{{secret:");
  const replayed = await seedquake("replay reports/s-1/counterexample.yaml");
  expect([replayed.status, replayed.said]).toEqual([1, expect.stringContaining("done-at-least-once is violated")]);
});

it("raises no alarm in the search", async () => {
  const { status, said } = await runWith({ MODE: "login" }, { login, runs: 14, supports: ["persistence", "recreation"] });
  expect(status, said).toBe(0);
  expect(said).not.toMatch(/warning|unknown/);
});

it("shrinks a loss", async () => {
  const { status, said } = await runWith({ MODE: "forgets" }, { read: "/" }, "--bail");
  expect([status, said]).toEqual([1, expect.stringMatching(/In the shrunk run, the value sq.* operations -> 1, 2 faults -> 1,/)]);
});

it.each([
  [{ read: undefined }, /write: this needs "read"/],
  [{ write: { post: "/", json: {} } }, /write: expected \$value in the path or the body/],
  [{ write: { path: "/" } }, /unknown key/],
  [{ read: "http://web/" }, /expected a path/],
  [{ connect: "redis://web" }, /needs the URL of an HTTP service/],
  [{ headers: { Authorization: "Bearer $NO_SUCH_TOKEN" } }, /in "headers", .*variable/],
  [{ write: undefined, read: undefined, limits: { "lost-writes": 0 } }, /needs a round trip/],
])("refuses %j", async (keys, message) => {
  expect(await runWith({ MODE: "" }, keys)).toEqual({ status: 2, said: expect.stringMatching(message) });
});

it("has no verdict if a missing write has got only the redirect of a failed form, unless the next page tells them apart", async () => {
  const doubtful = await runWith({ MODE: "form refuses" });
  expect(doubtful.said).toMatch(/acknowledged only by a redirect.*give `write` the key `contains`/);
  expect(doubtful.status, doubtful.said).toBe(3);
  const told = await runWith({ MODE: "form refuses" }, { write: { post: "/", body: "$value", contains: "Saved" } });
  expect(told.status, told.said).toBe(0);
});

it("blames the loss of such a write if no fault had preceded it", async () => {
  const { status, said } = await runWith({ MODE: "form refuses forgets" });
  expect([status, said]).toEqual([1, expect.stringMatching(/writes were lost after web stopped/)]);
});

it("sends the hidden field of a form, with the HTML parser that the package ships", async () => {
  const { status, said } = await runWith({ MODE: "token" }, { write: { post: "/", form: { v: "$value" } } });
  expect(status, said).toBe(0);
});

it("lets a limit allow losses", async () => {
  const { status, said } = await runWith({ MODE: "forgets" }, { read: "/", limits: { "lost-writes": 20 } });
  expect(status, said).toBe(0);
});

it("fails a repetition, unless a limit judges it", async () => {
  expect(await runWith({ MODE: "repeats" })).toMatchObject({
    status: 1,
    said: expect.stringMatching(/1 repeated.*repeated-write is violated.*more often/s),
  });
  expect((await runWith({ MODE: "repeats" }, { limits: { "repeated-writes": 100 } })).status).toBe(0);
  const { status, said } = await runWith({ MODE: "repeats" }, { limits: { "repeated-writes": 0 } });
  expect([status, said]).toEqual([1, expect.stringContaining("repeated-writes was")]);
});

it("gives the jobs of an app file a power cut, and calls nothing new with a baseline that has the rows of a store", async () => {
  write(
    "app.js",
    `import { defineApp } from "seedquake/app";
    export default defineApp({ compose: "./compose.yaml", images: ["./images.tar"], connect: "http://web:8000/",
      async operate(op, { connection }) {
        if (op.f === "done") return (await connection.request({})).body.split(" ").filter(Boolean).map(Number);
        await connection.request({ method: "POST", body: String(op.job) });
      } });`,
  );
  const removed = { compose: undefined, images: undefined, connect: undefined, write: undefined, read: undefined };
  const workload = { jobs: { operations: 20, within: "5s" } };
  const keys = { ...removed, app: "./app.js", workload, limits: { "writes-resume": "1ms" } };
  const gate = (more = "") => runWith({ MODE: "" }, keys, `--shrink none --baseline known.json${more}`);
  // 0.11.0 wrote it for this project, with a lost job and the exceeded limit.
  write(
    "known.json",
    readFileSync(join(import.meta.dirname, "../../../dev/testing/released/0.11.0/baseline-of-jobs.json"), "utf8"),
  );
  const outdated = await gate();
  expect(outdated.status, outdated.said).toBe(3);
  expect(outdated.said).toMatch(/writes were lost after web lost power/);
  expect(outdated.said).toMatch(/web:power-cut lost-writes is inconclusive: [^;]*; [^;]*\(rule earlier-version\)/);
  expect(outdated.said).not.toMatch(/is new|fixed/);
  await gate(" --update-baseline");
  expect(read("known.json")).toContain('"web:power-cut"');
  expect(read("known.json")).not.toMatch(/"power-cut":\{|writes-resume/);
  const { status, said } = await gate();
  expect(status, said).toBe(0);
});

it.each([10, 32])("has no verdict for a list with pages of %d", async (PAGE) => {
  const { status, said } = await runWith({ MODE: "", PAGE }, { read: "/", limits: { "lost-writes": 0 } });
  expect([status, said]).toEqual([3, expect.stringMatching(/even without any fault.*read each value by itself/s)]);
});

it("blames a restart that logs clients out", async () => {
  const { status, said } = await runWith({ MODE: "login logs-out" }, { login, write: undefined, read: undefined });
  expect(status, said).toBe(1);
  expect(said).toMatch(/web: stops and starts .*but clients were logged out.*sessions-last is violated/s);
  expect(said).toContain("seedquake explain sessions-last");
});

it("does not blame it for a session that expires", async () => {
  const { status, said } = await runWith({ MODE: "login expires" }, { login });
  expect([status, said]).toEqual([0, expect.stringContaining("sessions also expire without faults")]);
});

it("says first that a pass without a round trip has not checked lost work", async () => {
  const { status, said } = await runWith({ MODE: "forgets" }, { write: undefined, read: undefined });
  expect([status, said]).toEqual([0, expect.stringMatching(/as expected[^\n]*\s+lost work was not checked/)]);
});
