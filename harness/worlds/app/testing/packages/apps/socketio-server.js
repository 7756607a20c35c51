import { Server } from "socket.io";

let count = 0;
new Server(3000).on("connection", (socket) => {
  socket.on("add", (by, done) => {
    count += by;
    done(count);
  });
  socket.on("read", (done) => done(count));
});
