/** Races that only particular requests reach: with another value, from another account, or from a recording. */

import { openApiOf } from "../../../web/races/testing/apps.ts";
import { sqlite } from "../../../web/races/testing/database-apps.ts";
import type { CorpusApp } from "./corpus-app.ts";

/** The document of a playlist. As in those that `init` writes, a link sends a track's own place back as its new place. */
function playlistDocument(): string {
  const { paths } = openApiOf({ "POST /tracks/{id}/place": { place: 0 } }) as { paths: object };
  const link = {
    operationRef: "#/paths/~1tracks~1{id}~1place/post",
    parameters: { "path.id": "$response.body#/id" },
    requestBody: { place: "$response.body#/place" },
  };
  const tracks = { post: { responses: { 201: { description: "", links: { place: link } } } } };
  return JSON.stringify({ openapi: "3.1.0", paths: { "/tracks": tracks, ...paths } });
}

/** A move shifts the other tracks from a place that it read earlier. That needs two tracks, and a place that the track does not have yet. */
export const playlist: CorpusApp = {
  routes: { "POST /tracks": "passes", "POST /tracks/{id}/place": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 60, also: [inputs]",
    operations: {},
    files: { "openapi.json": playlistDocument() },
    server: `${sqlite("CREATE TABLE tracks (id INTEGER PRIMARY KEY, place INT, version DEFAULT 0)")}
      route("POST /tracks", async () => [201, await get("INSERT INTO tracks (place) SELECT count(*) FROM tracks RETURNING id, place")]);
      route("POST /tracks/{id}/place", async ({ id, body }) => {
        const select = "SELECT place FROM tracks WHERE id = ?";
        const earlier = await get(select, id);
        return atomically((get) => {
          if (body.place >= get("SELECT count(*) AS n FROM tracks").n) return [422, {}];
          const { place } = ${isFixed ? "get(select, id)" : "earlier"};
          get("UPDATE tracks SET place = place - 1 WHERE place > ? AND place <= ?", place, body.place);
          get("UPDATE tracks SET place = place + 1 WHERE place < ? AND place >= ?", place, body.place);
          get("UPDATE tracks SET place = ?, version = version + 1 WHERE id = ?", body.place, id);
          return [200, {}];
        });
      });`,
  }),
};

/** Only a seeded account may approve leave, and two approvals deduct the days twice. */
export const roles: CorpusApp = {
  routes: { "POST /leaves": "passes", "POST /leaves/{id}/approve": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 30",
    operations: { "POST /leaves": null, "POST /leaves/{id}/approve": null },
    fields: 'accounts: ["manager"], async login({ user }) { return { "x-user": user }; }',
    server: `${sqlite("CREATE TABLE leaves (id INTEGER PRIMARY KEY, approved DEFAULT 0); CREATE TABLE allowance AS SELECT 30 AS days")}
      route("POST /leaves", async () => [201, await get("INSERT INTO leaves DEFAULT VALUES RETURNING id")]);
      route("POST /leaves/{id}/approve", async ({ id, headers }) => {
        if (headers["x-user"] !== "manager") return [403, {}];
        if (!(await get("SELECT 1 FROM leaves WHERE id = ? AND NOT approved", id))) return [409, {}];
        if (!(await run("UPDATE leaves SET approved = 1 WHERE id = ? ${isFixed ? "AND NOT approved" : ""}", id)).changes) return [409, {}];
        await run("UPDATE allowance SET days = days - 5");
        return [200, {}];
      });`,
  }),
};

const exchange = (path: string, response: object, body: object = {}): object => ({
  request: { method: "POST", url: `http://localhost:8080${path}`, headers: [], postData: { text: JSON.stringify(body) } },
  response: { status: 200, content: { text: JSON.stringify(response) } },
});

/** A double click counts a vote twice. The browser has removed the Authorization headers from the recording. */
export const recording: CorpusApp = {
  routes: { "POST /login": "passes", "POST /polls": "passes", "POST /polls/{id}/vote": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 40, har: ./session.har",
    files: {
      "session.har": JSON.stringify({
        log: {
          entries: [
            exchange("/login", { token: "3f1c9a7e-55d2-4b08-9c41-7be20d6a8f13" }, { username: "ann", password: "secret" }),
            exchange("/polls", { id: 41 }),
            exchange("/polls/41/vote", {}),
          ],
        },
      }),
    },
    server: `${sqlite("CREATE TABLE tokens (token TEXT); CREATE TABLE polls (id INTEGER PRIMARY KEY, votes DEFAULT 0, voted DEFAULT 0)")}
      const signedIn = (handler) => async (request) =>
        (await get("SELECT 1 FROM tokens WHERE 'Bearer ' || token = ?", request.headers.authorization ?? "")) ? handler(request) : [401, {}];
      route("POST /login", async () => [200, await get("INSERT INTO tokens VALUES (?) RETURNING token", crypto.randomUUID())]);
      route("POST /polls", signedIn(async () => [200, await get("INSERT INTO polls DEFAULT VALUES RETURNING id")]));
      route("POST /polls/{id}/vote", signedIn(async ({ id }) => {
        if (await get("SELECT 1 FROM polls WHERE id = ? AND NOT voted", id))
          await run("UPDATE polls SET votes = votes + 1, voted = 1 WHERE id = ? ${isFixed ? "AND NOT voted" : ""}", id);
        return [200, {}];
      }));`,
  }),
};
