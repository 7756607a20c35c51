/** Explanations of mistakes in the text of a scenario. */

import type { Group } from "./explanation.ts";

const places = "The message begins with the place: file:line:column, and the key.";

export const scenario: Group = {
  title: "The text of a scenario",
  explanations: [
    {
      code: "yaml",
      title: "the text is not valid YAML",
      patterns: [
        /this is not YAML:/,
        /a bracket that was opened above is not closed/,
        /a text that began with a quote above never ends/,
        /indented with a tab/,
        /the indentation of this line does not fit/,
        /this line holds a second "key:"/,
        /a second document begins here/,
        /the tag .+ means nothing here/,
        /expected a word as the key/,
        /this line has no colon/,
        /expected a number with an end/,
        /no key of a scenario has this name/,
      ],
      example:
        "scenarios/mine.yaml:7:3: this line is indented with a tab, and YAML allows only spaces; replace the tab with two spaces",
      means:
        "A scenario is YAML. Keys of one map begin in the same column, and what belongs to a key is two spaces further in. Text that contains a colon or a quotation mark needs quotation marks. Only the first mistake is reported, because most others follow from it. Tags and several documents in one file are not allowed.",
      todo: [
        "`seedquake fmt <file>` formats a file once it is valid YAML, and keeps its comments.",
        "`seedquake schema > scenario.schema.json` lets an editor underline such lines while you type.",
      ],
    },
    {
      code: "alias",
      title: "a YAML alias has no anchor, contains itself, or expands to too much",
      patterns: [/the alias \*/, /the aliases up to here unfold/, /one alias too many/],
      example: "the alias *slow refers to nothing; write the anchor &slow before it",
      means:
        "An alias such as `*slow` repeats what has the anchor `&slow`. The anchor must come first in the file. Aliases of aliases can expand to more than fits into memory, so there is a limit.",
      todo: ["Write `&name` at the part to repeat, above the first `*name`. Or write the part twice."],
    },
    {
      code: "not-a-scenario",
      title: "the file is not a scenario",
      patterns: [
        /this file is empty; a scenario (?:has|needs) at least/,
        /expected the keys of a scenario/,
        /expected a scenario file \(\.yaml\), found code/,
        /a suite names scenarios and is none itself/,
        /this is (?:no|not a) scenario:/,
        /this is (?:no|not) plain text:/,
        /this is nested (?:too deeply|more than)/,
      ],
      example: 'scenarios/mine.yaml:1:1: this file is empty; a scenario needs at least "protocol" and "workload"',
      means:
        "A scenario is a map of keys, in UTF-8, with at most a million characters. This file is something else: a list, binary data, or a suite of regressions, which only `run` and `list` read.",
      todo: ["`seedquake init` writes a first scenario. `seedquake list` shows all scenarios."],
    },
    {
      code: "unknown-key",
      title: "a key is unknown, or in the wrong place",
      patterns: [
        /there is no such key here;|: unknown key; /,
        /a suite names scenarios; write this one/,
        /that file exports nothing for this place/,
      ],
      example: 'scenarios/mine.yaml:9:5: faults[0].dely: unknown key; did you mean "delay"?',
      means:
        "Unknown keys are errors. If a misspelt `loss:` were ignored, the scenario would test less than it says. If the key belongs elsewhere, the message says where.",
      todo: [
        "docs/scenarios.md lists all keys.",
        "`seedquake schema > scenario.schema.json` gives your editor completion and hover texts.",
      ],
    },
    {
      code: "missing",
      title: "a required key is missing",
      patterns: [/: missing; (?:expected|write) /, /this is missing;/],
      example:
        "scenarios/mine.yaml:1:1: workload: this is missing; expected a workload (one of register, key-value ...) with its settings",
      means:
        "The key at the beginning of the message has no default. The line and column are those of the map that must contain it.",
      todo: [
        "Write the key. The end of the message says which values it takes.",
        "`seedquake why <a similar scenario>` describes one in plain English.",
      ],
    },
    {
      code: "wrong-value",
      title: "the key does not take this kind of value",
      patterns: [
        /does not say which check must fail/,
        /: unknown value "/,
        /has no settings; write/,
        /^(?!--)(?:.*[\w\])]: )?expected (?!.*with its target)(?:a (?:count of|number such|number above|number of runs|duration such|whole number|name of letters|list of faults|list of at|list, found|map, found|number of at|number, found (?!a list of names)|percentage (?:such|or parts)|workload \(one of .+with its settings|client such|node, a role|server such|target \(|moment such|range such|… such)|messages a second such|late, early|the name of|the role of|wall|a node, a role|keep or|effects, persists|start, request|both, one|true or false|oldest, newest|in, out|open, answered|how many|zones with|linearizable, invariants|valid, or|text of|text, found|something else, found|binary or|unique or|its name, or any|one of )/,
      ],
      example:
        "scenarios/mine.yaml:6:9: faults[0].for: expected a duration such as 300ms, found the number 300; write 300s or 300ms.",
      means:
        "Durations and sizes need a unit, because 300 may mean milliseconds or seconds. Some keys take only certain words. The message says what the key takes, and what it found. " +
        places,
      causes: [
        "a duration or a percentage without its unit",
        "a number in quotes, which YAML reads as text",
        "a list where one value is meant, or the other way round",
      ],
      todo: ["Write it as the sentence shows; docs/scenarios.md has an example of every key."],
    },
    {
      code: "wrong-range",
      title: "a range or a duration is impossible",
      patterns: [
        /one try cannot take longer than the whole operation/,
        /the range .+ is (?:upside down|reversed)/,
        /(?:goes too far|is out of range|begins below 1); expected/,
        /expected a duration above 0/,
        /is less than the (?:min|median),/,
        /one try may not take longer than/,
        /at .+ nothing would ever get through/,
        /the range .+ is reversed/,
      ],
      example: "scenarios/mine.yaml:4:14: faults[0].at: the range 2s..1s is reversed; did you mean 1s..2s?",
      means:
        "The values contradict each other: a range ends before it begins, a duration is zero, or one try of a client may take longer than all its tries together.",
      todo: [
        "Swap the two ends, or write a value within the limits that the message names.",
        "To switch something off, leave out its key instead of writing 0.",
      ],
    },
    {
      code: "unknown-name",
      title: "there is nothing with this name",
      patterns: [
        /is an? (?:protocol|app); write (?:protocol|app): /,
        /no fault in this file is named/,
        /there is no node, role or selector "/,
        /has no such (?:role|option|mutant);/,
        /has no (?:role|mutant|goal|order) "/,
        /is (?:no client and no|not a client or) selector of this cluster/,
        /has no (?:goals|options); take/,
        /there is no (?:check|fault|client|strategy|node|amount|adjustable value) "/,
        /no fault of this file has a "name"/,
        /there is no fault called/,
        /there is no case ".*" in it|no file of these has (?:cases|such a case)/,
        /it has no cases; leave --case away/,
        /is (?:no|not a) node, role or selector of this cluster/,
        /there is no such (?:model|mutant|reporter);/,
        /expected a protocol \(.*\), found none of that name/,
        /no scenario's name contains it|no scenario has a name that contains/,
        /these files have no cases|there is no such case in these files/,
        /expected a code or a sentence that seedquake says/,
      ],
      example: 'scenarios/mine.yaml:12:5: faults[2]: there is no fault "crsh"; did you mean "crash"?',
      means:
        "Protocols, workloads, faults, checks, goals, mutants, nodes and cases have names, and this one does not exist. The message suggests the nearest name, or lists the possible ones.",
      causes: [
        "a misspelt name",
        "a name from another protocol: each protocol has its own goals, options, roles and mutants",
        "n6 in a cluster of five, or c4 of three clients",
      ],
      todo: [
        "`seedquake list` shows protocols with their mutants, workloads and faults.",
        "`seedquake points <scenario>` shows what can be named as a moment.",
        "Refer to your own code by its path: `protocol: ./mine.ts`.",
      ],
    },
    {
      code: "named-twice",
      title: "the same name is used twice",
      patterns: [
        /(?:stands here|is listed) twice;/,
        /this key stands on line/,
        /two scenarios of this file would be called/,
        /two nodes of this cluster are called/,
        /the fault on line .+ is called ".*" too/,
        /another operation is called ".*" too/,
        /is one of the invariants, which all stand here/,
        /the fault on line .+ is also named/,
      ],
      example: 'scenarios/mine.yaml:14:3: faults[3].name: the fault on line 9 is also named "cut"; give this one another name',
      means:
        "Reports and shrinking identify parts of a scenario by their names, so each name must be unique. YAML would silently keep only the last of two equal keys, so that is an error too.",
      todo: ["Remove one of the two, or rename it. Faults without `name:` get a number automatically."],
    },
    {
      code: "either-or",
      title: "two keys exclude each other",
      patterns: [
        /either a protocol or an app, found both/,
        /already sets the duration/,
        /expected one moment, found/,
        /expected count or names, found both/,
        /both say where the crash falls/,
        /an item has one word that says when it happens/,
        /an item is one fault, found/,
        /a moment is one thing, found/,
        /a scenario has one workload/,
        /expected exactly one of constant, exponential, heavy-tail/,
        /says already how long it lasts/,
        /the fault on line .+ goes through every effect already/,
        /here every node has its own/,
        /a fault has only one of the keys/,
      ],
      example:
        "scenarios/mine.yaml:8:5: faults[0]: a fault has only one of the keys at, every, when, before, after, found at and every; remove one of them",
      means: "Both keys say the same thing in different ways, so only one of them can apply.",
      todo: ["Remove one of the two. If you want both, write two items."],
    },
    {
      code: "does-not-go-together",
      title: "a key has a meaning only together with another one",
      patterns: [
        /only apps have an environment/,
        /an app crashes in one of two ways/,
        /happens at a single moment and has no duration/,
        /is for apps, whose processes run on machines/,
        /"?\S+"? goes with (?:disk: wipe|a target, not|a list of nodes)/,
        /happens at one moment and lasts for nothing/,
        /"(?:…|direction|clients)" goes with/,
      ],
      example: 'scenarios/mine.yaml:8:5: faults[0].beyond: "beyond" goes with disk: wipe; take it away',
      means: "The key changes something that this item does not do, so it would have no effect.",
      todo: ["Remove the key, or add the one that it belongs to."],
    },
    {
      code: "explicit",
      title: "explicit and randomised scenarios allow different keys",
      patterns: [
        /only explicit scenarios use dots/,
        /an explicit scenario \(format: 1\) needs the key/,
        /nothing is drawn in an explicit scenario/,
        /an explicit scenario \(format: 1\) (?:is one run|also has)/,
        /only an explicit scenario has this key/,
        /which only an explicit scenario \(format: 1\) has/,
        /expected all of the operation under "op"/,
        /expected what is asked, such as "f: write"/,
        /a dot and a number mark one of many in an explicit scenario/,
      ],
      example:
        "counterexample.yaml:12:9: faults[0].at: nothing is drawn in an explicit scenario; write one duration such as 1.2s",
      means:
        "A file with `format: 1` is a single run with every operation and fault at its time. Only message delays and losses are drawn, from its `seed`. So it cannot have ranges, `every:`, `runs:` or cases. Other scenarios cannot have `plan:` and `seed:`.",
      todo: [
        "`seedquake show <scenario> --explicit --seed <n>` writes a drawn run as such a file.",
        "To draw again, remove `format:`, `seed:` and `plan:`, and write a `workload:`.",
      ],
    },
    {
      code: "cluster",
      title: "the cluster is too small or too large, or a node is missing",
      patterns: [
        /needs at least .+, found/,
        /takes at most .+, found/,
        /expected at most .+ (?:clients|spares), found/,
        /has several roles: expected a number for each/,
        /clients ask the role .+, and there is no node of it/,
        /a minority of .+ is nobody|a cluster of .+ has no minority/,
        /cannot be chosen: this cluster has only/,
        /nobody has two others to tell different things|equivocation needs a sender and two receivers/,
        /there is no client in this cluster/,
        /takes no spares/,
      ],
      example: "scenarios/mine.yaml:2:8: nodes: raft needs at least 3 nodes, found 2",
      means:
        "Each protocol states how many servers of which role it needs, and which roles may have spares. Faults such as `minority` also need enough servers.",
      todo: [
        "protocols/README.md lists the roles of each protocol, with the minimum number of nodes for each.",
        "Several roles: `nodes: { coordinator: 1, participant: 3 }`.",
      ],
    },
    {
      code: "zones",
      title: "a zone cannot be used as a target",
      patterns: [
        /is also in the zone/,
        /no zone is named; write some/,
        /means something else to faults already; call the zone otherwise/,
        /this cluster has (?:no|no two|fewer than two) zones/,
        /stands in the zone .+ too/,
        /is already a node, a role or a target of faults/,
      ],
      example:
        'scenarios/mine.yaml:5:3: zones.any: "any" is already a node, a role or a target of faults; give the zone another name',
      means:
        "A zone names nodes that may fail together, and faults use the name as their target. So it must differ from the names of nodes, roles, selectors and other targets, and a node can be in only one zone.",
      todo: ["Write `zones: { a: [n1, n2], b: [n3] }` beside `nodes:`, then `crash: a`, `crash: zone` or `partition: zones`."],
    },
    {
      code: "transport",
      title: "the fault or key does not fit the protocol's transport",
      patterns: [/this protocol (?:uses|stands on) (?:streams|datagrams)/],
      example: "scenarios/mine.yaml:8:5: this protocol uses streams, which keep their order: reorder does not apply; take it out",
      means:
        "A protocol uses datagrams or streams. Datagrams can be lost, duplicated and reordered, and have no connections. Streams keep the order and lose nothing until the connection breaks. A fault that the transport makes impossible would never have an effect.",
      todo: [
        "On streams, write `disconnect`, `hold` or `partition` instead of duplicate, reorder and jam. On datagrams, write `partition` or `hold` instead of disconnect.",
      ],
    },
    {
      code: "check-does-not-apply",
      title: "a check cannot be used in this scenario",
      patterns: [
        /this scenario does not check "/,
        /cannot judge this scenario:/,
        /does not judge this scenario; add it to "check"/,
        /the violation cannot be waited for over/,
      ],
      example:
        'scenarios/mine.yaml:4:8: check: "linearizable" cannot judge this scenario: the workload requests has no sequential model; take it out',
      means:
        "`linearizable` needs a workload with a sequential model, and `invariants` needs a protocol that has some. What `expect:` names must also be checked; otherwise it could never be found.",
      todo: ["Leave out `check:` to check everything that applies.", "Or add the expected check under `check:`."],
    },
    {
      code: "workload-not-served",
      title: "the protocol does not support this workload",
      patterns: [/does not serve the workload/, /no protocol serves its workload/, /does not support the workload/],
      example:
        "scenarios/mine.yaml:3:3: workload: two-phase-commit does not support the workload key-value; expected one of transactions",
      means: "A workload is what clients ask. A protocol lists the workloads that its nodes understand under `workloads`.",
      todo: ["`seedquake list` shows protocols and workloads.", "For a protocol of your own, add the name to its `workloads`."],
    },
    {
      code: "empty-workload",
      title: "the workload has no operations, or none that can overlap",
      patterns: [
        /all weights are 0, so there is no operation to draw/,
        /all operations within .+ leave nothing to interleave/,
        /a lease of .+ is over before/,
        /proposals that are spread over/,
      ],
      example:
        "scenarios/mine.yaml:3:13: workload.register.mix: all weights are 0, so there is no operation to draw; expected one above 0",
      means:
        "With these settings no operation would be drawn, or each would end before the next begins. Most bugs need overlapping operations, so such a workload would find little.",
      todo: ["Give one kind of operation a weight above 0, and `within:` a second or more."],
    },
    {
      code: "fault-never",
      title: "the fault would begin too late, or too often",
      patterns: [
        /is not before .+; let it come earlier/,
        /gaps of .+ are too short/,
        /when the clients are done and everything heals/,
        /, or say with "for" how long it lasts/,
        /is too late: it must be before/,
      ],
      example:
        "scenarios/mine.yaml:8:9: faults[0].at: 6s is too late: it must be before 5s, when the clients finish and all faults end; write an earlier time",
      means:
        "Faults happen while clients work. When the clients have finished, all faults end, and a later one would never begin. Very short gaps between repetitions are refused, because each repetition is planned, run and shrunk on its own.",
      todo: [
        "Let it begin earlier, or give the workload more time: `within: 10s`.",
        "Instead of many short faults, write one that lasts: `for:`.",
      ],
    },
    {
      code: "cases",
      title: "cases or a matrix that do not say what varies",
      patterns: [
        /a matrix cannot vary this key/,
        /expected a map of cases/,
        /write a map that names each value/,
        /expected the cases by their names/,
        /expected at least one (?:case|key with its values), found an empty map/,
        /expected what (?:this case|of this fault|varies|changes)/,
        /a matrix varies what a case may change/,
        /expected options with their values/,
        /expected a list of values such as/,
        /expected a word or a number, found .+; give each value a name instead/,
        /a case cannot change/,
        /this makes .+ scenarios, where .+ are the most/,
        /expected a name of letters and digits/,
      ],
      example:
        'scenarios/mine.yaml:20:5: cases.slow.protocol: a case cannot change "protocol"; write a separate scenario file for that',
      means:
        "`cases:` are named variants of a scenario, each with its changes. `matrix:` makes a scenario of every combination of its values. Neither can change the protocol or the workload, so that the cases can be compared.",
      todo: [
        "`cases: { right: { expect: valid }, wrong: { mutant: local-reads, expect: { violation: linearizable } } }`",
        "`seedquake why <file>` describes each case.",
      ],
    },
    {
      code: "claim",
      title: "a claim does not fit what its cases expect",
      patterns: [/some cases expect valid and others a violation; say under "only-if"/, /so the claim has no condition/],
      example:
        'scenarios/claims/mine.yaml:1:1: claim: some cases expect valid and others a violation; say under "only-if" what makes the difference',
      means:
        "A claim is a common statement about an algorithm, and its cases test it. If all cases expect `valid`, it holds. If all expect a violation, it is false. If there are both, it holds only under a condition, and `only-if` must name it.",
      todo: ["Add or remove `only-if:`, or add the case that shows the other side."],
    },
    {
      code: "which-case",
      title: "the file has several cases, and the command needs one",
      patterns: [
        /expected one scenario, found the cases/,
        /it has the cases .+; say which of them with --case|the file has the cases .+; choose one/,
      ],
      example: "scenarios/mine.yaml: the file has the cases right, wrong; choose one, for example --case right",
      means:
        "`replay`, `points`, `show` and other commands work on a single scenario. This file has one for each case, or for each combination of its matrix.",
      todo: ["Add `--case <name>`; `seedquake list` shows the names."],
    },
    {
      code: "mutation-id",
      title: "the id of a planted bug is wrong",
      patterns: [
        /expected (?:a mutation as `seedquake mutate` names it|the id of a mutation)/,
        /--mutation .+: (?:nothing in this run came by it|this run never reached)/,
      ],
      example:
        "scenarios/mine.yaml:3:11: mutation: expected the id of a mutation, as `seedquake mutate` prints it, such as no-sync@mine/queue.ts:88 (...)",
      means: "The id of a mutation has the kind of bug and the line of the protocol where it is planted.",
      todo: [
        "Copy it from score.md, which `seedquake mutate <scenario>` writes. If the protocol has changed since then, run `mutate` again, because the line may have moved.",
      ],
    },
    {
      code: "suite-seed",
      title: "the seed of a regression differs from the one in its file",
      patterns: [/carries the seed .+, found .+; write/],
      example: "scenarios/regressions.yaml:4:1: seed: regressions/lost-ack.yaml carries the seed 408, found 12; write 408",
      means: "A counterexample contains its seed, and the suite repeats it. If they differ, one of the two files was replaced.",
      todo: ["Write the seed of the file, or name the file that you mean."],
    },
  ],
};
