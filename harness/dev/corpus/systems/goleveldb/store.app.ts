/** The server in main.go. */

import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { store: { go: ".", ports: { client: 8080 } } },
  async operate(op, { signal }) {
    const request = op.f === "read" ? {} : { method: "PUT", body: JSON.stringify(op["value"]) };
    const response = await fetch("http://store:8080/", { ...request, signal });
    if (!response.ok) throw new Error(await response.text());
    return op.f === "read" ? response.json() : undefined;
  },
});
