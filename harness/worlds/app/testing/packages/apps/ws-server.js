// Keeps a list of notes; with KNOWS it recognises a note that comes a second time.
import { WebSocketServer } from "ws";

const notes = new Map();
let count = 0;
new WebSocketServer({ port: 3000, perMessageDeflate: { threshold: 0 } }).on("connection", (socket) => {
  socket.on("error", () => {});
  socket.on("message", (data) => {
    const { f, id, note } = JSON.parse(data);
    const key = process.env.KNOWS ? id : ++count;
    if (f === "append" && !notes.has(key)) notes.set(key, note);
    socket.send(JSON.stringify({ id, notes: f === "read" ? [...notes.values()] : null }));
  });
});
