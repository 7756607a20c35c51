import { createServer } from "node:http";
import { RedisStore } from "connect-redis";
import session from "express-session";
import { createClient } from "redis";

const store = new RedisStore({ client: await createClient({ url: "redis://cache" }).connect() });
// A random id would be masked in the trace, from which the test takes the requests.
const sessions = session({ store, genid: () => "one", secret: "secret", resave: false, saveUninitialized: false });
createServer((request, response) =>
  sessions(request, response, () => {
    if (request.url === "/visit") request.session.visits = (request.session.visits ?? 0) + 1;
    response.end(String(request.session.visits));
  }),
).listen(3000);

const first = await fetch("http://localhost:3000/visit");
await first.text();
const ask = async (path) =>
  (await fetch(`http://localhost:3000${path}`, { headers: { cookie: first.headers.get("set-cookie") } })).text();
const before = [await ask("/visit"), await ask("/"), await store.length()];
await store.clear();
console.log("result", ...before, await ask("/"));
