/** nginx before two back ends. It tries the other one after an error; with RETRY=posts, also for a POST that it has sent. */

import { type CommandNode, defineApp } from "seedquake/app";
import { behind } from "./behind.ts";

function settings(node: CommandNode): string {
  const backends = node.nodes("backend").map((backend) => `server ${node.address(backend, 3000)} max_fails=0;`);
  // nginx would keep these outside the node's folder.
  const folders = ["client_body", "proxy", "fastcgi", "scgi", "uwsgi"].map((kind) => `${kind}_temp_path ${kind};`);
  return `daemon off;
    pid nginx.pid;
    error_log stderr warn;
    events {}
    http {
      access_log off;
      ${folders.join("\n")}
      upstream backends { ${backends.join(" ")} }
      server {
        listen ${node.host}:${node.port()};
        location / {
          proxy_pass http://backends;
          proxy_next_upstream error timeout ${node.env["RETRY"] === "posts" ? "non_idempotent" : ""};
        }
      }
    }`;
}

export default defineApp(
  behind("nginx before two back ends", {
    executable: "nginx",
    install: "sudo apt-get install nginx",
    config: (node) => ({ "nginx.conf": settings(node) }),
    args: (node) => ["-e", "stderr", "-p", node.folder, "-c", "nginx.conf"],
  }),
);
