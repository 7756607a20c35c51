/** What is the same behind every balancer: two back ends with one counter, and how clients use it. */

import type { App, ExecutableRole } from "seedquake/app";

export function behind(description: string, balancer: ExecutableRole): App {
  return {
    description,
    roles: {
      balancer: { ...balancer, ports: { http: 80 } },
      backend: { entry: "./backend.js", nodes: 2 },
      store: { entry: "./store.js" },
    },
    facts: { counted: /^counted (?<value>\d+)/ },
    timeoutMs: 5000,
    async ready({ nodes, signal }) {
      await fetch("http://store:4000/", { signal });
      await Promise.all(nodes("backend").map((backend) => fetch(`http://${backend}:3000/`, { signal })));
    },
    async operate(op, { server, signal }) {
      const isRead = op.f === "read";
      const response = await fetch(`http://${server}/${isRead ? "" : op["value"]}`, {
        method: isRead ? "GET" : "POST",
        signal,
      });
      const text = await response.text();
      // Reads must go on, so an error is a wrong answer. A POST that fails may or may not have been done.
      if (isRead) return response.ok ? Number(text) : `status ${response.status}`;
      if (!response.ok) throw new Error(`status ${response.status}`);
      return null;
    },
  };
}
