import { expect, it } from "vitest";
import { sqlite } from "../testing/database-apps.ts";
import { campaignRunner } from "../testing/searching.ts";

const run = campaignRunner();

it("fails a generated token that is accepted twice, and not a double removal by the same token", async () => {
  const flow = (name: string): string => `async ${name}({ fetch }) {
    const body = await (await fetch("/invites", { method: "POST" })).text();
    await fetch("/${name}", { method: "POST", headers: { "content-type": "application/json" }, body });
  }`;
  const verdictOf = async (name: string): Promise<string> => {
    const { verdict } = await run({
      settings: "budget: 15, allow: [status-differences]",
      fields: `flows: { ${flow(name)} }`,
      server: `${sqlite("CREATE TABLE invites (id INTEGER PRIMARY KEY, token TEXT); CREATE TABLE users AS SELECT 0 AS member")}
        route("POST /invites", async () => [201, await get("INSERT INTO invites (token) VALUES (?) RETURNING token", crypto.randomUUID())]);
        route("POST /${name}", async ({ body }) => {
          if (!(await get("SELECT 1 FROM invites WHERE token = ?", body.token))) return [404, {}];
          await run("DELETE FROM invites WHERE token = ?", body.token);
          await run("UPDATE users SET member = ${Number(name === "accept")}");
          return [200, {}];
        });`,
    });
    return verdict;
  };
  expect([await verdictOf("accept"), await verdictOf("decline")]).toEqual(["violation", "as expected"]);
});
