/** Set-up commands without isolation, beside a server that stands in for the developer's own database and records what it receives. */
// @module-tag gate

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";
import { listWithLsof } from "./held-servers.ts";

const root = join(import.meta.dirname, "../../../..");

/** The first bytes of each kind of client, in hexadecimal. */
const openings = {
  postgres: "0000000804d2162f",
  mysql: `26000001${"8da6ff01"}${"00000001"}2d${"00".repeat(23)}726f6f740000`,
  mongodb: `1a000000${"01000000"}${"00000000"}dd070000${"00000000"}000500000000`,
  redis: Buffer.from("*1\r\n$8\r\nFLUSHALL\r\n").toString("hex"),
};
const http = Buffer.from("GET / HTTP/1.1\r\n\r\n").toString("hex");

/** Each takes a port and the bytes, and waits for the response. */
const clients = {
  node: "node client.cjs",
  python3: "python3 client.py",
};

describe("a set-up command without isolation", () => {
  let [folder, port, received] = ["", 0, ""];
  const own = createServer((socket) =>
    socket
      .on("error", () => {})
      .on("data", (bytes) => {
        received += bytes.toString("hex");
        socket.end("ok");
      }),
  );

  beforeAll(async () => {
    await once(own.listen(0, "127.0.0.1"), "listening");
    port = (own.address() as AddressInfo).port;
    folder = mkdtempSync(join(tmpdir(), "seedquake-setup-"));
    writeFileSync(
      join(folder, "client.cjs"),
      `const socket = require("node:net").connect(process.argv[2], "127.0.0.1").on("data", () => process.exit());
       socket.write(process.argv[3], "hex");`,
    );
    writeFileSync(
      join(folder, "client.py"),
      'import socket, sys\nc = socket.create_connection(("127.0.0.1", sys.argv[1]))\nc.sendall(bytes.fromhex(sys.argv[2]))\nc.recv(1)\n',
    );
  });
  beforeEach(() => {
    received = "";
    rmSync(join(folder, "went-on"), { force: true });
  });
  afterAll(() => {
    own.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Returns the set-up's error. The file went-on shows whether anything ran after the command. */
  async function errorOf(setup: string): Promise<string | undefined> {
    const { raceTests } = (await import(
      join(root, "dist/harness/web/test-suites/race-tests.js")
    )) as typeof import("../race-tests.ts");
    const options = { hosts: [], variables: { OURS: "{redis.port}" }, settings: {}, saved: [], isReplay: false };
    const { problem } = await raceTests(
      { ...options, setup, command: ["touch", "went-on"], folder, consent: "option" as const },
      { output() {}, progress() {}, finding() {} },
    );
    return problem?.kind === "set-up" ? problem.sentence : undefined;
  }
  const wentOn = (): boolean => existsSync(join(folder, "went-on"));

  describe.each(Object.entries(clients))("under %s", (program, client) => {
    it.skipIf(program === "python3" && lacks(program)).each(Object.entries(openings))(
      "is stopped before it sends anything to another %s server",
      async (kind, bytes) => {
        const error = await errorOf(`${client} ${port} ${bytes}; touch went-on`);
        expect(error).toContain(`stopped before it could use the ${kind} server at 127.0.0.1:${port}`);
        expect([received, wentOn()]).toEqual(["", false]);
      },
    );

    it.skipIf(lacks("redis-server") || (program === "python3" && lacks(program)))(
      "may use seedquake's server, and download from another",
      async () => {
        expect(await errorOf(`${client} ${port} ${http} && ${client} $OURS ${openings.redis}`)).toBeUndefined();
        expect([received, wentOn()]).toEqual([http, true]);
      },
    );
  });

  it("is an error if it never connects to seedquake's databases", async () => {
    expect(await errorOf("true")).toContain("--setup never connected to seedquake's databases");
    expect(wentOn()).toBe(false);
  });

  it.skipIf(lacks("redis-server") || process.platform !== "linux")(
    "is stopped when another program holds a connection to another server",
    async () => {
      const probe = createServer().listen(0, "127.0.0.1");
      await once(probe, "listening");
      const redisPort = (probe.address() as AddressInfo).port;
      await once(probe.close(), "close");
      const redis = spawn("redis-server", ["--port", String(redisPort), "--bind", "127.0.0.1", "--save", ""], { cwd: folder });
      onTestFinished(() => void redis.kill("SIGKILL"));
      await new Promise<void>((done) => redis.stdout.on("data", (text) => /Ready to accept/.test(String(text)) && done()));
      const error = await errorOf(`redis-cli -p ${redisPort} BLPOP nothing 0`);
      expect(error).toContain(`it had connected to the redis server at 127.0.0.1:${redisPort}`);
    },
  );

  it.skipIf(!["/usr/bin/lsof", "/usr/sbin/lsof"].some(existsSync))(
    "has its connections listed without /proc, by lsof",
    async () => {
      const hold = `require("node:net").connect(${port}, "127.0.0.1", () => console.log("connected"))`;
      const shell = spawn("/bin/sh", ["-c", `node -e '${hold}'; :`], { detached: true });
      onTestFinished(() => void process.kill(-shell.pid!, "SIGKILL"));
      await once(shell.stdout, "data");
      expect(await listWithLsof(shell.pid!)).toEqual([{ address: `127.0.0.1:${port}`, port, service: undefined }]);
    },
  );
});
