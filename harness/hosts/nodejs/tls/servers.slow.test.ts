/** The simulated Node.js speaks TLS to the installed Redis and HAProxy, inside the simulation. */

import { generateKeyPairSync } from "node:crypto";
import { describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../go/native/target.ts";
import { project } from "../../live/testing/project.ts";
import { authority, issue } from "./testing/certificates.ts";

const { write, start, run, read } = project();

const root = issue("root", { extensions: authority });
const server = issue("ids", { issuer: root, extensions: ["subjectAltName=DNS:ids"] });
const user = issue("user", { issuer: root, key: generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey });
const tomorrow = `date: ${new Date(Date.now() + 86_400_000).toISOString().slice(0, 10)}`;

write("ca.pem", root.cert);
write("server.pem", server.cert, server.key);
write(
  "haproxy.cfg",
  "global\n  nbthread 1\n  maxconn 100",
  "defaults\n  mode http\n  timeout client 10s",
  "frontend ids\n  bind :8443 ssl crt server.pem\n  bind :8444 ssl crt server.pem ca-file ca.pem verify required",
  `  http-request return status 200 content-type text/plain lf-string "%[uuid()]"`,
);
write(
  "front.js",
  'import { createServer } from "node:http";',
  "createServer(async (_, response) => response.end(await (await fetch('https://ids:8443/')).text())).listen(8080);",
);

const files = ["./ca.pem", "./server.pem", "./haproxy.cfg"];
const haproxy = { executable: "/usr/sbin/haproxy", args: ["-f", "haproxy.cfg"], files, ports: { https: 8443 } };
const redisArguments = "--port 0 --protected-mode no --tls-port 6379 --tls-cert-file server.pem --tls-key-file server.pem";
const redis = {
  executable: "/usr/bin/redis-server",
  args: `${redisArguments} --tls-ca-cert-file ca.pem`.split(" "),
  files,
  ports: { redis: 6379 },
};

function scenarioOf(roles: object, operate: string, ...lines: string[]): string {
  write(
    "ids.app.ts",
    'import { once } from "node:events"; import https from "node:https"; import net from "node:net"; import tls from "node:tls";',
    'import { defineApp } from "seedquake/app";',
    `const ca = ${JSON.stringify(root.cert)}, user = ${JSON.stringify(user)};`,
    `export default defineApp({ roles: ${JSON.stringify(roles)}, async operate(_op, { signal }) { ${operate} } });`,
  );
  return write(
    "ids.yaml",
    "app: ./ids.app.ts",
    "workload: { unique-ids: { operations: 8, within: 4s } }",
    "settle: 2s",
    ...lines,
  );
}

async function expectPass(scenario: string): Promise<void> {
  const { said, status } = await run(scenario, "--runs", "1", "--shrink", "none");
  expect(status, said).toBe(0);
  expect(JSON.parse(read("reports/summary.json")).campaigns[0].operations).toMatchObject({ asked: 8, ok: 8 });
}

const increment = (options: string): string => `
  const socket = tls.connect(${options});
  socket.write("INCR secret-counter\\r\\n");
  const [reply] = await once(socket, "data", { signal });
  socket.end();
  return String(reply).trim();`;
const fetching = (url: string): string => `return (await fetch("${url}", { signal })).text();`;

describe.skipIf(unsupportedPlatform() !== undefined)("TLS to a Linux server", () => {
  it("is mutual with Redis, and repeats exactly", async () => {
    const scenario = scenarioOf({ ids: redis }, increment('{ host: "ids", port: 6379, ca, ...user }'), tomorrow);
    await expectPass(scenario);
    const logs: string[] = [];
    for (const _ of [1, 2]) {
      await start("replay", scenario, "--seed", "1").ended;
      logs.push(read("reports/ids-1.replay/run.log"));
    }
    expect(logs[0]).toBe(logs[1]);
    expect(logs[0]).not.toContain("secret-counter");
    expect(logs[0]).toMatch(/^[\n\t -~\P{C}]+$/u);
  });

  it("upgrades a socket that is still connecting", () =>
    expectPass(scenarioOf({ ids: redis }, increment('{ socket: net.connect(6379, "ids"), ca, ...user }'), tomorrow)));

  it("gives no verdict before the certificate is valid, and suggests a date", async () => {
    const scenario = scenarioOf({ ids: redis }, increment('{ host: "ids", port: 6379, ca, ...user }'), "date: 2020-01-01");
    const { said, status } = await run(scenario, "--runs", "1", "--shrink", "none");
    expect(said).toMatch(/the server's certificate is not valid until .*the simulated date is 2020-01-01; write "date: /);
    expect(said).not.toContain("nondeterministic");
    expect(status, said).toBe(3);
  });

  it("serves fetch in `operate`", () =>
    expectPass(scenarioOf({ ids: haproxy }, `tls.setDefaultCACertificates([ca]); ${fetching("https://ids:8443/")}`, tomorrow)));

  it("serves fetch in a server, with NODE_EXTRA_CA_CERTS", () => {
    const front = { entry: "./front.js", files: ["./ca.pem"], env: { NODE_EXTRA_CA_CERTS: "ca.pem" } };
    return expectPass(scenarioOf({ front, ids: haproxy }, fetching("http://front:8080/"), tomorrow));
  });

  it("serves node:https, which reuses no connection for other certificates, and WebSocket", () => {
    const operate = `
      const get = async (options) => (await (await once(https.get("https://ids:8444/", options), "response"))[0].toArray()).join("");
      const id = await get({ ca, ...user });
      const without = await get({ ca }).catch((error) => error.code);
      const [untrusted] = await once(new WebSocket("wss://ids:8443/"), "error");
      tls.setDefaultCACertificates([ca]);
      const [trusted] = await once(new WebSocket("wss://ids:8443/"), "error");
      tls.setDefaultCACertificates([]);
      const seen = [without, untrusted.error.code, trusted.message].join();
      if (seen !== "ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED,UNABLE_TO_VERIFY_LEAF_SIGNATURE,Unexpected server response: 200") throw new Error(seen);
      return id;`;
    return expectPass(scenarioOf({ ids: haproxy }, operate, tomorrow));
  });
});
