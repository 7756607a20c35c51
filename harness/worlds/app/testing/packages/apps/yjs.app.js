// The server of y-websocket as it is published. Each client has a document of its own, and reads with a new one.
import { defineApp } from "seedquake/app";
import WebSocket from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const open = (host) => {
  const doc = new Y.Doc();
  const options = { WebSocketPolyfill: WebSocket, disableBc: true };
  return { doc, provider: new WebsocketProvider(`ws://${host}:1234`, "room", doc, options) };
};
const synced = ({ provider }) => new Promise((resolve) => (provider.synced ? resolve() : provider.once("sync", resolve)));
let own;

export default defineApp({
  roles: { server: { entry: "./node_modules/y-websocket/bin/server.cjs", env: { PORT: "1234", HOST: "0.0.0.0" } } },
  async operate(op, { servers }) {
    own ??= open(servers[0]);
    await synced(own);
    if (op.f === "add") {
      own.doc.getArray("sum").push([op.value]);
      return;
    }
    const fresh = open(servers[0]);
    await synced(fresh);
    const sum = fresh.doc
      .getArray("sum")
      .toArray()
      .reduce((all, one) => all + one, 0);
    fresh.provider.destroy();
    return sum;
  },
});
