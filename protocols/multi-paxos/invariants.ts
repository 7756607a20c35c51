/** The invariants of "Paxos Made Moderately Complex" (A: acceptors, C: commanders, R: replicas), and the selector `leader`. */

import type { ClusterView, FactSource, Invariant, Monitor, NodeId, Selector } from "../../harness/protocol.ts";
import { lemmas } from "./lemmas.ts";
import { type Ballot, compare, majority, nameOf, noBallot, type Slot } from "./messages.ts";
import type { State } from "./state.ts";

/** The facts "accepted" of an acceptor (the pvalue is on its disk), and "proposed" and "decided" of a leader. */
interface About {
  readonly slot: Slot;
  readonly ballot: Ballot;
  /** The id of the client's request; null for a no-op. */
  readonly request: string | null;
}

/** The fact "recovered", stated at every start: what the disk holds. */
interface Recovered {
  readonly promised: Ballot;
  /** The state of the last checkpoint. */
  readonly state: State;
  readonly accepted: readonly About[];
}

/** The fact "performed" of a replica. */
interface Performed {
  readonly slot: Slot;
  readonly request: string | null;
}

/** The facts "checkpoint", and "installed" for a state received from another server. */
interface Reached {
  readonly state: State;
}

const formatCommand = (request: string | null): string => (request === null ? "a no-op" : `request ${request}`);

/** The value of the key, created if missing. */
function getOrCreate<Key, Value>(map: Map<Key, Value>, key: Key, make: () => Value): Value {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}

/** Calls `hear` for every pvalue when a majority has accepted it. */
function watchChosen({ nodes }: ClusterView, hear: (about: About) => void): Pick<Required<Monitor>, "facts">["facts"] {
  const quorum = majority(nodes.length);
  const slots = new Map<Slot, Map<string, Set<NodeId>>>();
  const recordAccepted = (about: About, { node }: FactSource): void => {
    const pvalues = getOrCreate(slots, about.slot, () => new Map<string, Set<NodeId>>());
    const acceptors = getOrCreate(pvalues, `${nameOf(about.ballot)} ${about.request}`, () => new Set<NodeId>());
    if (acceptors.has(node)) return;
    acceptors.add(node);
    if (acceptors.size === quorum) hear(about);
  };
  return {
    accepted: recordAccepted,
    recovered({ accepted: all }: Recovered, source: FactSource) {
      for (const about of all) recordAccepted(about, source);
    },
  };
}

export const promisesBind: Invariant = {
  name: "promises bind",
  states: "A1, A2: an acceptor's ballot never decreases, not even across a crash, and it accepts no pvalue with a lower ballot.",
  monitor(_cluster, fail) {
    const promised = new Map<NodeId, Ballot>();
    const raise = (node: NodeId, ballot: Ballot): void => {
      if (compare(ballot, promised.get(node) ?? noBallot) > 0) promised.set(node, ballot);
    };
    return {
      facts: {
        promised: ({ ballot }: { ballot: Ballot }, { node }: FactSource) => raise(node, ballot),
        accepted({ slot, ballot }: About, { node }: FactSource) {
          const before = promised.get(node) ?? noBallot;
          if (compare(ballot, before) < 0)
            fail(
              `${node} accepted a command for slot ${slot} under ballot ${nameOf(ballot)}, but had promised ${nameOf(before)}.`,
              "slot-accepted-below-promise",
              { node, slot, ballot: nameOf(ballot), promised: nameOf(before) },
            );
          raise(node, ballot);
        },
        recovered({ promised: now }: Recovered, { node }: FactSource) {
          const before = promised.get(node) ?? noBallot;
          if (compare(now, before) < 0) {
            const kept = now.round === 0 ? "none" : `only ${nameOf(now)}`;
            const data = { node, promised: nameOf(before), kept };
            fail(
              `${node} had promised ballot ${nameOf(before)}, but its disk has ${kept} after a restart.`,
              "ballot-forgotten",
              data,
            );
          }
          raise(node, now);
        },
      },
      onWipe: (node) => void promised.delete(node),
    };
  },
};

export const nothingForgotten: Invariant = {
  name: "nothing forgotten",
  states: "A3: an acceptor keeps its accepted pvalues, also across crashes, until it has a checkpoint after their slot.",
  monitor(_cluster, fail) {
    const accepted = new Map<NodeId, Map<Slot, Ballot>>();
    return {
      facts: {
        accepted: ({ slot, ballot }: About, { node }: FactSource) =>
          void getOrCreate(accepted, node, () => new Map<Slot, Ballot>()).set(slot, ballot),
        recovered({ state, accepted: all }: Recovered, { node }: FactSource) {
          const held = new Map(all.map(({ slot, ballot }) => [slot, ballot]));
          for (const [slot, before] of accepted.get(node) ?? []) {
            if (slot <= state.slot || compare(held.get(slot) ?? noBallot, before) >= 0) continue;
            fail(
              `${node} had accepted a command for slot ${slot} under ballot ${nameOf(before)}, but its disk has no record of it after a restart.`,
              "acceptance-forgotten",
              { node, slot, ballot: nameOf(before) },
            );
          }
          accepted.set(node, held);
        },
      },
      onWipe: (node) => void accepted.delete(node),
    };
  },
};

export const oneCommandPerBallot: Invariant = {
  name: "one command per ballot and slot",
  states: "C1: for each ballot and slot, at most one command is proposed.",
  monitor(_cluster, fail) {
    const proposed = new Map<string, string | null>();
    return {
      facts: {
        proposed({ slot, ballot, request }: About, { node }: FactSource) {
          const known = getOrCreate(proposed, `${slot} ${nameOf(ballot)}`, () => request);
          if (known !== request)
            fail(
              `for slot ${slot} under ballot ${nameOf(ballot)}, ${formatCommand(known)} was proposed, and then ${formatCommand(request)} by ${node}.`,
              "two-commands",
              { slot, ballot: nameOf(ballot), command: formatCommand(known), otherCommand: formatCommand(request), node },
            );
        },
      },
    };
  },
};

export const chosenIsFinal: Invariant = {
  name: "chosen is final",
  states: "C2: once a majority has accepted a command for a slot, every higher ballot proposes the same command for it.",
  monitor(cluster, fail) {
    const slots = new Map<Slot, { lowest?: About; readonly proposed: About[] }>();
    const proposalsOf = (slot: Slot): { lowest?: About; readonly proposed: About[] } =>
      getOrCreate(slots, slot, () => ({ proposed: [] }));
    const judge = (lowest: About, proposed: About): void => {
      if (compare(proposed.ballot, lowest.ballot) > 0 && proposed.request !== lowest.request)
        fail(
          `for slot ${lowest.slot}, a majority has accepted ${formatCommand(lowest.request)} under ballot ${nameOf(lowest.ballot)}, but ballot ${nameOf(proposed.ballot)} proposed ${formatCommand(proposed.request)}.`,
          "chosen-command-replaced",
          {
            slot: lowest.slot,
            chosen: formatCommand(lowest.request),
            chosenBallot: nameOf(lowest.ballot),
            ballot: nameOf(proposed.ballot),
            command: formatCommand(proposed.request),
          },
        );
    };
    return {
      facts: {
        ...watchChosen(cluster, (about) => {
          const slot = proposalsOf(about.slot);
          if (slot.lowest !== undefined && compare(slot.lowest.ballot, about.ballot) <= 0) return;
          slot.lowest = about;
          for (const proposed of slot.proposed) judge(about, proposed);
        }),
        proposed(about: About) {
          const slot = proposalsOf(about.slot);
          slot.proposed.push(about);
          if (slot.lowest !== undefined) judge(slot.lowest, about);
        },
      },
    };
  },
};

export const oneValuePerSlot: Invariant = {
  name: "one value per slot",
  states: "R1: no two different commands are decided for a slot, and a leader decides only what a majority has accepted.",
  monitor(cluster, fail) {
    const accepted = new Set<string>();
    const slots = new Map<Slot, { readonly node: NodeId; readonly request: string | null }>();
    const checkDecision = ({ slot, request }: Performed, node: NodeId): void => {
      const known = getOrCreate(slots, slot, () => ({ node, request }));
      if (known.request !== request)
        fail(
          `for slot ${slot}, ${known.node} decided ${formatCommand(known.request)} and ${node} decided ${formatCommand(request)}.`,
          "two-decisions",
          { slot, otherNode: known.node, otherCommand: formatCommand(known.request), node, command: formatCommand(request) },
        );
    };
    return {
      facts: {
        ...watchChosen(cluster, ({ slot, request }) => void accepted.add(`${slot} ${request}`)),
        decided(about: About, { node }: FactSource) {
          const { slot, ballot, request } = about;
          if (!accepted.has(`${slot} ${request}`))
            fail(
              `${node} considered ${formatCommand(request)} decided in slot ${slot} under ballot ${nameOf(ballot)}, but no majority has accepted it.`,
              "decided-without-majority",
              { node, command: formatCommand(request), slot, ballot: nameOf(ballot) },
            );
          checkDecision(about, node);
        },
        performed: (performed: Performed, { node }: FactSource) => checkDecision(performed, node),
      },
    };
  },
};

export const inOrder: Invariant = {
  name: "in the order of slots",
  states: "R2, R4: a replica executes every slot once and in order. It skips slots only by installing a later state.",
  monitor(_cluster, fail) {
    const slots = new Map<NodeId, Slot>();
    return {
      facts: {
        performed({ slot }: Performed, { node }: FactSource) {
          const before = slots.get(node) ?? 0;
          if (slot !== before + 1)
            fail(`${node} executed slot ${slot} after slot ${before}.`, "slot-skipped", { node, slot, before });
          slots.set(node, slot);
        },
        installed({ state }: Reached, { node }: FactSource) {
          const before = slots.get(node) ?? 0;
          if (state.slot <= before)
            fail(`${node} went back from slot ${before} to a state of slot ${state.slot}.`, "went-back", {
              node,
              before,
              slot: state.slot,
            });
          slots.set(node, state.slot);
        },
        recovered: ({ state }: Recovered, { node }: FactSource) => void slots.set(node, state.slot),
      },
    };
  },
};

export const sameState: Invariant = {
  name: "same state",
  states: "R3: all replicas that have executed the same slots have the same state, including the client sessions.",
  monitor(_cluster, fail) {
    const states = new Map<Slot, { readonly node: NodeId; readonly text: string }>();
    const checkDecision = ({ state }: Reached, { node }: FactSource): void => {
      const text = JSON.stringify(state);
      const known = getOrCreate(states, state.slot, () => ({ node, text }));
      if (known.text !== text)
        fail(
          `after slot ${state.slot}, the state of ${known.node} was ${known.text}, but that of ${node} is ${text}.`,
          "different-states",
          { slot: state.slot, otherNode: known.node, otherState: known.text, node, state: text },
        );
    };
    return { facts: { checkpoint: checkDecision, installed: checkDecision, recovered: checkDecision } };
  },
};

export const invariants: readonly Invariant[] = [
  promisesBind,
  nothingForgotten,
  oneCommandPerBallot,
  chosenIsFinal,
  oneValuePerSlot,
  inOrder,
  sameState,
  ...lemmas,
];

/** Undefined while the latest leader is down or has stepped down. */
export const leader: Selector = {
  states: "The server that leads under the highest ballot so far, while it leads.",
  track(): Monitor & { current(): NodeId | undefined } {
    let current: NodeId | undefined;
    let highest = noBallot;
    const clearLeader = (node: NodeId): void => {
      if (current === node) current = undefined;
    };
    return {
      facts: {
        leader({ ballot }: { ballot: Ballot }, { node }: FactSource) {
          if (compare(ballot, highest) < 0) return;
          highest = ballot;
          current = node;
        },
        "stepped-down"({ ballot }: { ballot: Ballot }, { node }: FactSource) {
          if (compare(ballot, highest) === 0) clearLeader(node);
        },
      },
      onCrash: clearLeader,
      current: () => current,
    };
  },
};
