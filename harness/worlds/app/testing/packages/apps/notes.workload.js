import { models, simpleWorkload } from "seedquake";

export const workload = simpleWorkload({
  name: "notes",
  doc: "Clients add notes to one list, and read it.",
  operations: { append: (n) => ({ f: "append", value: n }), read: () => ({ f: "read" }) },
  model: models.log,
});
