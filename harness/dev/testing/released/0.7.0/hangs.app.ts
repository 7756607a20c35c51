import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { ids: { executable: "sh", readable: ["ids"], ports: { http: 8080 }, args: ["-c", "test -e /data/counter && sleep 9999; exec ./ids /data"] } },
  operate: async (_op, { servers, signal }) => (await fetch(`http://${servers[0]}:8080/`, { signal })).json(),
});
