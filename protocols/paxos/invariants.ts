/** The safety requirements and the properties P1a to P2b of "Paxos Made Simple", §2.1 and §2.2. */

import type { ClusterView, FactSource, Invariant, Monitor, NodeId, Selector, Sending } from "../../harness/protocol.ts";
import {
  type Ballot,
  compare,
  type Decree,
  majority,
  nameOf,
  noBallot,
  type Prepare,
  type PromiseMade,
  type Proposal,
  type Value,
} from "./messages.ts";

/** The fact "requested" of a proposer: a client proposes this value. */
interface Requested {
  readonly decree: Decree;
  readonly value: Value;
}

/** The fact "promised" of an acceptor: the promise is on its disk. */
interface Promised {
  readonly decree: Decree;
  readonly ballot: Ballot;
}

/**
 * The facts "issued" of a proposer, "accepted" of an acceptor (on its disk), and "learned" of a learner that considers the value
 * chosen.
 */
interface About extends Proposal {
  readonly decree: Decree;
}

/** The fact "recovered" of an acceptor, stated at every start: everything on its disk. */
interface Recovered {
  readonly votes: readonly { readonly decree: Decree; readonly promised: Ballot; readonly accepted: Proposal | null }[];
}

/** One state per decree, created on first use. */
function perDecree<State>(make: () => State): (decree: Decree) => State {
  const all = new Map<Decree, State>();
  return (decree) => {
    let state = all.get(decree);
    if (state === undefined) {
      state = make();
      all.set(decree, state);
    }
    return state;
  };
}

function quorumOf({ nodes, role }: Pick<ClusterView, "nodes" | "role">): number {
  return majority(nodes.filter((node) => role(node) === "acceptor").length);
}

/** Calls `hear` for every proposal when a majority of the acceptors has accepted it. */
function watchChosen(
  { nodes, role }: ClusterView,
  hear: (about: About) => void,
): { accepted(about: About, source: FactSource): void; recovered(recovered: Recovered, source: FactSource): void } {
  const quorum = quorumOf({ nodes, role });
  const votes = perDecree(() => new Map<string, Set<NodeId>>());
  const recordAccepted = (about: About, { node }: FactSource): void => {
    const of = votes(about.decree);
    const name = `${nameOf(about.ballot)} ${about.value}`;
    const voters = of.get(name) ?? new Set<NodeId>();
    of.set(name, voters);
    if (voters.has(node)) return;
    voters.add(node);
    if (voters.size === quorum) hear(about);
  };
  return {
    accepted: recordAccepted,
    recovered({ votes }, source) {
      for (const { decree, accepted: proposal } of votes) if (proposal !== null) recordAccepted({ decree, ...proposal }, source);
    },
  };
}

export const validity: Invariant = {
  name: "validity",
  states: "Only a value that has been proposed may be chosen.",
  monitor(cluster, fail) {
    const requested = perDecree(() => new Set<Value>());
    return {
      facts: {
        requested: ({ decree, value }: Requested) => void requested(decree).add(value),
        ...watchChosen(cluster, ({ decree, ballot, value }) => {
          if (!requested(decree).has(value))
            fail(
              `proposal ${nameOf(ballot)} for ${value} was chosen on ${decree}, but no client had proposed ${value}.`,
              "chosen-not-proposed",
              { ballot: nameOf(ballot), value, decree },
            );
        }),
      },
    };
  },
};

export const agreement: Invariant = {
  name: "agreement",
  states: "Only a single value is chosen.",
  monitor(cluster, fail) {
    const first = perDecree((): { about?: About } => ({}));
    return {
      facts: {
        ...watchChosen(cluster, (about) => {
          const { decree, ballot, value } = about;
          const known = first(decree);
          if (known.about === undefined) known.about = about;
          else if (known.about.value !== value) {
            const { about: before } = known;
            fail(
              `on ${decree} proposal ${nameOf(before.ballot)} for ${before.value} was chosen, and then proposal ${nameOf(ballot)} for ${value}.`,
              "two-values-chosen",
              { decree, otherBallot: nameOf(before.ballot), otherValue: before.value, ballot: nameOf(ballot), value },
            );
          }
        }),
      },
    };
  },
};

export const learnedIsChosen: Invariant = {
  name: "learned is chosen",
  states: "A process never learns that a value has been chosen unless it actually has been.",
  monitor(cluster, fail) {
    const values = perDecree(() => new Set<Value>());
    return {
      facts: {
        ...watchChosen(cluster, ({ decree, value }) => void values(decree).add(value)),
        learned({ decree, ballot, value }: About, { node }: FactSource) {
          if (!values(decree).has(value))
            fail(
              `${node} learned ${value} on ${decree}, from proposal ${nameOf(ballot)}, but no majority has accepted ${value}.`,
              "learned-not-chosen",
              { node, value, decree, ballot: nameOf(ballot) },
            );
        },
      },
    };
  },
};

export const promisesBind: Invariant = {
  name: "promises bind",
  states:
    "P1a: an acceptor accepts no proposal numbered less than one that it has promised, and forgets no promise, not even in a crash.",
  monitor(_cluster, fail) {
    const promised = new Map<NodeId, Map<Decree, Ballot>>();
    const promisesOf = (node: NodeId): Map<Decree, Ballot> => {
      const all = promised.get(node) ?? new Map<Decree, Ballot>();
      promised.set(node, all);
      return all;
    };
    return {
      facts: {
        promised: ({ decree, ballot }: Promised, { node }: FactSource) => void promisesOf(node).set(decree, ballot),
        accepted({ decree, ballot }: About, { node }: FactSource) {
          const before = promisesOf(node).get(decree) ?? noBallot;
          if (compare(ballot, before) < 0)
            fail(
              `${node} accepted proposal ${nameOf(ballot)} on ${decree}, but had promised ${nameOf(before)}.`,
              "accepted-below-promise",
              { node, ballot: nameOf(ballot), decree, promised: nameOf(before) },
            );
          promisesOf(node).set(decree, ballot);
        },
        recovered({ votes }: Recovered, { node }: FactSource) {
          const held = new Map(votes.map(({ decree, promised }) => [decree, promised]));
          for (const [decree, before] of promisesOf(node)) {
            const now = held.get(decree) ?? noBallot;
            if (compare(now, before) < 0) {
              const kept = now === noBallot ? "nothing is" : `only ${nameOf(now)} is`;
              const data = { node, promised: nameOf(before), decree, kept };
              fail(
                `${node} had promised ${nameOf(before)} on ${decree}, but ${kept} on its disk after a restart.`,
                "promise-forgotten",
                data,
              );
            }
          }
          for (const [decree, now] of held) promisesOf(node).set(decree, now);
        },
      },
      onWipe: (node) => void promised.delete(node),
    };
  },
};

export const numbersAreUnique: Invariant = {
  name: "numbers are unique",
  states: "Different proposals have different numbers.",
  monitor(_cluster, fail) {
    const issued = perDecree(() => new Map<string, { readonly value: Value; readonly by: NodeId }>());
    return {
      facts: {
        issued({ decree, ballot, value }: About, { node }: FactSource) {
          const name = nameOf(ballot);
          const known = issued(decree).get(name);
          if (known === undefined) issued(decree).set(name, { value, by: node });
          else if (known.value !== value)
            fail(
              `on ${decree} proposal ${name} was for ${known.value} when ${known.by} issued it, and for ${value} when ${node} did.`,
              "number-used-twice",
              { decree, ballot: name, otherValue: known.value, otherNode: known.by, value, node },
            );
        },
      },
    };
  },
};

export const chosenBinds: Invariant = {
  name: "chosen binds",
  states: "P2b: when a value is chosen, every higher-numbered proposal issued by any proposer has that value.",
  monitor(cluster, fail) {
    const decrees = perDecree((): { lowest?: About; issued: About[] } => ({ issued: [] }));
    const judge = (lowest: About, issued: About): void => {
      if (compare(issued.ballot, lowest.ballot) > 0 && issued.value !== lowest.value)
        fail(
          `on ${lowest.decree} proposal ${nameOf(lowest.ballot)} for ${lowest.value} was chosen, but the higher-numbered ${nameOf(issued.ballot)} was issued for ${issued.value}.`,
          "chosen-value-replaced",
          {
            decree: lowest.decree,
            chosenBallot: nameOf(lowest.ballot),
            chosenValue: lowest.value,
            ballot: nameOf(issued.ballot),
            value: issued.value,
          },
        );
    };
    return {
      facts: {
        issued(about: About) {
          const state = decrees(about.decree);
          state.issued.push(about);
          if (state.lowest !== undefined) judge(state.lowest, about);
        },
        ...watchChosen(cluster, (about) => {
          const state = decrees(about.decree);
          if (state.lowest !== undefined && compare(state.lowest.ballot, about.ballot) <= 0) return;
          state.lowest = about;
          for (const issued of state.issued) judge(about, issued);
        }),
      },
    };
  },
};

/** Counts promises as they are sent, so it also knows those that the proposer has not received: then another majority may allow the value. */
const followsPromises: Invariant = {
  name: "proposals follow promises",
  lemma: true,
  states:
    "P2c: a proposal is issued after a majority has answered its prepare request, with the value of the highest-numbered proposal that this majority has reported, or any value if it has reported none.",
  monitor(cluster, fail) {
    const quorum = quorumOf(cluster);
    const promises = perDecree(() => new Map<string, Map<NodeId, Proposal | null>>());
    return {
      messages: {
        promise({ decree, ballot, accepted }: PromiseMade, { from, to }: Sending) {
          const name = `${nameOf(ballot)} ${to}`;
          const acceptors = promises(decree).get(name) ?? new Map<NodeId, Proposal | null>();
          promises(decree).set(name, acceptors);
          if (!acceptors.has(from)) acceptors.set(from, accepted);
        },
      },
      facts: {
        issued({ decree, ballot, value }: About, { node }: FactSource) {
          const reported = [
            ...(promises(decree)
              .get(`${nameOf(ballot)} ${node}`)
              ?.values() ?? []),
          ];
          const proposal = nameOf(ballot);
          if (reported.length < quorum) {
            fail(
              `${node} issued proposal ${proposal} on ${decree} with the promises of ${reported.length} acceptors, but a majority is ${quorum}.`,
              "no-majority",
              { node, proposal, decree, promises: reported.length, quorum },
            );
            return;
          }
          /** Whether a majority has reported nothing higher than this. */
          const isHighest = (highest: Ballot): boolean =>
            reported.filter((other) => compare(other?.ballot ?? noBallot, highest) <= 0).length >= quorum;
          if (isHighest(noBallot) || reported.some((other) => other?.value === value && isHighest(other.ballot))) return;
          const values = reported
            .flatMap((other) => (other === null ? [] : [`${other.value} (${nameOf(other.ballot)})`]))
            .join(", ");
          fail(
            `${node} issued proposal ${proposal} on ${decree} for ${value}, but the acceptors that promised it had reported ${values}.`,
            "wrong-value",
            { node, proposal, decree, value },
          );
        },
      },
    };
  },
};

const numbersGrow: Invariant = {
  name: "numbers grow",
  lemma: true,
  states: "A proposer never uses a proposal number again, also after a crash: it remembers the highest that it has tried (§2.5).",
  monitor(_cluster, fail) {
    const starts = new Map<NodeId, number>();
    const highest = new Map<string, { readonly ballot: Ballot; readonly start: number }>();
    return {
      messages: {
        prepare({ decree, ballot }: Prepare, { from: node }: Sending) {
          const start = starts.get(node) ?? 0;
          const before = highest.get(`${node} ${decree}`);
          if (before === undefined || compare(ballot, before.ballot) > 0) highest.set(`${node} ${decree}`, { ballot, start });
          else if (before.start !== start)
            fail(
              `${node} asked for promises on ${decree} with the number ${nameOf(ballot)}, but had used ${nameOf(before.ballot)} before it crashed.`,
              "number-used-again",
              { node, decree, ballot: nameOf(ballot), before: nameOf(before.ballot) },
            );
        },
      },
      onRestart: (node) => void starts.set(node, (starts.get(node) ?? 0) + 1),
    };
  },
};

export const invariants: readonly Invariant[] = [
  validity,
  agreement,
  learnedIsChosen,
  promisesBind,
  numbersAreUnique,
  chosenBinds,
  followsPromises,
  numbersGrow,
];

/** Undefined while all proposers are down. Two proposers may consider themselves distinguished; this is the correct one. */
export const president: Selector = {
  states: "The proposer with the last name in alphabetical order among those that are up.",
  track({ nodes, role }): Monitor & { current(): NodeId | undefined } {
    const up = new Set(nodes.filter((node) => role(node) === "proposer"));
    return {
      onCrash: (node) => void up.delete(node),
      onRestart(node) {
        if (role(node) === "proposer") up.add(node);
      },
      current: () =>
        [...up].reduce<NodeId | undefined>((last, name) => (last === undefined || name > last ? name : last), undefined),
    };
  },
};
