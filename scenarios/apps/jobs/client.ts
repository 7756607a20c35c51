/** How a client has a job done, and reads the total. */

import type { App } from "seedquake/app";

export const operate: App["operate"] = async (op, { server, signal }) => {
  const url = `http://${server}:3000`;
  if (op.f === "read") return (await fetch(`${url}/total`, { signal })).json();
  await fetch(`${url}/jobs`, { method: "POST", body: JSON.stringify({ by: op["value"] }), signal });
};
