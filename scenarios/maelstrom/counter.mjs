/** A counter of which each node tells the others its own sum. With BUG=deltas, it tells them each addition, which a copy then repeats. */

import { node, send, serve } from "./node.mjs";

const sums = {};
const own = { sum: 0, version: 0 };

function tell(body) {
  for (const peer of node.peers) send(peer, body);
}

if (process.env.BUG !== "deltas") setInterval(() => tell({ type: "sum", ...own }), 300);

serve({
  add({ delta }) {
    own.sum += delta;
    own.version++;
    if (process.env.BUG === "deltas") tell({ type: "delta", delta });
  },
  delta({ delta }) {
    own.sum += delta;
  },
  sum({ sum, version }, from) {
    if (version > (sums[from]?.version ?? 0)) sums[from] = { sum, version };
  },
  read: () => ({ value: Object.values(sums).reduce((total, { sum }) => total + sum, own.sum) }),
});
