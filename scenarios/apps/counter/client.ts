/** How a client adds to the counter and reads it. */

import type { App } from "seedquake/app";

export const operate: App["operate"] = async (op, { server, signal }) => {
  const url = `http://${server}:3000/counter`;
  if (op.f === "read") {
    const response = await fetch(url, { signal });
    return (await response.json()).count;
  }
  const response = await fetch(`${url}/add`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ by: op["value"] }),
    signal,
  });
  if (!response.ok) throw new Error(`status ${response.status}`);
};
