// Accepts connections, and never reads from them.
import { createServer } from "node:net";

createServer((socket) => socket.on("error", () => {})).listen(7000);
