// Passes each HTTP request on to the store, once.
import { createServer } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";

createServer(async (request, response) => {
  const socket = connect({ host: "store", port: 7000, signal: AbortSignal.timeout(500) });
  socket.write(`${request.url.slice(1)}\n`);
  const answer = await text(socket).catch(() => "");
  response.writeHead(answer.endsWith("\n") ? 200 : 503).end(answer);
}).listen(80);
