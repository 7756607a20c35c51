/** Explanations of the verdicts of a campaign. */

import type { Group } from "./explanation.ts";

/** Checks with an explanation of their own; every other name is an invariant's. */
const named = "linearizable|liveness|contract|determinism|async|endless";

export const outcomes: Group = {
  title: "Verdicts of a campaign",
  explanations: [
    {
      code: "linearizable",
      title: "no order of the operations explains the clients' answers",
      patterns: [/\blinearizable is violated(?!, as expected)|violates linearizable:/],
      example: "seed 408 violates linearizable: key x: c2's read of 1 cannot be placed anywhere",
      means:
        "If one correct object had served the clients one operation at a time, some order of the operations would explain all answers. In that order, an operation that ended before another began comes first. Here there is no such order. A client saw a stale value, a write was lost, or a write happened twice. Operations that timed out may or may not have happened; both were tried.",
      causes: [
        "a read that is answered by a node that no longer leads",
        "an answer that is sent before the write is durable, or before enough nodes have it",
        "a retry that is applied a second time",
        "in an app, an `operate` that returns nothing for a read, or text where the model expects a number",
      ],
      todo: [
        "`seedquake open` shows the smallest counterexample step by step.",
        "`seedquake replay reports/<name>-<seed>/counterexample.yaml` repeats exactly that run.",
        "After the correction, keep it as a regression: `seedquake replay <counterexample.yaml> --save <name>`.",
        "For a recorded history: `seedquake check <file> --model <name> --html page.html` draws the contradiction.",
      ],
    },
    {
      code: "invariant",
      title: "an invariant was violated",
      patterns: [
        new RegExp(`^(?!.*\\b(?:${named}) is violated).*\\S is violated(?!, as expected)`),
        new RegExp(`violates (?!(?:${named}):)\\S.*?:`),
      ],
      example: "seed 12 violates election safety: n1 and n3 both lead in term 4",
      means:
        "An invariant compares the facts that the nodes state with `ctx.fact` (leader elected, entry committed, lock granted ...). It found two that cannot both be true. The sentence after the colon names them. A fact counts only if its node stated it before it crashed.",
      causes: [
        "a decision that was made on state that a crash has removed",
        "a promise (a vote, a ballot, a lease) that was given twice",
        "in a protocol of your own: a fact that is stated before it is true, or not stated again in onStart from what is on the disk",
      ],
      todo: [
        "`seedquake open` shows the facts, and the messages that led to them.",
        "`seedquake replay <counterexample.yaml> --until <moment>` stops at a moment and shows the state of every node.",
      ],
    },
    {
      code: "liveness",
      title: "clients got no answer, although all faults had ended",
      patterns: [
        /\bliveness is violated(?!, as expected)|violates liveness:/,
        /not answered within .+ after everything had healed at|as it waited for an operation from before it: clients wait up to/,
      ],
      example: "c1 (asking: read x) was not answered within 3s after everything had healed at 6.2s",
      means:
        "At the end of a run all faults end: every node runs, and no message is lost. Then each client asks something new, and asks again if that fails. Here a client got no answer within the time that `settle` allows. The cluster is stuck, or slower than the scenario allows. If faults had destroyed more durable state than the protocol tolerates, the run would be unknown instead.",
      causes: [
        "a node that waits for a message that was lost, and never asks again",
        "a node that does not set its timer again in onStart after a crash",
        "two candidates, or two ballots, that keep outbidding each other",
        "a `settle` that is shorter than an election, or hardly longer than the clients' time-out: a client asks something new only when its last request has ended",
      ],
      todo: [
        "`seedquake replay <counterexample.yaml>` ends with the timeline: see who still sends messages after the heal.",
        "If the cluster does recover later, set a longer `settle:`, and limit the time with `limits:`.",
      ],
    },
    {
      code: "violation-not-found",
      title: "the expected violation was not found",
      patterns: [
        /expected a violation of .+ within .+ runs, but .+ runs? found none/,
        /expected a violation of .+, and this run has none/,
      ],
      example: "expected a violation of linearizable within 100 runs, but 100 runs found none",
      means:
        "The scenario has `expect: { violation: ... }`, but no run showed it (exit 1). Either the bug is gone, or the scenario no longer finds it and would miss it if it came back.",
      causes: [
        "the protocol was corrected, or a change elsewhere made the mutant harmless",
        "the faults or the workload were changed, so that the bug appears less often",
        "`within:` is close to the number of runs that it takes on average",
      ],
      todo: [
        "Try more seeds: `seedquake run <scenario> --runs 2000 --seed random`.",
        "`seedquake why <scenario>` describes the scenario in plain English. `seedquake points <scenario>` lists the moments at which a fault can begin.",
        "If the bug was corrected on purpose, write `expect: valid`. The scenario then fails if it comes back.",
      ],
    },
    {
      code: "other-violation",
      title: "a violation was found, but not the expected one",
      patterns: [/expected a violation of .+, but seed .+ violates/],
      example: "expected a violation of linearizable, but seed 7 violates election safety: n1 and n2 both lead in term 3",
      means:
        "The scenario expects a violation of one check, and a run violated another. That does not count as the expected one; otherwise any crash in the code would pass for the bug. A violation of the contract or of an invariant ends the run before its history is checked, so it is the one that is reported.",
      todo: [
        "If this bug breaks the other check, name that under `expect: { violation: <check> }`.",
        "If the bug should show in the history, leave out the invariant: `check: linearizable`.",
        "If any violation will do: `expect: { violation: any }`.",
      ],
    },
    {
      code: "limit-exceeded",
      title: "the runs took more virtual time, or more messages, than the scenario allows",
      patterns: [/a limit is exceeded:/, /was .+ \(of .+ values; .+\), and the limit is/],
      example: "a limit is exceeded: failover.p95 was 2.4s (of 212 values; the worst was 3.1s, at seed 77), and the limit is 2s",
      means:
        "No check was violated, but a figure is above its limit under `limits:`. Figures are measured in virtual time, so they are the same on every machine, and no tolerance is needed. `failover` limits every single value; `failover.p95` allows five in a hundred to be higher.",
      todo: [
        "`seedquake replay <scenario> --seed <the worst seed>` shows where the time goes.",
        "`seedquake trend` keeps the figures of each commit, which shows the one that made it slower.",
        "To set a limit, measure first: `seedquake run <scenario> --runs 1000`.",
      ],
    },
    {
      code: "not-answered",
      title: "too few operations were answered to show anything",
      patterns: [
        /only .+ of .+ operations .+ were answered, and the scenario requires/,
        /no operation was answered in this run, so it shows nothing/,
      ],
      example: "only 12 of 4000 operations (0.3%) were answered, and the scenario requires 10%",
      means:
        "A system that never answers is never wrong. So a campaign is inconclusive (exit 3) if fewer operations were answered than `require: { answered: ... }` demands, or if no operation of a run was. Refusals count as answers, time-outs do not.",
      causes: [
        "faults that leave no majority for most of the run",
        "clients that give up before an answer can arrive over this network",
        "a protocol that is stuck; then liveness is usually violated too",
      ],
      todo: [
        "`seedquake why <scenario>` shows how much of the time has a fault. Shorten `for:`, or spread the faults with `every:`.",
        "Give clients more time: `clients: { try: 500ms, timeout: 3s }`.",
        "Look at one run: `seedquake replay <scenario> --seed 1`.",
      ],
    },
    {
      code: "no-effect",
      title: "a fault of the scenario never did anything",
      patterns: [
        /the fault .+ was (?:never planned|planned (?:once|.+ times), but never had an effect): the campaign shows nothing about it/,
      ],
      example: "the fault crash-1 was planned 200 times, but never had an effect: the campaign shows nothing about it",
      means:
        "A fault counts only if it changed something: a partition that stopped a message, a crash of a node that was running, a lost write that had not been synced, a wrong clock that a node read. This fault changed nothing in any run. A pass would say that the protocol survives a fault that it never met.",
      causes: [
        "the fault begins after the clients have finished, or hits a node that does nothing",
        "it waits for a moment (`when:`, `before:`, `after:`) that never comes",
        "its target is a selector such as leader, and there is none at that time",
        "it destroys unsynced writes, and the protocol syncs at once",
      ],
      todo: [
        "`seedquake points <scenario>` lists the moments of a run, as they are written in a scenario.",
        "`seedquake why <scenario>` says when each fault happens. Change `at:`, or make it longer with `for:`.",
        "`seedquake replay <scenario> --seed 1` shows the fault in the timeline.",
      ],
    },
    {
      code: "nothing-checked",
      title: "the runs were not checked",
      patterns: [/^nothing was checked in /, /the check "[^"]*" observed nothing in /],
      example:
        'the check "no double grant" observed nothing in 200 runs: it waits for "givn"; did you mean "given"? The nodes stated given, taken',
      means:
        "An invariant waits for certain facts, messages or answers. None of them occurred in any run, so it could not fail. The result is inconclusive. The same holds if there is no invariant, and the workload has no model.",
      causes: [
        "the name of a fact is misspelt in the invariant or in the node",
        "the node states the fact only in a case that no run reached",
        "the protocol has no invariants yet",
      ],
      todo: [
        "Compare the names under `facts:` in the invariant with those in `ctx.fact(...)`.",
        "`seedquake replay <scenario> --seed 1` writes trace.jsonl, which has every fact of the run.",
      ],
    },
    {
      code: "goal-not-reached",
      title: "the runs did not reach a goal of the scenario",
      patterns: [/(?<!stale: .*)never reached the .+, which the scenario is to reach/],
      example: '200 runs never reached the goal "second leader elected", which the scenario is to reach',
      means:
        "Protocols mark situations that good tests must reach (`ctx.sometimes(...)`), and the scenario lists some of them under `reach:`. No run got there, so a bug beyond that point could not have been found. The result is inconclusive.",
      causes: ["too few faults, or too mild ones", "too few runs", "a change in the protocol that made the goal impossible"],
      todo: [
        "`seedquake run <scenario> --runs 2000` shows whether it is rare or impossible.",
        "`seedquake run <scenario> --strategy <name>` searches the schedules in another way; `seedquake run --help` lists the names.",
        "If this scenario cannot reach the goal, move it from `reach:` to a scenario that can.",
      ],
    },
    {
      code: "stale",
      title: "a saved regression no longer reaches the place of its bug",
      patterns: [/stale: .*never reached the/, /^stale:/],
      example: 'stale: 1 run never reached the goal "old leader cut off", which the scenario is to reach',
      means:
        "A regression keeps a bug that was found once, with the goals that its run reached. It passes, but its replay no longer reaches these goals: the protocol has changed so much that the run tests something else. So a pass says nothing about the bug (exit 3).",
      todo: [
        "Bring the bug back for a moment (with its mutant, or by undoing the correction), find it again, and save it again: `seedquake replay <counterexample.yaml> --save <name>`.",
        "If you only want the search around it (`around: 50 runs`), write `stale: ignore` beside it in the suite.",
      ],
    },
    {
      code: "not-judged",
      title: "some runs ended without a verdict",
      patterns: [/runs could not be judged; the first is seed/],
      example: "3 of 200 runs could not be judged; the first is seed 41: the run did not end within 2000000 events",
      means:
        "A run is valid, invalid or unknown. Unknown never counts as valid, because such a run may contain the bug. No other run failed, so the campaign is undecided (exit 3). The end of the sentence gives the reason for the first such run.",
      todo: [
        "`seedquake explain` with the end of that sentence explains the reason.",
        "`seedquake replay <scenario> --seed <that seed>` shows the run.",
      ],
    },
    {
      code: "fault-model-exceeded",
      title: "a node lied in a way that the protocol does not claim to tolerate",
      patterns: [/the fault model was exceeded:/],
      example: "the fault model was exceeded: the fault equivocate-1 was beyond what raft claims to tolerate",
      means:
        "Faults such as equivocate, replay and corrupt make a node send wrong messages. Most protocols only claim to survive crashes. A violation under such a fault is reported, but it is not a bug in the protocol. Protocols that tolerate lies list them in `bears`.",
      todo: [
        "To test the protocol by its own claims, remove this fault.",
        "If your protocol should tolerate it, list it in the protocol's `bears`. Violations then count as bugs.",
      ],
    },
    {
      code: "green",
      title: "nothing was violated, and every requirement was met",
      patterns: [/without a violation(?! until)(?!.*the fault model was exceeded)/],
      example: "200 runs without a violation",
      means:
        "Every run was valid, enough operations were answered, each fault had an effect in some run, and all goals were reached. So these checks find no bug with these seeds. It is not a proof that there is none.",
      todo: [
        "Try other seeds: `seedquake run <scenario> --seed next` takes those that were not run yet.",
        "Measure how well the scenario finds bugs: `seedquake mutate <scenario>` plants some and counts.",
      ],
    },
    {
      code: "found-as-expected",
      title: "the expected violation was found",
      patterns: [/is violated, as expected: found at seed/],
      example: "linearizable is violated, as expected: found at seed 14, after 14 runs",
      means:
        "The scenario contains a known bug, and expects that it is found. If the number of runs grows with time, the scenario is getting worse at finding it.",
      todo: ["`seedquake mutants` shows the number of runs for every mutant."],
    },
    {
      code: "shard-done",
      title: "a shard has finished; `merge` judges all shards together",
      patterns: [/shard .+ of .+ has done its .+ runs/],
      example: "shard 2 of 8 has done its 1250 runs; `seedquake merge` judges all of them together",
      means:
        "Whether faults had effects, goals were reached and enough was answered depends on all runs, so a single shard does not judge that. A violation fails the shard at once.",
      todo: ["Name the reports of all shards: `seedquake merge part1 part2 ...`."],
    },
    {
      code: "no-threshold",
      title: "the scenario does not begin to fail anywhere in the range",
      patterns: [/no threshold: every value of/],
      example:
        "no threshold: every value of nap.for from 0s to 10s holds (50 runs per value); widen the range with --from and --to, or run more with --runs",
      means:
        "`threshold` halves a range to find the value at which the scenario begins to fail. Both ends of the range gave the same result. So this value does not matter, the threshold is outside the range, or there were too few runs to see it.",
      todo: [
        "Widen the range with `--from` and `--to`, or use more `--runs`.",
        "If even the mildest value fails, something else breaks the scenario: `seedquake run <scenario>` shows what.",
      ],
    },
    {
      code: "unclear-threshold",
      title: "the scenario fails, holds and fails again as the value grows",
      patterns: [/no clear threshold of /],
      example:
        "no clear threshold of hold.for: it holds from 58ms to 116ms, fails from 117ms to 121ms, holds at 128ms, fails from 129ms to 2s; the smallest value that was seen to break it: 117ms (linearizable, seed 14)",
      means:
        "Halving a range finds a threshold only if larger values always break more. Here they do not: one value hits a critical moment and the next misses it, or the violation is so rare that some values passed by luck. The message lists what was measured, and promises nothing about the values between.",
      todo: ["Use more `--runs` to tell luck from a real gap.", "Look closer at one of the changes with `--from` and `--to`."],
    },
    {
      code: "mutants-missed",
      title: "the scenario finds fewer planted bugs than required",
      patterns: [/--at-least asks for/, /: nothing can be said$/, /--at-least requires/],
      example: "raft-harsh catches 61 of 88 mutations (69%), but --at-least requires 80%",
      means:
        "`seedquake mutate` plants one bug at a time (it leaves out a sync, a write, a message or a timer), and runs the scenario against each. A bug that survives would go unnoticed. Bugs whose code was never reached do not count; if that holds for all of them, the result is inconclusive (exit 3).",
      todo: [
        "score.md, beside the report, lists the surviving bugs by line. Each is harmless, or shows a fault that the scenario lacks.",
        "`seedquake replay <scenario> --seed 1 --mutation <id>` runs one of them.",
      ],
    },
  ],
};
