// After the example of liferaft for TCP: one packet, one connection.
const http = require("node:http");
const net = require("node:net");
const LifeRaft = require("liferaft");
const Log = require("liferaft/log");
const memdown = require("memdown");

class TcpRaft extends LifeRaft {
  initialize() {
    const server = net.createServer((socket) => {
      socket.on("error", () => {});
      socket.on("data", (bytes) => {
        this.emit("data", JSON.parse(bytes.toString()), (answer) => {
          socket.write(JSON.stringify(answer));
          socket.end();
        });
      });
    });
    server.listen(8081);
  }
  write(packet, done) {
    const [host, port] = this.address.split(":");
    const socket = net.connect(Number(port), host);
    socket.on("error", done);
    socket.on("data", (bytes) => done(undefined, JSON.parse(bytes.toString())));
    socket.write(JSON.stringify(packet));
  }
}

const { NAME, PEERS } = process.env;
const options = { "election min": 150, "election max": 300, heartbeat: 50, Log, adapter: memdown, path: "" };
const raft = new TcpRaft(`${NAME}:8081`, options);
const { put } = raft.log;
raft.log.put = function (entry) {
  if (entry.committed) console.log(`committed ${entry.index} ${entry.command}`);
  return put.call(this, entry);
};
raft.on("error", () => {});
// liferaft is from the time when Node went on after a rejection, and leaves this one unhandled when packets overtake each other.
process.on("unhandledRejection", (error) => {
  if (error.name !== "NotFoundError") throw error;
});
for (const peer of PEERS.split(",")) if (peer !== NAME) raft.join(`${peer}:8081`);

http
  .createServer((request, response) => {
    if (raft.state !== LifeRaft.LEADER) {
      response.statusCode = 421;
      response.end();
      return;
    }
    raft.command(Number(request.url.slice(1))).then(
      () => response.end("accepted"),
      (error) => {
        response.statusCode = 500;
        response.end(error.message);
      },
    );
  })
  .listen(80);
