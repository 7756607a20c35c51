/** The server in src/main.rs. With LOG=buffered, it responds before it has written its log. */

import { defineApp } from "seedquake/app";

export default defineApp({
  description: "a counter in Rust",
  roles: {
    counter: {
      executable: "./target/debug/counter",
      install: "cargo build",
      ports: { http: 8080 },
      args: (node) => [`${node.host}:${node.port()}`, node.folder, ...(node.env["LOG"] === "buffered" ? ["--buffered"] : [])],
    },
  },
  async operate(op, { server, signal }) {
    const url = `http://${server}:8080/`;
    if (op.f === "read") return (await fetch(url, { signal })).json();
    return void (await (await fetch(`${url}${op["value"]}`, { method: "POST", signal })).json());
  },
});
