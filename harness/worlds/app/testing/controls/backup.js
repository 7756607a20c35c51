// Acknowledges the first line of each connection.
import { createServer } from "node:net";

createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end("ok\n"))).listen(7000);
