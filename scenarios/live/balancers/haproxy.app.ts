/** HAProxy before two back ends. It tries the other one after an error; with RETRY=posts, also for a POST that it has sent. */

import { type CommandNode, defineApp } from "seedquake/app";
import { behind } from "./behind.ts";

function settings(node: CommandNode): string {
  const backends = node.nodes("backend").map((backend) => `server ${backend} ${node.address(backend, 3000)}`);
  return `global
      maxconn 100
    listen counter
      bind ${node.host}:${node.port()}
      mode http
      timeout connect 2s
      timeout client 10s
      timeout server 10s
      retries 3
      option redispatch 1
      retry-on all-retryable-errors
      ${node.env["RETRY"] === "posts" ? "" : "http-request disable-l7-retry if METH_POST"}
      ${backends.join("\n")}\n`;
}

export default defineApp(
  behind("HAProxy before two back ends", {
    executable: "haproxy",
    install: "sudo apt-get install haproxy",
    config: (node) => ({ "haproxy.cfg": settings(node) }),
    args: (node) => ["-db", "-f", `${node.folder}/haproxy.cfg`],
  }),
);
