/** A client places orders, and counts those of which the warehouse has not heard. */

import { simpleWorkload } from "seedquake";

export const workload = simpleWorkload({
  name: "orders",
  doc: "A client places orders, and counts those of which the warehouse has not heard: there are none.",
  operations: { order: (n) => ({ f: "order", quantity: n }), unsent: () => ({ f: "unsent" }) },
  model: {
    name: "orders",
    init: 0,
    step: (state: number, { f }: { f: string }, unsent: unknown) => (f === "unsent" && Number(unsent) > 0 ? undefined : state),
  },
});
