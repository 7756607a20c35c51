// Passes each HTTP request on to the store, once. With BUG=trusts-end it takes the end of the connection for that of the answer.
import { createServer } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";

createServer(async (request, response) => {
  const socket = connect({ host: "store", port: 7000, signal: AbortSignal.timeout(500) });
  socket.write(`${request.url.slice(1)}\n`);
  const answer = await text(socket).catch(() => undefined);
  const isWhole = answer !== undefined && (answer.endsWith("\n") || process.env.BUG === "trusts-end");
  response.writeHead(isWhole ? 200 : 503).end(answer);
}).listen(80);
