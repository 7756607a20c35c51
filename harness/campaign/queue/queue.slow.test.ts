/** Campaigns on a real redis-server, with workers and coordinators as processes of their own, which are killed in turn. */

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, describe, expect, it } from "vitest";
import { command, environment } from "../../dev/testing/command.ts";
import { appThat, projectOf, protocolThat, scenarioOf } from "../testing/toys.ts";

const isThere = ["redis-server", "openssl"].every((program) => spawnSync(program, ["--version"]).error === undefined);
if (!isThere) console.log("skipped: redis-server or openssl is not installed");

const password = "s3cr3t/word";
const cleanUps: (() => void)[] = [];
afterAll(() => {
  for (const cleanUp of cleanUps.reverse()) cleanUp();
});

function start(folder: string, program: string, args: readonly string[], env: object = {}) {
  const child = spawn(program, args, { cwd: folder, env: { ...environment, ...env } });
  cleanUps.push(() => child.kill("SIGKILL"));
  const ended = once(child, "close").then(([status]) => status as number | null);
  const started = {
    said: "",
    ended,
    kill(signal: NodeJS.Signals = "SIGKILL") {
      expect(child.exitCode, started.said).toBeNull();
      child.kill(signal);
      return ended;
    },
    says: (text: string) =>
      until(
        () => started.said.includes(text),
        () => `"${text}" in: ${started.said}`,
      ),
  };
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (started.said += text));
  return started;
}

const seedquake = (folder: string, line: string, env?: object) =>
  start(folder, process.execPath, [command, ...line.split(" "), "--workers", line.includes("--queue") ? "1" : "4"], env);

async function until(holds: () => boolean, what: () => string): Promise<void> {
  for (let waitedMs = 0; !holds(); waitedMs += 50) {
    if (waitedMs > 240_000) throw new Error(`timed out waiting for ${what()}`);
    await sleep(50);
  }
}

async function freePort(): Promise<number> {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  return port;
}

/** It saves nothing, so a restart loses all. */
async function startRedis(folder: string, ports: string) {
  const redis = start(folder, "redis-server", [
    "--save",
    "",
    ...`--bind 127.0.0.1 --requirepass ${password} ${ports}`.split(" "),
  ]);
  await redis.says("Ready to accept");
  return redis;
}

const ask = (port: number, ...words: string[]): string =>
  execFileSync("redis-cli", ["-p", `${port}`, ...words], { encoding: "utf8", env: { ...environment, REDISCLI_AUTH: password } });
const addressOf = (port: number, scheme = "redis"): string => `${scheme}://:${encodeURIComponent(password)}@127.0.0.1:${port}`;

/** A register that forgets one write in about a thousand. Its runs wait instead of working, so that a long campaign costs no processor. */
function checkout(waitMs: number): string {
  const wait = `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${waitMs})`;
  const forget = 'if (request.op.f === "write" && ctx.random.real() < 0.002) return ctx.reply(request, null)';
  const response = 'response.statusCode = Number(process.env.STATUS); if (n > 1000) require(["./seldom", "cjs"].join("."))';
  const app = appThat("app", response, "runs: 8\nallow: [responses-not-checked]");
  const folder = projectOf({
    "package.json": "{}",
    "package-lock.json": "{}",
    "toy.js": `import "seedquake/protocol";\n${protocolThat(`${wait}; ${forget}`)}`,
    "toy.yaml": scenarioOf("toy.js", "strategy: random\nruns: 2000"),
    "right.js": protocolThat(wait),
    "right.yaml": scenarioOf("right.js"),
    ...app,
    ...appThat("flaky", "if (Math.random() < 0.002) process.exit(1)", "strategy: random\nruns: 2000"),
    "app.app.js": app["app.app.js"]!.replace('"./app.cjs"', '"./app.cjs", envFile: "./.env"'),
    ".env": "STATUS=200",
    "seldom.cjs": "",
  });
  cleanUps.push(() => rmSync(folder, { recursive: true }));
  return folder;
}

function copyOf(folder: string): string {
  const copy = projectOf({});
  cpSync(folder, copy, { recursive: true });
  cleanUps.push(() => rmSync(copy, { recursive: true }));
  return copy;
}

const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true }).flatMap((one) =>
    one.isFile() ? join(one.parentPath, one.name) : [],
  );

/** The summary without its times, and the counterexamples. */
function resultIn(folder: string) {
  const timeless = (key: string, value: unknown): unknown => (key === "timing" || key === "wallMs" ? undefined : value);
  const reports = join(folder, "reports");
  return {
    summary: JSON.parse(readFileSync(join(reports, "summary.json"), "utf8"), timeless) as {
      readonly campaigns: readonly { readonly runs: number; readonly invalid: number; readonly verdict: string }[];
    },
    counterexamples: filesIn(reports).flatMap((file) => (file.endsWith("counterexample.yaml") ? readFileSync(file, "utf8") : [])),
  };
}

/** Waits until the journal has so many more entries than now. The first of all has the runs that the coordinator makes. */
async function progressIn(folder: string, more = 2): Promise<void> {
  const journal = join(folder, "reports/journal.jsonl");
  const lines = (): number => (existsSync(journal) ? readFileSync(journal, "utf8").split("\n").length : 2);
  const before = lines();
  await until(
    () => lines() >= before + more,
    () => "the journal to grow",
  );
}

describe.runIf(isThere).concurrent("a campaign on a queue", () => {
  it("has the result of an unbroken local run, although a worker, the coordinator and Redis are killed", async () => {
    const here = checkout(3);
    const [alone, ...machines] = Array.from({ length: 4 }, () => copyOf(here));
    const local = seedquake(alone!, "run toy.yaml");
    const port = await freePort();
    const redis = await startRedis(here, `--port ${port}`);
    const queue = `--queue ${addressOf(port)}`;
    const workers = machines.map((folder) => seedquake(folder, `worker ${queue}`));

    const first = seedquake(here, `run toy.yaml ${queue}`);
    await progressIn(here);
    await first.kill();

    const second = seedquake(here, `run toy.yaml ${queue} --resume`);
    await progressIn(here, 1);
    await redis.kill();
    await second.says("cannot be reached");
    await startRedis(here, `--port ${port}`);

    const hasActiveJobs = (key: string): boolean => key !== "" && Number(ask(port, "llen", key)) === workers.length;
    await until(
      () => ask(port, "keys", "*:active").split("\n").some(hasActiveJobs),
      () => "a job on each worker",
    );
    await workers[0]!.kill();

    expect([await second.ended, await local.ended], second.said).toEqual([1, 1]);
    const result = resultIn(here);
    expect(result).toEqual(resultIn(alone!));
    expect(result.summary.campaigns).toMatchObject([{ runs: 2000, verdict: "violation" }]);
    expect(result.counterexamples).not.toEqual([]);
    expect(second.said).toMatch(/\d+ runs, \d+ per second, \d+ violations, \d workers? with \d threads?/);
    expect(await workers[1]!.kill("SIGTERM")).toBe(0);

    const written = filesIn(join(here, "reports")).map((file) => readFileSync(file, "utf8"));
    expect([first, second, ...workers].map(({ said }) => said).join() + written.join()).not.toContain("s3cr3t");
  });

  it("runs apps, stops at the lowest failing seed, and is refused by other checkouts, all over TLS", async () => {
    const here = checkout(0);
    const [alone, machine, otherCode, otherPackages, otherSettings] = Array.from({ length: 5 }, () => copyOf(here));
    appendFileSync(join(otherCode!, "seldom.cjs"), "process.exit(1);");
    appendFileSync(join(otherSettings!, ".env"), "\nSTATUS=201");
    appendFileSync(join(otherPackages!, "package-lock.json"), " ");
    const request =
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
    execFileSync("openssl", `${request} -keyout key.pem -out cert.pem`.split(" "), { cwd: alone!, stdio: "ignore" });
    const [port, plain] = [await freePort(), await freePort()];
    await startRedis(
      alone!,
      `--port ${plain} --tls-port ${port} --tls-cert-file cert.pem --tls-key-file key.pem --tls-auth-clients no`,
    );
    const trusting = { NODE_EXTRA_CA_CERTS: join(alone!, "cert.pem") };
    const queue = `--queue ${addressOf(port, "rediss")}`;

    const distrusting = seedquake(machine!, `worker ${queue}`);
    const intruder = seedquake(machine!, `worker --queue redis://:s3cr3t-guess@127.0.0.1:${plain}`);
    expect([await distrusting.ended, await intruder.ended]).toEqual([2, 2]);
    expect(distrusting.said).toContain("NODE_EXTRA_CA_CERTS");
    expect(intruder.said).toContain("WRONGPASS");
    expect(intruder.said).not.toContain("s3cr3t");

    const line = "run app.yaml flaky.yaml --bail";
    const coordinator = seedquake(here, `${line} ${queue}`, trusting);
    const others = [otherCode!, otherPackages!, otherSettings!].map((folder) => seedquake(folder, `worker ${queue}`, trusting));
    await coordinator.says("rejected this campaign: version mismatch in the project's code");
    await coordinator.says("rejected this campaign: version mismatch in packages");
    await coordinator.says("rejected this campaign: seed 1 of app.yaml produces a different run on the worker");
    const env = { ...trusting, SEEDQUAKE_QUEUE_PASSWORD: password };
    const worker = seedquake(machine!, `worker --queue rediss://127.0.0.1:${port} --idle 20s`, env);

    expect([await coordinator.ended, await seedquake(alone!, line).ended], coordinator.said).toEqual([1, 1]);
    expect(resultIn(here)).toEqual(resultIn(alone!));
    expect(resultIn(here).summary.campaigns).toMatchObject([{ runs: 8 }, { invalid: 1 }]);
    expect(others.map(({ said }) => said).join()).not.toContain("serving");
    expect(await worker.ended).toBe(0);
    expect(ask(plain, "keys", "*").trim()).toBe("");
  });

  it("is incomplete, and never green, when Redis stays away or refuses the jobs, and is green when its time ends with a worker", async () => {
    const here = checkout(3);
    const port = await freePort();
    const redis = await startRedis(here, `--port ${port}`);
    const queue = `--queue ${addressOf(port)}`;
    const misled = seedquake(here, `worker --queue rediss://127.0.0.1:${port} --idle 1s`);
    seedquake(here, `worker ${queue}`);
    ask(port, ..."acl setuser ann on >word ~* +@all -@scripting".split(" "));
    const barred = seedquake(
      here,
      `run right.yaml --queue redis://ann:word@127.0.0.1:${port} --runs 9 --queue-timeout 15s --out barred`,
    );

    // The seed is generated once, for the interrupted command.
    const line = `run right.yaml ${queue} --time 1s --seed random --out timed`;
    const unserved = seedquake(here, line.replace(queue, `${queue}/1 --queue-timeout 1s`));
    expect(await unserved.ended).toBe(3);
    expect(unserved.said).toContain("no worker has picked up this campaign for 1s");
    const timed = seedquake(here, `${line} --resume`);
    expect(await timed.ended, timed.said).toBe(0);
    expect(timed.said).toContain(/base seed \d+,/.exec(unserved.said)![0]);

    expect([await barred.ended, await misled.ended], barred.said).toEqual([3, 2]);
    expect(barred.said).toMatch(/could not be used for 15s \(NOPERM/);
    expect(misled.said).toContain("was never reached");

    const coordinator = seedquake(here, `run right.yaml ${queue} --time 10m --queue-timeout 20s`);
    await progressIn(here);
    await redis.kill();
    expect(await coordinator.ended).toBe(3);
    expect(coordinator.said).toMatch(/could not be used for 20s .*so the campaign is incomplete/);
    expect(resultIn(here).summary.campaigns).toMatchObject([{ verdict: "interrupted" }]);
    expect(existsSync(join(here, "reports/journal.jsonl"))).toBe(true);
  });
});
