/**
 * Runs PostgreSQL's own isolation tests on our server, on loopback and in real time, and compares with their expected output.
 * Arguments: the program isolationtester, the folder src/test/isolation of PostgreSQL's sources, and optionally names of tests.
 * The output of a test that differs is written to the working directory.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { basename, join } from "node:path";
import { text } from "node:stream/consumers";
import { freshServers } from "./sessions.ts";

const [tester, source, ...given] = process.argv.slice(2) as [string, string, ...string[]];
// As pg_isolation_regress sets them.
const settings = { datestyle: "Postgres,MDY", timezone: "America/Los_Angeles", max_prepared_transactions: "10" };
const fresh = await freshServers("select", settings);

async function outputOf(name: string): Promise<string> {
  const { workshop } = fresh();
  const beganMs = performance.now();
  let timer: NodeJS.Timeout | undefined;
  let failure: string | undefined;
  const act = (work: () => void): void => {
    clearTimeout(timer);
    if (failure !== undefined) return;
    try {
      workshop.elapsedMs = performance.now() - beganMs;
      work();
      const nextMs = workshop.database.settle();
      if (Number.isFinite(nextMs)) timer = setTimeout(() => act(() => {}), nextMs - workshop.elapsedMs + 1);
    } catch (thrown) {
      failure = `the server failed: ${String(thrown)}\n`;
      child.kill();
    }
  };
  const server = createServer({ noDelay: true }, (socket) => {
    const session = workshop.database.connect({
      node: "",
      send: (bytes) => socket.write(bytes),
      close: () => socket.end(),
      statement() {},
    });
    socket.on("data", (bytes: Buffer) => act(() => session.receive(bytes)));
    socket.on("error", () => {}).on("close", () => act(() => session.hangUp()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = `host=127.0.0.1 port=${(server.address() as AddressInfo).port} user=postgres dbname=postgres`;
  const env = { ...process.env, PGAPPNAME: `isolation/${name}` };
  const child = spawn("sh", ["-c", 'exec "$0" "$1" 2>&1', tester, address], { env, timeout: 300_000 });
  child.stdin.end(readFileSync(join(source, "specs", `${name}.spec`)));
  const output = await text(child.stdout);
  await once(server.close(), "close");
  const whole = output + (failure ?? "");
  // A socket may yet report its end, when the next server is in place.
  failure = "";
  return whole;
}

const names = given.length > 0 ? given : readdirSync(join(source, "specs")).map((file) => basename(file, ".spec"));
for (const name of names) {
  const output = await outputOf(name);
  const expected = readdirSync(join(source, "expected")).filter((file) => file.replace(/(?:_\d)?\.out$/, "") === name);
  const isSame = expected.some((file) => readFileSync(join(source, "expected", file), "utf8") === output);
  if (!isSame) writeFileSync(`${name}.out`, output);
  console.log(isSame ? "same" : "differs", name);
}
