/** nginx before two back ends. It tries the other one after an error; with RETRY=posts, also for a POST that it has sent. */

import { writeFileSync } from "node:fs";
import { defineApp } from "seedquake/app";
import { behind } from "./behind.ts";

export default defineApp(
  behind("nginx before two back ends", (node) => {
    const backends = node.nodes("backend").map((backend) => `server ${node.address(backend, 3000)} max_fails=0;`);
    // nginx would keep these outside the node's folder.
    const folders = ["client_body", "proxy", "fastcgi", "scgi", "uwsgi"].map((kind) => `${kind}_temp_path ${kind};`);
    writeFileSync(
      `${node.folder}/nginx.conf`,
      `daemon off;
      pid nginx.pid;
      error_log stderr warn;
      events {}
      http {
        access_log off;
        ${folders.join("\n")}
        upstream backends { ${backends.join(" ")} }
        server {
          listen 127.0.0.1:${node.port()};
          location / {
            proxy_pass http://backends;
            proxy_next_upstream error timeout ${node.env["RETRY"] === "posts" ? "non_idempotent" : ""};
          }
        }
      }`,
    );
    return ["nginx", "-e", "stderr", "-p", node.folder, "-c", "nginx.conf"];
  }),
);
