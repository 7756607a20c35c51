// Clients propose commands; what is committed stays so.
import { simpleWorkload } from "seedquake";

export const workload = simpleWorkload({
  name: "commands",
  doc: "Clients propose commands.",
  operations: { propose: (n) => ({ f: "propose", value: n }) },
});

export const invariant = {
  name: "committed",
  states: "An entry that a server has committed is never another one, on any server.",
  monitor(_cluster, fail) {
    const entries = new Map();
    return {
      facts: {
        committed({ index, command }, { node }) {
          const before = entries.get(index);
          if (before === undefined) entries.set(index, command);
          else if (before !== command) fail(`entry ${index} was committed as ${before}, and ${node} commits ${command} there`);
        },
      },
    };
  },
};
