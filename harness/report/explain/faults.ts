/** Explanations of faults that do not fit the cluster or the protocol. */

import type { Group } from "./explanation.ts";

export const faults: Group = {
  title: "Faults and their targets",
  explanations: [
    {
      code: "fault-item",
      title: "an item of `faults:` does not name a fault and its target",
      patterns: [/expected a fault with its target/, /expected one of .+ with its target, found/, /no node is named; write one/],
      example: "scenarios/mine.yaml:7:5: faults[0]: expected a fault with its target, found only at and for",
      means:
        "An item is a map with the name of the fault and its target, when it happens (`at`, `every`, `when`, `before`, `after`), how long it lasts (`for`), and the options of the fault.",
      todo: [
        "`- { crash: leader, at: 1s..2s, for: 500ms }`",
        "`seedquake list` shows all faults; docs/scenarios.md has the options of each.",
      ],
    },
    {
      code: "client-or-server",
      title: "the target is a client where only servers are possible, or the reverse",
      patterns: [
        /is a client, and .+; name (?:a server|two servers)/,
        /is a server, and .+; (?:name a client|write the sides as groups)/,
      ],
      example:
        "scenarios/mine.yaml:7:15: faults[0].corrupt: c1 is a client, and the requests of clients are never forged; name a server",
      means:
        "Clients can crash, be paused and have wrong clocks, like servers. But orders, lies and connections between servers do not apply to clients, and requests do not apply to servers.",
      todo: ["Name a server, a role, a selector such as leader, or any. For a client write c1, or `one client`."],
    },
    {
      code: "sides",
      title: "a partition does not separate any nodes",
      patterns: [
        /this puts every server on one side/,
        /cannot (?:be|stand) on both sides/,
        /needs two (?:sides|groups), and/,
        /a single group is (?:cut off from nobody|not a partition)/,
        /goes with a target; write the client into its group/,
      ],
      example:
        "scenarios/mine.yaml:7:16: faults[0].partition: this puts every server on one side, so no server would be cut off; choose fewer",
      means:
        "A partition needs two sides with a node on each. Clients of a protocol keep all their links, unless the item says otherwise (`with:`, `clients: split`).",
      todo: ["`partition: leader`, `partition: halves`, or with names: `partition: [[n1, n2], [n3]]`."],
    },
    {
      code: "links",
      title: "a link is malformed",
      patterns: [
        /is not a (?:link|connection); write all of them as|is a link, and a connection has no direction;/,
        /has no connection to itself/,
        /a link from ".*" to itself/,
        /expected a link such as n1 -> n2/,
      ],
      example: 'scenarios/mine.yaml:7:10: faults[0].hold: "n2" is not a link; write all of them as n1 -> n2',
      means:
        "A link is one direction between two nodes, written n1 -> n2. A role stands for all its nodes. A list has either links or nodes, not both.",
      todo: ["`hold: [n1 -> n2, n2 -> n1]` for both directions."],
    },
    {
      code: "moment",
      title: "a moment is malformed",
      patterns: [
        /because a sync has no name/,
        /expected a moment \(one of .+\) with its name/,
        /expected any, as .+ has no name/,
        /moments are counted from 1/,
      ],
      example:
        "scenarios/mine.yaml:8:13: faults[0].before: expected a moment (one of send, receive, write ...) with its name, such as { send: AppendEntries }, found none",
      means:
        "Under `when`, `before` and `after`, a fault waits for something that a node does: it sends a message of some type, writes a record, syncs, answers, or states a fact. `by` says which node, and `nth` which occurrence, counted from 1. For moments without a name (sync, effect), write `any`.",
      todo: ["`seedquake points <scenario>` lists the moments of a run, as they are written in a scenario."],
    },
    {
      code: "beyond-claims",
      title: "the protocol does not claim to tolerate this fault",
      patterns: [
        /would be lost permanently, but this protocol/,
        /this protocol states that it (?:tolerates|bears) no server/,
        /this protocol does not claim to (?:tolerate|bear)/,
      ],
      example:
        'scenarios/mine.yaml:7:5: faults[0]: this protocol states that it tolerates no server wiped, so this would never happen; write "beyond: true" beside it, or remove it',
      means:
        "Faults that destroy durable state, or make a server lie, stay within what the protocol claims to tolerate, so that every violation is a real one. This protocol tolerates none of them, so the fault would never happen. With `beyond: true` it happens: safety is still checked, and the protocol may stop.",
      todo: [
        "Write `beyond: true` beside the fault, or remove it.",
        "If the protocol should tolerate it, say so in its `tolerates` or `bears`.",
      ],
    },
    {
      code: "orders",
      title: "the protocol does not know this order",
      patterns: [/the nodes of this protocol take no orders/, /there are several orders; say which/],
      example:
        'scenarios/mine.yaml:7:5: faults[0]: there are several orders; say which under "order": any, or one of add-server, remove-server',
      means:
        "`operate` does what an operator would: it gives a node an order, such as to add a server. Each protocol lists its own orders.",
      todo: ["`operate: leader, order: <name>`; protocols/README.md lists the orders of each protocol."],
    },
    {
      code: "resubmit",
      title: "this protocol does not allow duplicate requests",
      patterns: [
        /so resubmit (?:does not apply|means nothing to it)/,
        /does not say that it applies a request once that comes twice|does not claim to deduplicate requests/,
      ],
      example:
        "scenarios/mine.yaml:7:5: faults[0]: this protocol does not claim to deduplicate requests; remove the item, or write clients: { retry: true } if it does",
      means:
        "`resubmit` sends a client's request a second time. This is fair only if the protocol says that it applies each request once. Otherwise a write that happens twice is not a bug.",
      todo: ["Remove the item, or write `clients: { retry: true }` if the protocol recognises repeated requests."],
    },
    {
      code: "swizzle-order",
      title: "`release` and `swizzle` name different nodes",
      patterns: [/expected the same nodes as under swizzle in another order/],
      example:
        "scenarios/mine.yaml:8:5: faults[0].release: expected the same nodes as under swizzle in another order, found n1 and n4; write all of n1, n2, n3",
      means:
        "A swizzle stops the messages of some nodes, one node after the other, and releases them in another order. So both lists must have the same nodes.",
      todo: ["Write the same nodes in another order, or leave out `release:` to have the order drawn."],
    },
  ],
};
