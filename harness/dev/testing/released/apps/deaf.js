// Has no listener for the errors of its sockets.
import { createServer } from "node:net";

createServer((socket) => socket.resume()).listen(7000);
