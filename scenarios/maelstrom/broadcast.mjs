/** Tells its neighbours all that it knows, again and again. With BUG=once, it tells them each value once, when it is new. */

import { node, send, serve } from "./node.mjs";

const known = new Set();
let neighbours = [];

function tell(values) {
  for (const neighbour of neighbours) send(neighbour, { type: "gossip", values });
}

function learn(values) {
  const fresh = values.filter((value) => !known.has(value));
  for (const value of fresh) known.add(value);
  if (fresh.length > 0) tell(fresh);
}

if (process.env.BUG !== "once") setInterval(() => tell([...known]), 300);

serve({
  topology({ topology }) {
    neighbours = topology[node.id];
  },
  broadcast: ({ message }) => learn([message]),
  gossip: ({ values }) => learn(values),
  read: () => ({ messages: [...known] }),
});
