/** §7: a snapshot stands for the entries that it replaces. A wrong one shows only if its holder comes to lead before the key is written again. */

import type { Invariant, Request, Sending } from "../../../harness/protocol.ts";
import { isSame } from "../../monitoring/index.ts";
import { keyValue } from "../key-value.ts";
import type { Fact } from "../logs-of-facts.ts";
import type { InstallSnapshot, SavedState } from "../messages.ts";
import { Sessions } from "../sessions.ts";

export const snapshotsHoldTheState: Invariant = {
  name: "snapshots hold the state",
  lemma: true,
  states: "A snapshot that a leader sends holds exactly the values and results that the entries up to its index produce (§7).",
  monitor(_cluster, fail) {
    const requests = new Map<Fact["request"], Request>();
    const applied: (Request | undefined)[] = [];
    /** Executes the entries only when a snapshot needs them. */
    const replica = new Sessions(keyValue);
    const states: SavedState[] = [];
    const checked = new Set<object>();
    return {
      receives: { request: (request: Request) => void requests.set(request.id, request) },
      facts: {
        applied({ index, request }: Fact) {
          if (index === applied.length + 1) applied.push(requests.get(request));
        },
      },
      messages: {
        InstallSnapshot({ snapshot }: InstallSnapshot, { from: node }: Sending) {
          const index = snapshot.lastIncludedIndex;
          if (checked.has(snapshot) || index > applied.length) return;
          checked.add(snapshot);
          while (states.length < index) {
            const request = applied[states.length];
            if (request !== undefined && replica.standing(request) === "new") replica.apply(request);
            states.push(replica.save());
          }
          if (!isSame(snapshot.data, states[index - 1]))
            fail(`${node} sent a snapshot up to entry ${index}, whose state is not the one after that entry.`, "other-state", {
              node,
              index,
            });
        },
      },
    };
  },
};
