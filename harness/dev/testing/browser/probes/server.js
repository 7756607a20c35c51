/** The server of the probes. It runs unchanged in Node.js and in the simulation, and prints its port. */

import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { WebSocketServer } from "ws";

const records = [];
/** The response for which a stopped tab of Chromium waits. */
let blocked;
const queryOf = (request) => new URL(request.url, "http://server").searchParams;
const record = (request, text) => records.push({ key: queryOf(request).get("key"), text });
const eventStream = { "content-type": "text/event-stream" };

const routes = {
  "/": (_, response) => response.writeHead(200, { "content-type": "text/html" }).end('<script src="/page.js"></script>'),
  "/page.js": (_, response) => response.writeHead(200, { "content-type": "text/javascript" }).end(readFileSync(process.env.PAGE)),
  "/service-worker.js": (_, response) =>
    response.writeHead(200, { "content-type": "text/javascript" }).end(readFileSync("service-worker.js")),
  "/imported.js": (_, response) => response.writeHead(200, { "content-type": "text/javascript" }).end(""),
  "/echo": ({ method, headers }, response, body) =>
    response.end(JSON.stringify([method, body, headers["x-note"], headers["content-type"], headers.origin !== undefined])),
  "/redirect": (_, response) => response.writeHead(307, { location: "/echo" }).end(),
  "/hang": () => {},
  "/block"(_, response) {
    blocked = response;
  },
  "/blocked": (request, response) => (blocked ? response.end() : setTimeout(routes["/blocked"], 10, request, response)),
  "/unblock"(_, response) {
    blocked.end();
    blocked = undefined;
    response.end();
  },
  "/record"(request, response, body) {
    record(request, body);
    response.end();
  },
  "/recorded"(request, response) {
    response.end(JSON.stringify(records.filter(({ key }) => key === queryOf(request).get("key")).map(({ text }) => text)));
  },
  "/cookie"(request, response) {
    const cookie = queryOf(request).get("set");
    response.writeHead(200, cookie === null ? {} : { "set-cookie": cookie }).end(request.headers.cookie);
  },
  "/stream"(request, response) {
    response.writeHead(200, eventStream).write("data: first\n\n");
    response.on("close", () => record(request, "stream closed"));
  },
  "/split"(_, response) {
    const bytes = Buffer.from("text\u20acb\u20ac");
    response.writeHead(200, { "content-type": "application/json" }).write(bytes.subarray(0, 5));
    setTimeout(() => response.end(bytes.subarray(5, -1)), 200);
  },
  "/break"(request, response) {
    if (queryOf(request).has("late")) response.writeHead(200, { "content-type": "application/json" }).write("[");
    setTimeout(() => request.socket.destroy(), 50);
  },
  "/events"(request, response) {
    const last = request.headers["last-event-id"];
    const first = "retry: 20\n: comment\nid: 1\ndata: a\ndata: b\n\nevent: named\ndata: c\n\n";
    if (last === "2") response.writeHead(204).end();
    else response.writeHead(200, eventStream).end(last === "1" ? "id: 2\r\ndata:d\r\n\r\ndata: unfinished" : first);
  },
};

const server = createServer((request, response) => {
  let body = "";
  request.on("error", () => {});
  request.on("data", (chunk) => {
    body += chunk;
  });
  request.on("end", () => {
    const route = routes[request.url.split("?")[0]];
    if (route === undefined) response.writeHead(404).end();
    else route(request, response, body);
  });
});

new WebSocketServer({ server, verifyClient: ({ req }) => !queryOf(req).has("refuse") }).on("connection", (socket, request) => {
  if (queryOf(request).has("cookies")) socket.send(request.headers.cookie ?? "");
  socket.on("error", () => {});
  socket.on("close", (code) => record(request, `socket closed with ${code}`));
  socket.on("message", (data, binary) => {
    if (String(data) === "close") socket.close(4000, "asked");
    else if (String(data) === "break") socket.terminate();
    else if (String(data) === "record") record(request, "message");
    else socket.send(data, { binary });
  });
});

server.listen(Number(process.env.PORT), process.env.HOST, () => console.log(server.address().port));
