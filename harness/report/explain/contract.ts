/** Explanations of how a node can break the contract in protocol.ts. */

import type { Group } from "./explanation.ts";

export const contract: Group = {
  title: "The contract of a node's code",
  explanations: [
    {
      code: "ambient",
      title: "a handler used the real clock, real random numbers or real timers",
      patterns: [/was used inside a handler, (?:where no run could be repeated|which makes the run nondeterministic); use/],
      example:
        "n1, in timer election: Math.random was used inside a handler, which makes the run nondeterministic; use ctx.random",
      means:
        "A run has only virtual time and the random numbers of its seed. With Date, Math.random, setTimeout or crypto, the same seed would give a different run each time. So their use ends the run, and the message names the replacement.",
      todo: [
        "Time: ctx.now() for the wall clock, ctx.elapsed() for durations and leases. Random numbers: ctx.random. Timers: ctx.setTimer.",
        "If a library uses them, pass it a clock and random numbers, or call it outside of handlers.",
      ],
    },
    {
      code: "handler-returned",
      title: "a handler returned something",
      patterns: [/returned .+ from .+; a handler runs to completion, synchronously, and returns nothing/],
      example: "n3 returned a Promise from request; a handler runs to completion, synchronously, and returns nothing",
      means:
        "Handlers return nothing. What they do goes through ctx, and takes effect in the order written. A returned promise means that a part of the work would happen later, at a time that no seed decides.",
      todo: ["Remove `async` and `await`. Wait for a message or a timer, and continue in its handler."],
    },
    {
      code: "handler-threw",
      title: "a handler threw an error",
      patterns: [/ threw in .+: /],
      example: "n2 threw in message AppendEntries: TypeError: Cannot read properties of undefined (reading 'term')",
      means:
        "An exception in a handler counts as a violation, because a real process would end there, without any planned fault. The end of the message names the line.",
      causes: [
        "a message that comes before the state it is about: early, late, twice, or from an older term",
        "a disk that is empty after a wipe, or holds only part of what was written",
      ],
      todo: [
        "`seedquake open` shows the handler that threw as the last event of the diagram, and the messages that led to it.",
        "A node that must stop on purpose should state it as a fact, and then do nothing more.",
      ],
    },
    {
      code: "frozen-data",
      title: "a node changed data that it had sent, received or written",
      patterns: [/changed data that it had sent, received, written or stated before/],
      example:
        "n1 changed data that it had sent, received, written or stated before, in timer heartbeat (Cannot add property 3, object is not extensible); such data is frozen: send a copy",
      means:
        "All nodes run in one process. If a node changed an object after sending it, it would also change at the receiver, which no network can do. So everything that passes through ctx, or is read from the disk, is frozen.",
      todo: ["Change a copy: `[...this.log]`, `{ ...this.state }`."],
    },
    {
      code: "not-plain-data",
      title: "something was sent or written that is not plain data",
      patterns: [/passed .+ to .+; expected plain data/],
      example:
        "n1 passed a Map to ctx.send, at message.votes; expected plain data (null, booleans, finite numbers, strings, bigints, arrays, plain objects), in timer election",
      means:
        "Messages, disk records and facts must be data that can be written as bytes. A Map, a class instance, a function or undefined would not arrive as such in a real system. The message names the path to the value.",
      todo: [
        "For a Map: `[...map]` or `Object.fromEntries(map)`. For an instance: its fields. For undefined: leave out the key, or write null.",
      ],
    },
    {
      code: "too-many-effects",
      title: "one handler did too many things",
      patterns: [/recorded more than .+ effects in one handler/],
      example: "n1 recorded more than 10000 effects in one handler (message Sync); it seems to loop",
      means:
        "Every send, write, timer and fact of a handler is an effect. A handler with this many usually has a loop that does not end.",
      todo: [
        "`seedquake replay <scenario> --seed <seed>` names the handler. Look for a loop in it that calls ctx.",
        "If the work really is that large, split it, and continue after `ctx.setTimer(name, 0)`.",
      ],
    },
    {
      code: "handler-missing",
      title: "the node has no handler for what it received",
      patterns: [/but its node has no on(?:Request|Message|Timer|Order)/],
      example: 'n2 set the timer "election", but its node has no onTimer',
      means:
        "A node got a request, a message, a timer or an order, and its class has no method for it. Often the method has a misspelt name.",
      todo: [
        "Write the handler: onRequest, onMessage, onTimer or onOrder.",
        "If clients must not ask this role, name the role that they ask: `clients: { role: <name> }` in the scenario.",
      ],
    },
    {
      code: "wrong-call",
      title: "a call on ctx has impossible arguments",
      patterns: [
        /called ctx\.setTimer\(.+expected a number of ms/,
        /called ctx\.disk\.log\(.+\.truncate\(/,
        /called ctx\.random\./,
        /called ctx\.\w+ without a request/,
        /sent a message to the client .+; (?:clients hear|answer a client with) ctx\.reply/,
      ],
      example: 'n1 called ctx.setTimer("election", NaN); expected a number of ms, 0 or more, in start',
      means:
        "For example a time that is not a number, an empty list to pick from, or a message to a client, which only gets answers to its requests. The run ends at once, because the damage would show much later.",
      causes: ["arithmetic with a field that is undefined at first", "an answer that is sent with ctx.send instead of ctx.reply"],
      todo: ["The end of the message names the handler. Check where the value comes from."],
    },
    {
      code: "unknown-node",
      title: "a call names a node that does not exist",
      patterns: [/named ".*" in .+, but there is no such node; there are/],
      example: 'n1 named "n6" in ctx.send, but there is no such node; there are n1, n2, n3, c1, c2',
      means: "The cluster has no node with this name, so the call is a mistake in the code, and not a lost message.",
      causes: [
        "names put together from numbers",
        "a request's client mistaken for its sender",
        "a scenario with fewer nodes than the code assumes",
      ],
      todo: ["Take names from ctx.peers, ctx.nodes(role), or from the message's sender."],
    },
    {
      code: "unknown-goal",
      title: "ctx.sometimes was called with a goal that the protocol does not list",
      patterns: [/called ctx\.sometimes\(.+which is not among the protocol's goals/],
      example: 'n1 called ctx.sometimes("snapshot sent"), which is not among the protocol\'s goals (second leader elected)',
      means:
        "A protocol lists its goals (`goals: [...]`), so that a misspelt goal is not mistaken for one that was never reached.",
      todo: ["Add it to the protocol's `goals`, or correct its spelling."],
    },
    {
      code: "monitor-threw",
      title: "the code of an invariant threw an error",
      patterns: [/ threw at .+: /],
      example: "election safety threw at fact leader of n1: TypeError: Cannot read properties of undefined (reading 'term')",
      means: "The invariant itself has a bug, so nothing can be said about what it checks.",
      causes: [
        "a fact that lacks a field that the monitor reads",
        "a fact restated in onStart that the monitor sees for the first time",
      ],
      todo: ["Correct the invariant. It must accept facts in every order, and facts that are stated again after a restart."],
    },
    {
      code: "monitor-keys",
      title: "an invariant's monitor has no callbacks",
      patterns: [/the monitor of .+ returned .+, so it would observe nothing/],
      example:
        'the monitor of "unique numbers" returned only given, so it would observe nothing; expected at least one of facts, messages, goals',
      means:
        "`monitor` returns an object whose functions are called during a run: for facts, messages and goals by their names, and for events such as onReturn and onCrash. This object has none of them, so the invariant would hold in every run, whatever happens.",
      causes: ["functions for facts that are not under `facts`", "a misspelt key", "a monitor without a return"],
      todo: ["Return for example { facts: { given(data) { ... } } }."],
    },
  ],
};
