/** Small servers on node:http for the tests of learning. Their documents name only the routes, so all else must be observed. */

/** Each handler gets `{ body, id, user, headers, request }` and returns `[status, body]`. `query` runs SQL with $1, $2 as its parameters. */
export function serverFiles(
  handlers: Readonly<Record<string, string>>,
  tables: string,
  prelude = sqlite,
): Record<string, string> {
  const paths: Record<string, Record<string, object>> = {};
  for (const [method, path] of Object.keys(handlers).map((f) => f.split(" ")))
    paths[path!] = { ...paths[path!], [method!.toLowerCase()]: { responses: {} } };
  const server = `import { createServer } from "node:http";
    import { randomBytes, randomUUID } from "node:crypto";
    import { connect } from "node:net";
    ${prelude}
    for (const sql of ${JSON.stringify(tables)}.split(";")) await query(sql);
    const sessions = new Map();
    const sessionFor = (user) => { const token = randomBytes(16).toString("hex"); sessions.set(token, user.id); return token; };
    const mail = (to, text) => connect(25, "mail").end(\`HELO a\\r\\nMAIL FROM:<a@example.com>\\r\\nRCPT TO:<\${to}>\\r\\nDATA\\r\\nSubject: Hi\\r\\n\\r\\n\${text}\\r\\n.\\r\\nQUIT\\r\\n\`).resume();
    const handlers = { ${Object.entries(handlers)
      .map(([f, body]) => `"${f}": async ({ body, id, user, headers, request }) => { ${body} }`)
      .join(",\n")} };
    createServer(async (request, response) => {
      let text = "";
      for await (const part of request) text += part;
      let result = [404, {}];
      for (const [f, handler] of Object.entries(handlers)) {
        const match = new RegExp("^" + f.replace("{id}", "([^/]+)") + "$").exec(request.method + " " + request.url);
        if (match === null) continue;
        const session = sessions.get(request.headers["x-session"] ?? request.headers.authorization?.replace("Bearer ", ""));
        const [user] = session === undefined ? [] : await query("SELECT * FROM users WHERE id = $1", session);
        result = await handler({ body: JSON.parse(text || "{}"), id: match[1], user, headers: request.headers, request }).catch(() => [500, {}]);
      }
      response.writeHead(result[0], { "content-type": "application/json" }).end(JSON.stringify(result[1]));
    }).listen(3000);`;
  return {
    "package.json": '{ "type": "module" }',
    "server.js": server,
    "openapi.json": JSON.stringify({ openapi: "3.1.0", info: { title: "", version: "" }, paths }, undefined, 1),
  };
}

const sqlite = `import { DatabaseSync } from "node:sqlite";
  const database = new DatabaseSync("app.db");
  const query = async (sql, ...values) => {
    await new Promise((done) => setTimeout(done, 1));
    return database.prepare(sql.replace(/\\$\\d/g, "?")).all(...values.map((value) => value ?? null));
  };`;

export const pg = `import pg from "pg";
  const pool = new pg.Pool({ host: "db", user: "app" });
  const query = async (sql, ...values) => (await pool.query(sql, values)).rows;`;

/** Sign-up, log-in, a guarded read and a guarded write. */
export const accounts = {
  "POST /register": `if (!body.email?.includes?.("@") || !body.password) return [400, {}];
    await query("INSERT INTO users (email, password) VALUES ($1, $2)", body.email, body.password);
    return [201, {}];`,
  "POST /login": `const [found] = await query("SELECT * FROM users WHERE email = $1 AND password = $2", body.email, body.password);
    return found === undefined ? [401, {}] : found.verified === 0 || found.verified === false ? [403, {}] : [200, { token: sessionFor(found) }];`,
  "GET /notes": `return user ? [200, await query("SELECT * FROM notes")] : [401, {}];`,
  "POST /notes": `return user ? [201, (await query("INSERT INTO notes (text) VALUES ($1) RETURNING *", body.text))[0]] : [401, {}];`,
} as const;

export const accountTables = (columns = "", key = "INTEGER"): string =>
  `CREATE TABLE users (id ${key} PRIMARY KEY, email TEXT UNIQUE, password TEXT${columns}); CREATE TABLE notes (id ${key} PRIMARY KEY, text TEXT NOT NULL)`;
