/** HAProxy before two back ends. It tries the other one after an error; with RETRY=posts, also for a POST that it has sent. */

import { writeFileSync } from "node:fs";
import { defineApp } from "seedquake/app";
import { behind } from "./behind.ts";

export default defineApp(
  behind("HAProxy before two back ends", (node) => {
    const backends = node.nodes("backend").map((backend) => `server ${backend} ${node.address(backend, 3000)}`);
    writeFileSync(
      `${node.folder}/haproxy.cfg`,
      `global
        maxconn 100
      listen counter
        bind 127.0.0.1:${node.port()}
        mode http
        timeout connect 2s
        timeout client 10s
        timeout server 10s
        retries 3
        option redispatch 1
        retry-on all-retryable-errors
        ${node.env["RETRY"] === "posts" ? "" : "http-request disable-l7-retry if METH_POST"}
        ${backends.join("\n")}\n`,
    );
    return ["haproxy", "-db", "-f", "haproxy.cfg"];
  }),
);
