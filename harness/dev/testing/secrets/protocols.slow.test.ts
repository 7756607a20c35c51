/** No output has a secret that a protocol reads from the environment, or that a Maelstrom node gets from its scenario. */

import { expect, it } from "vitest";
import { project } from "../../../hosts/live/testing/project.ts";
import { expectNoLeaks, forms, secretsFor } from "./leaky-project.ts";

const [protocol, program] = [project(), project()];

it("a protocol that reads the environment", { tags: "gate" }, async () => {
  const secrets = secretsFor(1, ["PARTNER_API_KEY"]);
  protocol.write(
    "leaky.js",
    forms,
    `const secret = process.env.PARTNER_API_KEY;
    console.log("loaded with", secret);
    const invariant = {
      name: "no key",
      states: "No key is used.",
      monitor: (_, fail) => ({ facts: { used: ({ text }) => fail("the key " + text + " was used") } }),
    };
    export const protocol = {
      name: "leaky", description: "Leaks.", paper: "none", transport: "datagram", workloads: ["unique-ids"], mutants: [],
      roles: [{ name: "server", default: 2, min: 2 }],
      client: { target: "any", tryMs: 300, timeoutMs: 1000, retry: false },
      tolerates: () => ({}),
      invariants: [invariant],
      create: (ctx) => ({
        inspect: () => forms(secret),
        onRequest(request) {
          console.log(forms(secret));
          ctx.log("logs in with " + secret, forms(secret));
          ctx.disk.write("settings", forms(secret));
          ctx.send(ctx.nodes()[0], { type: "share", id: secret, ...forms(secret) });
          ctx.reply(request, secret);
        },
        onMessage: () => ctx.fact("used", forms(secret)),
      }),
    };`,
  );
  protocol.write("s.yaml", "protocol: ./leaky.js", "workload: { unique-ids: { operations: 1, within: 1s } }", "runs: 1");
  await expectNoLeaks(protocol, secrets, secrets);
});

it("a Maelstrom node with variables and arguments", async () => {
  const secrets = secretsFor(2, ["DB_PASSWORD", "API_TOKEN"]);
  program.write(
    "node.js",
    'import { runNode } from "seedquake/node";',
    forms,
    `const secrets = [process.env.DB_PASSWORD, process.argv.at(-1)];
    runNode((ctx) => ({
      onRequest() {
        for (const secret of secrets) {
          console.error(forms(secret), Buffer.from(secret));
          ctx.fact("used", forms(secret));
        }
        throw new Error("cannot log in with " + secrets.join(" or "));
      },
    }));`,
  );
  const settings = {
    env: { DB_PASSWORD: secrets.DB_PASSWORD, MAIL_PASSWORD: "marmalade" },
    args: ["--api-token", secrets.API_TOKEN],
  };
  const workload = { "unique-ids": { operations: 1, within: "1s" } };
  program.write("s.yaml", JSON.stringify({ program: "./node.js", ...settings, workload, runs: 1 }));
  await expectNoLeaks(program, secrets);
  for (const file of ["summary.json", "s-1/failure.json", "s-1/counterexample.yaml"])
    expect(program.read(`reports/${file}`)).not.toContain("marmalade");
});
