/** Explanations of runs that have no verdict, were stopped, or cannot be repeated. */

import type { Group } from "./explanation.ts";

/** The check that watches for it; what stands outside of quotes is taken for code that does so. */
const late = "async";

export const runs: Group = {
  title: "Runs without a verdict, runs that differ",
  explanations: [
    {
      code: "run-too-long",
      title: "a run was stopped: too many events, or too many messages in flight",
      patterns: [/the run did not end within .+ events/, /more than .+ messages and timers were under way at once/],
      example: "the run did not end within 2000000 events; the last one was at n2",
      means:
        "The number of events in a run is limited. The limit is a number and not a time, so that a run ends at the same event on every machine. This run reached it, because nodes kept sending or setting timers. Its verdict is unknown.",
      causes: [
        "two nodes that answer each other's answers",
        "a timer of 0 ms that sets itself again",
        "a broadcast for every message received, which doubles at each step",
      ],
      todo: [
        "`seedquake replay <scenario> --seed <seed>`: the end of the timeline shows the loop.",
        "If the run simply has much to do: use fewer operations, fewer nodes, or longer timers.",
      ],
    },
    {
      code: "too-hard-to-check",
      title: "the checker reached its limit before it could decide",
      patterns: [/undecided, (?:for|because) the closed form/, /undecided, (?:for|because) .+ steps\)/],
      example:
        "key x: undecided, because it took too many steps (2000000 steps): 14 crashed operations (of 200 operations) may take effect at any later time. Allow more time, memory or steps, or let fewer operations crash on one key.",
      means:
        "Checking linearizability is NP-complete. Every operation that timed out may have happened at any later moment, or never, and each one doubles the orders to try. Some types (registers with unique values, queues, sets ...) have faster methods, which are used where they apply. Here the search reached its limit, so the verdict is unknown.",
      todo: [
        "Spread operations over more keys: each key is checked alone.",
        "Let fewer operations time out: `clients: { timeout: 5s }`, or shorter faults.",
        "For a recorded history: `seedquake check <file> --model <name> --timeout 10m --memory 8GB`.",
      ],
    },
    {
      code: "beyond-what-it-bears",
      title: "faults destroyed more durable state than the protocol tolerates",
      patterns: [/more durable state was destroyed than/, /nothing can be said about liveness/],
      example: "more durable state was destroyed than raft states that it tolerates: of 3 members, 2 wiped",
      means:
        "Every protocol says how many members may lose their disks before it may stop (`tolerates`). This run destroyed more, so the protocol may stop, and liveness is unknown. Safety is still checked: the protocol may fall silent, but must not give wrong answers.",
      todo: [
        "Limit the loss to a minority (`crash: minority`, `disk: wipe`), or run more nodes.",
        "If the loss is intended, say `beyond: true`. Safety is still checked.",
      ],
    },
    {
      code: "interrupted",
      title: "the command was interrupted; its results so far are kept",
      patterns: [/interrupted: finishing what is under way/, /interrupted after .+ of .+ runs/],
      example: "interrupted after 40 of 200 runs, without a violation until then",
      means:
        "Ctrl-C was pressed, or the CI server ended the job (exit 130). The reports contain what had been run, and a journal beside them makes it possible to continue.",
      todo: [
        "Repeat the command with `--resume`. It continues from there, and the result is the same as without the interruption.",
      ],
    },
    {
      code: "determinism",
      title: "the same seed gave two different runs",
      patterns: [
        /\bdeterminism is violated(?!, as expected)|violates determinism:/,
        /gave (?:another|a different) run when it was repeated in the same process/,
        /gave the digest .+ when it ran again in the same process/,
        /something outlives a run \(at module level\?\)/,
      ],
      example:
        "seed 1 gave a different run when it was repeated in the same process. The first difference is event 14: write at n1 (115.26ms: next 610), the second time write at n1 (115.26ms: next 680).",
      means:
        "The same seed must always give the same run; otherwise bugs cannot be repeated or shrunk. The first seed of every batch runs twice, and here the two runs differ. Correct this first, because other results of this command are not reliable. The end of the sentence shows the first event that differs, and what the code read from outside the run.",
      causes: [
        "a variable at module level: a counter, a cache or a Map that keeps its contents from one run to the next",
        "a handler that reads a file, an environment variable, node:crypto or node:os",
        "an order that depends on something outside, such as an inconsistent comparison",
      ],
      todo: [
        "Move the state into fields of the node, and use ctx.random and ctx.now.",
        "`seedquake run <scenario> --check-determinism` runs every seed twice.",
      ],
    },
    {
      code: "async",
      title: "ctx was used outside of its handler, or after the run",
      patterns: [
        new RegExp(`\\b${late} is violated(?!, as expected)|violates ${late}:`),
        /used ctx\..+ (?:…|by an|outside|inside).*; ctx may only be used inside the handler it was given to/,
      ],
      example:
        "n1 used ctx.send outside a handler (in the constructor, in a promise or in a callback); ctx may only be used inside the handler it was given to, before it returns",
      means:
        "Handlers run one at a time, from beginning to end, and what they do through ctx takes effect when they return. A call from a promise, a callback or a constructor has no place in that order. A node that restarts after a crash gets a new ctx; the old one is invalid.",
      causes: [
        "an async handler, or a promise that is not awaited",
        "a callback that was passed to a library",
        "ctx used in the constructor; use onStart",
      ],
      todo: ["Call ctx within the handler, or set a timer (`ctx.setTimer`) and continue in onTimer."],
    },
    {
      code: "endless",
      title: "a handler never returned",
      patterns: [
        /\bendless is violated(?!, as expected)|violates endless:/,
        /did not return from a handler: event .+ never came to an end/,
      ],
      example: "n2 did not return from a handler: event 812 of seed 5 never came to an end; look for a loop without an exit",
      means:
        "One event took much longer than any should, so its worker was ended. The seeds of its batch were then run one by one to find the responsible one. The other seeds are judged as usual.",
      todo: ["Look for a loop that only a new message could end. No message arrives while a handler runs."],
    },
    {
      code: "other-digest",
      title: "the run is not the one that was recorded",
      patterns: [
        /records the digest .+ for this run, and it is .+ now/,
        /had the digest .+ and (?:now )?has /,
        /the violation on record was not found again/,
        /the digest of this run is .+, but .+ has /,
      ],
      example:
        "the digest of this run is 90c3..., but reports/summary.json has 4bf1...: the protocol, the scenario or seedquake has changed; a counterexample.yaml keeps its plan despite such changes",
      means:
        "The scenario, the protocol or seedquake has changed since the report was written. The same seed now gives another run, and its verdict says nothing about the old one (exit 3). A counterexample.yaml contains the whole plan, so only a change of the protocol can change its run.",
      todo: [
        "Replay the counterexample: `seedquake replay reports/<name>-<seed>/counterexample.yaml`.",
        "Or return to the commit of the report, or run the scenario again: `seedquake run <scenario>`.",
      ],
    },
    {
      code: "own-fault",
      title: "an error in seedquake itself",
      patterns: [/a fault of seedquake's own/, /internal error in seedquake:/],
      example: "internal error in seedquake: TypeError: ...",
      means: "Something went wrong in seedquake, and not in the system under test (exit 70). It says nothing about your system.",
      todo: ["Please report it with the whole text, the version (`seedquake --version`), the scenario and the seed."],
    },
    {
      code: "waiting-for-debugger",
      title: "the process waits until a debugger is attached",
      patterns: [/waiting for a debugger; it will stop at/, /waiting for a debugger; it will pause at/],
      example: "waiting for a debugger; it will pause at 812ms (chrome://inspect, or: node inspect 127.0.0.1:9229)",
      means:
        "`--inspect-brk` waits until a debugger is attached. The run then continues to the moment of `--until`, and stops before its handler. Virtual time stands still while you debug, so no timer fires.",
      todo: ["Open chrome://inspect in Chromium, or type `node inspect 127.0.0.1:9229` in another terminal."],
    },
  ],
};
