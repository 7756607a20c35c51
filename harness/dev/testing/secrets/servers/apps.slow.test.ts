/** No output has a secret that an app gets from an env file, its role, its client, its scenario, a compose file or a chart. */

import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { composeProject } from "../../../../hosts/containers/common/testing/compose-project.ts";
import { project } from "../../../../hosts/live/testing/project.ts";
import { expectNoLeaks, forms, secretsFor, watchForLeaks } from "../leaky-project.ts";

const [simulated, live, page, client, liveClient] = [project(), project(), project(), project(), project()];
const [calling, issuing] = [project(), project()];
const [compose, chart] = [composeProject(), composeProject()];
const workload = { "unique-ids": { operations: 2, within: "300ms" } };

function writeServer({ write }, seed, lastStep) {
  const secrets = secretsFor(seed, ["PARTNER", "ROLE_API_KEY", "DB_PASSWORD", "ADMIN_TOKEN"]);
  write(".env", `PARTNER=\`${secrets.PARTNER}\``);
  write(
    "server.js",
    'import { writeFileSync } from "node:fs";',
    'import { createServer } from "node:http";',
    'import { gzipSync } from "node:zlib";',
    forms,
    `const { PARTNER, ROLE_API_KEY, DB_PASSWORD, PORT = 3000 } = process.env;
    const secrets = [PARTNER, ROLE_API_KEY, DB_PASSWORD, process.argv.at(-1)];
    createServer((_, response) => {
      for (const secret of secrets) console.log(forms(secret), Buffer.from(secret));
      const packed = gzipSync(JSON.stringify(secrets));
      console.log(packed.toString("base64"));
      writeFileSync("settings.gz", packed);
      response.writeHead(200, { "content-encoding": "gzip" }).end(packed);
      ${lastStep}
    }).listen(Number(PORT));`,
  );
  write("s.yaml", JSON.stringify({ app: "./s.app.js", env: { DB_PASSWORD: secrets.DB_PASSWORD }, workload, runs: 1 }));
  return secrets;
}

const appWith = (role) => `import { defineApp } from "seedquake/app";
  export default defineApp({
    roles: { api: { envFile: "./.env", ${role} } },
    operate: async (_, { signal }) => (await fetch("http://api:3000/", { signal })).text(),
  });`;

it("a Node.js server that crashes", { tags: "gate" }, async () => {
  const secrets = writeServer(
    simulated,
    3,
    'setTimeout(() => { throw new Error("cannot log in with " + secrets.join(" or ")); }, 50);',
  );
  const [key, token] = [JSON.stringify(secrets.ROLE_API_KEY), JSON.stringify(secrets.ADMIN_TOKEN)];
  simulated.write(
    "s.app.js",
    appWith(`entry: "./server.js", env: () => ({ ROLE_API_KEY: ${key} }), args: ["--admin-token", ${token}]`),
  );
  await expectNoLeaks(simulated, secrets);
});

it("a real process", async () => {
  const secrets = writeServer(live, 4, "");
  const [key, token] = [JSON.stringify(secrets.ROLE_API_KEY), JSON.stringify(secrets.ADMIN_TOKEN)];
  const env = `env: (node) => ({ PORT: String(node.port("http")), ROLE_API_KEY: ${key} })`;
  live.write(
    "s.app.js",
    appWith(`cwd: ".", ports: { http: 3000 }, command: ["node", "server.js", "--admin-token", ${token}], ${env}`),
  );
  await expectNoLeaks(live, secrets, {}, " --live");
});

it.each([
  ["simulated", client, ""],
  ["real", liveClient, " --live"],
])("a %s server with a key of its own, and a client with a Basic login and a key from a module", async (_, own, flags) => {
  const { PARTNER_TOKEN, PASSWORD, ownKey } = secretsFor(10, ["PARTNER_TOKEN", "PASSWORD", "ownKey"], true);
  own.write("keys.js", `export const partnerToken = "${PARTNER_TOKEN}", admin = ["admin", "${PASSWORD}"];`);
  own.write(
    "server.js",
    'import { createServer } from "node:http";',
    forms,
    `createServer(({ headers }, response) => {
      const secrets = [headers["x-partner"], atob(headers.authorization?.slice(6) ?? "").slice(6)];
      console.log({ stripeKey: "${ownKey}" }, "sk_live_${ownKey}", headers, secrets.map(forms));
      response.end(secrets.join(" "));
    }).listen(Number(process.env.PORT ?? 3000));`,
  );
  // Only the header shows the simulated client's login, since the file computes it.
  const login = flags === "" ? 'admin.join(":")' : `"admin:${PASSWORD}"`;
  const start =
    'cwd: ".", ports: { http: 3000 }, command: ["node", "server.js"], env: (node) => ({ PORT: String(node.port("http")) })';
  own.write(
    "s.app.js",
    'import { defineApp } from "seedquake/app";',
    'import { admin, partnerToken } from "./keys.js";',
    `const headers = { "x-partner": partnerToken, authorization: "Basic " + btoa(${login}) };
    export default defineApp({
      roles: { api: { ${flags === "" ? 'entry: "./server.js"' : start} } },
      operate: async (_, { signal }) => (await fetch("http://api:3000/", { signal, headers })).text(),
    });`,
  );
  own.write("s.yaml", JSON.stringify({ app: "./s.app.js", workload, runs: 1 }));
  const seedquake = watchForLeaks(own, { PARTNER_TOKEN, PASSWORD, ownKey });
  const output = await seedquake(`run s.yaml --workers 1 --shrink none --save --log-level debug${flags}`, 1);
  for (const shown of ["$PARTNER_TOKEN", "$PASSWORD", "stripeKey: '***'"]) expect(output).toContain(shown);
});

it("a page with a WebSocket and storage", async () => {
  const secrets = secretsFor(5, ["SYNC_TOKEN"]);
  mkdirSync(join(page.folder, "node_modules"));
  symlinkSync(join(import.meta.dirname, "../../../../../node_modules/ws"), join(page.folder, "node_modules/ws"));
  page.write(
    "page.js",
    'import { runNode } from "seedquake/node";',
    forms,
    `runNode(async (ctx) => {
      const secret = process.env.SYNC_TOKEN;
      const socket = new WebSocket("ws://server:3000/");
      await new Promise((open) => (socket.onopen = open));
      return {
        onRequest(request) {
          const { f, item } = request.op;
          if (f === "read") return ctx.reply(request, []);
          socket.send(JSON.stringify({ secret, item }));
          socket.send(new TextEncoder().encode(secret + item));
          localStorage.setItem("saved", JSON.stringify({ item, ...forms(secret) }));
          new BroadcastChannel("tabs").postMessage({ item, ...forms(secret) });
          ctx.fact("sent", forms(secret));
          ctx.reply(request, null);
        },
      };
    });`,
  );
  page.write(
    "server.js",
    'import { WebSocketServer } from "ws";',
    'new WebSocketServer({ port: 3000, perMessageDeflate: { threshold: 0 } }).on("connection", (socket) => socket.on("error", () => {}));',
  );
  const roles = { tab: { page: "./page.js", env: secrets }, server: { entry: "./server.js" } };
  page.write("s.app.js", 'import { defineApp } from "seedquake/app";', `export default defineApp(${JSON.stringify({ roles })});`);
  page.write(
    "s.yaml",
    "app: ./s.app.js",
    "workload: { edits: { operations: 2, within: 1s, mix: { add: 1 } } }",
    "settle: 2s",
    "runs: 1",
  );
  await expectNoLeaks(page, secrets);
});

/** Prints its arguments and variables, also in base64 and byte by byte, and fails. */
const script =
  'for s in "$DB_PASSWORD" "$ADMIN_TOKEN" "$2"; do printf %s "$s" | base64; echo "$s" > /tmp/saved; done; echo "cannot log in with $DB_PASSWORD $ADMIN_TOKEN $2"; exit 1';

it("a compose file with its own passwords", async () => {
  const secrets = secretsFor(6, ["DB_PASSWORD", "ADMIN_TOKEN", "API_KEY"], true);
  const command = ["sh", "-c", script.replaceAll("$", () => "$$"), "sh", "--api-key", secrets.API_KEY];
  const services = {
    app: { image: "shell", command, environment: { DB_PASSWORD: secrets.DB_PASSWORD, ADMIN_TOKEN: "$ADMIN_TOKEN" } },
  };
  compose.describe({ services }, { compose: { file: "./compose.yaml", variables: { ADMIN_TOKEN: secrets.ADMIN_TOKEN } } });
  await expectNoLeaks(compose, secrets);
});

it("a chart with passwords among its values", async () => {
  const secrets = secretsFor(7, ["DB_PASSWORD", "ADMIN_TOKEN", "API_KEY"], true);
  const env = [
    { name: "DB_PASSWORD", value: "{{ .Values.db.password }}" },
    { name: "ADMIN_TOKEN", value: "{{ .Values.adminToken }}" },
  ];
  const containers = [{ name: "app", image: "shell", command: ["sh", "-c", script, "sh", "--api-key", secrets.API_KEY], env }];
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "app" }, spec: { containers, restartPolicy: "Never" } };
  chart.write("chart/Chart.yaml", "apiVersion: v2", "name: leaky", "version: 1.0.0");
  chart.write("chart/values.yaml", JSON.stringify({ db: { password: secrets.DB_PASSWORD } }));
  chart.write("chart/templates/pod.yaml", JSON.stringify(pod));
  chart.write("own.yaml", JSON.stringify({ adminToken: secrets.ADMIN_TOKEN }));
  const kubernetes = { chart: "./chart", values: ["./own.yaml"] };
  chart.write("s.yaml", JSON.stringify({ kubernetes, images: ["./images.tar"], workload: { "exit-status": {} }, runs: 1 }));
  await expectNoLeaks(chart, secrets);
});

it("a server that calls a URL with a key", async () => {
  const secrets = secretsFor(6, ["RPC"], true);
  const serving = (code) => `import { createServer } from "node:http";
    createServer(async (_, response) => { ${code} response.end("same"); }).listen(3000);`;
  calling.write(".env", `RPC_URL=http://partner:3000/v2/${secrets.RPC}`);
  calling.write("server.js", serving("await fetch(process.env.RPC_URL);"));
  calling.write("partner.js", serving(""));
  calling.write("s.app.js", appWith('entry: "./server.js" }, partner: { entry: "./partner.js"'));
  calling.write("s.yaml", JSON.stringify({ app: "./s.app.js", workload, runs: 1 }));
  await expectNoLeaks(calling, secrets);
});

it("a server that issues a token, which a client then sends in a path", async () => {
  const { token } = secretsFor(6, ["token"], true);
  issuing.write(
    "server.js",
    `import { createServer } from "node:http";
    let count = 0;
    createServer(({ url }, response) => response.end(url === "/login" ? '{"token":"${token}"}' : String(++count))).listen(3000);`,
  );
  issuing.write(
    "s.app.js",
    `import { defineApp } from "seedquake/app";
    export default defineApp({
      roles: { api: { entry: "./server.js" } },
      async operate(_, { signal }) {
        const { token } = await (await fetch("http://api:3000/login", { signal })).json();
        return (await fetch("http://api:3000/next/" + token, { signal })).text();
      },
    });`,
  );
  const faults = [
    { kill: "api", before: { receive: `GET /next/${token}`, nth: 2 }, for: "100ms" },
    { pause: "api", when: { fact: `GET /next/${token} -> 200`, nth: 3 }, for: "10ms" },
  ];
  issuing.write(
    "s.yaml",
    JSON.stringify({ app: "./s.app.js", workload: { "unique-ids": { operations: 9, within: "2s" } }, faults }),
  );
  const seedquake = watchForLeaks(issuing, { token });
  const output = await seedquake("run s.yaml --workers 1 --runs 1 --shrink none", 1);
  const shown = ['receive: "GET /next/*"', 'fact: "GET /next/* -> 200"', '"id":"pause-1","item"', "GET /next/*** to api"];
  expect(shown.filter((text) => !output.includes(text))).toEqual([]);
  await seedquake(`replay ${/\S+counterexample\.yaml/.exec(output)[0]} --out replayed`, 1);
});
