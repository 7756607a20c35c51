import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { ids: { go: "./go-ids", ports: { http: 8080 }, args: (node) => [node.folder] } },
  operate: async (_op, { servers, signal }) => (await fetch(`http://${servers[0]}:8080/`, { signal })).json(),
});
